import type { MemberId } from '@conclave/core';
import type { AccessMode, MembershipState, ProtocolError, Revision } from '@conclave/protocol';
import type { Policy } from '../access/policy.ts';
import type { Leadership, MemberContext } from '../component.ts';
import type { Membership } from '../peers/membership.ts';
import type { MemberAddress } from '../settings.ts';

/** Matches as many whole addresses as fit into the details of an error, next to the cluster ID. */
const fittingUrls = /.{0,700}(?!\S)/;

/** The cluster as a client sees it. The view is always current, and only `members` takes time to read. */
export class ClusterView {
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** @internal */
  leadership: Pick<Leadership, 'leaderId' | 'term'>;
  readonly #machine: MemberContext['machine'];
  readonly #membership: Membership;
  readonly #policy: Policy;

  constructor({ machine, raft, settings }: MemberContext, membership: Membership, policy: Policy) {
    this.clusterId = settings.clusterId;
    this.memberId = settings.id;
    this.leadership = { leaderId: null, term: raft.status().term };
    this.#machine = machine;
    this.#membership = membership;
    this.#policy = policy;
  }

  get incarnation(): number {
    return this.#machine.incarnation;
  }

  get foundedAtMs(): number | null {
    return this.#machine.foundedAtMs;
  }

  get revision(): Revision {
    return this.#machine.revision;
  }

  get quotas(): MemberContext['machine']['clusterQuotas'] {
    return this.#machine.clusterQuotas;
  }

  get leaderId(): MemberId | null {
    return this.leadership.leaderId;
  }

  get term(): number {
    return this.leadership.term;
  }

  get accessMode(): AccessMode {
    return this.#policy.mode;
  }

  get members(): (MemberAddress & { readonly state: MembershipState })[] {
    const { directory, removed } = this.#membership;
    // A peer can report this member's removal before its own log does.
    return directory.members.filter(
      ({ clientUrl, id }) => clientUrl !== '' && (removed === null || id !== this.memberId),
    );
  }

  /** The error details with which a removed member sends clients to the others, or `undefined` if it is not removed. */
  get referral(): ProtocolError['details'] | undefined {
    if (this.#membership.removed === null) return undefined;
    const urls = this.members.map(({ clientUrl }) => clientUrl).join(' ');
    return { clusterId: this.clusterId, members: fittingUrls.exec(urls)![0] };
  }
}
