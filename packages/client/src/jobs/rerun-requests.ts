// Requests to run a failed job again. They have keys of their own, so their author needs no access to the job's state.
// Each names one failed attempt, and counts only while no other attempt has followed it. A repeated or forged request
// therefore runs nothing.
import { type CallOptions, onAbort, sleep } from '../call/call.ts';
import { ConclaveError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { TxnPut } from '../keys/txn.ts';
import type { Lock } from '../lock/handle.ts';
import { type CronRun, firingText, parseRuns, runId } from './cron-state.ts';
import { describeError } from './describe-error.ts';
import { escapeName, type RunStart, writeGuarded } from './run.ts';

export const rerunsPrefix = 'jobs/reruns/';
/** The pause after a refused watch. Each refusal takes a line in the member's log. */
const rewatchMs = 60_000;

function cronPrefix(name: string): string {
  return `${rerunsPrefix}cron/${escapeName(name)}/`;
}

/** The transaction that starts the rerun deletes this key. */
export function cronRequest(name: string, failed: CronRun): TxnPut {
  return { put: cronPrefix(name) + runId(failed.firing, failed.attempt), value: '' };
}

/** This key stays, so that a caller who has just read the failure still waits for a rerun that has begun since. */
export function onceRequest(name: string, failed: RunStart): TxnPut {
  return { put: `${rerunsPrefix}once/${escapeName(name)}`, value: `${failed.fence}` };
}

/** Returns `false` if the client may not read requests. */
export async function hasOnceRequest(
  client: Client,
  name: string,
  failed: RunStart,
  call: CallOptions,
): Promise<boolean> {
  const { put: key, value } = onceRequest(name, failed);
  try {
    return (await client.get(key, call))?.text() === value;
  } catch (error) {
    if (ConclaveError.is(error, 'PERMISSION_DENIED')) return false;
    throw error;
  }
}

/** Returns the failed run that the oldest request names. If it names none, deletes the request and returns `null`. */
export async function findRequestedRun(
  client: Client,
  name: string,
  lock: Lock,
  call: CallOptions,
): Promise<CronRun | null> {
  const [request] = (await client.list(cronPrefix(name), { ...call, keysOnly: true, limit: 1 })).entries;
  if (request === undefined) return null;
  const attempts = `jobs/runs/${escapeName(name)}/${firingText(request.key)}`;
  const [last] = parseRuns((await client.list(attempts, { ...call, reverse: true, limit: 1 })).entries);
  if (last?.state === 'failed' && cronRequest(name, last).put === request.key) return last;
  await writeGuarded(client, lock, [{ delete: request.keyBytes }]);
  getCore(client).environment.warn?.(`cron ${name}: dropped a request to repeat a run that is not on record as failed`);
  return null;
}

/** Wakes the holder of a scheduled job's lock. The schedule never waits for this watch, and goes on if it fails. */
export class RequestWatch {
  readonly #ended = new AbortController();
  /** Aborts when there is a request, the lock is lost, or the watch is closed. */
  readonly signal: AbortSignal = this.#ended.signal;

  constructor(client: Client, name: string, lock: Lock) {
    const stopListening = onAbort(lock.signal, () => this.close());
    void this.#watch(client, name).finally(stopListening);
  }

  close(): void {
    this.#ended.abort();
  }

  async #watch(client: Client, name: string): Promise<void> {
    const core = getCore(client);
    const { signal } = this;
    while (!signal.aborted && !core.isClosed) {
      try {
        const watcher = await client.watch(
          { prefix: cronPrefix(name) },
          {
            initial: 'snapshot',
            onCompacted: 'resync',
            keysOnly: true,
            progressMs: null,
            timeoutMs: Number.POSITIVE_INFINITY,
            signal,
          },
        );
        for await (const batch of watcher) {
          if (batch.type === 'events' || (batch.type === 'snapshot' && batch.entries.length > 0)) return this.close();
        }
      } catch (error) {
        if (signal.aborted || core.isClosed) return;
        core.environment.warn?.(`cron ${name}: cannot see requests to run it again: ${describeError(error)}`);
      }
      await sleep(core.environment, rewatchMs, signal);
    }
  }
}
