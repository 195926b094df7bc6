// The child process of a Fleet. Arguments: CONNECTIONS SESSIONS TTL_MS ENDPOINT…
import { type Client, connect, type Lock, type Session } from '@conclave/client';
import type { FleetOptions, FleetRequest, FleetStatus } from './sessions.ts';

interface Holder {
  readonly client: Client;
  readonly session: Session;
  readonly lock: Lock;
}

const concurrency = 64;

/** Sessions that each hold one lock, spread evenly over the connections. */
class SessionPool {
  readonly #holders: readonly Holder[];

  private constructor(holders: readonly Holder[]) {
    this.#holders = holders;
  }

  static async open(
    openClient: () => Promise<Client>,
    { connections, sessions, ttlMs }: FleetOptions,
  ): Promise<SessionPool> {
    const clients: Client[] = [];
    await runConcurrently(connections, async () => {
      clients.push(await openClient());
    });
    const holders: Holder[] = [];
    await runConcurrently(sessions, async (index) => {
      const client = clients[index % clients.length] as Client;
      const session = await client.session({
        ttlMs,
        metadata: { host: `host-${index % clients.length}`, pid: `${index}` },
      });
      holders.push({ client, session, lock: await client.lock(`fleet/${session.id}`, { session }) });
    });
    return new SessionPool(holders);
  }

  get lost(): number {
    return this.#holders.filter(({ lock, session }) => session.signal.aborted || lock.signal.aborted).length;
  }

  get minRemainingMs(): number {
    return Math.min(...this.#holders.map(({ session }) => session.remainingMs()));
  }

  /** Counts the locks that the cluster no longer considers held. */
  async countNotHeld(): Promise<number> {
    let missing = 0;
    await runConcurrently(this.#holders.length, async (index) => {
      const { client, lock } = this.#holders[index] as Holder;
      if (lock.signal.aborted) missing++;
      else if (!(await client.txn({ if: [lock.guard()], then: [] })).ok) missing++;
    });
    return missing;
  }
}

async function runConcurrently(count: number, work: (index: number) => Promise<void>): Promise<void> {
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let index = next++; index < count; index = next++) await work(index);
  };
  await Promise.all(Array.from({ length: Math.min(concurrency, count) }, worker));
}

const [connections, sessions, ttlMs, ...endpoints] = process.argv.slice(2);

// Register this first, so that it also applies while sessions are still opening.
process.on('disconnect', () => process.exit());

// Pass all endpoints, as an application would, so that clients can fail over.
const fleet = await SessionPool.open(async () => connect({ endpoints, timeoutMs: 60_000 }), {
  connections: Number(connections),
  sessions: Number(sessions),
  ttlMs: Number(ttlMs),
});

process.on('message', (request: FleetRequest) => {
  const collectStatus = async (): Promise<FleetStatus> => ({
    lost: fleet.lost,
    minRemainingMs: fleet.minRemainingMs,
    notHeld: request === 'verify' ? await fleet.countNotHeld() : 0,
  });
  collectStatus().then(
    (status) => process.send?.(status),
    (error: unknown) => {
      console.error(error);
      process.exit(1);
    },
  );
});
process.send?.('open');
