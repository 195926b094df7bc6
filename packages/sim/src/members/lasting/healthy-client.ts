import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import type { ClientProcess } from '../client-process.ts';

/** Points in simulated time. */
interface Timing {
  readonly startMs: number;
  /** When the minority becomes faulty. */
  readonly faultMs: number;
  readonly endMs: number;
}

export interface ClientHooks {
  readonly scheduler: VirtualScheduler;
  readonly addClient: (name: string, random: Random, ttlMs: number) => ClientProcess;
  readonly writeAndRead: (client: ClientProcess) => Promise<void>;
}

/** Enough for a follower to suggest a move to the leader. */
const busyRounds = 12;
const busyPauseMs = 50;

/** An application that never pauses or crashes. It opens a session, usually takes a lock, and works now and then. */
export class HealthyClient {
  readonly name: string;
  /** The operation that began last. */
  step = 'start';
  /** Why the session or the lock ended, or `null` while the client has both. */
  loss: string | null = null;
  isDone = false;
  readonly #timing: Timing;
  readonly #random: Random;
  readonly #world: ClientHooks;
  #waitingSinceMs: number | null = null;

  constructor(name: string, ttlMs: number, timing: Timing, random: Random, world: ClientHooks) {
    this.name = name;
    this.#timing = timing;
    this.#random = random;
    this.#world = world;
    world.scheduler.at(timing.startMs, () => {
      const client = world.addClient(name, random.fork('process'), ttlMs);
      client.process.spawn(async () => this.#run(client));
      if (random.chance(0.3))
        world.scheduler.at(random.between(timing.startMs, timing.endMs), () => client.loseConnections(true));
    });
  }

  /** How long the current operation has taken so far. */
  get waitedMs(): number {
    return this.#waitingSinceMs === null ? 0 : this.#world.scheduler.now - this.#waitingSinceMs;
  }

  async #run(client: ClientProcess): Promise<void> {
    const { endMs, faultMs } = this.#timing;
    const random = this.#random;
    const sdk = await this.#await('connect', client.client());
    const session = await this.#await('open a session', client.session());
    this.#keep(session.signal);
    if (random.chance(0.8)) this.#keep((await this.#await('lock', sdk.lock(this.name, { session }))).signal);
    if (random.chance(0.6)) {
      // Most moves should race with the beginning of the faults.
      await this.#sleepUntil(client, random.between(faultMs - 1_000, random.pick([faultMs, faultMs, endMs])));
      for (let round = 0; round < busyRounds; round++) {
        await this.#await('write and read', this.#world.writeAndRead(client));
        await client.process.sleep(busyPauseMs);
      }
    }
    await this.#sleepUntil(client, endMs);
    await this.#await('write and read', this.#world.writeAndRead(client));
    await this.#await('lock', sdk.lock(`${this.name} last`, { session }));
    this.isDone = true;
    await session.close();
  }

  async #await<Result>(step: string, operation: Promise<Result>): Promise<Result> {
    this.step = step;
    this.#waitingSinceMs = this.#world.scheduler.now;
    const result = await operation;
    this.#waitingSinceMs = null;
    return result;
  }

  #keep(signal: AbortSignal): void {
    signal.addEventListener('abort', () => {
      if (!this.isDone) this.loss ??= String(signal.reason);
    });
  }

  async #sleepUntil({ process }: ClientProcess, timeMs: number): Promise<void> {
    await process.sleep(Math.max(0, timeMs - this.#world.scheduler.now));
  }
}
