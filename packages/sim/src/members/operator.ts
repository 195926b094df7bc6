import type { Client } from '@conclave/client';
import { transferLeadership } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { type Configuration, isJoint, type MemberId, membersOf } from '@conclave/core';
import { ConclaveError } from '@conclave/formats';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { type ClientMutation, hashJoinSecret, joinSecretBytes } from '@conclave/protocol';
import { repeat } from '../repeat.ts';
import { Violation } from '../violation.ts';
import type { ClientProcess } from './client-process.ts';
import type { MemberHost } from './host.ts';
import { joinCrypto } from './join-crypto.ts';
import type { Joiner } from './joiner.ts';
import type { MemberObserver } from './observer.ts';
import type { AppliedCommand, Oracle } from './oracle.ts';
import type { OperatorSettings } from './settings.ts';

interface World {
  readonly settings: OperatorSettings;
  readonly electionMs: number;
  readonly scheduler: VirtualScheduler;
  readonly random: Random;
  readonly oracle: Pick<Oracle, 'members'>;
  readonly hosts: readonly MemberHost[];
  readonly clients: readonly ClientProcess[];
  readonly start: (joiner: Joiner) => void;
}

/** Random changes add no further machines to a run. */
const maxMachines = 12;
/** Maximum number of members at one time. */
const maxPresent = 7;
/** Maximum delay between adding a member and starting it. */
const maxStartMs = 300;
const timeoutMs = 3_000;
/** Election timeouts before a lost machine is replaced. By then no leader starts a change that depends on it. */
const replaceAfterElections = 3;

/**
 * Administers the cluster through the SDK: changes membership, replaces lost machines, transfers leadership and toggles
 * lease reads.
 */
export class MemberOperator implements MemberObserver {
  readonly name = 'operator';
  readonly counts = {
    added: 0,
    joined: 0,
    roles: 0,
    removed: 0,
    wiped: 0,
    leases: 0,
    transfers: 0,
    transferred: 0,
    failed: 0,
  };
  readonly #world: World;
  /** Join secrets by peer URL. */
  readonly #secrets = new Map<string, Uint8Array>();
  /** The members whose machine is gone for good. */
  readonly #destroyed = new Set<number>();
  /** The members whose keys are in the token of each new member. */
  readonly #listed = new Map<number, readonly number[]>();
  #leaseReads: boolean;
  #stopped = false;

  constructor(world: World) {
    this.#world = world;
    const { changeEveryMs, leaseReads, transferEveryMs } = world.settings;
    this.#leaseReads = leaseReads;
    this.#every(changeEveryMs, (sdk) => this.#change(sdk));
    this.#every(transferEveryMs, (sdk) => this.#transfer(sdk));
    if (leaseReads)
      this.#every(changeEveryMs, (sdk) => this.#perform(sdk, { type: 'clusterSet', leaseReads: this.#leaseReads }));
  }

  stop(): void {
    this.#stopped = true;
  }

  finalizeUpgrade(level: number): void {
    this.#runOnClient(async (sdk) => this.#perform(sdk, { type: 'clusterLevel', level }));
  }

  /** Adds a voter, even after the faults have stopped. */
  addVoter(): void {
    this.#runOnClient(async (sdk) => this.#addMachine(sdk, 'voter'));
  }

  /** Repeats the removal of a destroyed machine, even after the faults have stopped. The first call may have failed. */
  removeIfDestroyed(member: number): void {
    if (!this.#destroyed.has(member)) return;
    this.#runOnClient(async (sdk) => this.#perform(sdk, { type: 'memberRole', member, role: 'removed' }));
  }

  onApply({ applied: { repeated, response }, command }: AppliedCommand): void {
    if (command === null || repeated) return;
    const { operation } = command;
    if (response?.type === 'memberRole' && operation.type === 'memberRole' && response.changed) {
      if (operation.role === 'removed') this.counts.removed++;
      else this.counts.roles++;
      this.#giveUpStranded();
    }
    if (response?.type === 'clusterSet' && response.changed) this.counts.leases++;
    if (response?.type === 'memberAdd' && operation.type === 'memberAdd')
      this.#scheduleStart(response.member, operation);
  }

  #scheduleStart(
    member: number,
    { clientUrl, peerUrl }: { readonly clientUrl: string; readonly peerUrl: string },
  ): void {
    const { random, scheduler, start } = this.#world;
    const joinSecret = this.#secrets.get(peerUrl);
    if (joinSecret === undefined) return;
    this.counts.added++;
    scheduler.after(random.between(0, maxStartMs), () => {
      this.counts.joined++;
      this.#listed.set(member, this.#enrolled);
      start({ id: member as MemberId, clientUrl, peerUrl, joinSecret });
    });
  }

