import { type Configuration, type MemberId, membersOf } from '@conclave/core';
import { limits, memberUrlProblem } from '@conclave/protocol';
import type { Membership } from '@conclave/state-machine';
import type { PeerRoute } from '../environment.ts';
import type { MemberAddress } from '../settings.ts';

/**
 * The status of a member ID.
 *
 * - `member`: in the member table or in the Raft configuration
 * - `removed`: assigned earlier and retired for good
 * - `unknown`: never assigned, as far as this member knows
 */
export type IdStatus = 'member' | 'removed' | 'unknown';

type MemberRecord = Membership['members'][number];

const maxEndorsedKeys = limits.maxVoters + limits.maxLearners;

/** Information that this member has from other members, not from its own log. */
interface Sponsored {
  /** The members that it depends on, directly or indirectly. It is dropped when any of them is removed. */
  readonly sponsors: readonly MemberId[];
}

interface EndorsedKey extends Sponsored {
  readonly key: string;
}

/** The keys of a newer member table than this member's. */
interface LearnedKeys extends Sponsored {
  readonly changedAt: number;
  readonly keys: ReadonlyMap<MemberId, string>;
}

/**
 * The members of the cluster, their addresses and their keys.
 *
 * The replicated member table is authoritative. The command line stands in for it until it is initialized. Addresses
 * may change while the cluster is down, so routes also include the command line's address and the one that the peer
 * announced. A wrong address is harmless, because the handshake identifies the peer.
 */
export class Directory {
  readonly #id: MemberId;
  readonly #configured: ReadonlyMap<MemberId, MemberAddress>;
  readonly #announced = new Map<MemberId, string>();
  #table: ReadonlyMap<MemberId, MemberRecord> = new Map();
  readonly #tokenKeys: ReadonlyMap<MemberId, string>;
  #learned: LearnedKeys | null = null;
  readonly #endorsed = new Map<MemberId, EndorsedKey>();
  #nextMember = 0;
  #changedAt = 0;
  #raftMembers: ReadonlySet<MemberId>;

  constructor(
    id: MemberId,
    configured: readonly MemberAddress[],
    configuration: Configuration,
    tokenKeys: ReadonlyMap<MemberId, string> = new Map(),
  ) {
    this.#id = id;
    this.#tokenKeys = tokenKeys;
    this.#configured = new Map(configured.map((address) => [address.id, address]));
    this.#raftMembers = new Set(membersOf(configuration));
  }

  /** `raftMembers` are all members that Raft still exchanges messages with. */
  update({ changedAt, members, nextMember }: Membership, raftMembers: readonly MemberId[]): void {
    this.#table = new Map(members.map((row) => [row.member as MemberId, this.#withValidUrls(row)]));
    this.#nextMember = nextMember;
    this.#changedAt = changedAt;
    this.#raftMembers = new Set(raftMembers);
    if (this.#learned !== null && this.#hasRemovedSponsor(this.#learned)) this.#learned = null;
    for (const [member, endorsed] of this.#endorsed) {
      const isObsolete = this.#recordedKey(member) !== null || this.statusOf(member) === 'removed';
      if (isObsolete || this.#hasRemovedSponsor(endorsed)) this.#endorsed.delete(member);
    }
  }

  /** Replaces a URL that cannot be parsed with the command line's, or with '' for an unknown address. */
  #withValidUrls(record: MemberRecord): MemberRecord {
    const configured = this.#configured.get(record.member as MemberId);
    const valid = (field: 'clientUrl' | 'peerUrl'): string =>
      memberUrlProblem(record[field]) === null ? record[field] : (configured?.[field] ?? '');
    return { ...record, clientUrl: valid('clientUrl'), peerUrl: valid('peerUrl') };
  }

  /** Without this check, a stolen key could introduce another one that outlasts its removal. */
  #hasRemovedSponsor({ sponsors }: Sponsored): boolean {
    return sponsors.some((sponsor) => this.statusOf(sponsor) === 'removed');
  }

