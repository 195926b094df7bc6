// One instance of a shop. Run as many as you like: they coordinate through Conclave. See README.md.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConclaveError, connect, type Lock } from '@conclave/client';
import {
  type CronContext,
  cron,
  type LeaderContext,
  runAsLeader,
  runShards,
  type ShardContext,
} from '@conclave/client/jobs';
import { instance } from '@conclave/config';
import { ConclaveProvider } from '@conclave/openfeature/server';
import { OpenFeature } from '@openfeature/server-sdk';
import { z } from 'zod';
import { StaleFence } from '../fencing/stale-fence.ts';
import { Ledger, type Payment } from './ledger.ts';
import { Settings } from './settings.ts';

const { INSTANCE = hostname(), TIER = 'main', PORT = '8080', LEDGER = 'ledger.db', BANK_URL } = process.env;
const bankUrl = z.url('BANK_URL must be a URL').parse(BANK_URL);
/** How long a crashed or stalled instance keeps its orders and its leadership. */
const ttlMs = 5_000;
const shards = 12;

using ledger = new Ledger(LEDGER);
// The endpoints, the token and the namespace come from the environment.
await using client = await connect({ metadata: { host: INSTANCE, program: 'shop' }, onError: logError });

// A release of the settings rolls back if the bank starts to refuse this instance's payments.
let refusalsInARow = 0;
const rollout = instance({ id: INSTANCE, labels: { tier: TIER }, health: checkHealth });
const settings = await client.config('settings', Settings, { rollout });
await OpenFeature.setProviderAndWait(new ConclaveProvider(client, 'flags'));
const flags = OpenFeature.getClient();

const shutdown = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => shutdown.abort());
const stopping = once(shutdown.signal, 'abort');

const leading = runAsLeader(client, 'shipping', ship, { value: INSTANCE, ttlMs, signal: shutdown.signal });
const relaying = runShards(client, 'receipts', shards, relay, { ttlMs, signal: shutdown.signal });
const jobs = [
  cron(client, 'settle', '*/5 * * * * *', settle, { maxHoldMs: 4_000 }),
  cron(client, 'sales-report', '* * * * *', () => client.put('reports/sales-cents', `${ledger.totalCents()}`)),
];

const server = createServer((request, response) => {
  void handle(request).then((status) => {
    if (shutdown.signal.aborted) response.setHeader('connection', 'close');
    response.writeHead(status).end();
  });
});
await once(server.listen(Number(PORT), '127.0.0.1'), 'listening');
console.log(`listening on http://127.0.0.1:${(server.address() as AddressInfo).port}`);

// Requests and jobs finish first, because they need the client and the ledger. Those two close at the end of the file.
await stopping;
await Promise.all([once(server.close(), 'close'), leading, relaying, ...jobs.map(async (job) => job.close())]);
await OpenFeature.close();

/** Serves `PUT /orders/42/payments/ID?cents=1999`, and returns the HTTP status. */
async function handle({ method, url = '' }: IncomingMessage): Promise<number> {
  const [, order, id, cents] = /^\/orders\/(\d{1,9})\/payments\/([\w-]{1,64})\?cents=(\d{1,9})$/.exec(url) ?? [];
  if (method !== 'PUT' || id === undefined) return 404;
  const payment = { id, order: Number(order), cents: Number(cents) };
  const limits = { ttlMs, timeoutMs: settings.value.maxWaitMs, maxHoldMs: 30_000 };
  try {
    return await client.withLock(`orders/${payment.order}`, async (lock) => pay(lock, payment), limits);
  } catch (error) {
    // Either another request has the order, or Conclave is down. In both cases, the work never began.
    if (ConclaveError.is(error, 'LOCK_BUSY')) return 409;
    if (ConclaveError.is(error, 'DEADLINE_EXCEEDED')) return 503;
    logError(error, `order ${order}`);
    return ConclaveError.is(error) && error.outcome === 'not-applied' ? 503 : 500; // After 500, it may be paid.
  }
}

/** Reads, calls the bank and writes. Without the lock, two payments for one order would overwrite each other. */
async function pay(lock: Lock, payment: Payment): Promise<number> {
  const paidCents = ledger.readPaidCents(lock, payment.order);
  if (ledger.has(payment.id)) return 200; // The customer has retried.
  const fraudCheck = await flags.getBooleanValue('fraud-check', true, { targetingKey: `${payment.order}` });
  const body = { ...payment, currency: settings.value.currency, fraudCheck };
  const isAuthorized = await callBank('/authorizations', body, lock.signal);
  refusalsInARow = isAuthorized ? 0 : refusalsInARow + 1;
  if (!isAuthorized) return 402;
  // A process that stalls here cannot see its signal. The fence makes the ledger reject its late write.
  ledger.record(lock, payment, paidCents + payment.cents);
  return 200;
}

async function ship({ fence, signal }: LeaderContext): Promise<void> {
  while (!signal.aborted) {
    ledger.shipOrders({ name: 'shipping', fence });
    await sleep(2_000, null, { signal });
  }
}

/** Sends the receipts of each order in sequence. One can go out twice, so the bank recognizes it by its ID. */
async function relay(context: ShardContext): Promise<void> {
  const { shard, signal } = context;
  while (!signal.aborted) {
    for (const payment of ledger.listOutbox(shard, shards)) {
      if (!(await callBank('/receipts', payment, signal))) throw new Error('the bank refused a receipt');
      ledger.markRelayed(context, payment.id);
    }
    await sleep(1_000, null, { signal });
  }
}

/** An interrupted run starts again with the same `firing`, so the bank can recognize the repetition. */
async function settle({ firing, signal }: CronContext): Promise<void> {
  const isSettled = await callBank('/settlements', { id: firing, totalCents: ledger.totalCents() }, signal);
  if (!isSettled) throw new Error('the bank refused the settlement');
}

async function callBank(path: string, body: object, signal: AbortSignal): Promise<boolean> {
  return (await fetch(new URL(path, bankUrl), { method: 'POST', body: JSON.stringify(body), signal })).ok;
}

function checkHealth(): void {
  if (refusalsInARow >= 3) throw new Error(`the bank refused ${refusalsInARow} payments in a row`);
}

function logError(error: unknown, where: string): void {
  const rejection = error instanceof Error && error.cause instanceof StaleFence ? ` (${error.cause.message})` : '';
  console.error(`${where}: ${String(error)}${rejection}`);
}
