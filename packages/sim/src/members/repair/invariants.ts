import { type Configuration, type MemberId, votersOf } from '@conclave/core';
import { compareBytes } from '@conclave/formats';
import type { Member } from '@conclave/member';
import { hashJoinSecret, type MemberRepair } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import type { MemberHost } from '../host.ts';
import { joinCrypto } from '../join-crypto.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand, Oracle } from '../oracle.ts';
import type { DamagedServer } from './damaged-server.ts';

/** Checks who gets a repair, and when. It uses only the applied log, the members' public status and the servers. */
export class RepairInvariants implements MemberObserver {
  readonly name = 'repairs';
  /** The new ID of each server whose repair was committed. */
  readonly successors: Map<DamagedServer, number> = new Map();
  readonly #hosts: readonly MemberHost[];
  readonly #oracle: Oracle;
  /** The servers that have a member's key or the rejoin secret. */
  readonly #entitled: DamagedServer[] = [];
  /** The successor of the open repair. */
  #open: number | null = null;

  constructor(hosts: readonly MemberHost[], oracle: Oracle) {
    this.#hosts = hosts;
    this.#oracle = oracle;
  }

  get openRepair(): number | null {
    return this.#open;
  }

  entitle(server: DamagedServer): void {
    this.#entitled.push(server);
  }

  onOffer(by: Member, server: DamagedServer, member: MemberId): void {
    const { configuration, id, role } = by.raft;
    const up = by.status.members.filter((other) => other.role !== 'unreachable').map((other) => other.id);
    const offer = `${id} offered to repair ${member}`;
    assertInvariant(
      this.#entitled.includes(server) && server.host.id === member,
      'a repair needs the key or the secret',
      () => `${offer}, which was asked for with ${server.directory.key}`,
    );
    assertInvariant(
      !up.includes(member),
      'a running member is not replaced',
      () => `${offer}, which has just reported`,
    );
    assertInvariant(
      role === 'leader' && hasQuorum(configuration, up),
      'the other voters grant a repair',
      () => `${offer} as ${role}, with ${up.join()} of ${votersOf(configuration).join()} up`,
    );
  }

  onApply({ applied, command }: AppliedCommand): void {
    const operation = command?.operation;
    if (operation?.type === 'memberRepair' && applied.membersChanged) this.#onGrant(operation);
    if (operation?.type === 'memberRepairClose' && operation.successor === this.#open)
      this.#onClose(operation.successor);
    if (applied.membersChanged && this.#open !== null && this.#isRemoved(this.#open)) this.#open = null;
  }

  #onGrant({ joinSecretHash, member, successor }: MemberRepair): void {
    const isHashOf = (secret: Uint8Array): boolean =>
      compareBytes(hashJoinSecret(joinCrypto, secret), joinSecretHash) === 0;
    const server = this.#entitled.find(({ joinSecrets }) => joinSecrets.some(isHashOf));
    const grant = `${member} was replaced by ${successor}`;
    assertInvariant(server !== undefined, 'only damage starts a repair', () => `${grant}, but no disk asked for that`);
    if (server === undefined) return;
    const earlier = this.successors.get(server);
    assertInvariant(earlier === undefined, 'a repair takes one ID', () => `${grant}, but its server has ${earlier}`);
    const isAlone = this.#open === null || this.#open === member;
    assertInvariant(isAlone, 'one repair is open', () => `${grant} during the repair of ${this.#open}`);
    this.successors.set(server, successor);
    this.#open = successor;
  }

  #onClose(successor: number): void {
    const hasJoined = this.#oracle.members.some(({ key, member }) => member === successor && key !== null);
    assertInvariant(hasJoined, 'one repair is open', () => `the repair was closed before ${successor} had joined`);
    this.#open = null;
  }

  #isRemoved(id: number): boolean {
    return !this.#oracle.members.some(({ member, role }) => member === id && role !== 'removed');
  }

  onFilesMoved(server: DamagedServer): void {
    const isGranted = this.successors.has(server);
    assertInvariant(isGranted, 'no file moves before a grant', () => `the server of ${server.host.id} moved its files`);
  }

  onWithdrawn({ host, joinSecrets }: DamagedServer): void {
    assertInvariant(
      joinSecrets.length === 0,
      'a repair is not undone',
      () => `${host.id} starts with the ID it gave up`,
    );
  }

  /** An ID that got a second disk could vote twice in a term, or without the entries that it has acknowledged. */
  onEmptyDisk(id: MemberId): void {
    const isNew = this.#hosts.every((host) => host.id !== id);
    assertInvariant(isNew, 'an ID has one disk', () => `${id} starts again with an empty disk`);
  }
}

export function hasQuorum({ voters, votersOutgoing }: Configuration, members: readonly number[]): boolean {
  const isMajority = (ids: readonly number[]): boolean =>
    2 * ids.filter((id) => members.includes(id)).length > ids.length;
  return isMajority(voters) && (votersOutgoing.length === 0 || isMajority(votersOutgoing));
}
