import { join } from 'node:path';
import { testSweeps } from './sweep.ts';

testSweeps(join(import.meta.dirname, 'storage.process.ts'), {
  start: { stride: 97 },
  'start after an interrupted flush': { stride: 97, maxFaults: 8 },
  'reading the only write-ahead log': { stride: 1, maxFaults: 12 },
  'reading the first of two write-ahead logs': { stride: 1, maxFaults: 12 },
  'writes and checkpoints': { stride: 13, maxFaults: 10 },
  compaction: { stride: 59, maxFaults: 10 },
  'reclaiming space': { stride: 23, maxFaults: 10 },
  reads: { stride: 5, maxFaults: 6 },
  snapshot: { stride: 29, maxFaults: 10 },
  scrub: { stride: 17, maxFaults: 6 },
  backup: { stride: 5, maxFaults: 6 },
});
