import type { Member } from '@conclave/member';
import type { VirtualScheduler } from '@conclave/member/in-memory';
import type { ClientMessage, MemberMessage } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import { type AccessHistory, sessionsUsedBy } from '../access/history.ts';
import { toUseLease } from '../access/naive-rules.ts';
import type { TappedConnection, WireObserver } from '../access/wiretap.ts';
import type { Delays } from '../delays.ts';
import type { MemberHost } from '../host.ts';
import type { AppliedCommand } from '../oracle.ts';
import type { PeerNetwork } from '../peer-network.ts';

interface Cluster {
  readonly scheduler: VirtualScheduler;
  readonly hosts: readonly MemberHost[];
  readonly network: Pick<PeerNetwork, 'isPartitioned'>;
  readonly delays: Pick<Delays, 'isMemberSlow'>;
}

/** An entry that opened or resumed a session. The client's member renews the session when it applies the entry. */
interface PendingClaim {
  readonly host: MemberHost;
  readonly member: Member;
  readonly index: number;
  readonly session: number;
}

interface Lease {
  readonly ttlMs: number;
  renewedMs: number;
  /** The time of the latest expiry that this lease may have had to wait for. */
  queuedMs: number;
}

/** A longer gap between the leader's entries counts as an outage. Half of the shortest TTL would restart that TTL. */
const maxGapMs = 300;
/** Time for a renewal to reach the leader over a link that reconnects, and for the expiry to commit. */
const toleranceMs = 1_000;
/** Leases whose deadlines are this close can expire in any order, because their owners take turns. */
const sameTurnMs = 300;
/** The leader's commands get every other entry, and some of them are not expiries. */
const maxEntriesPerExpiry = 4;

/**
 * A lease ends one TTL after its last permitted renewal, whatever the rules. In particular, the sessions of a blocked
 * principal end. Elections and outages restart the TTL (docs/decisions/expiry-tolerance.md), and a pause, partition
 * or long delay can deliver a renewal late, so the time counts from the last such fault.
 *
 * With small limits, each expiry takes a round trip of its own. A lease may wait for those that were due before it,
 * as long as they get their share of the log.
 */
export class TimelyExpiry implements WireObserver {
  readonly name = 'leases expire on time';
  /** Expiries under enforcement, and those whose owner was blocked. */
  readonly counts = { enforcedExpiries: 0, blockedExpiries: 0 };
  readonly #history: AccessHistory;
  readonly #cluster: Cluster;
  readonly #leases = new Map<number, Lease>();
  #claims: PendingClaim[] = [];
  #term = 0;
  #progressMs = 0;
  #lastFaultMs = 0;
  #lastExpiryIndex = 0;

  constructor(history: AccessHistory, cluster: Cluster) {
    this.#history = history;
    this.#cluster = cluster;
  }

  hasLeaseWithTtl(ttlMs: number): boolean {
    return this.#leases.values().some((lease) => lease.ttlMs === ttlMs);
  }

  onReceived({ token }: TappedConnection, message: ClientMessage, index: number): void {
    if (message.type !== 'keepalive') return;
    const history = this.#history;
    for (const lease of message.leases) {
      // A member that would refuse the request catches up and checks again.
      const allowsAt = (at: number): boolean => history.refusal(at, token, [toUseLease('revoke', lease)]) === null;
      if (allowsAt(history.index) || allowsAt(Math.min(index, history.index))) this.#renew(lease);
    }
  }

  onSent(_to: TappedConnection, message: MemberMessage): void {
    if (message.type === 'keepaliveResponse') for (const { lease } of message.leases) this.#renew(lease);
  }

  #renew(id: number): void {
    const lease = this.#leases.get(id);
    if (lease !== undefined) lease.renewedMs = this.#cluster.scheduler.now;
  }

  afterEvent(): void {
    const { delays, hosts, network, scheduler } = this.#cluster;
    if (network.isPartitioned || delays.isMemberSlow || hosts.some(({ isPaused }) => isPaused))
      this.#lastFaultMs = scheduler.now;
    if (this.#claims.length === 0) return;
    this.#claims = this.#claims.filter(({ index, member, host, session }) => {
      if (host.member !== member || !this.#leases.has(session)) return false;
      if (member.applied >= index) this.#renew(session);
      return member.applied < index;
    });
  }

  onApply(logged: AppliedCommand): void {
    const { applied, atMs, command } = logged;
    for (const change of applied.deadlines) {
      if ('ttlMs' in change) this.#leases.set(change.lease, { ttlMs: change.ttlMs, renewedMs: atMs, queuedMs: 0 });
      if (change.type !== 'leaseEnded') continue;
      const ended = this.#leases.get(change.lease);
      this.#leases.delete(change.lease);
      if (command?.operation.type !== 'leaseExpire') continue;
      if (ended !== undefined) this.#excuseLeasesBehind(ended, logged);
      const { blocked, mode } = this.#history.current;
      if (mode === 'enforce') this.counts.enforcedExpiries++;
      if (blocked.has(this.#history.leases.get(change.lease)?.owner ?? '')) this.counts.blockedExpiries++;
    }
    // The leader renews a session when it proposes a write, before it knows the outcome.
    if (command?.identity.by === 'session') this.#renew(command.identity.session);
    else for (const session of sessionsUsedBy(logged)) this.#expectRenewals(session, logged.entry.index);
    this.#checkDeadlines(logged);
  }

  #dueMs({ renewedMs, ttlMs }: Lease): number {
    return Math.max(renewedMs, this.#lastFaultMs) + ttlMs;
  }

  #excuseLeasesBehind(expired: Lease, { atMs, entry }: AppliedCommand): void {
    const entries = entry.index - this.#lastExpiryIndex;
    this.#lastExpiryIndex = entry.index;
    if (entries > maxEntriesPerExpiry) return;
    for (const lease of this.#leases.values())
      if (this.#dueMs(expired) <= this.#dueMs(lease) + sameTurnMs) lease.queuedMs = atMs;
  }

  #expectRenewals(session: number, index: number): void {
    this.#renew(session);
    for (const host of this.#cluster.hosts) {
      if (host.member !== null) this.#claims.push({ host, member: host.member, index, session });
    }
  }

  #checkDeadlines({ atMs, entry }: AppliedCommand): void {
    if (!this.#cluster.hosts.some((host) => (host.member?.applied ?? 0) >= entry.index && host.isLeader)) return;
    if (entry.term !== this.#term || atMs - this.#progressMs > maxGapMs) this.#lastFaultMs = atMs;
    this.#term = entry.term;
    this.#progressMs = atMs;
    for (const [id, lease] of this.#leases) {
      const lateMs = atMs - Math.max(this.#dueMs(lease), lease.queuedMs);
      assertInvariant(
        lateMs <= toleranceMs,
        this.name,
        () => `lease ${id} is ${Math.round(lateMs)} ms overdue at ${entry.index}`,
      );
    }
  }
}
