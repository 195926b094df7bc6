import { connect } from '@conclave/client';
import { endpointFlags, parseTarget } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import {
  duration,
  given,
  integer,
  parseChoice,
  parsed,
  parseSize,
  toggle,
  type ValuesOf,
  withDefault,
} from '../command-line/flag.ts';
import { exitCode, UsageError } from '../exit.ts';
import { runLoad, type WorkloadName } from '../load.ts';
import { namespace } from '../namespace.ts';
import { report } from '../output.ts';
import { interruption } from '../signals.ts';

const workloads: Readonly<Record<WorkloadName, string>> = {
  put: 'write random keys',
  get: 'read random keys',
  'get-local': 'read random keys with local consistency',
  mixed: 'read 90% of the time, and write otherwise',
  txn: 'compare and swap keys',
  lock: 'acquire and release locks',
  range: 'read 100 consecutive keys at a time',
  keepalive: 'renew leases',
};

const benchFlags = {
  durationMs: withDefault(duration('how long to measure', 10), 10_000),
  outstanding: { ...integer('N', 'concurrent operations across all connections', 0), defaultHelp: '1' },
  connections: { ...integer('N', 'number of client connections', 0), defaultHelp: 'grows with --outstanding' },
  rate: { ...integer('N', 'operations per second', 0), defaultHelp: 'unlimited' },
  keys: { ...integer('N', 'number of distinct keys', 0), defaultHelp: '10000' },
  valueBytes: { ...parsed('SIZE', 'size of a value', parseSize), defaultHelp: '256' },
  verify: toggle('check every acknowledged write afterward, and exit with 1 if any is missing'),
  namespace,
  ...endpointFlags,
};

export const bench: Command = command({
  summary: 'Measure throughput and latency under load.',
  details: [
    'The benchmark deletes its keys at the end. Their history remains until it is compacted. WORKLOAD is one of:',
    ...Object.entries(workloads).map(([name, help]) => `  ${name.padEnd(11)}${help}`),
  ],
  arguments: ['WORKLOAD'],
  flags: benchFlags,
  run: async (flags, work) => run(parseChoice('WORKLOAD', work, Object.keys(workloads) as WorkloadName[]), flags),
});

async function run(work: WorkloadName, flags: ValuesOf<typeof benchFlags>): Promise<number> {
  const { connections, durationMs, keys, outstanding, rate, valueBytes, verify } = flags;
  if (verify && !['put', 'mixed', 'txn'].includes(work)) throw new UsageError(`--verify does not apply to ${work}`);
  if (['lock', 'keepalive'].includes(work) && (keys ?? valueBytes) !== undefined)
    throw new UsageError(`${keys === undefined ? '--value-bytes' : '--keys'} does not apply to ${work}`);
  const signal = interruption();
  const target = await parseTarget(flags);
  const result = await runLoad({
    work,
    endpoints: target.endpoints,
    connect: async () => connect({ ...target, namespace: flags.namespace ?? '' }),
    signal,
    ...given({ connections, keys, outstanding, rate, seconds: durationMs / 1_000, valueBytes, verify }),
  }).catch((error: unknown) => {
    // runLoad() reports an invalid option as a RangeError.
    throw error instanceof RangeError ? new UsageError(error.message) : error;
  });
  const { errors, longestGapMs, opsPerSecond, p50Ms, p99Ms, unknown, verified } = result;
  report(flags, result, [
    ['operations/s', opsPerSecond.toFixed(0)],
    ['p50', `${p50Ms.toFixed(2)} ms`],
    ['p99', `${p99Ms.toFixed(2)} ms`],
    ['errors', errors],
    ['outcome unknown', unknown],
    ['longest gap', `${longestGapMs.toFixed(0)} ms`],
    ...(verified === null ? [] : [['acknowledged, missing', `${verified.acknowledged}, ${verified.missing}`]]),
  ]);
  return verified !== null && verified.missing > 0 ? exitCode.negative : exitCode.ok;
}
