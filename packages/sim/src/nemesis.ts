import type { Message } from '@conclave/core';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import type { Observer } from './observer.ts';
import { repeat } from './repeat.ts';
import type { FaultSettings } from './swarm.ts';

/** A process that faults can be injected into. */
export interface FaultTarget {
  readonly id: number;
  readonly isUp: boolean;
  /** Whether the process considers itself the leader. */
  readonly isLeader: boolean;
  start(): void;
  crash(): void;
  pause(durationMs: number): void;
  resume(): void;
  /** Turns off disk faults. */
  becomeReliable(): void;
}

export interface TargetCluster {
  readonly hosts: readonly FaultTarget[];
  readonly network: { cut(from: number, to: number): void; heal(): void; becomeReliable(): void };
}

/** Probability of a crash right after sending each type of message. Rare types get higher rates. */
const crashRates: ReadonlyMap<Message['type'], number> = new Map([
  ['vote', 0.05],
  ['voteResponse', 0.2],
  ['appendAccepted', 0.002],
  ['readIndexRequest', 0.02],
]);
const maxQuickRestartMs = 5;
const isolateAfterMs = 5;

/** Injects crashes, pauses and partitions, each at its own random intervals. */
export class Nemesis implements Observer {
  readonly name = 'nemesis';
  readonly counts = {
    crash: 0,
    crashAll: 0,
    crashAfterSend: 0,
    leader: 0,
    pause: 0,
    halves: 0,
    isolate: 0,
    oneWay: 0,
    bridge: 0,
  };
  readonly #cluster: TargetCluster;
  readonly #scheduler: VirtualScheduler;
  readonly #random: Random;
  readonly #settings: FaultSettings;
  #stopped = false;

  constructor(cluster: TargetCluster, scheduler: VirtualScheduler, random: Random, settings: FaultSettings) {
    this.#cluster = cluster;
    this.#scheduler = scheduler;
    this.#random = random;
    this.#settings = settings;
    const timing = { scheduler, random, isOver: () => this.#stopped };
    repeat(timing, settings.crashEveryMs, () => this.#crashOne());
    repeat(timing, settings.crashAllEveryMs, () => this.#crashAll());
    repeat(timing, settings.leaderEveryMs, () => this.#disruptLeader());
    repeat(timing, settings.pauseEveryMs, () => this.#pauseOne());
    repeat(timing, settings.partitionEveryMs, () => this.#partition());
  }

  /** Stops injecting faults, heals the network, and resumes or restarts every host. */
  stop(): void {
    this.#stopped = true;
    this.#cluster.network.becomeReliable();
    for (const host of this.#cluster.hosts) {
      host.becomeReliable();
      if (host.isUp) host.resume();
      else host.start();
    }
  }

  onSend(_host: unknown, message: Message): void {
    const probability = (crashRates.get(message.type) ?? 0) * this.#settings.crashAfterSendRate;
    if (this.#stopped || !this.#random.chance(probability)) return;
    this.counts.crashAfterSend++;
    this.#scheduler.after(0, () => {
      const host = this.#cluster.hosts.find(({ id }) => id === message.from);
      if (!this.#stopped && host?.isUp) this.#crash(host, maxQuickRestartMs);
    });
  }

  #crashOne(): void {
    const up = this.#cluster.hosts.filter((host) => host.isUp);
    if (up.length > 0) this.#crash(this.#random.pick(up));
    this.counts.crash++;
  }

  #crashAll(): void {
    for (const host of this.#cluster.hosts) if (host.isUp) this.#crash(host);
    this.counts.crashAll++;
  }

  #crash(host: FaultTarget, maxDownMs: number = this.#settings.maxDownMs): void {
    host.crash();
    this.#scheduler.after(this.#random.between(0, maxDownMs), () => {
      if (this.#stopped || host.isUp) return;
      host.start();
      if (!this.#random.chance(this.#settings.muteRestartRate)) return;
      const others = this.#cluster.hosts.map((other) => other.id).filter((id) => id !== host.id);
      this.#cut('oneWay', [host.id, ...others]);
    });
  }

  #disruptLeader(): void {
    const leaders = this.#cluster.hosts.filter((host) => host.isLeader);
    if (leaders.length === 0) return;
    const leader = this.#random.pick(leaders);
    const kind = this.#random.pick(this.#settings.leaderFaults);
    this.counts.leader++;
    if (kind === 'crash') this.#crash(leader);
    else if (kind === 'pause') leader.pause(this.#random.between(0, this.#settings.maxPauseMs));
    else if (kind === 'freeze') this.#freeze(leader);
    else if (kind === 'freezeAndRestart') this.#freezeAndRestart(leader);
    else this.#isolate(kind, leader);
  }

  /** Pauses the leader and soon isolates it, so that it resumes with old responses and no sign of its successor. */
  #freeze(leader: FaultTarget): void {
    leader.pause(this.#random.between(0, this.#settings.maxPauseMs));
    this.#scheduler.after(isolateAfterMs, () => {
      if (!this.#stopped) this.#isolate('isolate', leader);
    });
  }

  /**
   * Cuts one follower off so that it campaigns. Later freezes the leader and restarts the other followers, which must
   * still honor the leader's lease.
   */
  #freezeAndRestart(leader: FaultTarget): void {
    const [challenger, ...others] = this.#random.shuffle(
      this.#cluster.hosts.filter((host) => host !== leader && host.isUp),
    );
    if (challenger === undefined) return;
    this.#cluster.network.cut(leader.id, challenger.id);
    this.#cluster.network.cut(challenger.id, leader.id);
    this.#scheduler.after(this.#random.between(0, this.#settings.maxPauseMs), () => {
      if (this.#stopped || !leader.isLeader) return;
      this.#freeze(leader);
      for (const other of others) if (other.isUp) this.#crash(other);
    });
  }

