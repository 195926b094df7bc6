// Statistics and alarms. They are not replicated state: each member measures itself and broadcasts to its peers.

import { author, count, LeaseId, memberId, shortString, wallTimeMs } from './fields.ts';
import { limits, wireLimits } from './limits.ts';
import {
  EpisodesQuery,
  EpisodesResult,
  LockActivityQuery,
  LockActivityResult,
  RecentEpisodesQuery,
  RecentEpisodesResult,
  TopLocksQuery,
  TopLocksResult,
} from './lock-stats.ts';
import { list, nullable, struct, union, variantBy } from './schema/composites.ts';
import { boolean, bytes, choice, integer, string } from './schema/primitives.ts';
import type { Infer } from './schema/schema.ts';

/** A time range of samples: 5 `minutes` at one per second, 6 `hours` at 15 seconds, or a `day` at 2 minutes. */
export type StatsSpan = Infer<typeof StatsSpan>;
export const StatsSpan = choice({ minutes: 0, hours: 1, day: 2 });

/** The sampling period and the number of retained samples for each span. */
export const statsSpans: Readonly<Record<StatsSpan, { readonly periodMs: number; readonly samples: number }>> = {
  minutes: { periodMs: 1_000, samples: 300 },
  hours: { periodMs: 15_000, samples: 1_440 },
  day: { periodMs: 120_000, samples: 720 },
};

/** Size limits for one member's statistics in a message. */
export const statsLimits = {
  maxFreshSamples: 16,
  maxAlarms: 32,
  maxIncidents: 4_096,
  maxAlarmDetailBytes: 256,
  maxClientDetails: 256,
  maxLabelsBytes: 1_024,
  /** How long the alarm about a repair lasts. */
  repairAlarmMs: 86_400_000,
} as const;

/** Count and latency percentiles in microseconds. The percentiles are `null` if the count is 0. */
export interface Timings extends Infer<typeof Timings> {}
export const Timings = struct({ count, p50Us: nullable(count), p99Us: nullable(count) });

/** One member's activity during one period. Gauges are read at the end of the period, and are `null` if unknown. */
export interface MemberSample extends Infer<typeof MemberSample> {}
export const MemberSample = struct({
  /** End of the period, on the member's wall clock. */
  atMs: wallTimeMs,
  periodMs: integer(1),
  /** Whether the member was the leader. */
  isLeader: boolean,
  /** Applied mutations from this member's clients, timed from arrival to response. */
  writes: Timings,
  reads: Timings,
  /** Durable log writes. */
  syncs: Timings,
  /** Rejected requests and connections, for reasons such as bad credentials, a quota, overload or a missing leader. */
  refused: count,
  /** Events sent, counted once per watch. */
  events: count,
  /** Longest event loop delay. */
  loopLagUs: count,
  memoryBytes: count,
  connections: count,
  sessions: count,
  watches: count,
  /** Mutations in flight. */
  pending: count,
  /** Size of the log on disk. */
  logBytes: nullable(count),
  /** Size of the state on disk. */
  stateBytes: nullable(count),
  /** Free disk space. */
  freeBytes: nullable(count),
});

/** `critical` means lost redundancy. A `note` is about clients, and does not fail `conclave check`. */
export type AlarmSeverity = Infer<typeof AlarmSeverity>;
export const AlarmSeverity = choice({ outage: 0, critical: 1, warning: 2, note: 3 }, 'warning');

/** The alarms that this release raises. */
export type AlarmKind = keyof typeof alarmSeverities;
export const alarmSeverities = {
  writesRefused: 'outage',
  noLeader: 'outage',
  stateDisputed: 'outage',
  memberDown: 'critical',
  dataLost: 'critical',
  diverged: 'critical',
  diskDamaged: 'critical',
  diskStalled: 'critical',
  memoryHigh: 'critical',
  diskLow: 'warning',
  massExpiry: 'warning',
  clockSkew: 'warning',
  auditLog: 'warning',
  tokenExpiry: 'warning',
  certificate: 'warning',
  diskSlow: 'warning',
  leaderChanges: 'warning',
  taskFailing: 'warning',
  // A receiver's outage must not hold up a rolling restart, which waits for `conclave check`.
  webhookFailing: 'note',
  // A problem would fail `conclave check`, on which a rolling upgrade or rollback waits.
  membershipStuck: 'warning',
  upgradePending: 'note',
  memberRepaired: 'note',
  clientsRejected: 'note',
} as const;

