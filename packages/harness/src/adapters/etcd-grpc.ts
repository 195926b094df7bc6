// Keys and watches through etcd's gRPC API, with the npm package `etcd3`.
import { Etcd3, type IKeyValue, type IOptions, type IRequestOp, type ITxnRequest, type IWatchResponse } from 'etcd3';
import type { KeyStore } from '../workers/key-store.ts';
import { Failover } from './failover.ts';
import type { Change, Delivery } from './moving-watch.ts';

/** Kubernetes asks for progress at this interval. */
const progressIntervalMs = 100;

/** The errors with which the adapter claims that a write had no effect. The checkers verify that claim. */
const refusals = /etcdserver: (no leader|server stopped|too many requests|mvcc: database space exceeded)/;
/** The gRPC statuses of a call whose connection or member has failed. */
const outages = /\b(CANCELLED|DEADLINE_EXCEEDED|UNAVAILABLE): |INTERNAL: Received RST_STREAM/;

function isNotApplied(error: unknown): boolean {
  if (refusals.test(String(error))) return true;
  if (outages.test(String(error))) return false;
  throw error;
}

/** By default, `etcd3` resends a write whose outcome is unknown, which can apply it twice. */
function connectWithoutRetries(endpoint: string): Etcd3 {
  const once = { execute: async (send: () => unknown) => send() };
  const faultHandling = { global: once, host: () => once } as unknown as NonNullable<IOptions['faultHandling']>;
  const grpcOptions = { 'grpc.use_local_subchannel_pool': 1, 'grpc.max_reconnect_backoff_ms': 200 };
  return new Etcd3({ hosts: new URL(endpoint).host, faultHandling, grpcOptions });
}

export function etcdStore(endpoints: readonly string[]): KeyStore {
  const clients = endpoints.map(connectWithoutRetries);
  const members = new Failover(clients.map(({ kv }) => kv));
  const within = (timeoutMs: number): { deadline: number } => ({ deadline: Date.now() + timeoutMs });
  return {
    async get(key, timeoutMs) {
      const { header, kvs } = await members.call(async (kv) => {
        if (Math.random() < 0.5) return kv.range({ key: Buffer.from(key) }, within(timeoutMs));
        const txn = await kv.txn({ success: [sortedRead(key)] }, within(timeoutMs));
        return { header: txn.header, kvs: txn.responses[0]?.response_range.kvs ?? [] };
      });
      return { value: textOf(kvs[0]), rev: Number(header.revision) };
    },

    async peek(key, timeoutMs) {
      const request = { key: Buffer.from(key), serializable: true };
      const [entry] = (await members.call(async (kv) => kv.range(request, within(timeoutMs)))).kvs;
      return entry === undefined ? null : { value: entry.value.toString(), modRevision: Number(entry.mod_revision) };
    },

    async put(key, value, timeoutMs) {
      const request = { key: Buffer.from(key), value: Buffer.from(value), prev_kv: true };
      const { header, prev_kv } = await members.call(async (kv) => kv.put(request, within(timeoutMs)));
      return { rev: Number(header.revision), prev: textOf(prev_kv) };
    },

    swapsInTransaction: true,

    async swap(key, expected, value, timeoutMs) {
      const request = nestedSwap(key, expected?.value ?? null, value);
      const { header, responses } = await members.call(async (kv) => kv.txn(request, within(timeoutMs)));
      const inner = responses[0]?.response_txn;
      const rev = Number(header.revision);
      if (inner?.succeeded === true) return { swapped: true, rev, value };
      return { swapped: false, rev, value: textOf(inner?.responses[0]?.response_range.kvs[0]) };
    },

    async delete(key, timeoutMs) {
      const request = { key: Buffer.from(key) };
      const { deleted, header } = await members.call(async (kv) => kv.deleteRange(request, within(timeoutMs)));
      return { existed: Number(deleted) > 0, rev: Number(header.revision) };
    },

    isNotApplied,

    async close() {
      for (const client of clients) client.close();
    },
  };
}

/** The adapter cannot sort within a transaction, so it repeats this read afterward, at the transaction's revision. */
function sortedRead(key: string): IRequestOp {
  const range = { key: Buffer.from(key), range_end: Buffer.from(`${key}\0`) };
  return { request_range: { ...range, sort_target: 'Mod', sort_order: 'Descend' } };
}

/**
 * Returns a compare-and-swap within a transaction that branches on the key's existence. It also writes a copy of the
 * value, so that watches receive revisions with two events.
 */
function nestedSwap(name: string, expected: string | null, text: string): ITxnRequest {
  const [key, value] = [Buffer.from(name), Buffer.from(text)];
  const request_txn: ITxnRequest = {
    compare: [
      expected === null
        ? { key, target: 'Version', result: 'Equal', version: 0 }
        : { key, target: 'Value', result: 'Equal', value: Buffer.from(expected) },
    ],
    success: [{ request_put: { key, value } }, { request_put: { key: Buffer.from(`${name}/copy`), value } }],
    failure: [sortedRead(name)],
  };
  return {
    compare: [{ key, target: 'Create', result: 'Greater', create_revision: 0 }],
    success: [{ request_txn }],
    failure: [{ request_txn }],
  };
}

export async function* openEtcdWatch(
  endpoint: string,
  prefix: string,
  afterRevision: number,
  signal: AbortSignal,
): AsyncGenerator<Delivery> {
  const client = connectWithoutRetries(endpoint);
  const stream = await client.watchClient.watch();
  const range = client.range({ prefix });
  stream.write({
    create_request: { key: range.start, range_end: range.end, start_revision: afterRevision + 1, prev_kv: true },
  });
  const timer = setInterval(() => stream.write({ progress_request: {} }), progressIntervalMs);
  signal.addEventListener('abort', () => stream.cancel());
  try {
    for await (const response of stream as unknown as AsyncIterable<IWatchResponse>) {
      if (response.canceled) throw new Error(`the watch was canceled: ${response.cancel_reason}`);
      if (response.created) continue;
      const changes = response.events.map(toChange);
      yield { revision: changes.at(-1)?.rev ?? Number(response.header.revision), changes };
    }
  } catch (error) {
    isNotApplied(error);
  } finally {
    clearInterval(timer);
    stream.cancel();
    client.close();
  }
}

function toChange({ kv, prev_kv, type }: IWatchResponse['events'][number]): Change {
  const change = { rev: Number(kv.mod_revision), key: kv.key.toString(), prev: textOf(prev_kv) };
  return type === 'Put' ? { ...change, type: 'put', value: textOf(kv) } : { ...change, type: 'delete' };
}

function textOf(entry: IKeyValue | null | undefined): string | null {
  return entry?.value.toString() ?? null;
}
