import { randomBytes, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, connect, grantLease } from '@conclave/client';
import type { Access } from '../harness/production-cluster.ts';

const fixedKeys = 10_000;
const valueBytes = 256;
const tickMs = 200;
const shortTtlMs = 2_000;

/**
 * Creates and ends keys, locks, sessions, watches and TLS connections at steady rates, through every member. Most names
 * are used only once, so anything that a member keeps for a name or a client adds up.
 */
export class Churn implements AsyncDisposable {
  readonly operations: Record<string, number> = {};
  readonly errors: Record<string, number> = {};
  readonly #clients: readonly Client[];
  readonly #loops: readonly Promise<void>[];
  #isStopping = false;

  /** `rate` is the number of writes to the fixed keys per second. */
  static async start(access: Access, rate: number): Promise<Churn> {
    const connectTo = async (endpoint: string): Promise<Client> =>
      connect({ ...access, endpoints: [endpoint], preferLeader: false });
    return new Churn(access, rate, await Promise.all(access.endpoints.map(connectTo)));
  }

  private constructor(access: Access, rate: number, clients: readonly Client[]) {
    this.#clients = clients;
    this.#loops = [
      this.#repeat('puts', rate, putFixedKey),
      this.#repeat('deleted keys', 50, createAndDeleteKey),
      this.#repeat('expired keys', 10, putExpiringKey),
      this.#repeat('locks', 50, async (client) => client.withLock(uniqueName(), async () => {})),
      this.#repeat('contended locks', 15, async (client) => client.withLock('soak/contended', async () => {})),
      this.#repeat('watches', 25, watchOneChange),
      this.#repeat('connections with a session', 10, async () => visit(access)),
    ];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#loops);
    await Promise.all(this.#clients.map(async (client) => client.close()));
  }

  /** Runs the operations of one tick together, and waits for them, so a slow cluster gets less load. */
  async #repeat(kind: string, perSecond: number, operate: (client: Client) => Promise<unknown>): Promise<void> {
    this.operations[kind] = 0;
    let turn = 0;
    const once = async (): Promise<void> => {
      try {
        await operate(this.#clients[turn++ % this.#clients.length] as Client);
        this.operations[kind] = (this.operations[kind] ?? 0) + 1;
      } catch (error) {
        const name = `${kind}: ${(error as NodeJS.ErrnoException).code}`;
        this.errors[name] = (this.errors[name] ?? 0) + 1;
      }
    };
    while (!this.#isStopping) {
      await Promise.all([sleep(tickMs), ...Array.from({ length: (perSecond * tickMs) / 1_000 }, once)]);
    }
  }
}

function uniqueName(): string {
  return `soak/once/${randomUUID()}`;
}

async function putFixedKey(client: Client): Promise<void> {
  await client.put(`soak/fixed/${Math.floor(Math.random() * fixedKeys)}`, randomBytes(valueBytes));
}

async function createAndDeleteKey(client: Client): Promise<void> {
  const key = uniqueName();
  await client.put(key, randomBytes(valueBytes));
  await client.delete(key);
}

async function putExpiringKey(client: Client): Promise<void> {
  await client.put(uniqueName(), 'value', { lease: await grantLease(client, { ttlMs: shortTtlMs }) });
}

async function watchOneChange(client: Client): Promise<void> {
  await using watcher = await client.watch({ prefix: 'soak/fixed/1' });
  await watcher.next();
}

/** Leaves a key, a lock and a watch for the members to clean up. */
async function visit(access: Access): Promise<void> {
  await using client = await connect(access);
  const session = await client.session();
  await client.put(uniqueName(), 'value', { session });
  await client.lock(uniqueName(), { session });
  await (await client.watch(uniqueName(), { initial: 'snapshot' })).next();
}
