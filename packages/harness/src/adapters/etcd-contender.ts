// A client that repeatedly acquires a lock from etcd's Lock service, through the JSON API, and records each step.
import { setTimeout as pause } from 'node:timers/promises';
import type { HistoryRecorder } from '../history/recorder.ts';
import { FencedResource } from '../workers/lock-contender.ts';
import { Failover } from './failover.ts';

const lock = 'etcd-lock';
/** Each attempt has a lease of its own and never renews it, so leases also expire during a wait (etcd#11456). */
const ttlSeconds = 3;
const timeoutMs = 2_000;
const holdMs = 20;

/** The member was unreachable, or it failed a call for a reason that a fault explains. */
class OutageError extends Error {}

export class EtcdContender {
  readonly name: string;
  readonly #recorder: HistoryRecorder;
  readonly #members: Failover<string>;
  #attempts = 0;
  #holds = 0;

  constructor(recorder: HistoryRecorder, name: string, endpoints: readonly string[]) {
    this.name = name;
    this.#recorder = recorder;
    this.#members = new Failover(endpoints.map((endpoint) => new URL(endpoint).host));
  }

  /** Number of times that the contender has acquired the lock. */
  get holds(): number {
    return this.#holds;
  }

  async run(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      await this.#hold(`${this.name}/${++this.#attempts}`).catch((error: unknown) => {
        if (!(error instanceof OutageError)) throw error;
      });
    }
  }

  async #hold(owner: string): Promise<void> {
    const recorder = this.#recorder;
    const ttl_ns = ttlSeconds * 1e9;
    const expiryNs = recorder.nowNs() + ttl_ns;
    const { ID: lease } = await this.#post<{ ID: string }>('lease/grant', { TTL: ttlSeconds });
    const acquire = recorder.begin(owner, 'acquire', lock, { owner, ttl_ns });
    const token = await this.#acquire(lease, expiryNs).catch((error: unknown) => {
      acquire.unknown(String(error));
      throw error;
    });
    acquire.ok({ token });
    this.#holds++;
    const hold = { owner, token };
    recorder.append({ op: 'lapse', key: lock, in: hold, call_ns: expiryNs, status: 'unknown' });
    await pause(holdMs);
    recorder.begin(owner, 'use', `${lock}'s resource`, hold).ok(FencedResource.of(recorder, lock).use(token));
    const release = recorder.begin(owner, 'release', lock, hold);
    await this.#post('lease/revoke', { ID: lease }).then(
      () => release.ok({ released: true }),
      (error: unknown) => release.unknown(String(error)),
    );
  }

  /** Returns the fence, which is the create revision of the holder's key. */
  async #acquire(lease: string, expiryNs: number): Promise<number> {
    const { key } = await this.#post<{ key: string }>('lock/lock', { name: btoa(lock), lease }, 2_000 * ttlSeconds);
    const { kvs = [] } = await this.#post<{ kvs?: { create_revision: string }[] }>('kv/range', { key });
    // etcd does not notify a holder, so the client must check that its lease outlasts its work.
    if (this.#recorder.nowNs() + holdMs * 1e6 >= expiryNs) throw new OutageError('the lease may have expired');
    if (kvs[0] === undefined) throw new Error(`the key of the lock's holder, ${atob(key)}, does not exist`);
    return Number(kvs[0].create_revision);
  }

  async #post<Response>(path: string, request: object, waitMs = timeoutMs): Promise<Response> {
    return this.#members.call(async (host) => {
      const init = { method: 'POST', body: JSON.stringify(request), signal: AbortSignal.timeout(waitMs) };
      const { status, text } = await fetch(`http://${host}/v3/${path}`, init)
        .then(async (response) => ({ status: response.status, text: await response.text() }))
        .catch((error: unknown) => ({ status: 503, text: String(error) }));
      if (status === 200) return JSON.parse(text) as Response;
      const isOutage = status === 503 || status === 429 || /session is expired|etcdserver: /.test(text);
      throw new (isOutage ? OutageError : Error)(`${path} failed with status ${status}: ${text}`);
    });
  }
}
