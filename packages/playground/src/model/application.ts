import { type Client, ConclaveError, type Guard, type Lock } from '@conclave/client';
import type { TestProcessHandle } from '@conclave/testing/src/test-process-handle.ts';
import type { Control } from './control.ts';

/** Long enough for a holder to keep its lock through an election on this slow network. */
export const ttlMs = 6_000;
const writeTimeoutMs = 5_000;

/** A client process that takes a lock and writes under its fence, using the SDK as any application would. */
export class DemoApplication {
  readonly name: string;
  readonly process: TestProcessHandle;
  /** The state as the application sees it. While it is paused, the cluster may know better. */
  state: 'idle' | 'waiting' | 'holding' | 'lost' = 'idle';
  /** The guard of the latest grant. It outlives the lock, as it would in a write that is already under way. */
  guard: Guard | null = null;
  lastWrite: 'pending' | 'accepted' | 'rejected' | 'timed out' | null = null;
  readonly #client: Client;
  readonly #tell: (text: string) => void;
  #lock: Lock | null = null;
  #waiting = new AbortController();

  static async start(name: string, process: TestProcessHandle, tell: (text: string) => void): Promise<DemoApplication> {
    const client = await process.connect({
      author: name,
      waitForReady: false,
      // Writes then need no second session, which keeps the log short.
      identity: 'idempotency-key',
      preferLeader: false,
      // The visitor causes outages on purpose, so they do not belong in the console.
      onError: () => {},
      onWarning: () => {},
    });
    return new DemoApplication(name, process, client, tell);
  }

  private constructor(name: string, process: TestProcessHandle, client: Client, tell: (text: string) => void) {
    this.name = name;
    this.process = process;
    this.#client = client;
    this.#tell = (text) => tell(`${name} ${text}`);
  }

  get isPaused(): boolean {
    return this.process.virtual.isPaused;
  }

  get lock(): Control {
    if (this.state === 'waiting') return this.#control('Cancel', () => this.#waiting.abort());
    if (this.state === 'holding') return this.#control('Unlock', () => void this.#release());
    return this.#control('Lock', () => void this.#acquire());
  }

  get write(): Control {
    return this.#control('Write', () => void this.#write(), this.guard !== null && this.lastWrite !== 'pending');
  }

  get pause(): Control {
    const [label, run] = this.isPaused ? ['Resume', () => this.#resume()] : ['Pause', () => this.#pause()];
    return { label, name: `${label} ${this.name}`, isEnabled: true, run };
  }

  #control(label: string, run: () => void, isEnabled = true): Control {
    return { label, name: `${label} as ${this.name}`, isEnabled: isEnabled && !this.isPaused, run };
  }

  async #acquire(): Promise<void> {
    this.state = 'waiting';
    this.#waiting = new AbortController();
    this.#tell('asks for the lock.');
    try {
      const lock = await this.#client.lock('report', { ttlMs, signal: this.#waiting.signal });
      this.guard = lock.guard();
      this.#lock = lock;
      this.state = 'holding';
      this.#tell(`gets the lock, with fence ${lock.fence}.`);
      lock.signal.addEventListener('abort', () => {
        if (this.state !== 'holding') return;
        this.state = 'lost';
        this.#tell('has lost the lock, because the session was not renewed in time.');
      });
    } catch (error) {
      if (!ConclaveError.is(error) && !this.#waiting.signal.aborted) throw error;
      this.state = 'idle';
      this.#tell('stops waiting for the lock.');
    }
  }

  async #release(): Promise<void> {
    this.state = 'idle';
    this.#tell('releases the lock.');
    // A release that times out continues in the background.
    await this.#lock?.release().catch(() => {});
  }

  async #write(): Promise<void> {
    const { guard } = this;
    if (guard === null || this.lastWrite === 'pending') return;
    this.lastWrite = 'pending';
    this.#tell(`sends a write with fence ${guard.fence}.`);
    try {
      const then = [{ put: 'report', value: this.name }];
      const { ok } = await this.#client.txn({ if: [guard], then }, { timeoutMs: writeTimeoutMs });
      this.lastWrite = ok ? 'accepted' : 'rejected';
      this.#tell(`learns that the write was ${ok ? 'accepted' : `rejected: fence ${guard.fence} is out of date`}.`);
    } catch (error) {
      if (!ConclaveError.is(error)) throw error;
      this.lastWrite = 'timed out';
      this.#tell('gets no answer to the write. It may or may not take effect.');
    }
  }

  /** A holder is paused at the worst moment: it has checked its lock, and writes as soon as it runs again. */
  #pause(): void {
    this.process.pause();
    this.#tell(this.state === 'holding' ? 'is paused just before a write.' : 'is paused.');
    if (this.state === 'holding') this.process.virtual.after(0, () => void this.#write());
  }

  #resume(): void {
    this.process.resume();
    this.#tell('runs again.');
  }
}
