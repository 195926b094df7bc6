import {
  type Configuration,
  configurationOf,
  type Entry,
  emptyConfiguration,
  type Index,
  type MemberId,
  type Prng,
} from '@conclave/core';
import type { LevelRange } from '@conclave/protocol';
import { initMemoryStorage, MemoryDisk, openMemoryStorage, type PendingWrite } from '@conclave/storage/memory';
import type { ControlledMemory } from '../admission/memory-controller.ts';
import type { Clock, Environment, LeaderDuty, PeerRoute, Timers } from '../environment.ts';
import { QuarantineError } from '../errors.ts';
import { type HostEnvironment, Member } from '../member.ts';
import { decodeHello } from '../peers/handshake.ts';
import { EnrollmentPendingError, PeerRefusedError } from '../peers/refusal.ts';
import { encodeUtf8 } from '../peers/wire.ts';
import type { EnrollmentMethod, MemberSettings } from '../settings.ts';
import { fakeSignatures, fingerprint } from './fake-signatures.ts';

const clusterId = 'test';

/** The time and network of a test cluster, real or virtual. */
export interface World {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Calls `deliver` asynchronously. Calls with the same `path`, written as `from>to`, keep their order. */
  readonly carry: (path: string, deliver: () => void, frame: Uint8Array) => void;
  /** Duration of each disk write. By default, writes complete at once. */
  readonly syncMs?: number;
  /** Called each time a member starts. */
  readonly prng: (member: MemberId) => Prng;
}

type HookName = 'audit' | 'checkIssuer' | 'connections' | 'hash' | 'joinKeys' | 'review' | 'verifyJwt';
type Hooks = Partial<Pick<Environment, HookName>> & {
  /** Called each time a member starts. */
  readonly releases?: (member: () => Member, log: Environment['log']) => LeaderDuty;
  readonly memoryOf?: (member: number) => ControlledMemory;
};

/** Settings of all members. */
export interface MemberClusterOptions
  extends Pick<MemberSettings, 'electionMs' | 'heartbeatMs' | 'tuning' | 'access' | 'stateCapacityBytes'>,
    Hooks {
  /** One client URL per member. */
  readonly urls: readonly string[];
}

/** Delay before redialing a member that is down or rejected the handshake. */
const retryMs = 20;

/** A warning or error that a member logged. */
export interface LogRecord {
  readonly by: number;
  readonly fields: Readonly<Record<string, unknown>>;
  readonly message: string;
}

/** The part of a member that outlasts its process. */
interface Host {
  readonly url: string;
  readonly key: string;
  readonly disk: MemoryDisk;
}

type OpenStorage = Pick<Environment['store'], 'log' | 'state'> & { close(): Promise<void> };

/** Real members in one process, with memory disks and in-memory connections that perform the real handshake. */
export class MemberCluster {
  readonly world: World;
  readonly #members = new Map<number, Member>();
  protected readonly storages: Map<number, OpenStorage> = new Map();
  readonly #hosts = new Map<number, Host>();
  readonly #settings: Omit<MemberClusterOptions, 'urls'>;
  /** How each member enrolls, from its next start on. By default, founders trust the network. */
  readonly enrollments: Map<number, EnrollmentMethod> = new Map();
  /** The partition of each isolated member. Members can reach each other only within a partition. */
  readonly #partitions = new Map<number, object>();
  /** Connections that are cut, as `from>to`. */
  readonly #cut = new Set<string>();
  /** The peers that each member wants to be connected to. */
  readonly #routes = new Map<number, ReadonlySet<number>>();
  /** Connections that are open or being dialed, as `from>to`. */
  readonly #open = new Set<string>();
  readonly #opening = new Set<string>();
  readonly logs: LogRecord[] = [];
  /** Overrides the levels that a member supports, from its next start on. */
  readonly levels: Map<number, LevelRange> = new Map();
  /** Whether a member may quarantine its disk and stop. Otherwise that throws, like any other fatal error. */
  mayQuarantine = false;
  /** The held writes of each stalled disk. */
  readonly #stalled = new Map<
    number,
    { readonly only: PendingWrite['store'] | null; readonly writes: PendingWrite[] }
  >();
  #stores = 0;
  #connections = 0;

