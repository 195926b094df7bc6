import assert from 'node:assert/strict';
import {
  clientUrls,
  MemberCluster,
  type MemberClusterOptions,
  Random,
  VirtualTime,
  type World,
} from '@conclave/member/in-memory';
import { unpack } from 'msgpackr/unpack';
import type { Channel } from '../src/environment.ts';
import { endsOf } from '../src/in-memory/member-cluster.ts';
import { decodePeerFrame } from '../src/peers/codec.ts';
import { channelOf } from '../src/peers/messenger.ts';
import { runningTimes } from './until.ts';

const realTime: World = {
  clock: { nowMs: () => performance.now(), wallMs: () => Date.now() },
  timers: {
    after: (delayMs, run) => {
      const timer = setTimeout(run, delayMs);
      return () => clearTimeout(timer);
    },
    soon: (run) => setImmediate(run),
  },
  carry: (_, deliver) => setImmediate(deliver),
  prng: (member) => new Random(member),
};

/** Wall-clock time at which every virtual cluster starts, so that timestamps are the same in each run. */
export const startWallMs: number = Date.UTC(2026, 0, 1);
/** Ends a stuck test. An hour of virtual time takes a few seconds. */
const limitMs = 3_600_000;
/** Key of the record that counts the stored versions (docs/internals/state-format.md). */
const historyDigestKey = Uint8Array.of(3);

/** Settings of all members. */
export type ClusterSettings = Partial<Omit<MemberClusterOptions, 'urls'>>;

/** Members in seeded, virtual time, which passes until the cluster stops. Every run of a test is the same. */
export class VirtualCluster extends MemberCluster {
  readonly virtualTime: VirtualTime;
  readonly #time: { skippedMs: number; readonly pausedTurns: (() => void)[] };
  readonly #links: { bytesPerSecond: number };

  constructor(urls: readonly string[], settings: ClusterSettings = {}) {
    const time = { skippedMs: 0, pausedTurns: [] as (() => void)[] };
    const soon = (turn: () => void): void =>
      void setImmediate(() => (runningTimes.has(virtualTime) ? turn() : time.pausedTurns.push(turn)));
    const virtualTime: VirtualTime = new VirtualTime({
      host: { clock: realTime.clock, timers: { ...realTime.timers, soon } },
      seed: 1,
      time: 'virtual',
      tick: null,
      limitMs,
      wallMs: startWallMs,
      fail: assert.ifError,
    });
    const world = virtualTime.world();
    const clock = { ...world.clock, nowMs: () => virtualTime.nowMs + time.skippedMs };
    const links = { bytesPerSecond: Number.POSITIVE_INFINITY };
    const busyUntilMs = new Map<string, number>();
    const carry: World['carry'] = (path, deliver, frame) => {
      const send = (): void => world.carry(path, deliver, frame);
      if (links.bytesPerSecond === Number.POSITIVE_INFINITY) return send();
      const connection = `${path} ${channelOfFrame(path, frame)}`;
      const startMs = Math.max(virtualTime.nowMs, busyUntilMs.get(connection) ?? 0);
      const endMs = startMs + (1_000 * frame.length) / links.bytesPerSecond;
      busyUntilMs.set(connection, endMs);
      virtualTime.scheduler.at(endMs, send);
    };
    super({ ...world, clock, carry }, { urls, heartbeatMs: 30, electionMs: 300, ...settings });
    this.virtualTime = virtualTime;
    this.#time = time;
    this.#links = links;
    runningTimes.add(virtualTime);
  }

  async sleep(ms: number): Promise<void> {
    await this.virtualTime.sleep(ms);
  }

  /** Limits the rate of each peer connection from now on. */
  throttlePeers(bytesPerSecond: number): void {
    this.#links.bytesPerSecond = bytesPerSecond;
  }

  /** Advances the members' monotonic clock without running their timers. */
  skip(ms: number): void {
    this.#time.skippedMs += ms;
  }

  /** Returns the number of key versions in a member's last checkpoint. */
  countStoredVersions(id: number): number {
    const record = this.storages.get(id)?.state.get(historyDigestKey) ?? null;
    // Skip the format byte and the checksum.
    return record === null ? 0 : unpack(record.subarray(1, -8))[0];
  }

  override async start(): Promise<void> {
    runningTimes.add(this.virtualTime);
    for (const turn of this.#time.pausedTurns.splice(0)) setImmediate(turn);
    await super.start();
  }

  override async stop(): Promise<void> {
    await super.stop();
    runningTimes.delete(this.virtualTime);
  }
}

function channelOfFrame(path: string, frame: Uint8Array): Channel {
  const first = decodePeerFrame(frame, ...endsOf(path))[0]!;
  return first.type === 'raft' && first.message.type === 'append' ? 'bulk' : channelOf(first.type);
}

/** Starts members in this process, in virtual time. */
export async function startMembers(
  count = 3,
  urls: readonly string[] = clientUrls(count),
  settings: ClusterSettings = {},
): Promise<VirtualCluster> {
  const cluster = new VirtualCluster(urls, settings);
  await cluster.start();
  return cluster;
}

/** Starts members for real I/O or a measurement. They have the product's timeouts, because machines stall. */
export async function startMembersInRealTime(
  count = 3,
  urls: readonly string[] = clientUrls(count),
  settings: ClusterSettings = {},
): Promise<MemberCluster> {
  const cluster = new MemberCluster(realTime, { urls, heartbeatMs: 100, electionMs: 1_000, ...settings });
  await cluster.start();
  return cluster;
}
