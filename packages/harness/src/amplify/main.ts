// Entry point of `npm run amplify`. See packages/harness/README.md#the-search-for-amplification.
import { parseArgs } from 'node:util';
import { parseInteger, readCommitSeed } from '../faults/options.ts';
import { describeShape, type Measure, search } from './search.ts';

const { values: flags } = parseArgs({
  options: {
    probes: { type: 'string' },
    seconds: { type: 'string' },
    seed: { type: 'string', default: `${readCommitSeed()}` },
    only: { type: 'string', default: '.' },
    genes: { type: 'string' },
    program: { type: 'string' },
  },
});
const limit = (name: 'probes' | 'seconds'): number | undefined =>
  flags[name] === undefined ? undefined : parseInteger(`--${name}`, flags[name], 1, 1e9);
const seed = parseInteger('--seed', flags.seed, 0, 2 ** 32 - 1);
const elapsed = (): string => `${Math.round(performance.now() / 1_000)} s`;
const titles: Readonly<Record<Measure, string>> = {
  memory: 'Retained bytes per charged byte',
  guard: "Bytes of state beyond a principal's share",
  cpu: 'Microseconds of CPU time per request, or per KiB of a larger one',
  step: 'Milliseconds of CPU time in the longest turn of the event loop',
  output: 'Bytes of output per request',
};

const { findings, probes, refused, worst } = await search({
  seed,
  probes: limit('probes'),
  seconds: limit('seconds'),
  only: new RegExp(flags.only),
  genes: flags.genes?.split(',').map(Number),
  program: flags.program,
  log: (line) => console.error(`${elapsed()}, ${line}`),
});
for (const [measure, title] of Object.entries(titles)) {
  console.log(`\n${title}:`);
  for (const { score, shape } of worst[measure as Measure].slice(0, 3))
    console.log(`  ${Number(score.toPrecision(3))}: ${describeShape(shape)}`);
}
console.log(`\nNever accepted: ${[...refused].join(', ') || 'none'}\n`);
for (const finding of findings.values()) console.log(finding);
console.log(`${probes} probes with seed ${seed} in ${elapsed()}: ${findings.size} findings`);
process.exitCode = findings.size === 0 ? 0 : 1;
