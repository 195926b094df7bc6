import assert from 'node:assert/strict';
import { test } from 'node:test';
import { codes } from '../status.ts';
import { maxRequestFields, messageType, rpc } from './codec.ts';
import { fromJson, toJson } from './json.ts';

const roundTrip = (name: string, message: object): Record<string, unknown> => {
  const type = messageType(`etcdserverpb.${name}`);
  return { ...type.decode(type.encode(message)) };
};

test('a copy of a decoded request has every field, whether the client omitted a default or sent it', () => {
  const none = Buffer.alloc(0);
  const defaults = { key: none, value: none, lease: 0, prev_kv: false, ignore_value: false, ignore_lease: false };
  assert.deepEqual(roundTrip('PutRequest', {}), defaults);
  assert.deepEqual(roundTrip('PutRequest', defaults), defaults);
  assert.deepEqual(roundTrip('TxnRequest', {}), { compare: [], success: [], failure: [] });
});

test('a member of a oneof is null unless the client sent it', () => {
  const compare = messageType('etcdserverpb.Compare');
  const decoded = compare.decode(compare.encode({ version: 0 })) as Record<string, unknown>;
  assert.deepEqual([decoded['version'], decoded['mod_revision'], decoded['value']], [0, null, null]);
});

test('64-bit integers become numbers, clamped to the safe range, but an ID stays exact', () => {
  const { MAX_SAFE_INTEGER: max, MIN_SAFE_INTEGER: min } = Number;
  for (const ID of [1, -1, 2 ** 31, 2 ** 32, -(2 ** 32) - 1, max, min])
    assert.deepEqual(roundTrip('LeaseRevokeRequest', { ID }), { ID });
  for (const [ID, TTL] of [
    ['9223372036854775807', max],
    ['9007199254740993', max],
    ['-9223372036854775808', min],
  ])
    assert.deepEqual(roundTrip('LeaseGrantRequest', { ID, TTL: ID }), { ID, TTL });
  const { success } = roundTrip('TxnRequest', { success: [{ request_range: { limit: '9223372036854775807' } }] });
  assert.equal((success as { request_range: { limit: number } }[])[0]?.request_range.limit, max);
});

test('a large ID survives JSON, as a string and as a number', () => {
  const type = messageType('etcdserverpb.LeaseKeepAliveRequest');
  const body = Buffer.from('{"ID": "7587869753155676421"}{"ID": 7587869753155676421}');
  const echoed = [...fromJson(type, body)].map((request) => [...toJson(type, [request])].join(''));
  assert.deepEqual(echoed, Array(2).fill('{"ID":"7587869753155676421"}'));
  assert.throws(() => [...fromJson(type, Buffer.from('{"ID": "9223372036854775808"}'))], /a 64-bit integer/);
});

test('a request that is truncated, too deep or has too many fields is refused', () => {
  const txn = messageType('etcdserverpb.TxnRequest');
  assert.throws(() => txn.decode(Uint8Array.of(0x12, 5, 0)), { code: codes.internal });

  let nested: Uint8Array = new Uint8Array();
  const wrap = (tag: number): Uint8Array =>
    Uint8Array.of(tag, 0x80 | (nested.length & 0x7f), nested.length >> 7, ...nested);
  for (let level = 0; level < 200; level++) nested = wrap(level % 2 === 0 ? 0x22 : 0x12);
  assert.throws(() => txn.decode(nested), { code: codes.internal, message: /max depth/ });

  const emptyOperations = (count: number): Buffer => Buffer.alloc(2 * count, Uint8Array.of(0x12, 0));
  txn.decode(emptyOperations(maxRequestFields));
  assert.throws(
    () => txn.decode(emptyOperations(maxRequestFields + 1)),
    /too many operations in txn request: .*--txn-ops/,
  );
});

test('an encoded message is independent of the next one, and of one that has failed', () => {
  const type = messageType('etcdserverpb.RangeResponse');
  const encode = (key: unknown): Uint8Array => type.encode({ kvs: [{ key: Buffer.from('a') }, { key }] });
  const first = encode(Buffer.from('b'));
  const expected = Buffer.from(first);
  encode(Buffer.from('c'));
  assert.throws(() => encode(Object.defineProperty({}, 'length', { get: () => assert.fail() })));
  assert.deepEqual([first, encode(Buffer.from('b'))], [expected, expected]);
});

test('calls have the JSON paths of etcd', () => {
  assert.deepEqual(rpc('/etcdserverpb.KV/Compact').jsonPaths, ['/v3/kv/compaction']);
  assert.deepEqual(rpc('/etcdserverpb.Lease/LeaseRevoke').jsonPaths, ['/v3/lease/revoke', '/v3/kv/lease/revoke']);
  assert.deepEqual(rpc('/v3electionpb.Election/Observe').jsonPaths, ['/v3/election/observe']);
});
