// The sweep of packages/storage covers what a member does with an open store.
import { join } from 'node:path';
import { testSweeps } from '@conclave/storage/testing/sweep/sweep.ts';

testSweeps(join(import.meta.dirname, 'sweep.process.ts'), {
  'first start': { stride: 151, maxFaults: 4 },
  restart: { stride: 53, maxFaults: 12 },
  writes: { stride: 31, maxFaults: 4 },
  repair: { stride: 20, maxFaults: 2 },
});
