// Races that a test cannot cause on demand in a real member. A scripted member stands in for it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClientOperation, type KeyValue, ProtocolError, type Txn } from '@conclave/protocol';
import type { Call } from '../call.ts';
import { messageType } from '../schema/codec.ts';
import { errors } from '../status.ts';
import { toEtcdLease } from './lease-id.ts';
import { lock } from './lock.ts';
import { range } from './range.ts';
import { txn } from './txn.ts';
import { put } from './write.ts';

const key = Buffer.from('a');
const entry: KeyValue = { key, value: key, createRevision: 2, modRevision: 2, version: 1, lease: null };
const page = { type: 'range', revision: 5, entries: [entry], more: false, count: 1 };
const snapshot = { type: 'txn', revision: 5, succeeded: true, results: [] };
const written = { ...snapshot, revision: 6, results: [{ type: 'put', revision: 6, previous: null }] };
const compacted = new ProtocolError('COMPACTED', 'compacted');

/** Returns a request with all default values. */
function request(name: string, fields: object): never {
  const type = messageType(`etcdserverpb.${name}`);
  return type.decode(type.encode(fields)) as never;
}

/** Returns a call whose member gives these replies, in order. */
function callWith(replies: object[], overrides: Partial<Call> = {}): Call {
  const reply = async ({ type }: Pick<ClientOperation, 'type'>): Promise<object> => {
    const next = replies.shift() ?? assert.fail(`unexpected ${type}`);
    if (next instanceof Error) throw next;
    // The adapter empties a page once it has read it.
    return 'entries' in next ? { ...next, entries: [...(next.entries as KeyValue[])] } : next;
  };
  const query = async (operation: ClientOperation, _: object, render = (result: object) => result): Promise<object> =>
    render(await reply(operation));
  const inTurn = async (_: number, work: () => unknown): Promise<unknown> => work();
  const header = (at = 0): object => ({ revision: at });
  const cluster = { quotas: { txnOps: 128 } };
  const revision = async (): Promise<unknown> => ((await reply({ type: 'txn' })) as typeof snapshot).revision;
  return {
    cluster,
    revision,
    query,
    mutate: reply,
    inTurn,
    header,
    holdResult: () => {},
    reserve: () => {},
    keep: () => {},
    ...overrides,
  } as unknown as Call;
}

test('a compaction between two pages is a timeout, unless the client named the revision', async () => {
  for (const [revision, expected] of [
    [0, errors.timedOut],
    [5, compacted],
  ] as const) {
    const call = callWith([{ ...page, more: true }, compacted]);
    await assert.rejects(range(call, request('RangeRequest', { key, range_end: Buffer.of(0), revision })), expected);
  }
});

test('a range stops reading once its client has no more memory', async () => {
  const overloaded = new ProtocolError('OVERLOADED', 'no room');
  const reserve = (): never => assert.fail(overloaded);
  for (const sort_target of [0, 1]) {
    const call = callWith([{ ...page, more: true }], { reserve });
    await assert.rejects(
      range(call, request('RangeRequest', { key, range_end: Buffer.of(0), sort_target })),
      overloaded,
    );
  }
});

test('a read that fails after its transaction has written is a timeout, and the write is not repeated', async () => {
  const success = [{ request_put: { key } }, { request_range: { key, revision: 3 } }];
  for (const failure of [compacted, new ProtocolError('OVERLOADED', 'no room')]) {
    const call = callWith([snapshot, page, { ...written, results: [...written.results, queue()] }, failure]);
    await assert.rejects(txn(call, request('TxnRequest', { success })), errors.timedOut);
  }
});

test('an optimistic write starts again after a conflict or a compaction, but not forever', async () => {
  const touch = request('PutRequest', { key, ignore_value: true });
  const conflict = [snapshot, page, { ...snapshot, succeeded: false }];
  const call = callWith([...conflict, snapshot, compacted, snapshot, page, written]);
  assert.deepEqual(await put(call, touch), { header: { revision: 6 }, prev_kv: null });
  const conflicts = Array.from({ length: 16 }, () => conflict).flat();
  await assert.rejects(put(callWith(conflicts), touch), errors.tooManyRequests);
});

test('an optimistic write with an unknown outcome is not repeated', async () => {
  const unknown = new ProtocolError('UNAVAILABLE', 'the leader changed', 'unknown');
  const touch = request('PutRequest', { key, ignore_value: true });
  await assert.rejects(put(callWith([snapshot, page, unknown]), touch), unknown);
});

/** Requests the lock `a` with lease 1, whose key is `own`. `sent` collects its writes. */
function contend(script: (own: Uint8Array) => object[]) {
  const cluster = { clusterId: 'cluster', incarnation: 1 } as Call['cluster'];
  const lease = toEtcdLease(cluster, 1);
  const scripted = callWith(script(Buffer.from(`a/${lease.toString(16)}`)));
  const sent: Txn[] = [];
  let onAbort = (): void => {};
  let onWatch = (): void => {};
  const waiting = new Promise<void>((resolve) => (onWatch = resolve));
  const call: Call = {
    ...scripted,
    cluster,
    mutate: (mutation) => {
      sent.push(mutation as Txn);
      return scripted.mutate(mutation) as Promise<never>;
    },
    nextChange: () => new Promise(() => onWatch()),
    onAbort: (listener) => (onAbort = listener),
  };
  return { response: lock(call, { name: key, lease }), waiting, sent, cancel: () => onAbort() };
}

const queue = (...entries: KeyValue[]): object => ({ ...page, entries, count: entries.length });

test('a canceled waiter leaves the queue, even if its lease held the lock when the request arrived', async () => {
  const { cancel, sent, waiting } = contend((own) => {
    const other = { ...entry, createRevision: 3 };
    // An unlock deletes the key after the first read, so the request creates it again.
    return [queue({ ...entry, key: own }), written, queue(other), queue({ ...entry, key: own, createRevision: 6 })];
  });
  await waiting;
  cancel();
  assert.equal(sent.at(-1)?.then[0]?.type, 'delete');
});

test("a refused lock request does not remove the key of its lease's earlier request", async () => {
  const refused = new ProtocolError('OVERLOADED', 'no room');
  const { response, sent } = contend(() => [queue(entry), refused]);
  await assert.rejects(response, refused);
  assert.deepEqual(
    sent.map(({ then }) => then[0]?.type),
    ['put'],
  );
});
