import type { Client } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { EntryKind } from '@conclave/core';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { repeat } from '../repeat.ts';
import type { AdapterSimulation } from './adapters/simulation.ts';
import { type CallSpec, type Calls, expectedError, itemsOf } from './calls.ts';
import type { ClientProcess } from './client-process.ts';
import { fillerOf } from './filler.ts';
import type { Holders } from './holders.ts';
import type { LinearizableKeys } from './invariants/linearizable-keys.ts';
import type { LockAdmin } from './lock-admin.ts';
import type { LockEntry } from './lock-history.ts';
import type { CallResult, MemberObserver } from './observer.ts';
import type { AppliedCommand, Oracle } from './oracle.ts';
import type { ClientSettings } from './settings.ts';
import type { Shards } from './shards.ts';
import type { Tasks } from './tasks.ts';

const meanElectionPauseDelayMs = 150;
/** How long a process can take to end after its event loop has stopped. */
const maxExitMs = 1_500;

/** Per-client limits on calls in flight and on concurrent intents. */
const maxOutstanding = 8;
const maxIntents = 3;
/** A burst ignores `maxOutstanding`. */
const maxBurstWriters = 20;

interface World {
  readonly clients: readonly ClientProcess[];
  readonly settings: ClientSettings;
  readonly scheduler: VirtualScheduler;
  readonly random: Random;
  readonly oracle: Oracle;
  readonly keys: LinearizableKeys;
  readonly calls: Calls;
  readonly adapters: AdapterSimulation;
  readonly holders: Holders;
  readonly tasks: Tasks;
  readonly shards: Shards;
  readonly lockAdmin: LockAdmin;
  /** Kills the client and starts a new one. */
  readonly replace: (client: ClientProcess) => void;
}

/** Issues random key, lock and admin operations from each client, and pauses, ends and kills clients. */
export class Workload implements MemberObserver {
  readonly name = 'workload';
  readonly counts = { clientPauses: 0, clientDeaths: 0, clientExits: 0, compactions: 0 };
  readonly #world: World;
  #isStopped = false;

  constructor(world: World) {
    this.#world = world;
  }

  /** Starts the operations and faults for a new client. */
  begin(client: ClientProcess): void {
    const { settings } = this.#world;
    this.#scheduleOperation(client);
    this.#world.adapters.begin(client, this.#world.oracle.revision);
    this.#world.shards.begin(client);
    const timing = { ...this.#world, isOver: () => this.#isStopped || !client.process.isAlive || client.isExiting };
    repeat(timing, settings.pauseEveryMs, () => {
      this.counts.clientPauses++;
      client.pause(this.#world.random.between(0, settings.maxPauseMs));
    });
    repeat(timing, settings.killEveryMs, () => {
      this.counts.clientDeaths++;
      if (settings.exitShare > 0 && client.isReady && this.#world.random.chance(settings.exitShare)) this.#exit(client);
      else this.#world.replace(client);
    });
  }

  #exit(client: ClientProcess): void {
    const { random, replace, scheduler } = this.#world;
    this.counts.clientExits++;
    client.beginExit();
    scheduler.after(random.pick([0, random.between(0, maxExitMs)]), () => client.isExiting && replace(client));
  }

  stop(): void {
    for (const client of this.#world.clients.filter(({ isExiting }) => isExiting)) this.#world.replace(client);
    this.#isStopped = true;
    this.#world.holders.stop();
    this.#world.adapters.stop();
  }

  onApply({ entry }: AppliedCommand): void {
    if (entry.kind !== EntryKind.Noop || this.#isStopped) return;
    const { clients, random, scheduler, settings } = this.#world;
    for (const client of clients) {
      if (!random.chance(settings.pauseAfterElectionShare)) continue;
      const pauseMs = random.between(0.5, 1.5) * client.ttlMs;
      scheduler.after(random.exponential(meanElectionPauseDelayMs), () => {
        if (!this.#isStopped) client.pause(pauseMs);
      });
    }
  }

  onLockChange({ steps }: LockEntry): void {
    const { clients, random, settings } = this.#world;
    for (const { request } of steps) {
      if (request.state !== 'delayed' || this.#isStopped || !random.chance(settings.lostRevocationShare)) continue;
      clients.find((client) => [...client.claimedSessions()].includes(request.session))?.loseConnections();
    }
  }

  /** Retries until the client has completed one write and one read. */
  async writeAndRead(client: ClientProcess): Promise<void> {
    const noTimeout = {};
    let written: CallResult | null = null;
    while (written === null) written = await this.#put(client, noTimeout);
    let read: CallResult | null = null;
    while (read === null) read = await this.#get(client, 'linearizable', noTimeout);
  }

  #scheduleOperation(client: ClientProcess): void {
    const { count, operationsPerSecond } = this.#world.settings;
    const { process } = client;
    process.after(this.#world.random.exponential((1_000 * count) / operationsPerSecond), () => {
      if (this.#isStopped) return;
      if (client.pending < maxOutstanding) process.spawn(async () => this.#runOperation(client));
      this.#scheduleOperation(client);
    });
  }

  async #runOperation(client: ClientProcess): Promise<unknown> {
    const { burstShare, compactShare, adminShare, intentShare } = this.#world.settings;
    const { lockAdmin, random } = this.#world;
    let roll = random.next();
    const isChosen = (share: number): boolean => {
      roll -= share;
      return roll < 0;
    };
    if (isChosen(compactShare)) return this.#compact(client);
    if (isChosen(burstShare)) return this.#burst(client);
    if (isChosen(adminShare)) return lockAdmin.operate(client);
    if (isChosen(intentShare)) return client.intents < maxIntents ? this.#useLock(client) : this.#put(client);
    return this.#runKeyOperation(client);
  }

  async #useLock(client: ClientProcess): Promise<void> {
    const { holders, random, settings, tasks } = this.#world;
    return !client.isRestricted && random.chance(settings.taskShare) ? tasks.run(client) : holders.hold(client);
  }

  async #runKeyOperation(client: ClientProcess): Promise<unknown> {
    const roll = this.#world.random.next();
    if (roll < 0.1) return this.#putEphemeral(client);
    if (roll < 0.4) return this.#put(client);
    if (roll < 0.57) return this.#swap(client);
    if (roll < 0.63) return this.#delete(client);
    if (roll < 0.8) return this.#get(client, 'linearizable');
    if (roll < 0.86) return this.#list(client, 'linearizable');
    if (roll < 0.96) return this.#get(client, 'local');
    return this.#list(client, 'local');
  }

  #randomKey(): string {
    return `k${this.#world.random.integer(0, this.#world.settings.keys)}`;
  }

  #uniqueValue(): string {
    const { calls, random, settings } = this.#world;
    return `${calls.nextValue}.${fillerOf(random.integer(0, settings.maxValueBytes))}`;
  }

  /** Makes a call that all three APIs have. `invoke` is its form in the SDK. */
  async #callAnyApi(
    client: ClientProcess,
    spec: CallSpec,
    invoke: Parameters<Calls['make']>[2],
    options?: object,
  ): Promise<CallResult | null> {
    const { adapters, calls } = this.#world;
    return adapters.tryCall(client, spec) ?? calls.make(client, spec, invoke, options);
  }

