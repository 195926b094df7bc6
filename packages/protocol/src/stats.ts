// How members fare: samples of their work, who led when, alarms. Not of the replicated state: each member measures itself and tells the others.
/** How far back samples go, and so how fine they are. */
export type StatsSpan = 'minutes' | 'hours' | 'day';

/** What members keep of each other: the newest samples, each of so many milliseconds. */
export const statsSpans: Readonly<Record<StatsSpan, { readonly periodMs: number; readonly samples: number }>> = {
  minutes: { periodMs: 1_000, samples: 300 },
  hours: { periodMs: 15_000, samples: 1_440 },
  day: { periodMs: 120_000, samples: 720 },
};

/** Of what is said at once: the latest terms, new samples and alarms of one member, the connections that it describes. */
export const statsLimits = {
  maxTermRecords: 64,
  maxFreshSamples: 16,
  maxAlarms: 32,
  maxAlarmDetailBytes: 256,
  maxClientDetails: 256,
} as const;

/** How often something was done in a period, and how long half of it, and all but a hundredth, took at most. Null when there was none. */
export interface Timings {
  readonly count: number;
  readonly p50Us: number | null;
  readonly p99Us: number | null;
}

/** One member over one period. Counts are of the period, everything else is as it was at its end. Null: there was none, or it is not known. */
export interface MemberSample {
  /** End of the period, by the wall clock of the member. */
  readonly atMs: number;
  readonly periodMs: number;
  readonly leads: boolean;
  /** Mutations of this member's clients that were applied, from the arrival of the frame to the answer. */
  readonly writes: Timings;
  readonly reads: Timings;
  /** Synced writes of the log: batch, fdatasync and anchor. */
  readonly syncs: Timings;
  /** Requests of this member's clients that nobody did anything about: overload, no leader, no space, time over. */
  readonly refused: number;
  /** Sent to watches: an event that goes to three counts three times. */
  readonly events: number;
  /** The longest that the event loop was late. */
  readonly loopLagUs: number;
  readonly memoryBytes: number;
  readonly connections: number;
  readonly sessions: number;
  readonly watches: number;
  /** Mutations that are not answered yet. */
  readonly pending: number;
  /** Files of the log, and of the state, on its disk. */
  readonly logBytes: number | null;
  readonly stateBytes: number | null;
  readonly freeBytes: number | null;
}

/**
 * Why there was a new leader, as the one that was elected saw it. `started`: it knew of none before; `transferred`: the one before handed over;
 * `disconnected`: its connection to the one before broke, as when a process ends; `silent`: nothing was heard of the one before for an election timeout.
 */
export type TermCause = 'unknown' | 'started' | 'transferred' | 'disconnected' | 'silent';

export interface TermRecord {
  readonly term: number;
  readonly leader: number;
  /** By the wall clock of whoever says it: the leader itself, if it could. */
  readonly sinceMs: number;
  readonly cause: TermCause;
}

export type AlarmKind =
  | 'diskLow'
  | 'writesRefused'
  | 'noLeader'
  | 'memberDown'
  | 'massExpiry'
  | 'clockSkew'
  | 'diskSlow'
  | 'dataLost';

/** Something that a person should look at. It ends by itself when its cause does. */
export interface Alarm {
  readonly kind: AlarmKind;
  /** Whom it is about. */
  readonly member: number;
  readonly sinceMs: number;
  /** For people: numbers and names. */
  readonly detail: string;
}

export interface MemberStats {
  readonly member: number;
  /** Samples of each span that are new since the last message, the oldest first. */
  readonly minutes: readonly MemberSample[];
  readonly hours: readonly MemberSample[];
  readonly day: readonly MemberSample[];
  /** All that this member raises now. */
  readonly alarms: readonly Alarm[];
}

export interface StatsUpdate {
  readonly members: readonly MemberStats[];
  /** The latest terms, the newest last. */
  readonly terms: readonly TermRecord[];
}

/** A connection as its member sees it. */
export interface ClientDetails {
  readonly author: string | null;
  /** Where it comes from. */
  readonly address: string | null;
  readonly sinceMs: number;
  readonly sessions: number;
  readonly watches: number;
  /** Watches that do not take what they are sent, and will be sent it from history. */
  readonly watchesBehind: number;
  /** How far the last of its watches is behind, in revisions. */
  readonly revisionsBehind: number;
  /** Sent, and not taken by it. */
  readonly bufferedBytes: number;
  /** Requests that are not answered. */
  readonly pending: number;
}

export interface MemberDetails {
  readonly member: number;
  /** Of Conclave. */
  readonly version: string;
  /** What it runs on. */
  readonly runtime: string;
  readonly startedMs: number;
  readonly connections: number;
  /** At most `maxClientDetails` of them: slow ones first, then those with the most watches and sessions. */
  readonly clients: readonly ClientDetails[];
  readonly alarms: readonly Alarm[];
}

/** Everything that members find wrong now, and who led when. */
export interface ClusterHealth {
  /** Of all members that the one that answers hears of. */
  readonly alarms: readonly Alarm[];
  /** The latest terms, the newest last. */
  readonly terms: readonly TermRecord[];
}

/** The whole state on its way from the leader to a member that the log does not reach back to. */
export interface SnapshotDelivery {
  readonly member: number;
  /** Keys and values that it has taken. */
  readonly bytes: number;
  /** About how much of the whole that is. Null: not known, as of a small state, or before it has begun. */
  readonly percent: number | null;
}

/** `member` null: the one that is asked. */
export type StatsQuery =
  | { readonly about: 'samples'; readonly member: number | null; readonly span: StatsSpan }
  /** Passed on to the member, because nobody else knows. */
  | { readonly about: 'member'; readonly member: number | null }
  | { readonly about: 'health' }
  /** Passed on to the leader, because nobody else knows. */
  | { readonly about: 'snapshots' };

export type StatsResult =
  /** The oldest first. A member that was down has a gap. */
  | { readonly about: 'samples'; readonly samples: readonly MemberSample[] }
  | { readonly about: 'member'; readonly details: MemberDetails }
  | { readonly about: 'health'; readonly health: ClusterHealth }
  | { readonly about: 'snapshots'; readonly deliveries: readonly SnapshotDelivery[] };
