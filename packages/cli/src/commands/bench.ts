import { connect } from '@conclave/client';
import { type LoadReport, runLoad, type WorkloadName, workloadNames } from '@conclave/load';
import { endpointOptions, parseTarget } from '../client.ts';
import type { Arguments, Command } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { namespaceOption, parseNamespace } from '../namespace.ts';
import { printJson, printTable } from '../output.ts';
import { interruption } from '../signals.ts';

const keyFlags = ['keys', 'value-bytes'];
const writeFlags = [...keyFlags, 'verify'];

export const bench: Command = {
  name: 'bench',
  usage: workloadNames.join('|'),
  summary: [
    'Measure throughput and latency under load.',
    '',
    'The benchmark deletes its keys at the end. Their history remains until it is compacted.',
  ].join('\n'),
  options: {
    connections: {
      type: 'string',
      value: 'N',
      help: 'number of client connections',
      default: 'grows with --outstanding',
    },
    outstanding: {
      type: 'string',
      value: 'N',
      help: 'concurrent operations across all connections',
      default: '1',
    },
    'value-bytes': { type: 'string', value: 'N', help: 'value size', default: '256' },
    keys: { type: 'string', value: 'N', help: 'number of distinct keys', default: '10000' },
    seconds: { type: 'string', value: 'N', help: 'duration', default: '10' },
    rate: { type: 'string', value: 'N', help: 'operations per second', default: 'unlimited' },
    verify: {
      type: 'boolean',
      help: 'check every acknowledged write afterward, and exit with 1 if any is missing',
    },
    ...namespaceOption,
    ...endpointOptions,
  },
  subcommandFlags: {
    put: writeFlags,
    get: keyFlags,
    'get-local': keyFlags,
    mixed: writeFlags,
    txn: writeFlags,
    lock: [],
    range: keyFlags,
    keepalive: [],
  } satisfies Record<WorkloadName, readonly string[]>,
  run: async (parsed) => {
    const report = await runBenchmark(parsed, interruption());
    if (parsed.flag('json')) printJson(report);
    else print(report);
    return report.verified !== null && report.verified.missing > 0 ? exitCode.negative : exitCode.ok;
  },
};

async function runBenchmark(parsed: Arguments, signal: AbortSignal): Promise<LoadReport> {
  const target = await parseTarget(parsed);
  const namespace = parseNamespace(parsed);
  const options = {
    work: parseWorkload(parsed),
    endpoints: target.endpoints,
    connect: async () => connect({ ...target, namespace }),
    verify: parsed.flag('verify'),
    signal,
    ...optional('connections', parseCount(parsed, 'connections')),
    ...optional('outstanding', parseCount(parsed, 'outstanding')),
    ...optional('valueBytes', parseCount(parsed, 'value-bytes')),
    ...optional('keys', parseCount(parsed, 'keys')),
    ...optional('seconds', parseCount(parsed, 'seconds')),
    ...optional('rate', parseCount(parsed, 'rate')),
  };
  try {
    return await runLoad(options);
  } catch (error) {
    // runLoad() reports an invalid option as a RangeError.
    if (error instanceof RangeError) throw new UsageError(error.message);
    throw error;
  }
}

function parseWorkload({ positionals }: Arguments): WorkloadName {
  const [text, ...extra] = positionals;
  const workload = workloadNames.find((name) => name === text);
  if (workload === undefined || extra.length > 0)
    throw new UsageError(`expected a workload: ${workloadNames.join(', ')}`);
  return workload;
}

function parseCount(parsed: Arguments, name: string): number | undefined {
  return parsed.number(name, 0, Number.MAX_SAFE_INTEGER);
}

function optional<Name extends string>(name: Name, value: number | undefined): { readonly [N in Name]?: number } {
  return value === undefined ? {} : ({ [name]: value } as { readonly [N in Name]?: number });
}

function print(report: LoadReport): void {
  const { errors, longestGapMs, opsPerSecond, p50Ms, p99Ms, unknown, verified } = report;
  printTable([
    ['operations/s', opsPerSecond.toFixed(0)],
    ['p50', `${p50Ms.toFixed(2)} ms`],
    ['p99', `${p99Ms.toFixed(2)} ms`],
    ['errors', `${errors}`],
    ['outcome unknown', `${unknown}`],
    ['longest gap', `${longestGapMs.toFixed(0)} ms`],
    ...(verified === null ? [] : [['acknowledged, missing', `${verified.acknowledged}, ${verified.missing}`]]),
  ]);
}
