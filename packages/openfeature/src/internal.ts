// The parts that this project's other packages need. Not a stable API.

export { loadFlags } from './flags.ts';