/** A condition that needs an operator's attention. It clears automatically. */
export interface Alarm extends Infer<typeof Alarm> {}
export const Alarm = struct({
  /** A name such as `diskLow`. Any release can add one, and older ones pass it on and show it. */
  kind: shortString,
  severity: AlarmSeverity,
  /** The affected member. */
  member: memberId,
  sinceMs: wallTimeMs,
  detail: string(statsLimits.maxAlarmDetailBytes),
});

/** An event in the life of the cluster. Unlike the rest of the statistics, incidents are replicated. */
export interface Incident extends Infer<typeof Incident> {}
export const Incident = struct({
  /** `outage`, `restart` (of all members), `election`, `failover`, `repair`, or the kind of an action or an alarm. */
  kind: shortString,
  severity: AlarmSeverity,
  /** `null` if it concerns the whole cluster. */
  member: nullable(memberId),
  /** The document whose approval was bypassed, or the prefix whose quota changed. Hidden from those without access. */
  document: nullable(bytes(1, limits.maxKeyBytes)),
  sinceMs: wallTimeMs,
  /** `null` while it lasts. */
  untilMs: nullable(wallTimeMs),
  detail: string(statsLimits.maxAlarmDetailBytes),
});

const alarms = list<Alarm>(Alarm, statsLimits.maxAlarms);
const newSamples = list<MemberSample>(MemberSample, statsLimits.maxFreshSamples);

/** A member's samples since the last update, oldest first, and all of its active alarms. */
export interface MemberStats extends Infer<typeof MemberStats> {}
export const MemberStats = struct({
  member: memberId,
  minutes: newSamples,
  hours: newSamples,
  day: newSamples,
  alarms,
});

/** New statistics from the members. */
export interface StatsUpdate extends Infer<typeof StatsUpdate> {}
export const StatsUpdate = struct({ members: list<MemberStats>(MemberStats, wireLimits.maxMembers) });

/** One client connection. */
export interface ClientDetails extends Infer<typeof ClientDetails> {}
export const ClientDetails = struct({
  author,
  address: nullable(shortString),
  /** The `Conclave-Labels` header of the connection, or an empty string. The cluster does not verify it. */
  labels: string(statsLimits.maxLabelsBytes),
  sinceMs: wallTimeMs,
  sessions: count,
  /** The oldest of those sessions. */
  session: nullable(LeaseId),
  watches: count,
  /** Watches that must catch up from history. */
  watchesBehind: count,
  /** Lag of the slowest watch. */
  revisionsBehind: count,
  /** Bytes in the send buffer. */
  bufferedBytes: count,
  /** Requests in flight. */
  pending: count,
});

/** A member's process and its clients. */
export interface MemberDetails extends Infer<typeof MemberDetails> {}
export const MemberDetails = struct({
  member: memberId,
  runtime: shortString,
  startedMs: wallTimeMs,
  connections: count,
  /** Some clients: slow ones first, then those with the most watches and sessions. Requires `sessions read`. */
  clients: list<ClientDetails>(ClientDetails, statsLimits.maxClientDetails),
  alarms,
});

/** The active alarms of all reachable members. */
export interface ClusterHealth extends Infer<typeof ClusterHealth> {}
export const ClusterHealth = struct({
  alarms: list<Alarm>(Alarm, statsLimits.maxAlarms * wireLimits.maxMembers),
});

/** Progress of a snapshot that the leader is sending to a member. */
export interface SnapshotDelivery extends Infer<typeof SnapshotDelivery> {}
export const SnapshotDelivery = struct({
  member: memberId,
  /** Bytes of keys and values received so far. */
  bytes: count,
  /** An estimate, or `null` if unknown. */
  percent: nullable(integer(0, 100)),
});