  #isolate(kind: 'isolate' | 'oneWay', target: FaultTarget): void {
    this.#cut(kind, [target.id, ...this.#cluster.hosts.map((host) => host.id).filter((id) => id !== target.id)]);
  }

  #pauseOne(): void {
    const up = this.#cluster.hosts.filter((host) => host.isUp);
    if (up.length === 0) return;
    this.#random.pick(up).pause(this.#random.between(0, this.#settings.maxPauseMs));
    this.counts.pause++;
  }

  #partition(): void {
    const ids = this.#random.shuffle(this.#cluster.hosts.map((host) => host.id));
    this.#cut(this.#random.pick(['halves', 'isolate', 'oneWay', 'bridge'] as const), ids);
  }

  #cut(kind: Partition, ids: readonly number[]): void {
    const { network } = this.#cluster;
    if (ids.length < 2) return;
    network.heal();
    this.counts[kind]++;
    for (const [from, to] of cutLinks(kind, ids, this.#random)) network.cut(from, to);
    this.#scheduler.after(this.#random.between(0, this.#settings.maxPartitionMs), () => network.heal());
  }
}

type Partition = 'halves' | 'isolate' | 'oneWay' | 'bridge';

/**
 * Returns the directed links to cut.
 *
 * - `halves`: two groups cannot reach each other.
 * - `isolate`: the first member can neither send nor receive.
 * - `oneWay`: the first member can receive but not send.
 * - `bridge`: only the first member can reach both groups (Cloudflare, 2020-11-02; openraft #2080).
 */
function cutLinks(kind: Partition, ids: readonly number[], random: Random): [number, number][] {
  const [first = 0, ...others] = ids;
  if (kind === 'isolate')
    return others.flatMap((other): [number, number][] => [
      [first, other],
      [other, first],
    ]);
  if (kind === 'oneWay') return others.map((other): [number, number] => [first, other]);
  const split = random.integer(1, Math.max(2, ids.length));
  const sides = kind === 'halves' ? ids : others;
  const left = sides.slice(0, split);
  const right = sides.slice(split);
  return left.flatMap((a) =>
    right.flatMap((b): [number, number][] => [
      [a, b],
      [b, a],
    ]),
  );
}
