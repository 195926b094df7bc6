// The available workloads and the command line of `npm run faults`.
import { execFileSync } from 'node:child_process';
import { parseArgs } from 'node:util';
import { type ScheduleName, schedules } from './plan.ts';
import type { Workload, WorkloadContext } from './workload.ts';
import { startAdapterWorkload } from './workloads/adapters.ts';
import { startConfigWorkload } from './workloads/config.ts';
import { startLockWorkload } from './workloads/locks.ts';
import { startMixedWorkload } from './workloads/mixed.ts';
import { startSessionWorkload } from './workloads/session.ts';

export type WorkloadName = 'mixed' | 'locks' | 'elections' | 'config' | 'session' | 'adapters';

export interface WorkloadDefinition {
  /** Description for --help, where N is the value of --clients. */
  readonly summary: string;
  readonly defaultFaults: ScheduleName;
  readonly clients: { readonly min: number; readonly default: number; readonly max: number };
  /** Whether the workload implements `targetHolder`. */
  readonly hasHolder?: boolean;
  /** Whether the members must serve the etcd API. */
  readonly needsEtcd?: boolean;
  readonly start: (context: WorkloadContext) => Promise<Workload>;
}

export const workloads: Readonly<Record<WorkloadName, WorkloadDefinition>> = {
  mixed: {
    summary: 'keys, counters and watches (N sets per member), and two locks',
    defaultFaults: 'storm',
    clients: { min: 1, default: 1, max: 4 },
    start: startMixedWorkload,
  },
  locks: {
    summary: 'N processes compete for a lock and write to a fenced resource',
    defaultFaults: 'holder',
    clients: { min: 2, default: 10, max: 64 },
    hasHolder: true,
    start: async (context) => startLockWorkload('lock', context),
  },
  elections: {
    summary: 'like locks, with an election and an observer',
    defaultFaults: 'holder',
    clients: { min: 2, default: 10, max: 64 },
    hasHolder: true,
    start: async (context) => startLockWorkload('election', context),
  },
  config: {
    summary: 'N processes subscribe to a document that keeps changing',
    defaultFaults: 'failover',
    clients: { min: 1, default: 20, max: 200 },
    start: startConfigWorkload,
  },
  session: {
    summary: 'one session holds a lock and keeps N writes in flight',
    defaultFaults: 'reconnect',
    clients: { min: 1, default: 128, max: 256 },
    start: startSessionWorkload,
  },
  adapters: {
    summary: 'keys and watches through the etcd and HTTP APIs (N sets), and locks shared with Python',
    defaultFaults: 'leader',
    clients: { min: 1, default: 2, max: 6 },
    needsEtcd: true,
    start: startAdapterWorkload,
  },
};

export interface RunOptions {
  readonly workload: WorkloadName;
  readonly faults: ScheduleName;
  readonly seconds: number;
  readonly seed: number;
  readonly members: number;
  readonly clients: number;
  readonly keep: boolean;
  readonly json: boolean;
}

const flags = {
  workload: { type: 'string', default: 'mixed' },
  faults: { type: 'string' },
  seconds: { type: 'string', default: '30' },
  seed: { type: 'string' },
  members: { type: 'string', default: '3' },
  clients: { type: 'string' },
  keep: { type: 'boolean', default: false },
  json: { type: 'boolean', default: false },
} as const;

export function formatHelp(): string {
  const workloadLines = Object.entries(workloads).map(
    ([name, { clients, defaultFaults, summary }]) =>
      `  ${name.padEnd(11)}${summary} [${defaultFaults}, ${clients.default}]`,
  );
  const scheduleLines = Object.entries(schedules).map(
    ([name, { minRounds, summary }]) => `  ${name.padEnd(11)}${summary} [${minRounds}]`,
  );
  return `Usage: npm run faults -- [options]

Runs a workload against a real cluster, injects faults, and checks what the clients observed.

Options:
  --workload NAME  workload to run (default: ${flags.workload.default})
  --faults NAME    fault schedule (default: depends on the workload)
  --seconds N      start new rounds of faults for this long (default: ${flags.seconds.default})
  --seed N         seed of the fault plan (default: derived from the Git commit)
  --members N      initial cluster size (default: ${flags.members.default})
  --clients N      size of the workload (default: depends on the workload)
  --keep           keep histories and logs even if the run passes
  --json           print the report as JSON
  -h, --help       show this help

Workloads [default --faults, default --clients]:
${workloadLines.join('\n')}

Fault schedules [minimum rounds, regardless of --seconds]:
${scheduleLines.join('\n')}

Exit codes: 0 passed, 1 failed, 2 usage error.

Example: npm run faults -- --workload locks --seconds 120 --seed 7`;
}

/** Parses the arguments and fills in defaults. Throws an error with a message for the user if they are invalid. */
export function parseOptions(args: readonly string[], defaultSeed: number = testSeed()): RunOptions {
  const { values } = parseArgs({ args: [...args], options: flags });
  const workload = parseChoice('--workload', values.workload, workloads);
  const { clients, defaultFaults, hasHolder = false } = workloads[workload];
  const faults = parseChoice('--faults', values.faults ?? defaultFaults, schedules);
  const { minMembers, needsHolder = false } = schedules[faults];
  if (needsHolder && !hasHolder) {
    const names = Object.entries(workloads).flatMap(([name, other]) => (other.hasHolder === true ? [name] : []));
    throw new Error(`--faults ${faults} requires --workload ${names.join(' or ')}, got "${workload}"`);
  }
  const members = parseInteger('--members', values.members, 1, 7);
  if (members < minMembers)
    throw new Error(`--faults ${faults} requires at least ${minMembers} members, got ${members}`);
  return {
    workload,
    faults,
    seconds: parseInteger('--seconds', values.seconds, 1, 86_400),
    seed: values.seed === undefined ? defaultSeed : parseInteger('--seed', values.seed, 0, 2 ** 32 - 1),
    members,
    clients: parseInteger('--clients', values.clients ?? `${clients.default}`, clients.min, clients.max),
    keep: values.keep,
    json: values.json,
  };
}

/** Returns the command that repeats a run with the same plan. */
export function formatCommand(options: RunOptions): string {
  const names = ['workload', 'faults', 'seconds', 'seed', 'members', 'clients'] as const;
  return `npm run faults -- ${names.map((name) => `--${name} ${options[name]}`).join(' ')}`;
}

function parseChoice<Name extends string>(flag: string, text: string, choices: Readonly<Record<Name, unknown>>): Name {
  if (Object.hasOwn(choices, text)) return text as Name;
  throw new Error(`${flag} must be one of ${Object.keys(choices).join(', ')}, got ${JSON.stringify(text)}`);
}

export function parseInteger(flag: string, text: string, min: number, max: number): number {
  const value = Number(text);
  if (/^\d+$/.test(text) && value >= min && value <= max) return value;
  throw new Error(`${flag} must be an integer from ${min} to ${max}, got ${JSON.stringify(text)}`);
}

/** Returns the seed for a test. Only the soak varies it, so that a further commit cannot hide a failure. */
export function testSeed(): number {
  return process.env['CONCLAVE_TEST_SOAK'] ? readCommitSeed() : 1;
}

/** Derives a seed from HEAD, so that each commit tests a new but repeatable plan. Returns 1 outside a repository. */
export function readCommitSeed(): number {
  try {
    const commit = execFileSync('git', ['rev-parse', 'HEAD'], {
      cwd: import.meta.dirname,
      encoding: 'utf8',
      stdio: 'pipe',
    });
    return Number.parseInt(commit.slice(0, 7), 16);
  } catch {
    return 1;
  }
}
