import type { MemberId, RaftStatus } from '@conclave/core';
import type { Alarm, MemberSample } from '@conclave/protocol';
import type { MassExpiry } from '../leader/expiry-alarm.ts';
import type { DiskRoom } from '../leader/space-guard.ts';
import { Alarms } from './alarms.ts';

/** Longer than an election takes, with some that come to nothing. */
const leaderlessElections = 5;
/** All but a hundredth of the log's writes must be on disk by then: above it commits are slow, and a leader is near to stepping down. */
const slowSyncUs = 100_000;
/** Clocks are for people to read and for schedules; nothing that must be safe looks at them. */
const maxSkewMs = 1_000;
/** A frame that waited in a socket looks like a clock that is behind: so many in a row do not. */
const skewedReports = 5;
const expiryAlarmLifeMs = 300_000;
/** A new leader gives the others time to be heard of. */
const settlingMs = 5_000;

export interface Findings {
  readonly nowMs: number;
  readonly wallMs: number;
  readonly raft: RaftStatus;
  readonly electionMs: number;
  /** Everybody who is to be there, this one included. */
  readonly members: readonly MemberId[];
  readonly heard: ReadonlyMap<MemberId, unknown>;
  readonly room: Pick<DiskRoom, 'isLow' | 'isShort' | 'freeBytes'>;
  readonly massExpiry: MassExpiry | null;
}

/** Looks once a second whether something is wrong that a person should know of. What concerns others is said by the leader alone. */
export class Watchman {
  readonly #id: MemberId;
  readonly #alarms = new Alarms();
  #leaderlessSinceMs: number | null = null;
  #leadsSinceMs: number | null = null;
  readonly #lost = new Set<number>();
  readonly #skews = new Map<number, { ms: number; reports: number }>();
  #slowSync: string | null = null;

  constructor(id: MemberId) {
    this.#id = id;
  }

  get alarms(): readonly Alarm[] {
    return this.#alarms.all;
  }

  /** Its disk has lost what it once acknowledged; or it is let in after all. */
  admitted(member: number, hasLost: boolean): void {
    if (hasLost) this.#lost.add(member);
    else this.#lost.delete(member);
  }

  /** Another member's wall clock, as it was when it sent this. */
  clockOf(member: number, theirsMs: number, oursMs: number): void {
    const ms = theirsMs - oursMs;
    const reports = Math.abs(ms) < maxSkewMs ? 0 : (this.#skews.get(member)?.reports ?? 0) + 1;
    this.#skews.set(member, { ms, reports });
  }

  /** Of some seconds: one slow write is none. */
  sampled({ syncs: { count, p99Us } }: MemberSample): void {
    const isSlow = p99Us !== null && p99Us > slowSyncUs && count >= 10;
    this.#slowSync = isSlow ? `one write of the log in a hundred takes ${Math.round(p99Us / 1_000)} ms or more` : null;
  }

  look(findings: Findings): void {
    const { heard, massExpiry, members, nowMs, raft, room, wallMs } = findings;
    const leads = raft.role === 'leader';
    this.#leadsSinceMs = leads ? (this.#leadsSinceMs ?? nowMs) : null;
    this.#leaderlessSinceMs = raft.leader === null ? (this.#leaderlessSinceMs ?? nowMs) : null;
    const leaderlessMs = this.#leaderlessSinceMs === null ? 0 : nowMs - this.#leaderlessSinceMs;
    const isLeaderless = leaderlessMs >= leaderlessElections * findings.electionMs;
    const set = (kind: Alarm['kind'], member: number, detail: string | null): void =>
      this.#alarms.set(kind, member, detail, wallMs);
    set('noLeader', this.#id, isLeaderless ? 'it knows no leader: it can answer local reads only' : null);
    set('diskLow', this.#id, room.isLow ? `${mebibytes(room.freeBytes)} MiB are free` : null);
    set('writesRefused', this.#id, leads && room.isShort ? 'disks are low: only what frees space is taken' : null);
    set('diskSlow', this.#id, this.#slowSync);
    const isRecent = massExpiry !== null && nowMs - massExpiry.atMs < expiryAlarmLifeMs;
    set('massExpiry', this.#id, isRecent ? `${massExpiry.ended} of ${massExpiry.of} leases ended together` : null);
    const isSettled = this.#leadsSinceMs !== null && nowMs - this.#leadsSinceMs >= settlingMs;
    for (const member of members) {
      if (member === this.#id) continue;
      const isDown = isSettled && !heard.has(member);
      set('memberDown', member, isDown ? 'the leader hears nothing of it' : null);
      set('dataLost', member, this.#lost.has(member) ? 'its disk has lost what it once acknowledged' : null);
      set('clockSkew', member, leads ? this.#skewOf(member) : null);
    }
    this.#alarms.keepOnly(new Set(members).add(this.#id));
  }

  #skewOf(member: number): string | null {
    const skew = this.#skews.get(member);
    if (skew === undefined || skew.reports < skewedReports) return null;
    const seconds = (Math.abs(skew.ms) / 1_000).toFixed(1);
    return `its clock is ${seconds} s ${skew.ms > 0 ? 'ahead of' : 'behind'} that of member ${this.#id}`;
  }
}

function mebibytes(bytes: number): number {
  return Math.floor(bytes / 1_048_576);
}
