// Starts run-tests.mjs. Node.js 24 would pass `--import tsx` on to every test process, also to the bundled ones.
import { register } from 'tsx/esm/api';

register();
await import('./run-tests.mjs');
