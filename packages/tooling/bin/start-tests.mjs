// Starts run-tests.mjs. node:test would pass `--import tsx` on to every test process, also to the bundled ones.
import { register } from 'tsx/esm/api';

register();
await import('./run-tests.mjs');