  get #enrolled(): number[] {
    return this.#world.oracle.members.flatMap(({ key, member, role }) =>
      key === null || role === 'removed' ? [] : member,
    );
  }

  /** A new member trusts only those in its token. Once all of them are gone, the docs say to replace it. */
  #giveUpStranded(): void {
    const enrolled = this.#enrolled;
    for (const host of this.#world.hosts) {
      const listed = this.#listed.get(host.id);
      const isNew = this.#world.oracle.members.some(({ key, member }) => member === host.id && key === null);
      if (listed === undefined || !isNew || !host.isPresent || listed.some((id) => enrolled.includes(id))) continue;
      host.lose();
      this.#destroyed.add(host.id);
      this.removeIfDestroyed(host.id);
    }
  }

  #every(meanMs: number, action: (sdk: Client) => Promise<unknown>): void {
    repeat({ ...this.#world, isOver: () => this.#stopped }, meanMs, () => this.#runOnClient(action));
  }

  /** Runs an operation and tolerates its failure. `onApply` tracks what actually took effect. */
  #runOnClient(action: (sdk: Client) => Promise<unknown>): void {
    const client = this.#world.random.pick(this.#world.clients.filter(({ isRestricted }) => !isRestricted));
    client.process.spawn(async () => {
      try {
        await action(await client.client());
      } catch (error) {
        if (!ConclaveError.is(error) || ConclaveError.is(error, 'PROTOCOL'))
          throw new Violation('no unexpected errors', `an operator call failed with ${String(error)}`);
        this.counts.failed++;
      }
    });
  }

  async #perform(sdk: Client, operation: ClientMutation): Promise<void> {
    await perform(sdk, operation, { timeoutMs });
  }

  async #change(sdk: Client): Promise<void> {
    const { random } = this.#world;
    const kind = random.pick([
      'add',
      'add',
      'promote',
      'promote',
      'demote',
      'remove',
      'replace',
      'wipe',
      'leases',
    ] as const);
    const target = this.#pickTarget();
    switch (kind) {
      case 'add':
        return this.#add(sdk);
      case 'promote':
        return this.#setRole(sdk, target, 'voter');
      case 'demote':
        return this.#setRole(sdk, target, 'learner');
      case 'remove':
        return this.#setRole(sdk, target, 'removed');
      case 'replace':
        await this.#add(sdk);
        return this.#setRole(sdk, target, 'removed');
      case 'wipe':
        return this.#wipe(target);
      case 'leases':
        this.#leaseReads = !this.#leaseReads;
        return this.#perform(sdk, { type: 'clusterSet', leaseReads: this.#leaseReads });
    }
  }

  #pickTarget(): MemberHost | null {
    const { hosts } = this.#world;
    const present = hosts.filter(({ isPresent }) => isPresent);
    // Only another founder can check a founding proof, so two stay until all have enrolled. That includes lost
    // founders, because they can come back.
    const targets = hosts.some(({ isFounding }) => isFounding) ? present.slice(2) : present;
    return targets.length === 0 ? null : this.#world.random.pick(targets);
  }

  async #add(sdk: Client): Promise<void> {
    const present = this.#world.hosts.filter(({ isPresent }) => isPresent);
    if (this.#machines < maxMachines && present.length < maxPresent) await this.#addMachine(sdk);
  }

  get #machines(): number {
    return this.#world.hosts.filter(({ isFounder }) => isFounder).length + this.#secrets.size;
  }

  async #addMachine(sdk: Client, fixedRole?: 'voter'): Promise<void> {
    const { hosts, random } = this.#world;
    const machine = this.#machines + 1;
    const [clientUrl, peerUrl] = [`wss://m${machine}:1`, `ws://p${machine}:1`];
    const level = Math.max(...hosts.map(({ member }) => member?.status.level ?? 1));
    const secret = random.source().bytes(joinSecretBytes(level));
    this.#secrets.set(peerUrl, secret);
    const joinSecretHash = hashJoinSecret(joinCrypto, secret);
    const role = fixedRole ?? random.pick(['learner', 'voter'] as const);
    await this.#perform(sdk, { type: 'memberAdd', name: null, clientUrl, peerUrl, joinSecretHash, role });
  }

  async #setRole(sdk: Client, host: MemberHost | null, role: 'voter' | 'learner' | 'removed'): Promise<void> {
    if (host !== null) await this.#perform(sdk, { type: 'memberRole', member: host.id, role });
  }

  /** Destroys a machine and replaces it. Requires three or more voters and no other loss, so that a quorum survives. */
  #wipe(host: MemberHost | null): void {
    const configuration = this.#agreedConfiguration();
    if (host === null || configuration === null) return;
    const { electionMs, hosts, scheduler } = this.#world;
    if (configuration.voters.length < 3 || !membersOf(configuration).every((id) => isPresentIn(hosts, id))) return;
    host.lose();
    scheduler.after(replaceAfterElections * electionMs, () => {
      // A change that was already in progress may need this member's vote, so bring the machine back.
      if (this.#stopped || JSON.stringify(this.#agreedConfiguration()) !== JSON.stringify(configuration))
        return host.recover();
      this.counts.wiped++;
      this.#destroyed.add(host.id);
      this.#runOnClient(async (sdk) => {
        await this.#add(sdk);
        await this.#setRole(sdk, host, 'removed');
      });
    });
  }

  /** Returns the configuration if all members agree on it and it is not joint, or null otherwise. */
  #agreedConfiguration(): Configuration | null {
    const present = this.#world.hosts.filter(({ isPresent }) => isPresent);
    const configurations = present.map(({ member }) => member?.raft.configuration);
    const [first] = configurations;
    if (first === undefined || isJoint(first)) return null;
    const expected = JSON.stringify(first);
    return configurations.every((configuration) => JSON.stringify(configuration) === expected) ? first : null;
  }

  async #transfer(sdk: Client): Promise<void> {
    const { hosts, random } = this.#world;
    const to = random.chance(0.3) ? null : random.pick(hosts).id;
    this.counts.transfers++;
    await transferLeadership(sdk, to, { timeoutMs });
    this.counts.transferred++;
  }
}

function isPresentIn(hosts: readonly MemberHost[], id: MemberId): boolean {
  return hosts.some((host) => host.id === id && host.isPresent);
}
