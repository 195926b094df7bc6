// A client that repeatedly acquires a lock, uses a fenced resource and releases the lock, and records each step.
import { type Client, ConclaveError, connect, type Session } from '@conclave/client';
import type { HistoryRecorder } from '../history/recorder.ts';
import { isNotApplied } from './key-store.ts';
import type { Pace } from './pace.ts';

const usesPerGrant = 3;

export interface ContenderOptions {
  readonly endpoints: readonly string[];
  readonly ca?: string | undefined;
  readonly name: string;
  /** Lock name. Defaults to `lock`. */
  readonly lock?: string;
  /** Session TTL. Defaults to 10 s. */
  readonly ttlMs?: number;
  /** The contender pauses once while it holds the lock, and once after the release. */
  readonly pace: Pace;
}

/** Rejects any fence lower than the highest one that it has accepted. */
export class FencedResource {
  static readonly #shared = new WeakMap<HistoryRecorder, Map<string, FencedResource>>();
  #largest = 0;
  #seq = 0;

  /** Returns the resource of all contenders that share this recorder and lock name. */
  static of(recorder: HistoryRecorder, lock: string): FencedResource {
    const resources = FencedResource.#shared.getOrInsertComputed(recorder, () => new Map());
    return resources.getOrInsertComputed(lock, () => new FencedResource());
  }

  use(token: number): { readonly accepted: boolean; readonly seq: number } {
    const accepted = token >= this.#largest;
    if (accepted) this.#largest = token;
    return { accepted, seq: ++this.#seq };
  }
}

export class LockContender {
  readonly #client: Client;
  readonly #recorder: HistoryRecorder;
  readonly name: string;
  readonly #lock: string;
  readonly #ttlMs: number;
  readonly #pace: Pace;
  readonly #resource: FencedResource;
  #sessions = 0;
  #holds = 0;

  private constructor(client: Client, recorder: HistoryRecorder, options: ContenderOptions) {
    const { lock = 'lock', name, pace, ttlMs = 10_000 } = options;
    this.#client = client;
    this.#recorder = recorder;
    this.name = name;
    this.#lock = lock;
    this.#ttlMs = ttlMs;
    this.#pace = pace;
    this.#resource = FencedResource.of(recorder, lock);
  }

  static async connect(recorder: HistoryRecorder, options: ContenderOptions): Promise<LockContender> {
    const { ca, endpoints } = options;
    return new LockContender(await connect({ endpoints, ca, timeoutMs: 10_000 }), recorder, options);
  }

  /** Number of times that the contender has acquired the lock. */
  get holds(): number {
    return this.#holds;
  }

  async run(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      const owner = `${this.name}/${++this.#sessions}`;
      try {
        await using session = await this.#client.session({ ttlMs: this.#ttlMs, timeoutMs: 60_000 });
        while (!stopping.aborted && !session.signal.aborted) {
          await this.#hold(owner, session, stopping);
          await this.#pace.pause();
        }
      } catch (error) {
        if (!ConclaveError.is(error)) throw error;
      }
    }
  }

  async close(): Promise<void> {
    await this.#client.close();
  }

  async #hold(owner: string, session: Session, stopping: AbortSignal): Promise<void> {
    const key = this.#lock;
    const acquire = this.#recorder.begin(this.name, 'acquire', key, { owner, ttl_ns: this.#ttlMs * 1e6 });
    const lock = await this.#client.lock(key, { session, signal: stopping }).catch((error: unknown) => {
      if (isNotApplied(error)) acquire.fail(String(error));
      else acquire.unknown(String(error));
      return null;
    });
    if (lock === null) return;
    const token = lock.fence;
    acquire.ok({ token });
    this.#holds++;
    let isReleasing = false;
    lock.signal.addEventListener('abort', () => {
      if (isReleasing) return;
      const call_ns = this.#recorder.nowNs();
      this.#recorder.append({ op: 'lost', client: this.name, key, in: { owner, token }, call_ns });
      this.#recorder.append({ op: 'lapse', key, in: { owner, token }, call_ns, status: 'unknown' });
    });
    await this.#pace.pause();
    for (let use = 0; use < usesPerGrant; use++) {
      this.#recorder.begin(this.name, 'use', `${key}'s resource`, { owner, token }).ok(this.#resource.use(token));
      // A round trip between uses keeps the lock held for a while.
      await this.#client.get('k/0', { consistency: 'local' }).catch(isNotApplied);
    }
    if (lock.signal.aborted) return;
    isReleasing = true;
    const release = this.#recorder.begin(this.name, 'release', key, { owner, token });
    try {
      await lock.release({ timeoutMs: 60_000 });
      // release() also resolves if the session has expired, in which case the outcome is unknown.
      if (session.state === 'active' || session.state === 'jeopardy') release.ok({ released: true });
      else release.unknown(`its session is ${session.state}`);
    } catch (error) {
      release.unknown(String(error));
    }
  }
}