/** A request for statistics. A `null` member means the one that receives the request. */
export type StatsQuery = Infer<typeof StatsQuery>;
export const StatsQuery = union('stats query', [
  variantBy('about', 'samples', 0, { member: nullable(memberId), span: StatsSpan }),
  /** Forwarded to that member. */
  variantBy('about', 'member', 1, { member: nullable(memberId) }),
  variantBy('about', 'health', 2, {}),
  /** Forwarded to the leader. */
  variantBy('about', 'snapshots', 3, {}),
  /** Selects the incidents that had not ended by `sinceMs`. */
  variantBy('about', 'incidents', 8, { sinceMs: wallTimeMs }),
  TopLocksQuery,
  LockActivityQuery,
  EpisodesQuery,
  RecentEpisodesQuery,
]);

export type LockStatsQuery = TopLocksQuery | LockActivityQuery | EpisodesQuery | RecentEpisodesQuery;

export function isAboutLocks(query: StatsQuery): query is LockStatsQuery {
  return ['topLocks', 'lockActivity', 'episodes', 'recentEpisodes'].includes(query.about);
}

export type StatsResult = Infer<typeof StatsResult>;
export const StatsResult = union('stats result', [
  /** Oldest first, with gaps where the member was down. */
  variantBy('about', 'samples', 0, { samples: list<MemberSample>(MemberSample, statsSpans.hours.samples) }),
  variantBy('about', 'member', 1, { details: MemberDetails }),
  variantBy('about', 'health', 2, { health: ClusterHealth }),
  variantBy('about', 'snapshots', 3, { deliveries: list<SnapshotDelivery>(SnapshotDelivery, wireLimits.maxMembers) }),
  variantBy('about', 'incidents', 8, { incidents: list<Incident>(Incident, statsLimits.maxIncidents) }),
  TopLocksResult,
  LockActivityResult,
  EpisodesResult,
  RecentEpisodesResult,
]);

/** Explanation of an alarm for operators. */
export interface AlarmDescription {
  readonly title: string;
  /** The consequence for the cluster and its clients. */
  readonly effect: string;
  /** The first thing to do about it. */
  readonly remedy: string;
  /** Name of the page in docs/operations/runbooks. */
  readonly runbook: string;
}

/** Explains an alarm, even one that a newer release has raised. */
export function describeAlarm(kind: string): AlarmDescription {
  if (Object.hasOwn(alarmDescriptions, kind)) return alarmDescriptions[kind as AlarmKind];
  return {
    title: `Alarm ${kind}`,
    effect: 'A member with a newer release raised it.',
    remedy: 'Run conclave check from that release, which explains it.',
    runbook: 'README',
  };
}

