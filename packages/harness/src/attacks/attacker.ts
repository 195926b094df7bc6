import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { scriptArguments } from '../processes/script.ts';
import type { Target } from './attack.ts';

/** Message that starts attacks in the attacker process. */
export interface AttackRequest extends Pick<Target, 'localAddress' | 'members' | 'token'> {
  /** These run at the same time. */
  readonly attacks: readonly string[];
}

/** Counters of an attack, such as `{ connections: 12, requests: 2400 }`. */
export type Counts = Readonly<Record<string, number>>;

/** Progress message from the attacker process, sent several times per second and when the attack is over. */
export interface Report {
  readonly counts: Counts;
  readonly isOver: boolean;
}

/** A process that attacks a cluster. */
export class Attacker implements Disposable {
  readonly #process: ChildProcess;
  #report: Report | null = null;

  private constructor(child: ChildProcess) {
    this.#process = child;
    child.on('message', (report: Report) => {
      this.#report = report;
    });
  }

  static async start(): Promise<Attacker> {
    const args = scriptArguments(join(import.meta.dirname, 'attacker.process.ts'));
    const attacker = new Attacker(spawn(process.execPath, args, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] }));
    await attacker.#until(() => attacker.#report !== null);
    return attacker;
  }

  get pid(): number {
    return this.#process.pid ?? Number.NaN;
  }

  /** Counts of the current or most recent attack. */
  get counts(): Counts {
    return this.#report?.counts ?? {};
  }

  /** Attacks until this process is disposed of. */
  begin(request: AttackRequest): void {
    this.#report = null;
    this.#process.send(request);
  }

  /** Attacks until `work` settles, then closes the attack's connections. */
  async during<T>(request: AttackRequest, work: () => Promise<T>): Promise<T> {
    this.begin(request);
    try {
      return await work();
    } finally {
      if (this.#process.connected) this.#process.send('stop');
      await this.#until(() => this.#report?.isOver === true);
    }
  }

  [Symbol.dispose](): void {
    this.#process.kill('SIGKILL');
  }

  /** Waits until a report satisfies the condition. Rejects if the process exits first. */
  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      if (!this.#process.connected) throw new Error('the attacker process has exited');
      const waiting = new AbortController();
      const { signal } = waiting;
      const events = ['message', 'disconnect'].map(async (event) => once(this.#process, event, { signal }));
      await Promise.race(events);
      waiting.abort();
      await Promise.allSettled(events);
    }
  }
}
