// The tables of how members fare. A page that only locks and configures does not load them: messages carry them as bytes.
import { wireLimits } from './client/wire-limits.ts';
import { boolean, choice, integer, nullable, text } from './schema/primitive.ts';
import { list, type Structure, structure, type Union, union } from './schema/structure.ts';
import type { Type } from './schema/type.ts';
import { memberId } from './schema/vocabulary.ts';
import {
  type Alarm,
  type AlarmKind,
  type ClientDetails,
  type ClusterHealth,
  type MemberDetails,
  type MemberSample,
  type MemberStats,
  type SnapshotDelivery,
  type StatsQuery,
  type StatsResult,
  type StatsSpan,
  type StatsUpdate,
  statsLimits,
  statsSpans,
  type TermCause,
  type TermRecord,
  type Timings,
} from './stats.ts';

const wallMs = integer('milliseconds since 1970', 0);
const count = integer('count', 0);
const bytesOrNull = nullable(integer('bytes', 0));
const microseconds = integer('microseconds', 0);
const microsecondsOrNull = nullable(microseconds);
const label = (name: string): Type<string> => text(name, wireLimits.maxNameBytes);

export const timings: Structure<Timings> = structure<Timings>('Timings', {
  count,
  p50Us: microsecondsOrNull,
  p99Us: microsecondsOrNull,
});

export const memberSample: Structure<MemberSample> = structure<MemberSample>('MemberSample', {
  atMs: wallMs,
  periodMs: integer('ms', 1),
  leads: boolean,
  writes: timings,
  reads: timings,
  syncs: timings,
  refused: count,
  events: count,
  loopLagUs: microseconds,
  memoryBytes: integer('bytes', 0),
  connections: count,
  sessions: count,
  watches: count,
  pending: count,
  logBytes: bytesOrNull,
  stateBytes: bytesOrNull,
  freeBytes: bytesOrNull,
});

export const termRecord: Structure<TermRecord> = structure<TermRecord>('TermRecord', {
  term: integer('term', 0),
  leader: memberId,
  sinceMs: wallMs,
  cause: choice<TermCause>('cause', { unknown: 0, started: 1, transferred: 2, disconnected: 3, silent: 4 }),
});

export const alarm: Structure<Alarm> = structure<Alarm>('Alarm', {
  kind: choice<AlarmKind>('alarm', {
    diskLow: 0,
    writesRefused: 1,
    noLeader: 2,
    memberDown: 3,
    massExpiry: 4,
    clockSkew: 5,
    diskSlow: 6,
    dataLost: 7,
  }),
  member: memberId,
  sinceMs: wallMs,
  detail: text('words', statsLimits.maxAlarmDetailBytes),
});

const alarms: Type<readonly Alarm[]> = list(alarm, statsLimits.maxAlarms);

const terms: Type<readonly TermRecord[]> = list(termRecord, statsLimits.maxTermRecords);

const freshSamples: Type<readonly MemberSample[]> = list(memberSample, statsLimits.maxFreshSamples);

export const memberStats: Structure<MemberStats> = structure<MemberStats>('MemberStats', {
  member: memberId,
  minutes: freshSamples,
  hours: freshSamples,
  day: freshSamples,
  alarms,
});

export const clientDetails: Structure<ClientDetails> = structure<ClientDetails>('ClientDetails', {
  author: nullable(label('author')),
  address: nullable(label('address')),
  sinceMs: wallMs,
  sessions: count,
  watches: count,
  watchesBehind: count,
  revisionsBehind: count,
  bufferedBytes: integer('bytes', 0),
  pending: count,
});

export const memberDetails: Structure<MemberDetails> = structure<MemberDetails>('MemberDetails', {
  member: memberId,
  version: label('version'),
  runtime: label('runtime'),
  startedMs: wallMs,
  connections: count,
  clients: list(clientDetails, statsLimits.maxClientDetails),
  alarms,
});

export const statsUpdate: Structure<StatsUpdate> = structure<StatsUpdate>('StatsUpdate', {
  members: list(memberStats, wireLimits.maxMembers),
  terms,
});

export const clusterHealth: Structure<ClusterHealth> = structure<ClusterHealth>('ClusterHealth', {
  alarms: list(alarm, statsLimits.maxAlarms * wireLimits.maxMembers),
  terms,
});

export const snapshotDelivery: Structure<SnapshotDelivery> = structure<SnapshotDelivery>('SnapshotDelivery', {
  member: memberId,
  bytes: integer('bytes', 0),
  percent: nullable(integer('percent', 0, 100)),
});

const span = choice<StatsSpan>('span', { minutes: 0, hours: 1, day: 2 });

export const statsQuestion: Union<StatsQuery> = union<StatsQuery, 'about'>('StatsQuery', 'about', {
  samples: { tag: 0, fields: { member: nullable(memberId), span } },
  member: { tag: 1, fields: { member: nullable(memberId) } },
  health: { tag: 2, fields: {} },
  snapshots: { tag: 3, fields: {} },
});

export const statsResponse: Union<StatsResult> = union<StatsResult, 'about'>('StatsResult', 'about', {
  samples: { tag: 0, fields: { samples: list(memberSample, statsSpans.hours.samples) } },
  member: { tag: 1, fields: { details: memberDetails } },
  health: { tag: 2, fields: { health: clusterHealth } },
  snapshots: { tag: 3, fields: { deliveries: list(snapshotDelivery, wireLimits.maxMembers) } },
});