/** Explanations of all alarms, as shown by the CLI and the dashboard. */
export const alarmDescriptions: Readonly<Record<AlarmKind, AlarmDescription>> = {
  diskLow: {
    title: 'Disk nearly full',
    effect: 'Writes are rejected once a majority of the voters is low on space or down.',
    remedy: 'Free or add disk space. Deleting keys and compacting history also helps, after a delay.',
    runbook: 'disk-low',
  },
  writesRefused: {
    title: 'Writes rejected',
    effect: 'Writes that add data fail with NO_SPACE, for all clients or the one named. Reads and releases still work.',
    remedy: 'Free or add disk space or memory. Writes then resume automatically.',
    runbook: 'writes-refused',
  },
  memoryHigh: {
    title: 'Memory nearly full',
    effect: 'Large requests wait. If memory still grows, puts can fail with NO_SPACE, and connections are closed.',
    remedy: 'Stop the client that is growing the state or flooding the member, or give the members more memory.',
    runbook: 'memory-high',
  },
  noLeader: {
    title: 'No leader',
    effect: 'It serves no writes, locks or linearizable reads. If no member does, holders lose their locks.',
    remedy: 'Start the members that are down, and check that a majority can reach each other.',
    runbook: 'no-leader',
  },
  memberDown: {
    title: 'Member unreachable',
    effect: 'The cluster has less redundancy. It stops if a majority of its voters is down.',
    remedy:
      'Read the end of its log. Restart it, unless it is loading. If its disk is lost, run conclave member replace.',
    runbook: 'member-down',
  },
  membershipStuck: {
    title: 'Membership change stuck',
    effect: 'A member that should leave still votes, and its key still works.',
    remedy: 'Start the members that are down. If one is gone for good, replace or remove it.',
    runbook: 'membership-stuck',
  },
  massExpiry: {
    title: 'Mass session expiry',
    effect: 'Many clients were disconnected or stopped renewing, and have lost their locks and leases.',
    remedy: 'Check the network between clients and members, and any recent deployment.',
    runbook: 'mass-expiry',
  },
  clockSkew: {
    title: 'Clock skew',
    effect: 'Timestamps and schedules may be wrong. Locks are not affected.',
    remedy: 'Synchronize the clock with chrony or systemd-timesyncd.',
    runbook: 'clock-skew',
  },
  auditLog: {
    title: 'Audit log failing',
    effect: 'The member keeps serving, but its audit log has a gap.',
    remedy: 'Check the free space and the permissions of the --audit-log file and its directory.',
    runbook: 'audit-log',
  },
  webhookFailing: {
    title: 'Webhook failing',
    effect: 'Its notifications are delayed, and dropped after 24 hours.',
    remedy: 'Run conclave webhook test on that member, and check the receiver.',
    runbook: 'webhook',
  },
  tokenExpiry: {
    title: 'Access token expiring',
    effect: 'When it expires, its clients are disconnected and lose their locks.',
    remedy: 'Create a new token with conclave token create, deploy it, and revoke the old one.',
    runbook: 'token-expiry',
  },
  certificate: {
    title: 'TLS certificate expiring or unusable',
    effect: 'Clients cannot connect to a member without a valid certificate.',
    remedy: 'Replace the files named by --tls-cert and --tls-key. The member loads them within a minute.',
    runbook: 'certificate',
  },
  upgradePending: {
    title: 'Upgrade not finalized',
    effect: "The new release's features stay off. You can still roll back.",
    remedy: 'Run conclave upgrade status, and take the next step that it shows.',
    runbook: 'upgrade-pending',
  },
  diskSlow: {
    title: 'Slow disk',
    effect: 'If the member is the leader, all writes are slow.',
    remedy: 'Check what else uses the disk. Meanwhile, move leadership with conclave leader transfer.',
    runbook: 'disk-slow',
  },
  diskStalled: {
    title: 'Stalled disk',
    effect: 'The member cannot store writes, so the cluster has less redundancy. Do not stop another member.',
    remedy: 'Check its volume and the kernel log. If the disk does not recover, run conclave member replace.',
    runbook: 'disk-slow',
  },
  dataLost: {
    title: 'Data damaged or lost',
    effect: 'The member neither votes nor serves until it has been repaired.',
    remedy: 'Keep its process running, so that it can repair itself. If it cannot, run conclave member replace.',
    runbook: 'data-lost',
  },
  memberRepaired: {
    title: 'Member repaired',
    effect: 'It has a new ID, and gets its data from the other members.',
    remedy: 'Check its disk. Its old files are in the folder damaged of its data directory.',
    runbook: 'data-lost',
  },
  diverged: {
    title: 'State diverged',
    effect: 'The member may have given wrong answers. It has stopped, and its directory is quarantined.',
    remedy: 'Let its supervisor restart it, so that it repairs itself. Keep its old files and report this.',
    runbook: 'diverged',
  },
  stateDisputed: {
    title: 'Members disagree',
    effect: 'No majority says which state is right, so the member serves only admin requests.',
    remedy: 'Start the voters that are down. If that does not help, choose a state and remove the other members.',
    runbook: 'diverged',
  },
  diskDamaged: {
    title: 'Damaged file',
    effect: 'The member still runs, but it could not start again.',
    remedy: 'Do not stop it. Run conclave snapshot save, and then conclave member replace with a new address.',
    runbook: 'data-lost',
  },
  leaderChanges: {
    title: 'Frequent elections',
    effect: 'Writes and locks pause during each election, and abandoned locks and leases last longer.',
    remedy: 'Run conclave timeline for the causes. Look for a crash or network failure, and check the disk and CPU.',
    runbook: 'leader-changes',
  },
  taskFailing: {
    title: 'Background task failing',
    effect: 'The member keeps serving and retrying, but the task has failed for at least five minutes.',
    remedy: "Remove the cause, which the member's log names. The alarm clears three minutes after the last failure.",
    runbook: 'README',
  },
  clientsRejected: {
    title: 'Clients rejected',
    effect: 'Some clients cannot connect, or their requests fail.',
    remedy: "Find the client and the reason in the member's log. Then fix its token, its role, its quota or its load.",
    runbook: 'slow-requests',
  },
};
