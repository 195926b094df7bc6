import type { Configuration, ConfigurationChange, MemberId, Output } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import type { Host } from './host.ts';
import type { Observer } from './observer.ts';
import { repeat } from './repeat.ts';
import type { MembershipSettings } from './swarm.ts';

const maxVoters = 7;

/**
 * Requests random membership changes, some of them invalid, and leadership transfers. A removed member may be added
 * again, with its disk intact.
 */
export class Operator implements Observer {
  readonly name = 'operator';
  readonly counts = { changes: 0, changed: 0, rejected: 0, transfers: 0, transferred: 0 };
  readonly #hosts: readonly Host[];
  readonly #random: Random;
  readonly #settings: MembershipSettings;
  #stopped = false;

  constructor(hosts: readonly Host[], scheduler: VirtualScheduler, random: Random, settings: MembershipSettings) {
    this.#hosts = hosts;
    this.#random = random;
    this.#settings = settings;
    this.#every(scheduler, settings.changeEveryMs, (leader) => this.#change(leader));
    this.#every(scheduler, settings.transferEveryMs, (leader) => this.#transfer(leader));
  }

  stop(): void {
    this.#stopped = true;
  }

  onOutput({ id }: Driver, { leadership }: Output): void {
    if (leadership?.role !== 'leader' || this.#stopped) return;
    if (!this.#random.chance(this.#settings.changeOnElectionRate)) return;
    for (const host of this.#hosts) if (host.id === id) this.#change(host);
  }

  #every(scheduler: VirtualScheduler, meanMs: number, action: (leader: Host) => void): void {
    repeat({ scheduler, random: this.#random, isOver: () => this.#stopped }, meanMs, () => {
      const leaders = this.#hosts.filter((host) => host.isLeader);
      if (leaders.length > 0) action(this.#random.pick(leaders));
    });
  }

  #change(leader: Host): void {
    const configuration = leader.node?.state.configuration;
    if (configuration === undefined) return;
    const change = this.#choose(configuration);
    this.counts.changes++;
    leader.change(change, (result) => {
      if (result === 'rejected') this.counts.rejected++;
      else if (result !== 'unknown') this.counts.changed++;
    });
  }

  #choose(configuration: Configuration): ConfigurationChange {
    const random = this.#random;
    const { learners, voters } = configuration;
    if (random.chance(this.#settings.singleVoterShare))
      return random.chance(learners.length / 2)
        ? { promote: [random.pick(learners)] }
        : { demote: [random.pick(voters)] };
    const nonMembers = this.#hosts.map(({ id }) => id).filter((id) => !voters.includes(id) && !learners.includes(id));
    const sample = (from: readonly MemberId[], atMost: number): MemberId[] =>
      random.shuffle(from).slice(0, random.integer(0, atMost + 1));
    const freeVoterSlots = Math.max(0, maxVoters - voters.length);
    const kind = random.pick([
      'add',
      'add',
      'promote',
      'promote',
      'remove',
      'replace',
      'demote',
      'lease',
      'several',
      'invalid',
    ]);
    switch (kind) {
      case 'add':
        return { addLearners: sample(nonMembers, 2) };
      case 'promote':
        return { promote: sample(learners, Math.min(2, freeVoterSlots)) };
      case 'remove':
        return { remove: sample([...learners, ...voters], 1) };
      case 'replace':
        return { promote: learners.slice(0, 1), remove: [random.pick(voters)] };
      case 'demote':
        return { demote: sample(voters, Math.min(2, voters.length - 1)) };
      case 'lease':
        return { leaseReads: !configuration.leaseReads };
      case 'several': {
        const [demoted, ...otherVoters] = random.shuffle(voters);
        return {
          addLearners: sample(nonMembers, 1),
          promote: sample(learners, Math.min(2, freeVoterSlots)),
          demote: demoted === undefined ? [] : [demoted],
          remove: sample(otherVoters, 1),
        };
      }
      default:
        return { promote: sample(nonMembers, 2), remove: sample(voters, voters.length) };
    }
  }

  #transfer(leader: Host): void {
    this.counts.transfers++;
    leader.transfer(
      this.#random.chance(0.3) ? 'best' : this.#random.pick(this.#hosts).id,
      () => this.counts.transferred++,
    );
  }
}
