// Entry point of `npm run sequences`. See packages/harness/README.md#the-search-for-sequences.
import { parseArgs } from 'node:util';
import { parseInteger, readCommitSeed } from '../faults/options.ts';
import { search } from './search.ts';

const { values: flags } = parseArgs({
  options: {
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: `${readCommitSeed()}` },
    sequence: { type: 'string' },
    program: { type: 'string' },
    node: { type: 'string' },
  },
});
const seconds = parseInteger('--seconds', flags.seconds, 1, 1e9);
const seed = parseInteger('--seed', flags.seed, 0, 2 ** 32 - 1);
const only = flags.sequence === undefined ? null : parseInteger('--sequence', flags.sequence, 0, 1e9);
const elapsed = (): string => `${Math.round(performance.now() / 1_000)} s`;

function* numbers(): Generator<number> {
  const endMs = performance.now() + 1_000 * seconds;
  for (let number = 0; performance.now() < endMs; number++) yield only ?? number;
}

const log = (line: string): void => console.error(`${elapsed()}, ${line}`);
const { findings, played, served } = await search({ ...flags, seed, numbers: numbers(), log });
for (const finding of findings) console.log(finding);
console.log(`${played} sequences with seed ${seed} in ${elapsed()} (${served} served): ${findings.length} findings`);
process.exitCode = findings.length === 0 ? 0 : 1;
