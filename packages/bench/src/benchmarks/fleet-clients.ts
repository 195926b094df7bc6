import { type ChildProcess, fork } from 'node:child_process';
import { on } from 'node:events';
import { setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Access } from '../harness/production-cluster.ts';
import { sum } from '../harness/statistics.ts';

const processes = 4;
const pollMs = 250;
const timeoutMs = 60_000;

export const fleetGrants: readonly string[] = ['keys read config/', 'locks hold fleet/'];

export interface GroupOptions {
  readonly access: Access;
  /** `null` for the default. */
  readonly ttlMs: number | null;
  readonly count: number;
  /** The configuration document that every client follows. */
  readonly document: string;
  /** The scheduling priority of the clients' processes. */
  readonly priority?: number;
}

/** The events of a group of clients since its last report. Times are from `monotonicMs`. */
export interface GroupState {
  /** Clients that have no connection or no lock at the moment. */
  readonly waiting: number;
  /** The reason for each lost connection. A move to another member loses none. */
  readonly closeReasons: readonly string[];
  readonly reconnectedAtMs: readonly number[];
  /** The cause of each lost lock, as the SDK reports it. */
  readonly lostLocks: readonly string[];
  /** New values of the document that clients have received, and when the last one arrived. */
  readonly changes: number;
  readonly changedAtMs: number;
}

interface Group {
  readonly child: ChildProcess;
  readonly messages: AsyncIterator<unknown[]>;
}

/** Clients in several processes. Each has a TLS connection, a session, a lock and a document. */
export class FleetClients implements Disposable {
  readonly #groups: readonly Group[];

  static async start(options: GroupOptions): Promise<FleetClients> {
    const clients = new FleetClients(options);
    await clients.#receive();
    return clients;
  }

  private constructor(options: GroupOptions) {
    this.#groups = Array.from({ length: processes }, (_, index) => {
      const share: GroupOptions = { ...options, count: Math.floor((options.count + index) / processes) };
      const child = fork(join(import.meta.dirname, 'fleet.process.ts'), [JSON.stringify(share)]);
      if (options.priority !== undefined) setPriority(child.pid as number, options.priority);
      return { child, messages: on(child, 'message', { close: ['disconnect'] }) };
    });
  }

  get pids(): readonly number[] {
    return this.#groups.map(({ child }) => child.pid as number);
  }

  /** Returns all that has happened since the previous call, once `isDone` accepts it or after `timeoutMs`. */
  async until(isDone: (state: GroupState) => boolean): Promise<GroupState> {
    const endMs = performance.now() + timeoutMs;
    let earlier: GroupState[] = [];
    for (;;) {
      for (const { child } of this.#groups) child.send('report');
      const state = merge([...earlier, ...((await this.#receive()) as GroupState[])]);
      if (isDone(state) || performance.now() > endMs) return state;
      earlier = [{ ...state, waiting: 0 }];
      await sleep(pollMs);
    }
  }

  [Symbol.dispose](): void {
    for (const { child } of this.#groups) child.kill('SIGKILL');
  }

  async #receive(): Promise<unknown[]> {
    return Promise.all(
      this.#groups.map(async ({ messages }) => {
        const next = await messages.next();
        if (next.done === true) throw new Error('a process of the fleet has exited');
        return next.value[0];
      }),
    );
  }
}

function merge(states: readonly GroupState[]): GroupState {
  return {
    waiting: sum(states.map(({ waiting }) => waiting)),
    closeReasons: states.flatMap(({ closeReasons }) => closeReasons),
    reconnectedAtMs: states.flatMap(({ reconnectedAtMs }) => reconnectedAtMs),
    lostLocks: states.flatMap(({ lostLocks }) => lostLocks),
    changes: sum(states.map(({ changes }) => changes)),
    changedAtMs: Math.max(...states.map(({ changedAtMs }) => changedAtMs)),
  };
}
