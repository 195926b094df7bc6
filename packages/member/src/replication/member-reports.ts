import type { MemberId } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Packed } from '../peers/messages.ts';
import type { Peers } from '../peers/peers.ts';
import { bounds } from '../settings.ts';
import type { DiskMonitor } from './disk-monitor.ts';
import type { DigestSamples } from './divergence/digest-samples.ts';
import { configuredCapacity, type StateCapacity } from './state-capacity.ts';

/** A member counts as unreachable once it has missed this many reports. */
const maxMissedReports = 3;

interface Received {
  readonly report: Packed<'report'>;
  /** Monotonic and wall-clock time of its arrival. */
  readonly atMs: number;
  readonly wallMs: number;
}

/** Exchanges log progress, disk and memory state, load, release and digests with all peers, once a second. */
export class MemberReports {
  /** This member's client connections. `Placement` keeps it up to date. */
  connections = 0;
  /** `Stats` sets it. */
  lockStatsSinceMs: () => number = () => 0;
  /** Called when any member, including this one, has reported. */
  onReport: (() => void) | null = null;
  readonly #context: MemberContext;
  readonly #peers: Peers;
  readonly #disk: DiskMonitor;
  readonly #capacity: StateCapacity;
  readonly #digests: DigestSamples;
  readonly #received = new Map<MemberId, Received>();
  readonly #lastHeard = new Map<MemberId, Received>();
  /** This member's commit index at its last two reports, the older one first. */
  #commits: readonly [number, number] = [0, 0];
  #isStopping = false;
  #timer: Cancel | null = null;

  constructor(
    context: MemberContext,
    peers: Peers,
    disk: DiskMonitor,
    capacity: StateCapacity,
    digests: DigestSamples,
  ) {
    this.#context = context;
    this.#peers = peers;
    this.#disk = disk;
    this.#capacity = capacity;
    this.#digests = digests;
    capacity.onChange = () => this.#broadcast(this.local);
    peers.messenger.on('report', (peer, report) => {
      const received = { report, atMs: context.clock.nowMs(), wallMs: context.clock.wallMs() };
      for (const table of [this.#received, this.#lastHeard]) table.set(peer, received);
      this.onReport?.();
    });
  }

  start(): void {
    // An uncommitted configuration changes the set of peers without any entry being applied.
    this.#peers.membership.refresh();
    this.#digests.take();
    const report = this.local;
    this.#commits = [this.#commits[1], report.commit];
    this.#broadcast(report);
    this.#timer = this.#context.timers.after(bounds.housekeepingMs, () => this.start());
  }

  stop(): void {
    this.#timer?.();
  }

  /** Tells all peers at once that this member is about to stop. */
  announceStop(): void {
    this.#isStopping = true;
    this.#broadcast(this.local);
  }

  #broadcast(report: Packed<'report'>): void {
    this.#peers.broadcast(report);
    this.onReport?.();
  }

  forget(peer: MemberId): void {
    this.#received.delete(peer);
  }

  /** Returns the latest report of a peer, even one that has disconnected. `null` if it has never reported. */
  lastHeard(peer: MemberId): Received | null {
    return this.#lastHeard.get(peer) ?? null;
  }

  /** This member's own report. */
  get local(): Packed<'report'> {
    const { host, levels, machine, raft, settings } = this.#context;
    const { committed, durable } = raft.status();
    return {
      type: 'report',
      applied: machine.applied.index,
      commit: committed,
      durable,
      pid: settings.pid ?? 0,
      release: host?.version ?? '',
      maxLevel: levels.maxLevel,
      diskLow: this.#disk.isLow,
      diskRoomBytes: this.#disk.roomBytes,
      capacityBytes: configuredCapacity(settings),
      loweredCapacityBytes: this.#capacity.loweredBytes,
      connections: this.connections,
      lockStatsSinceMs: this.lockStatsSinceMs(),
      isStopping: this.#isStopping,
      digests: this.#digests.recent,
    };
  }

  /** The client connections of all members that this one is connected to, including its own. */
  get clusterConnections(): number {
    let total = this.connections;
    for (const { report } of this.#received.values()) total += report.connections;
    return total;
  }

  /** Returns whether the report's sender has applied what was committed here one to two seconds ago. */
  isCaughtUp({ applied }: Packed<'report'>): boolean {
    return applied >= this.#commits[0];
  }

  /** Returns the latest report of a member, or `null` if it has not reported recently. */
  get(member: MemberId): Packed<'report'> | null {
    const { clock, settings } = this.#context;
    if (member === settings.id) return this.local;
    const received = this.#received.get(member);
    const maxAgeMs = maxMissedReports * bounds.housekeepingMs;
    return received !== undefined && clock.nowMs() - received.atMs <= maxAgeMs ? received.report : null;
  }
}
