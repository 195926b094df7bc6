// A worker that holds a lock or leads an election until it loses it. Unlike a well-behaved application, it then uses
// the resource and writes with the old guard once more, so only fencing can stop it.
import { setTimeout as pause } from 'node:timers/promises';
import { ConclaveError, connect, type Lock, type Session } from '@conclave/client';
import { HistoryRecorder } from '../history/recorder.ts';
import { callerTag } from '../processes/callers.ts';
import type { WorkerConfig } from './worker.ts';

const pauseMs = 50;
const nsPerMs = 1e6;

const config = JSON.parse(process.argv[2] ?? '') as WorkerConfig;
const recorder = new HistoryRecorder({ path: config.historyPath });
const { guardedKey, kind, lockDelayMs, name, subject, ttlMs } = config;
let acquires = 0;
let writes = 0;

await using client = await connect({
  endpoints: config.endpoints,
  timeoutMs: 10_000,
  author: callerTag(name),
  metadata: { application: name },
});
for (;;) {
  try {
    await using session = await client.session({ ttlMs, timeoutMs: Number.MAX_SAFE_INTEGER });
    while (!session.signal.aborted) await hold(session, `${name}/${++acquires}`);
  } catch (error) {
    if (!ConclaveError.is(error)) throw error;
  }
}

async function acquireLock(session: Session): Promise<Pick<Lock, 'fence' | 'guard' | 'remainingMs' | 'signal'>> {
  const options = { session, lockDelayMs };
  return kind === 'lock' ? client.lock(subject, options) : client.election(subject).campaign(name, options);
}

/** Each hold has an owner of its own, because it can end while its session is still being renewed. */
async function hold(session: Session, owner: string): Promise<void> {
  const acquire = recorder.begin(owner, 'acquire', subject, { owner, ttl_ns: ttlMs * nsPerMs });
  const held = await acquireLock(session).catch((error: unknown) => {
    acquire.unknown(String(error));
    throw error;
  });
  const token = held.fence;
  acquire.ok({ token });
  console.log(`holds ${token}`);
  held.signal.addEventListener('abort', () => {
    recorder.append({ op: 'lost', client: owner, key: subject, in: { owner, token }, call_ns: recorder.nowNs() });
    console.log(`lost ${token}`);
  });
  const guard = held.guard();
  for (let use = 0; !held.signal.aborted; use++) {
    recordRenewal(held, owner);
    await useResource(owner, token);
    await write(guard, owner);
    if (use === 0) console.log(`used ${token}`);
    await pause(pauseMs);
  }
  console.log(`late ${token} ${(await useResource(owner, token)) ? 'accepted' : 'rejected'}`);
  await write(guard, owner);
}

/** Records a lower bound for the last renewal, so that the earliest legal expiry is known even after SIGKILL. */
function recordRenewal(held: Pick<Lock, 'remainingMs'>, owner: string): void {
  const now = recorder.nowNs();
  const remainingMs = held.remainingMs();
  if (remainingMs === 0) return;
  const call_ns = Math.round(now - Math.max(0, ttlMs - remainingMs) * nsPerMs);
  recorder.append({
    op: 'renew',
    client: owner,
    key: null,
    in: { owner },
    out: {},
    call_ns,
    return_ns: now,
    status: 'ok',
  });
}

async function useResource(owner: string, token: number): Promise<boolean> {
  const resource = `${subject}'s resource`;
  const use = recorder.begin(owner, 'use', resource, { owner, token });
  const body = JSON.stringify({ resource, owner, token });
  const response = await fetch(config.resourceUrl, { method: 'POST', body });
  const result = (await response.json()) as { readonly accepted: boolean; readonly seq: number };
  use.ok(result);
  return result.accepted;
}

async function write(guard: ReturnType<Lock['guard']>, owner: string): Promise<void> {
  const value = `${guard.fence} ${owner} ${++writes}`;
  const put = recorder.begin(owner, 'put', guardedKey, { value });
  try {
    const { ok, revision } = await client.txn({ if: [guard], then: [{ put: guardedKey, value }] });
    if (ok) put.ok({ rev: revision });
    else put.fail('the guard failed');
  } catch (error) {
    if (!ConclaveError.is(error)) throw error;
    if (error.outcome === 'not-applied') put.fail(String(error));
    else put.unknown(String(error));
  }
}
