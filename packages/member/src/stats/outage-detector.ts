import type { MemberId } from '@conclave/core';
import { type Incident, statsSpans } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { MemberReports } from '../replication/member-reports.ts';

/** The update that a member sends to its peers once a second. */
export interface QuorumReport {
  /** The latest wall-clock time at which a leader is known to have had a quorum, or 0 if none is known. */
  readonly servedAtMs: number;
  /** The peers that this member has been unable to reach since then. */
  readonly missed: readonly MemberId[];
}

const { periodMs } = statsSpans.minutes;
/** An ordinary failover takes less than both of these. */
const minOutageMs = 3_000;
const minOutageElections = 3;
/** A leader waits this long for the reports of its peers before it dates an outage. */
const reportWaitMs = 1.5 * periodMs;

/**
 * Finds the times in which no leader had a quorum.
 *
 * The leader stamps the time once a second, and all members pass on the latest stamp. A leader that finds a gap stops
 * stamping until its record of the gap is committed. One that was frozen and has been replaced can commit nothing, so
 * it neither invents an outage nor hides one.
 */
export class OutageDetector {
  readonly #context: MemberContext;
  readonly #reports: MemberReports;
  readonly #minGapMs: number;
  readonly #startedAtMs: number;
  /** The members that each member has missed since `#servedAtMs`. */
  readonly #missed = new Map<MemberId, readonly MemberId[]>();
  #servedAtMs = 0;
  /** Monotonic time of the last check. */
  #checkedMs: number;
  /** Set from when this member begins or resumes to lead until the time before that is accounted for. */
  #gap: { readonly untilMs: number; readonly lastCommandMs: number; readonly reportsDueMs: number } | null = null;

  constructor(context: MemberContext, reports: MemberReports) {
    this.#context = context;
    this.#reports = reports;
    this.#minGapMs = periodMs + Math.max(minOutageMs, minOutageElections * context.settings.electionMs);
    this.#startedAtMs = this.#wallMs;
    this.#checkedMs = context.clock.nowMs();
  }

  get report(): QuorumReport {
    return { servedAtMs: this.#servedAtMs, missed: this.#missed.get(this.#context.settings.id) ?? [] };
  }

  /** The outage that this member is in, which no leader can record yet, or `null`. */
  get ongoing(): Incident | null {
    const sinceMs = this.#servedAtMs || this.#startedAtMs;
    const isOut = this.#context.raft.status().leader === null && this.#wallMs - sinceMs >= this.#minGapMs;
    return isOut ? this.#outage(sinceMs, null) : null;
  }

  /** The members that were missed in the outage. Two that have missed each other were both up. */
  get absent(): MemberId[] {
    const oneSided = [...this.#missed].flatMap(([reporter, missed]) =>
      missed.filter((member) => !this.#missed.get(member)?.includes(reporter)),
    );
    return [...new Set(oneSided)];
  }

  receive(peer: MemberId, { missed, servedAtMs }: QuorumReport): void {
    // A stamp from a clock that is far ahead would hide every outage until then.
    if (servedAtMs > this.#servedAtMs && servedAtMs < this.#wallMs + this.#minGapMs) this.#stamp(servedAtMs);
    if (missed.length > 0 && servedAtMs > this.#servedAtMs - this.#minGapMs) this.#missed.set(peer, missed);
  }

  /** Called when this member has applied the first entry of its own term. */
  beginTerm(isFounding: boolean): void {
    this.#gap = null;
    if (isFounding || this.#wallMs - this.#servedAtMs < this.#minGapMs) this.#stamp(this.#wallMs);
    else this.#openGap();
  }

  /** Called once a second. Returns the outage that this member must record as the leader, or `null`. */
  check(isLeader: boolean, members: readonly MemberId[]): Incident | null {
    const { clock, machine } = this.#context;
    const wasFrozen = clock.nowMs() - this.#checkedMs >= this.#minGapMs;
    this.#checkedMs = clock.nowMs();
    if (!isLeader) {
      if (!wasFrozen && this.ongoing !== null) this.#noteMissing(members);
      return null;
    }
    if (wasFrozen) this.#openGap();
    const gap = this.#gap;
    if (gap !== null && gap.untilMs - this.#servedAtMs >= this.#minGapMs) {
      if (clock.nowMs() < gap.reportsDueMs) return null;
      const outage =
        this.#servedAtMs === 0
          ? restartOf(members, Math.min(gap.lastCommandMs, gap.untilMs), gap.untilMs)
          : this.#outage(this.#servedAtMs, gap.untilMs);
      if (!machine.incidents.some(({ kind, untilMs }) => kind === outage.kind && untilMs === gap.untilMs))
        return outage;
    }
    this.#gap = null;
    this.#stamp(this.#wallMs);
    return null;
  }

  #openGap(): void {
    const { clock, machine } = this.#context;
    this.#gap = {
      untilMs: this.#wallMs,
      lastCommandMs: machine.lastCommandWallMs,
      reportsDueMs: clock.nowMs() + reportWaitMs,
    };
  }

  #stamp(servedAtMs: number): void {
    this.#servedAtMs = servedAtMs;
    this.#missed.clear();
  }

  #noteMissing(members: readonly MemberId[]): void {
    const known = this.report.missed;
    const missed = members.filter((member) => known.includes(member) || this.#reports.get(member) === null);
    if (missed.length > 0) this.#missed.set(this.#context.settings.id, missed);
  }

  #outage(sinceMs: number, untilMs: number | null): Incident {
    const sentences = [...this.#missed]
      .toSorted(([a], [b]) => a - b)
      .map(([reporter, missed]) => `Member ${reporter} could not reach member ${missed.join(' or ')}`);
    const detail = sentences.join('. ') || 'No leader was in contact with a majority of the members';
    return { kind: 'outage', severity: 'outage', member: null, document: null, sinceMs, untilMs, detail };
  }

  get #wallMs(): number {
    return Math.floor(this.#context.clock.wallMs());
  }
}

/** No member remembers a stamp. An idle member writes nothing, so the last command is the last sign of life. */
function restartOf(members: readonly MemberId[], sinceMs: number, untilMs: number): Incident {
  // A single member cannot be restarted in any other way.
  const severity = members.length === 1 ? 'warning' : 'outage';
  const detail = 'The time counts from the last write before the restart';
  return { kind: 'restart', severity, member: null, document: null, sinceMs, untilMs, detail };
}