  constructor(world: World, { urls, ...settings }: MemberClusterOptions) {
    this.world = world;
    this.#settings = settings;
    const ids = urls.map((_, i) => (i + 1) as MemberId);
    const configuration = configurationOf(ids);
    for (const id of ids) this.#format(id, urls[id - 1] ?? '', configuration);
  }

  #format(id: MemberId, url: string, configuration: Configuration): void {
    const disk = new MemoryDisk({ onWrite: (write) => this.#write(id, write) });
    const storeUuid = `00000000-0000-4000-8000-${(++this.#stores).toString().padStart(12, '0')}`;
    initMemoryStorage(disk, { clusterId, memberId: id, storeUuid, configuration });
    this.#hosts.set(id, { url, key: `key-${this.#stores}`, disk });
  }

  #host(id: number): Host {
    const host = this.#hosts.get(id);
    if (host === undefined) throw new Error(`there is no member ${id}`);
    return host;
  }

  #write(id: number, write: PendingWrite): void {
    const stall = this.#stalled.get(id);
    const { syncMs, timers } = this.world;
    if (stall !== undefined && (stall.only ?? write.store) === write.store) stall.writes.push(write);
    else if (syncMs === undefined) write.complete();
    else timers.after(syncMs, () => write.complete());
  }

  /** Holds the member's disk writes, or `only` those to one store, until the returned function is called. */
  stallDisk(id: number, only: PendingWrite['store'] | null = null): () => void {
    this.#stalled.set(id, { only, writes: [] });
    return () => this.#resumeDisk(id);
  }

  #resumeDisk(id: number): void {
    const waiting = this.#stalled.get(id)?.writes ?? [];
    this.#stalled.delete(id);
    for (const write of waiting) write.complete();
  }

  /** IDs of all members, running or not. */
  get ids(): MemberId[] {
    return [...this.#hosts.keys()] as MemberId[];
  }

  get endpoints(): string[] {
    return Array.from(this.#hosts.values(), ({ url }) => url);
  }

  disk(id: number): MemoryDisk {
    return this.#host(id).disk;
  }

  /** Gives a stopped member another disk, such as an old copy of its own. */
  replaceDisk(id: number, disk: MemoryDisk): void {
    this.#hosts.set(id, { ...this.#host(id), disk });
  }

  setDiskLow(id: number, low: boolean): void {
    this.setDiskRoom(id, low ? -1 : Number.MAX_SAFE_INTEGER - 2);
  }

  /** Sets the free space above the low-space watermark. */
  setDiskRoom(id: number, roomBytes: number): void {
    const { disk } = this.#host(id);
    disk.space = { ...disk.space, freeBytes: 2 + roomBytes, lowBytes: 2 };
  }

  member(id: number): Member | undefined {
    return this.#members.get(id);
  }

  at(url: string): Member | undefined {
    for (const [id, host] of this.#hosts) if (host.url === url) return this.#members.get(id);
    return undefined;
  }

  /** Starts a member with an empty disk. It must already be in the member table. */
  async join(id: number, secret: Uint8Array): Promise<void> {
    const keys = new Map(this.ids.map((peer) => [peer, this.#host(peer).key]));
    this.enrollments.set(id, { by: 'token', secret, keys });
    this.#format(id as MemberId, clientUrlOf(id), emptyConfiguration);
    await this.restart(id);
  }

  /** Restarts a member with a new, empty disk. */
  async wipe(id: number): Promise<void> {
    await this.kill(id);
    this.#format(id as MemberId, this.#host(id).url, emptyConfiguration);
    await this.restart(id);
  }

  async start(): Promise<void> {
    for (const id of this.ids) await this.restart(id);
  }

  /** Starts a stopped member from its disk. `beforeStart` stands for the time in which a host opens its ports. */
  async restart(id: number, beforeStart?: (member: Member) => void): Promise<void> {
    const { disk, key } = this.#host(id);
    const memberId = id as MemberId;
    const storage = await openMemoryStorage(disk, { clusterId, memberId });
    this.storages.set(id, storage);
    const record = (fields: Readonly<Record<string, unknown>>, message: string): void => {
      this.logs.push({ by: id, fields, message });
    };
    const log = { info: () => {}, warn: record, error: record };
    const { audit, checkIssuer, connections, hash, joinKeys, memoryOf, releases, review, verifyJwt, ...shared } =
      this.#settings;
    const environment: HostEnvironment = {
      clock: this.world.clock,
      timers: this.world.timers,
      prng: this.world.prng(memberId),
      log,
      transport: {
        send: (to, _channel, frame) => this.#send(memberId, to, frame),
        bufferedBytes: () => 0,
        setPeers: (peers) => this.#setPeers(memberId, peers),
      },
      store: storage,
      host: {
        version: 'test',
        runtime: 'memory',
        usage: () => ({ loopLagMs: 0, memoryBytes: 1 }),
        sizes: { logBytes: null, stateBytes: null },
      },
      hash: hash ?? fingerprint,
      ...(audit && { audit }),
      ...(verifyJwt && { verifyJwt }),
      ...(checkIssuer && { checkIssuer }),
      ...(connections && { connections }),
      ...(memoryOf && { memory: memoryOf(id) }),
      ...(review && { review }),
      ...(releases && { releases: releases(() => member, log) }),
      signFence: async (claims) => encodeURIComponent(JSON.stringify(claims)),
      ...fakeSignatures(key),
      ...(joinKeys && { joinKeys }),
      hmac: (secret, message) => fingerprint(Uint8Array.of(...secret, ...message)),
      onFatal: (error) => {
        if (!(error instanceof QuarantineError) || !this.mayQuarantine) throw error;
        disk.quarantine = { cause: error.code, finding: error.message, atMs: this.world.clock.wallMs() };
        // Frames that the member has sent are still delivered.
        this.world.timers.after(retryMs, () => void this.kill(id));
      },
    };
    const levels = this.levels.get(id);
    const settings: MemberSettings = {
      id: memberId,
      clusterId,
      members: this.ids.map((peer) => ({
        id: peer,
        name: `m${peer}`,
        clientUrl: this.#host(peer).url,
        peerUrl: peerUrlOf(peer),
      })),
      key,
      enrollment: this.enrollments.get(id) ?? { by: 'network' },
      pid: null,
      ...(levels === undefined ? {} : { levels }),
      ...shared,
    };
    const member: Member = await Member.open(settings, environment, storage.storeUuid);
    this.#members.set(id, member);
    beforeStart?.(member);
    member.start();
  }

  #send(from: MemberId, to: MemberId, frame: Uint8Array): boolean {
    if (!this.#open.has(`${from}>${to}`)) return false;
    const deliver = (): void => {
      if (this.#open.has(`${from}>${to}`)) this.#members.get(to)?.receivePeer(from, frame);
    };
    this.world.carry(`${from}>${to}`, deliver, frame);
    return true;
  }

  #setPeers(from: MemberId, peers: readonly PeerRoute[]): void {
    const peerIds = new Set(peers.map(({ id }) => id));
    this.#routes.set(from, peerIds);
    for (const other of this.ids) {
      if (peerIds.has(other)) continue;
      this.#open.delete(`${from}>${other}`);
      // The dropped peer redials, and learns the reason from the handshake.
      if (this.#open.delete(`${other}>${from}`)) void this.#dial(other, from);
    }
    for (const to of peerIds) void this.#dial(from, to);
  }

  /** Retries until the connection is open or no longer wanted. */
  async #dial(from: MemberId, to: MemberId): Promise<void> {
    const connection = `${from}>${to}`;
    if (this.#open.has(connection) || this.#opening.has(connection)) return;
    this.#opening.add(connection);
    while (this.#members.has(from) && this.#routes.get(from)?.has(to) === true && !(await this.#handshake(from, to))) {
      await new Promise<void>((resolve) => void this.world.timers.after(retryMs, resolve));
    }
    this.#opening.delete(connection);
  }

  async #handshake(from: MemberId, to: MemberId): Promise<boolean> {
    const [caller, called] = [this.#members.get(from), this.#members.get(to)];
    if (caller === undefined || called === undefined) return false;
    if (this.isCut(from, to) || this.#partitions.get(from) !== this.#partitions.get(to)) return false;
    const binding = encodeUtf8(`${++this.#connections}`);
    const inbound = { key: this.#host(from).key, binding };
    const outbound = { key: this.#host(to).key, binding };
    let refusedBy = from;
    try {
      const hello = caller.hello(to, outbound);
      refusedBy = to;
      await called.admit(decodeHello(hello), inbound);
    } catch (error) {
      if (!(error instanceof PeerRefusedError)) throw error;
      if (error instanceof EnrollmentPendingError) return false;
      this.logs.push({ by: refusedBy, fields: { from }, message: error.message });
      if (error.verdict !== null) caller.rejectedBy(to, error.verdict, outbound);
      return false;
    }
    caller.acceptedBy(to);
    try {
      await caller.admit(decodeHello(called.hello(from, inbound)), outbound);
    } catch (error) {
      if (!(error instanceof PeerRefusedError)) throw error;
      return false;
    }
    if (this.#members.get(from) === caller && this.#members.get(to) === called) this.#open.add(`${from}>${to}`);
    return this.#open.has(`${from}>${to}`);
  }

  /** Stops a member without notifying its peers. The caller is responsible for its client connections. */
  async kill(id: number): Promise<void> {
    const member = this.#members.get(id);
    this.#members.delete(id);
    this.#cutOff(id);
    await member?.stop();
    await this.storages.get(id)?.close();
    this.storages.delete(id);
  }

  /** Partitions the given members from all others, which see their control channels close. */
  isolate(...ids: readonly number[]): void {
    const partition = {};
    for (const id of ids) this.#partitions.set(id, partition);
    for (const id of ids) {
      this.#cutOff(id);
      for (const [other, member] of this.#members) if (!ids.includes(other)) member.peerLost(id as MemberId, 'control');
    }
  }

  #cutOff(id: number): void {
    for (const connection of this.#open) {
      const ends = endsOf(connection);
      if (!ends.includes(id as MemberId)) continue;
      this.#open.delete(connection);
      void this.#dial(...ends);
    }
  }

  rejoin(id: number): void {
    this.#partitions.delete(id);
  }

  /** Silently drops the traffic between two members. Both still reach the others. */
  cut(one: number, other: number): void {
    for (const connection of [`${one}>${other}`, `${other}>${one}`]) {
      this.#cut.add(connection);
      if (this.#open.delete(connection)) void this.#dial(...endsOf(connection));
    }
  }

  repair(one: number, other: number): void {
    this.#cut.delete(`${one}>${other}`);
    this.#cut.delete(`${other}>${one}`);
  }

  isCut(one: number, other: number): boolean {
    return this.#cut.has(`${one}>${other}`);
  }

  /** Returns up to `count` entries from the end of a running member's durable log. */
  async lastEntries(id: number, count: number): Promise<readonly Entry[]> {
    const [member, log] = [this.#members.get(id), this.storages.get(id)?.log];
    if (member === undefined || log === undefined) return [];
    const from = (Math.max(member.raft.base.index, log.tail - count) + 1) as Index;
    return from > log.tail ? [] : log.read(from, log.tail, Number.POSITIVE_INFINITY);
  }

  get leader(): number | null {
    for (const [id, member] of this.#members) if (member.raft.role === 'leader' && !this.#partitions.has(id)) return id;
    return null;
  }

  async stop(): Promise<void> {
    for (const id of this.#stalled.keys()) this.#resumeDisk(id);
    for (const id of this.ids) await this.kill(id);
  }
}

/** Returns the members of a connection that is written as `from>to`. */
export function endsOf(connection: string): [MemberId, MemberId] {
  return connection.split('>').map(Number) as [MemberId, MemberId];
}

export function clientUrlOf(id: number): string {
  return `ws://m${id}:1`;
}

export function peerUrlOf(id: number): string {
  return `ws://p${id}:1`;
}

export function clientUrls(count: number): string[] {
  return Array.from({ length: count }, (_, i) => clientUrlOf(i + 1));
}
