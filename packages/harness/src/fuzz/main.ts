// Entry point of `npm run fuzz`. See packages/harness/README.md#the-fuzzer.
import { parseArgs } from 'node:util';
import { parseInteger, readCommitSeed } from '../faults/options.ts';
import { fuzz, maxSeed } from './fuzzer.ts';
import { FuzzViolation } from './journal.ts';

const { values: flags } = parseArgs({
  options: {
    requests: { type: 'string', default: '100000' },
    seed: { type: 'string', default: `${readCommitSeed()}` },
    program: { type: 'string' },
  },
});
const requests = parseInteger('--requests', flags.requests, 1, 1e9);
const seed = parseInteger('--seed', flags.seed, 0, maxSeed);
const log = (line: string): void => console.error(`${Math.round(performance.now() / 1_000)} s, ${line}`);

try {
  const { counts, total } = await fuzz({ requests, seed, program: flags.program, log });
  console.table(Object.fromEntries([...counts].toSorted(([a], [b]) => a.localeCompare(b))));
  console.log(`${total} requests with seed ${seed} did no harm`);
} catch (error) {
  console.error(error instanceof FuzzViolation ? error.message : error);
  // Clients would go on trying to reach the cluster until their deadlines.
  process.exit(1);
}