  /** Returns the given members and those that their keys depend on. */
  #withSponsors(members: readonly MemberId[]): MemberId[] {
    const inherited = members.flatMap((member) => {
      if (this.#recordedKey(member) !== null) return [];
      return (this.#learned?.keys.has(member) === true ? this.#learned : this.#endorsed.get(member))?.sponsors ?? [];
    });
    return [...new Set([...members, ...inherited])];
  }

  /** Whether the member table has been initialized. */
  get isSeeded(): boolean {
    return this.#nextMember > 0;
  }

  /** Log index of the table's last change, or 0 if it is empty. */
  get changedAt(): number {
    return this.#changedAt;
  }

  /** The desired members of the cluster. */
  get members(): MemberAddress[] {
    if (!this.isSeeded) return [...this.#configured.values()];
    return [...this.#table.values()].filter(({ role }) => role !== 'removed').map(addressOf);
  }

  /** The desired members, plus those whose removal is not complete. */
  get participants(): MemberAddress[] {
    const byId = new Map(this.members.map((address) => [address.id, address]));
    for (const id of this.#raftMembers) if (!byId.has(id)) byId.set(id, this.#lastKnownAddress(id));
    return [...byId.values()].toSorted((a, b) => a.id - b.id);
  }

  /** Members whose addresses on the command line differ from those in the table. */
  get addressMismatches(): { readonly configured: MemberAddress; readonly recorded: MemberAddress }[] {
    return this.members.flatMap((recorded) => {
      const configured = this.#configured.get(recorded.id);
      if (configured === undefined) return [];
      const isSame = configured.clientUrl === recorded.clientUrl && configured.peerUrl === recorded.peerUrl;
      return isSame ? [] : [{ configured, recorded }];
    });
  }

  statusOf(member: MemberId): IdStatus {
    if (this.#raftMembers.has(member)) return 'member';
    if (!this.isSeeded) return this.#configured.has(member) ? 'member' : 'unknown';
    const record = this.#table.get(member);
    if (record !== undefined && record.role !== 'removed') return 'member';
    return member < this.#nextMember ? 'removed' : 'unknown';
  }

  recordOf(member: MemberId): MemberRecord | null {
    return this.#table.get(member) ?? null;
  }

  /** Returns the key that the cluster has recorded for the member, or `null` if this member knows of none. */
  keyOf(member: MemberId): string | null {
    return this.#recordedKey(member) ?? this.#learned?.keys.get(member) ?? this.#endorsed.get(member)?.key ?? null;
  }

  #recordedKey(member: MemberId): string | null {
    return this.#table.get(member)?.key ?? this.#tokenKeys.get(member) ?? null;
  }

  /** The keys of all participants in this member's own table. */
  get keys(): [MemberId, string][] {
    return this.participants.flatMap(({ id }): [MemberId, string][] => {
      const key = this.#table.get(id)?.key ?? null;
      return key === null ? [] : [[id, key]];
    });
  }

  /** Adopts the keys that a peer passed on, unless they are outdated or the peer is itself known only in that way. */
  learnKeys(from: MemberId, changedAt: number, keys: Iterable<readonly [MemberId, string]>): void {
    const isKnownDirectly = this.#configured.has(from) || (this.#table.get(from)?.key ?? null) !== null;
    if (!isKnownDirectly || changedAt < (this.#learned?.changedAt ?? 0)) return;
    this.#learned = { sponsors: this.#withSponsors([from]), changedAt, keys: new Map(keys) };
  }

  /** Adopts a key whose endorsements were verified. Returns false if there are already too many such keys. */
  learnEndorsedKey(member: MemberId, key: string, signers: readonly MemberId[]): boolean {
    if (this.#endorsed.size >= maxEndorsedKeys) return false;
    this.#endorsed.set(member, { key, sponsors: this.#withSponsors(signers) });
    return true;
  }

  isUnenrolledFounder(member: MemberId): boolean {
    if (!this.isSeeded) return this.#configured.has(member);
    const record = this.#table.get(member);
    return record !== undefined && record.key === null && record.joinSecretHash === null;
  }

  /** Records the address from a peer's hello, if it is valid. */
  announce(peer: MemberId, peerUrl: string): void {
    if (memberUrlProblem(peerUrl) === null) this.#announced.set(peer, peerUrl);
  }

  get routes(): PeerRoute[] {
    const ids = new Set([...this.participants.map(({ id }) => id), ...this.#unknownPeers()]);
    ids.delete(this.#id);
    return [...ids].map((id) => {
      const urls = [this.#table.get(id)?.peerUrl, this.#announced.get(id), this.#configured.get(id)?.peerUrl];
      return { id, urls: [...new Set(urls.flatMap((url) => url || []))], key: this.keyOf(id) };
    });
  }

  /** Returns the admitted peers that joined in a part of the log that this member has not applied yet. */
  #unknownPeers(): MemberId[] {
    return [...this.#announced.keys()].filter((id) => this.statusOf(id) === 'unknown' && this.keyOf(id) !== null);
  }

  #lastKnownAddress(id: MemberId): MemberAddress {
    const record = this.#table.get(id);
    if (record !== undefined) return addressOf(record);
    return (
      this.#configured.get(id) ?? { id, name: `member-${id}`, clientUrl: '', peerUrl: this.#announced.get(id) ?? '' }
    );
  }
}

function addressOf({ clientUrl, member, name, peerUrl }: MemberRecord): MemberAddress {
  return { id: member as MemberId, name, clientUrl, peerUrl };
}
