// The worker process that runs inside a patched copy of the sources and searches for failing seeds.
import { setImmediate as turn } from 'node:timers/promises';
import { modeSettings } from '../members/modes.ts';
import { type MemberRunSettings, memberSettingsFor } from '../members/settings.ts';
import { simulateMembers } from '../members/simulate.ts';
import { simulate } from '../run.ts';
import { type Settings, settingsFor } from '../swarm.ts';
import type { Precondition } from './bug.ts';
import { isConclusive } from './evidence.ts';
import type { Replay, SearchPlan, SearchResult } from './search.ts';

const corePrecondition = (predicate: (settings: Settings) => boolean) => (seed: number, faultPhaseMs: number) =>
  predicate(settingsFor(seed, null, faultPhaseMs));
const memberPrecondition =
  (predicate: (settings: MemberRunSettings) => boolean) => (seed: number, faultPhaseMs: number) =>
    predicate(memberSettingsFor(seed, null, faultPhaseMs));

/** Decides from a seed's settings, without running it, whether it meets a precondition. */
const preconditions: Readonly<Record<Precondition, (seed: number, faultPhaseMs: number) => boolean>> = {
  'stale leaders with leases': corePrecondition(
    ({ faults, membership }) => membership.leaseReads && faults.leaderFaults.includes('freeze'),
  ),
  'leader churn': corePrecondition(({ faults }) => faults.leaderEveryMs <= 300),
  'changes under leader churn': corePrecondition(
    ({ faults, members, membership }) =>
      faults.leaderEveryMs <= 300 &&
      members >= 4 &&
      membership.changeOnElectionRate * membership.singleVoterShare === 1,
  ),
  'busy clients': corePrecondition(({ load }) => load.operationsPerSecond >= 400),
  'disks that stall for good': memberPrecondition(
    ({ lasting, members }) => members >= 3 && lasting?.faults.every((fault) => fault === 'stalledDisk') === true,
  ),
  adapters: memberPrecondition(({ clients }) => clients.adapterShare > 0),
  tasks: memberPrecondition(({ clients }) => clients.taskShare > 0),
  'writes that race with expiries': memberPrecondition(
    ({ rogues }) => rogues.count > 0 && rogues.awakeMs < Number.POSITIVE_INFINITY,
  ),
  'lost revocations': memberPrecondition(({ clients }) => clients.adminShare * clients.lostRevocationShare > 0),
  exits: memberPrecondition(({ clients }) => clients.exitShare > 0 && clients.killEveryMs < Number.POSITIVE_INFINITY),
  shards: memberPrecondition(({ clients }) => clients.shardCount > 0),
  'large values': memberPrecondition(({ clients }) => clients.maxValueBytes > 16_384),
  'full memory': memberPrecondition(({ fullAtBytes }) => fullAtBytes !== null),
  'state mutations': memberPrecondition(({ mutatesState }) => mutatesState),
  upgrades: memberPrecondition(({ upgradeEveryMs }) => upgradeEveryMs < Number.POSITIVE_INFINITY),
  'severed leaders': memberPrecondition(
    ({ electionMs, members, operator, staleLeaderEveryMs }) =>
      members >= 3 && !operator.leaseReads && electionMs >= 400 && staleLeaderEveryMs < Number.POSITIVE_INFINITY,
  ),
};

const modes = {
  'whole members': 'whole',
  'changing rules': 'rules',
  configuration: 'config',
  repairs: 'repair',
} as const;

const task = JSON.parse(process.argv[2] ?? '') as SearchPlan | Replay;
// Exit if the parent process dies.
const onOrphaned = (): never => process.exit(1);
process.once('disconnect', onOrphaned);
if ('seed' in task) await replay(task);
else await search(task);
process.off('disconnect', onOrphaned);
process.disconnect?.();

async function search(plan: SearchPlan): Promise<void> {
  // Runs create many expected errors, and stack traces are expensive. Replay a seed to get them.
  Error.stackTraceLimit = 0;
  let [failures, seeds] = [0, 0];
  for (const start of plan.starts) {
    const result = await searchFrom(start, plan);
    if (result === null) return;
    process.send?.(result);
    if (result.caught !== null) failures++;
    seeds += result.seeds;
    if (plan.stopsEarly && isConclusive(failures, seeds, plan.maxSeeds)) return;
  }
}

/** Runs seeds from `start` until one fails. Returns null if the budget runs out first. */
async function searchFrom(
  start: number,
  { budgetMs, mode, maxSeeds, starts, onlyWith, faultPhaseMs }: SearchPlan,
): Promise<SearchResult | null> {
  for (let seeds = 1; seeds <= maxSeeds; seeds++) {
    if (start !== starts[0] && cpuMs() > budgetMs) return null;
    const seed = start + seeds - 1;
    if (onlyWith !== undefined && !preconditions[onlyWith](seed, faultPhaseMs)) continue;
    process.send?.(seed);
    await turn();
    const caught = await attempt({ seed, mode, faultPhaseMs });
    if (caught !== null) return { start, seeds, caught: { seed, ...caught } };
  }
  return { start, seeds: maxSeeds, caught: null };
}

/** The budget is in CPU time, so that results do not depend on machine load. */
function cpuMs(): number {
  const { system, user } = process.cpuUsage();
  return (system + user) / 1_000;
}

type Attempt = Pick<SearchPlan, 'faultPhaseMs'> & {
  readonly seed: number;
  readonly mode: SearchPlan['mode'] | undefined;
};

async function attempt(options: Attempt): Promise<{ readonly by: string; readonly message: string } | null> {
  try {
    await run(options, null);
    return null;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return { by: invariantOf(error), message: error.message };
  }
}

async function run({ mode, faultPhaseMs, seed }: Attempt, print: ((line: string) => void) | null): Promise<object> {
  if (mode === undefined) return simulate(seed, settingsFor(seed, null, faultPhaseMs), print);
  return simulateMembers(seed, modeSettings[modes[mode]](seed, null, faultPhaseMs), print);
}

/** Returns the name of the violated invariant. Rethrows other errors, which indicate a broken patch. */
function invariantOf(error: Error): string {
  if ('invariant' in error && typeof error.invariant === 'string') return error.invariant;
  if (error.name === 'RaftAssertionError') return "core's assertions";
  throw error;
}

async function replay({ mode, faultPhaseMs, seed, trace }: Replay): Promise<void> {
  const print = trace ? (line: string): void => console.log(line) : null;
  console.log(JSON.stringify(await run({ seed, mode, faultPhaseMs }, print), null, 2));
}