  async #put(client: ClientProcess, options?: object): Promise<CallResult | null> {
    const key = this.#randomKey();
    const value = this.#uniqueValue();
    const invoke = async (sdk: Client, callOptions: object): Promise<CallResult> => {
      const { revision } = await sdk.put(key, value, callOptions);
      return { revision, wrote: true, items: null };
    };
    return this.#callAnyApi(client, { action: { type: 'put', key }, value }, invoke, options);
  }

  /** Each writer puts twice in a row, like the busy clients for which the leader lingers. */
  async #burst(client: ClientProcess): Promise<void> {
    const write = async (): Promise<void> => {
      await this.#put(client);
      await this.#put(client);
    };
    await Promise.all(Array.from({ length: this.#world.random.integer(2, maxBurstWriters) }, write));
  }

  /** Writes a key that ends with the client's session. Half of these keys are rarely overwritten before then. */
  async #putEphemeral(client: ClientProcess): Promise<CallResult | null> {
    const session = await client
      .session()
      .catch((error: unknown) => expectedError(client, error, `a session of ${client.name}`));
    if (session instanceof Error || this.#isStopped) return null;
    const { calls, random } = this.#world;
    const key = random.chance(0.5) ? this.#randomKey() : `k-${client.name}`;
    const value = this.#uniqueValue();
    return calls.make(client, { action: { type: 'put', key }, value }, async (sdk, options) => {
      const { revision } = await sdk.put(key, value, { ...options, session });
      return { revision, wrote: true, items: null };
    });
  }

  async #swap(client: ClientProcess): Promise<CallResult | null> {
    const { keys, random } = this.#world;
    const key = this.#randomKey();
    const value = this.#uniqueValue();
    const ifRevision = keys.revisionOf(key, random.chance(0.7));
    return this.#callAnyApi(client, { action: { type: 'swap', key, ifRevision }, value }, async (sdk, options) => {
      const result = await sdk.put(key, value, { ...options, ifRevision });
      return { revision: result.revision, wrote: result.ok, items: result.ok ? null : itemsOf([result.current]) };
    });
  }

  async #delete(client: ClientProcess): Promise<CallResult | null> {
    const key = this.#randomKey();
    return this.#callAnyApi(client, { action: { type: 'delete', key }, value: null }, async (sdk, options) => {
      const { deleted, revision } = await sdk.delete(key, options);
      return { revision, wrote: deleted > 0, items: deleted > 0 ? null : [] };
    });
  }

  async #get(
    client: ClientProcess,
    consistency: 'linearizable' | 'local',
    options?: object,
  ): Promise<CallResult | null> {
    const key = this.#randomKey();
    const invoke = async (sdk: Client, callOptions: object): Promise<CallResult> => {
      const { entries, revision } = await sdk.list({ key }, { ...callOptions, consistency });
      return { revision, wrote: false, items: itemsOf(entries) };
    };
    return this.#callAnyApi(client, { action: { type: 'get', key }, consistency, value: null }, invoke, options);
  }

  async #list(client: ClientProcess, consistency: 'linearizable' | 'local'): Promise<CallResult | null> {
    const spec = { action: { type: 'list', prefix: 'k' }, consistency, value: null } as const;
    return this.#callAnyApi(client, spec, async (sdk, options) => {
      const { entries, revision } = await sdk.list({ prefix: 'k' }, { ...options, consistency });
      return { revision, wrote: false, items: itemsOf(entries) };
    });
  }

  async #compact(client: ClientProcess): Promise<void> {
    const { calls, oracle, random } = this.#world;
    const revision = oracle.revision - random.integer(1, 30);
    if (revision <= oracle.compacted) return;
    this.counts.compactions++;
    await calls.make(client, { action: { type: 'compact' }, value: null }, async (sdk, options) => {
      await perform(sdk, { type: 'compact', revision, keepExtended: false }, options);
      return { revision: null, wrote: false, items: null };
    });
  }
}
