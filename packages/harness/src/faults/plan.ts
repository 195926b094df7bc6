// A plan is an endless sequence of rounds, determined by a schedule and a seed. Targets are resolved at injection
// time, so a seed reproduces the faults and their timing, but not the exact interleaving.
import { HistoryRandom } from '../history/testing/random.ts';
import type { FaultName } from './injection/faults.ts';
import type { Target } from './injection/members.ts';

export interface Step {
  readonly fault: FaultName;
  readonly target: Target;
  /** Offset from the start of the round. */
  readonly startMs: number;
  /** Time until the fault is healed. If `null`, the fault lasts until the workload has made progress. */
  readonly durationMs: number | null;
  /** Seed for the fault's own choices, such as a direction or a delay. */
  readonly seed: number;
}

/** Steps that may overlap. After a round, all faults are healed and the cluster must recover. */
export type Round = readonly Step[];

export type ScheduleName = 'storm' | 'failover' | 'leader' | 'holder' | 'reconnect';

export interface Schedule {
  readonly summary: string;
  readonly minMembers: number;
  /** Rounds that run even if the time is up, so that a short run on a slow machine still covers the schedule. */
  readonly minRounds: number;
  readonly needsDisks?: boolean;
  readonly needsHolder?: boolean;
  readonly generate: (random: HistoryRandom) => Generator<Round, never>;
}

const failoverFaults = ['kill', 'terminate', 'isolate'] as const;
const leaderFaults = ['kill', 'pause', 'isolate'] as const;
const holderFaults = [
  'pause holder',
  'kill holder',
  'isolate holder',
  'cut holder requests',
  'cut holder responses',
] as const;

export const schedules: Readonly<Record<ScheduleName, Schedule>> = {
  storm: {
    summary: 'overlapping process, network, disk, leadership and membership faults',
    minMembers: 1,
    minRounds: 3,
    needsDisks: true,
    generate: generateStorms,
  },
  failover: {
    summary: 'kill, restart or isolate one member at a time',
    minMembers: 3,
    minRounds: failoverFaults.length,
    generate: generateFailovers,
  },
  leader: {
    summary: 'kill, pause or isolate the Raft leader',
    minMembers: 3,
    minRounds: leaderFaults.length,
    generate: generateLeaderFaults,
  },
  holder: {
    summary: 'pause, kill or cut off the lock holder, sometimes killing the Raft leader too',
    minMembers: 3,
    minRounds: holderFaults.length,
    needsHolder: true,
    generate: generateHolderFaults,
  },
  reconnect: {
    summary: 'move all clients to another member, dropping the traffic in flight',
    minMembers: 2,
    minRounds: 20,
    generate: generateReconnects,
  },
};

export function createPlan(schedule: ScheduleName, seed: number): Generator<Round, never> {
  return schedules[schedule].generate(new HistoryRandom(seed));
}

export const stormMs = 5_000;

interface FaultGroup {
  /** Drawn without replacement, so every fault occurs regularly. A repeated name occurs more often. */
  readonly faults: readonly FaultName[];
  readonly perRound: readonly [min: number, max: number];
  readonly durationMs: readonly [min: number, max: number];
  readonly leaderProbability: number;
}

const stormGroups: readonly FaultGroup[] = [
  {
    faults: ['kill', 'kill', 'kill all', 'pause', 'pause', 'terminate'],
    perRound: [1, 2],
    durationMs: [50, 3_500],
    leaderProbability: 0.5,
  },
  {
    faults: [
      'isolate',
      'one-way',
      'bridge',
      'split',
      'slow peers',
      'half-open',
      'reset',
      'cut clients',
      'slow clients',
    ],
    perRound: [1, 3],
    durationMs: [300, 4_000],
    leaderProbability: 0.5,
  },
  { faults: ['fill disk'], perRound: [0, 1], durationMs: [500, 3_000], leaderProbability: 0.4 },
  { faults: ['transfer leadership'], perRound: [0, 2], durationMs: [0, 0], leaderProbability: 0 },
  {
    faults: ['add voter', 'add learner', 'promote learner', 'replace member', 'remove member'],
    perRound: [0, 1],
    durationMs: [0, 0],
    leaderProbability: 0.2,
  },
];

function* generateStorms(random: HistoryRandom): Generator<Round, never> {
  const groups = stormGroups.map((group) => ({ ...group, deck: random.shuffledCycle(group.faults) }));
  for (;;) {
    const steps = groups.flatMap(({ deck, durationMs, leaderProbability, perRound }) =>
      Array.from({ length: random.integer(...perRound) }, () => {
        const startMs = random.integer(0, stormMs - durationMs[0]);
        return createStep(random, deck.next().value, {
          target: random.chance(leaderProbability) ? 'leader' : 'any',
          startMs,
          durationMs: Math.min(random.integer(...durationMs), stormMs - startMs),
        });
      }),
    );
    yield steps.toSorted((a, b) => a.startMs - b.startMs);
  }
}

function* generateFailovers(random: HistoryRandom): Generator<Round, never> {
  const deck = random.shuffledCycle(failoverFaults);
  for (;;) {
    const fault = deck.next().value;
    const target = fault === 'kill' || random.chance(0.5) ? 'leader' : 'busiest follower';
    yield [createStep(random, fault, { target, durationMs: fault === 'terminate' ? 0 : null })];
  }
}

function* generateLeaderFaults(random: HistoryRandom): Generator<Round, never> {
  const deck = random.shuffledCycle(leaderFaults);
  for (;;) yield [createStep(random, deck.next().value, { target: 'leader' })];
}

function* generateHolderFaults(random: HistoryRandom): Generator<Round, never> {
  const deck = random.shuffledCycle(holderFaults);
  for (;;) {
    const step = createStep(random, deck.next().value);
    yield random.chance(0.25) ? [step, createStep(random, 'kill', { target: 'leader' })] : [step];
  }
}

function* generateReconnects(random: HistoryRandom): Generator<Round, never> {
  for (;;) yield [createStep(random, 'move clients')];
}

function createStep(random: HistoryRandom, fault: FaultName, overrides: Partial<Step> = {}): Step {
  return { fault, target: 'any', startMs: 0, durationMs: null, seed: random.integer(0, 2 ** 31), ...overrides };
}
