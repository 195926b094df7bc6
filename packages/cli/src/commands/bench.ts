import { connect } from '@conclave/client';
import { endpointFlags, parseTarget } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { given, integer, toggle, type ValuesOf } from '../command-line/flag.ts';
import { exitCode, UsageError } from '../exit.ts';
import { runLoad, type WorkloadName } from '../load.ts';
import { namespace } from '../namespace.ts';
import { report } from '../output.ts';
import { interruption } from '../signals.ts';

const loadFlags = {
  connections: { ...integer('N', 'number of client connections', 0), defaultHelp: 'grows with --outstanding' },
  outstanding: { ...integer('N', 'concurrent operations across all connections', 0), defaultHelp: '1' },
  seconds: { ...integer('N', 'duration', 0), defaultHelp: '10' },
  rate: { ...integer('N', 'operations per second', 0), defaultHelp: 'unlimited' },
  namespace,
  ...endpointFlags,
};

const readFlags = {
  keys: { ...integer('N', 'number of distinct keys', 0), defaultHelp: '10000' },
  valueBytes: { ...integer('N', 'value size', 0), defaultHelp: '256' },
  ...loadFlags,
};

const writeFlags = {
  verify: toggle('check every acknowledged write afterward, and exit with 1 if any is missing'),
  ...readFlags,
};

type BenchFlags = ValuesOf<typeof loadFlags> & Partial<ValuesOf<typeof writeFlags>>;

export const bench: Command = {
  summary: 'Measure throughput and latency under load.',
  details: ['The benchmark deletes its keys at the end. Their history remains until it is compacted.'],
  subcommands: {
    put: workload('put', 'Write random keys.', writeFlags),
    get: workload('get', 'Read random keys.', readFlags),
    'get-local': workload('get-local', 'Read random keys with local consistency.', readFlags),
    mixed: workload('mixed', 'Read 90% of the time, and write otherwise.', writeFlags),
    txn: workload('txn', 'Compare and swap keys.', writeFlags),
    lock: workload('lock', 'Acquire and release locks.', loadFlags),
    range: workload('range', 'Read 100 consecutive keys at a time.', readFlags),
    keepalive: workload('keepalive', 'Renew leases.', loadFlags),
  } satisfies Record<WorkloadName, Command>,
};

function workload(work: WorkloadName, summary: string, flags: typeof loadFlags): Command {
  return command({ summary, flags, run: async (values) => run(work, values) });
}

async function run(work: WorkloadName, flags: BenchFlags): Promise<number> {
  const { connections, keys, outstanding, rate, seconds, valueBytes, verify } = flags;
  const signal = interruption();
  const target = await parseTarget(flags);
  const result = await runLoad({
    work,
    endpoints: target.endpoints,
    connect: async () => connect({ ...target, namespace: flags.namespace ?? '' }),
    signal,
    ...given({ connections, keys, outstanding, rate, seconds, valueBytes, verify }),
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
