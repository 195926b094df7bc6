// A part of the fleet. The only argument is a `GroupOptions` as JSON. Responds to each message with a `GroupState`.
import type { Client, ConclaveError, Lock, StandardSchema } from '@conclave/client';
import { createClient, realEnvironment } from '@conclave/client/internal';
import { monotonicMs } from '../harness/monotonic-clock.ts';
import type { GroupOptions, GroupState } from './fleet-clients.ts';
import { limitHandshakes, shareRefusals } from './fleet-handshakes.ts';

const concurrency = 16;
const timeoutMs = 120_000;
const anything: StandardSchema = { '~standard': { version: 1, vendor: 'bench', validate: (value) => ({ value }) } };
const environment = { ...realEnvironment, openSocket: shareRefusals(limitHandshakes(realEnvironment.openSocket)) };

const { access, count, document, ttlMs } = JSON.parse(process.argv[2] ?? '') as GroupOptions;
const instances: { readonly client: Client; lock: Lock | null }[] = [];
let closeReasons: string[] = [];
let reconnectedAtMs: number[] = [];
let lostLocks: string[] = [];
let changes = 0;
let changedAtMs = 0;

/**
 * Like an application, takes the lock again after losing it, however long that takes. Each disruption thus starts with
 * a complete fleet, and a client that does not recover is reported as waiting.
 */
async function hold(instance: (typeof instances)[number], lockName: string, waitMs: number): Promise<void> {
  instance.lock = await instance.client.lock(lockName, { timeoutMs: waitMs, ...(ttlMs !== null && { ttlMs }) });
  const { signal } = instance.lock;
  signal.addEventListener('abort', () => {
    lostLocks.push(`${(signal.reason as ConclaveError).details['cause']}`);
    instance.lock = null;
    void hold(instance, lockName, Number.POSITIVE_INFINITY);
  });
}

async function startEvery(first: number): Promise<void> {
  for (let index = first; index < count; index += concurrency) {
    const client = await createClient(environment, { ...access, timeoutMs, onError: () => {} });
    const instance = { client, lock: null };
    await hold(instance, `fleet/${process.pid}-${index}`, timeoutMs);
    const config = await client.config(document, anything, { timeoutMs });
    config.on('change', () => {
      changes++;
      changedAtMs = monotonicMs();
    });
    client.on('state', (state, error) => {
      if (state === 'reconnecting') closeReasons.push(error?.message ?? 'unknown');
      if (state === 'ready') reconnectedAtMs.push(monotonicMs());
    });
    instances.push(instance);
  }
}

process.on('disconnect', () => process.exit());
await Promise.all(Array.from({ length: concurrency }, async (_, first) => startEvery(first)));
process.on('message', () => {
  const waiting = instances.filter(({ client, lock }) => client.state !== 'ready' || lock === null).length;
  process.send?.({ waiting, closeReasons, reconnectedAtMs, lostLocks, changes, changedAtMs } satisfies GroupState);
  [closeReasons, reconnectedAtMs, lostLocks, changes] = [[], [], [], 0];
});
process.send?.('ready');
