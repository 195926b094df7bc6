// Writes one version after the other, at a steady pace as long as the cluster lets it.
import { setTimeout as pause } from 'node:timers/promises';
import { type Client, connect } from '@conclave/client';
import { monotonicNs } from '../history/recorder.ts';
import { waitTimeoutMs } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';
import { documentKey, type Version, versionsOf } from './document.ts';
import type { Written } from './judge.ts';

const pauseMs = 40;
/** An outcome that stays unknown would leave the judge without a truth: it is waited for as long as it takes. */
const timeoutMs = 2 * waitTimeoutMs;

export class Writer implements AsyncDisposable {
  readonly #client: Client;
  readonly #versions: Generator<Version, never>;
  readonly #written: Written[] = [];
  #done: Promise<void> | null = null;
  #ending = false;

  private constructor(client: Client, seed: number) {
    this.#client = client;
    this.#versions = versionsOf(seed);
  }

  /** Resolves when there is a first version. */
  static async start(endpoints: readonly string[], seed: number): Promise<Writer> {
    const writer = new Writer(await connect({ endpoints }), seed);
    await writer.#write();
    return writer;
  }

  get written(): readonly Written[] {
    return this.#written;
  }

  /** The newest that was acknowledged. */
  get revision(): number {
    return this.#written.at(-1)?.revision ?? 0;
  }

  begin(): void {
    this.#done = this.#run();
    // `next` or `end` says so.
    this.#done.catch(() => {});
  }

  /** The revision of one that is not sent yet. */
  async next(): Promise<number> {
    const nowNs = monotonicNs();
    const written = waitFor(
      () => this.#written.findLast(({ sentNs }) => sentNs > nowNs),
      timeoutMs,
      () => `nothing is written behind revision ${this.revision}`,
    );
    const ended = this.#done?.then(() => Promise.reject(new Error('the writer has ended')));
    return (await Promise.race([written, ...(ended === undefined ? [] : [ended])])).revision;
  }

  async end(): Promise<readonly Written[]> {
    this.#ending = true;
    await this.#done;
    return this.#written;
  }

  async #run(): Promise<void> {
    while (!this.#ending) {
      await pause(pauseMs);
      await this.#write();
    }
  }

  async #write(): Promise<void> {
    const version = this.#versions.next().value;
    const { text } = version;
    const sentNs = monotonicNs();
    const { revision } =
      text === null
        ? await this.#client.delete(documentKey, { timeoutMs })
        : await this.#client.put(documentKey, text, { timeoutMs });
    this.#written.push({ ...version, revision, sentNs, acknowledgedNs: monotonicNs() });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ending = true;
    await this.#client.close();
    await this.#done?.catch(() => {});
  }
}
