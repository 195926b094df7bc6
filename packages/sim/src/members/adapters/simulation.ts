import type { Random } from '@conclave/member/in-memory';
import type { CallSpec } from '../calls.ts';
import type { ClientProcess } from '../client-process.ts';
import type { CallResult } from '../observer.ts';
import { type AdapterClient, type AdapterWorld, counters, keyPrefix } from './adapter-client.ts';
import { EtcdClient } from './etcd-client.ts';
import { HttpClient } from './http-client.ts';

/** Fractions of the adapters' clients that take locks, and that watch keys. */
const lockingShare = 0.5;
const watchingShare = 0.3;
/** The longest pause between two locks or two watch streams of a client. */
const maxRestMs = 400;

/** Gives each client process an HTTP client and an etcd client, which use the real adapters of the members. */
export class AdapterSimulation {
  /** How often each API took each path, such as `etcdRenewals`. */
  readonly counts: Record<string, number> = Object.fromEntries(
    ['http', 'etcd'].flatMap((api) => counters.map((name) => [api + name, 0])),
  );
  readonly #apis = new Map<ClientProcess, readonly AdapterClient[]>();
  readonly #random: Random;
  readonly #world: AdapterWorld;
  #isStopped = false;

  constructor(random: Random, world: Omit<AdapterWorld, 'counts'>) {
    this.#random = random;
    this.#world = { ...world, counts: this.counts };
  }

  /** Starts the locks and watches of a new client. The watches begin after `revision`. */
  begin(client: ClientProcess, revision: number): void {
    const world = this.#world;
    if (world.settings.adapterShare === 0) return;
    const random = this.#random.fork(client.name);
    const apis = [new HttpClient('http', client, random, world), new EtcdClient('etcd', client, random, world)];
    this.#apis.set(client, apis);
    for (const api of apis) {
      if (random.chance(lockingShare)) client.process.spawn(async () => this.#keepLocking(api));
      if (random.chance(watchingShare)) client.process.spawn(async () => this.#keepWatching(api, revision));
    }
  }

  async #keepLocking(api: AdapterClient): Promise<void> {
    while (!this.#isStopped) {
      await this.#hold(api);
      await api.client.process.sleep(this.#random.between(0, maxRestMs));
    }
  }

  async #keepWatching(api: AdapterClient, revision: number): Promise<void> {
    const { client, name } = api;
    const selects = (key: string): boolean => key.startsWith(keyPrefix);
    const record = { name, selects, next: revision + 1, delivered: new Set<string>(), resyncsByDiff: false };
    this.#world.watches.add(record, client.process);
    while (!client.isClosed) {
      await api.watch(record);
      await client.process.sleep(this.#random.between(0, maxRestMs));
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Sometimes takes over a key operation from the SDK. Otherwise returns `null`. */
  tryCall(client: ClientProcess, spec: CallSpec): Promise<CallResult | null> | null {
    const apis = this.#apis.get(client);
    if (apis === undefined || this.#isStopped || !this.#random.chance(this.#world.settings.adapterShare)) return null;
    return this.#call(this.#random.pick(apis), spec);
  }

  /** Retries until the client has written a key and held a lock through each API. */
  async writeAndLock(client: ClientProcess): Promise<void> {
    for (const api of this.#apis.get(client) ?? []) {
      const action = { type: 'put', key: 'k0' } as const;
      while ((await this.#call(api, { action, value: this.#world.calls.nextValue })) === null);
      // Each attempt that times out leaves a session to expire. With small limits, those alone can fill the log.
      while (!(await this.#hold(api))) await client.process.sleep(this.#random.between(0, 2 * client.ttlMs));
    }
  }

  /** These APIs do not promise that a local read is as new as what the client has seen, so each call starts at 0. */
  async #call(api: AdapterClient, spec: CallSpec): Promise<CallResult | null> {
    const { client, name } = api;
    return this.#world.calls.record({ name, seenRevision: 0 }, spec, async (call) => {
      client.pending++;
      const result = await api.perform(call);
      client.pending--;
      if (typeof result === 'string') api.count(result === 'unknown' ? 'Unknown' : 'Rejected');
      else api.count(result.wrote ? 'Writes' : 'Reads');
      return result;
    });
  }

  /** Returns whether the lock was granted. */
  async #hold(api: AdapterClient): Promise<boolean> {
    const { client } = api;
    let wasGranted = false;
    client.pending++;
    await api.hold(async () => {
      wasGranted = true;
      api.count('Holds');
      const maxMs = this.#random.chance(0.2) ? 2 * client.ttlMs : this.#world.settings.maxHoldMs;
      if (!this.#isStopped) await client.process.sleep(this.#random.between(0, maxMs));
    });
    client.pending--;
    return wasGranted;
  }
}
