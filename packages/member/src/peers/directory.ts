import { type Configuration, type MemberId, membersOf, votersOf } from '@conclave/core';
import {
  limits,
  listSponsors,
  type MemberState,
  type MembershipState,
  memberMay,
  memberState,
  memberUrlProblem,
} from '@conclave/protocol';
import type { Membership } from '@conclave/state-machine';
import type { RosterEntry } from '@conclave/storage';
import type { PeerRoute } from '../environment.ts';
import type { MemberAddress } from '../settings.ts';

/** Whether a member ID may connect. An `unknown` one was never assigned, as far as this member knows. */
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
  #configuration: Configuration;
  #raftMembers: readonly MemberId[] = [];

  constructor(
    id: MemberId,
    configured: readonly MemberAddress[],
    configuration: Configuration,
    tokenKeys: ReadonlyMap<MemberId, string> = new Map(),
  ) {
    this.#id = id;
    this.#tokenKeys = tokenKeys;
    this.#configured = new Map(configured.map((address) => [address.id, address]));
    this.#configuration = configuration;
  }

  /** Takes the applied table and configuration, and all members that Raft still exchanges messages with. */
  update(
    { changedAt, members, nextMember }: Membership,
    configuration: Configuration,
    raftMembers: readonly MemberId[],
  ): void {
    this.#table = new Map(members.map((row) => [row.member as MemberId, this.#withValidUrls(row)]));
    this.#nextMember = nextMember;
    this.#changedAt = changedAt;
    this.#configuration = configuration;
    this.#raftMembers = raftMembers;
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

  stateOf(member: MemberId): MemberState {
    const actual = roleIn(this.#configuration, member);
    if (this.isSeeded) return memberState(this.#table.get(member)?.role ?? 'removed', actual);
    return memberState(actual ?? (this.#configured.has(member) ? 'voter' : 'removed'), actual);
  }

  /** All members that have not been removed, in the order of their IDs. */
  get members(): (MemberAddress & { readonly state: MembershipState })[] {
    const ids = new Set([...this.#table.keys(), ...this.#configured.keys(), ...membersOf(this.#configuration)]);
    return [...ids]
      .toSorted((a, b) => a - b)
      .flatMap((id) => {
        const state = this.stateOf(id);
        return state === 'removed' ? [] : { ...this.#lastKnownAddress(id), state };
      });
  }

  /** The members through which a damaged one may rejoin. */
  get roster(): RosterEntry[] {
    const entries = [...this.#table].map(([id, { clientUrl, key, peerUrl }]) => ({ id, clientUrl, peerUrl, key }));
    return listSponsors(entries, ({ id }) => this.stateOf(id));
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

  /** A removed member stays connected until Raft has told it so. It may be the leader that committed its removal. */
  statusOf(member: MemberId): IdStatus {
    if (memberMay('serve', this.stateOf(member)) || this.#raftMembers.includes(member)) return 'member';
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

  /** The keys in this member's own table whose signatures count. */
  get keys(): [MemberId, string][] {
    return [...this.#table].flatMap(([id, { key }]): [MemberId, string][] =>
      key !== null && memberMay('sign', this.stateOf(id)) ? [[id, key]] : [],
    );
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
    const ids = new Set([...this.members.map(({ id }) => id), ...this.#raftMembers, ...this.#unknownPeers()]);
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
    const unknown = { name: `member-${id}`, clientUrl: '', peerUrl: this.#announced.get(id) ?? '' };
    const { clientUrl, name, peerUrl } = record ?? this.#configured.get(id) ?? unknown;
    return { id, name, clientUrl, peerUrl };
  }
}

/** Returns a member's role in a configuration, or `null` if it has none. Both halves of a joint one vote. */
export function roleIn(configuration: Configuration, member: MemberId): 'voter' | 'learner' | null {
  if (votersOf(configuration).includes(member)) return 'voter';
  return configuration.learners.includes(member) ? 'learner' : null;
}
