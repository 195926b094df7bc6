// The calls that `etcd3` cannot make. Each function returns the responses of one server.
import assert from 'node:assert/strict';
import { protobuf } from '@conclave/harness/attacks/grpc-frames';
import { until } from '@conclave/member/testing/until.ts';
import { GrpcClient } from '../grpc-client.ts';
import { type Json, JsonClient } from '../json-client.ts';

/** Gets the same unused lease on both servers, which must be at the same revision. */
export type Transcript = (url: string, lease: number) => Promise<unknown[]>;

/** Removes what differs between clusters, and the wording of the errors that `isFromParser` selects. */
function comparable(json: Json, isFromParser = (_message: string) => false): Json {
  const isOmitted = (name: string, value: unknown): boolean =>
    /^(cluster_id|member_id|raft_term)$/.test(name) || (/^(error|message)$/.test(name) && isFromParser(String(value)));
  return JSON.parse(JSON.stringify(json, (name, value) => (isOmitted(name, value) ? undefined : value)));
}

// The keys are `a`, `b` and `c`.
const script: readonly (readonly [path: string, body: string])[] = [
  ['/v3/kv/put', '{"key": "YQ==", "value": "+/8="}'],
  ['/v3beta/kv/put', '{"key": "YQ==", "value": "MQ==", "prevKv": true, "retry": {"unknown": ["}\\""]}}'],
  ['/v3/kv/put', '{"key": "Yg==\\n", "value": null, "lease": "0"} {"key": "Yw=="}'],
  ['/v3/kv/range', '{"key": "YQ==", "rangeEnd": "AA==", "limit": 1, "sort_order": "DESCEND"}'],
  ['/v3/kv/range', '{"key": "YQ==", "range_end": "AA==", "limit": "1", "sortOrder": 2, "keysOnly": true}'],
  ['/v3/kv/range', '{"key": "YQ==", "revision": "2"}'],
  ['/v3/kv/range', '{"key": "YQ==", "revision": "9223372036854775807"}'],
  ['/v3/kv/range', '{"key": "Yw=="}'],
  [
    '/v3/kv/txn',
    `{"compare": [{"key": "YQ==", "target": "MOD", "result": "NOT_EQUAL", "modRevision": "0"}],
      "success": [{"requestRange": {"key": "YQ=="}}, {"request_put": {"key": "Yw=="}}]}`,
  ],
  ['/v3/kv/txn', '{"compare": [{"key": "YQ==", "target": "CREATE", "create_revision": 0}]}'],
  ['/v3/kv/deleterange', '{"key": "Yg==", "prev_kv": true}'],
  ['/v3/kv/compaction', '{"revision": 3}'],
  ['/v3/kv/range', '{"key": "YQ==", "revision": 2}'],
  ['/v3/lease/revoke', '{"ID": "7587823380406781187"}'],
  ['/v3/kv/lease/leases', ''],
  ['/v3/lease/keepalive', '{"ID": 5}'],
  ['/v3/kv/lease/timetolive', '{"ID": 5}'],
  ['/v3/election/leader', '{"name": "ZQ=="}'],
  ['/v3/kv/put', ''],
  ['/v3/kv/put', '{"key": "YQ=="'],
  ['/v3/kv/put', '[]'],
  ['/v3/kv/put', '{"key": "not base64"}'],
  ['/v3/kv/put', '{"key": 1}'],
  ['/v3/kv/put', '{"key": "YQ==", "prev_kv": "yes"}'],
  ['/v3/kv/range', '{"key": "YQ==", "limit": 1.5}'],
  ['/v3/kv/range', '{"key": "YQ==", "limit": "ten"}'],
  ['/v3/kv/range', '{"key": "YQ==", "limit": "99999999999999999999"}'],
  ['/v3/kv/txn', '{"compare": [{"key": "YQ==", "target": "Mod"}]}'],
  ['/v3/kv/txn', '{"compare": {}}'],
];

/** Needs a new server. */
export const gateway: Transcript = async (url) => {
  const client = new JsonClient(url);
  const responses: unknown[] = [];
  for (const [path, body] of script) responses.push([path, body, await client.send(path, body)]);
  using watch = await client.watch(
    '{"create_request": {"key": "Yg==", "startRevision": "5", "prev_kv": true, "filters": ["NOPUT"]}}',
  );
  responses.push(await watch.next(), await watch.next());
  return comparable(responses, (message) => !message.startsWith('etcdserver'));
};

export const locksOverJson: Transcript = async (url, lease) => {
  const client = new JsonClient(url);
  const responses: unknown[] = [];
  const send = async (path: string, body: object): Promise<Json> => {
    const response = await client.call(path, body);
    responses.push([path, comparable(response)]);
    return response;
  };
  const name = btoa('same');
  const { key } = await send('lock/lock', { name, lease });
  await send('lock/lock', { name, lease });
  for (const body of [{ key }, { key }, {}]) await send('lock/unlock', body);
  await send('lock/lock', { name, lease: 123_456 });
  await send('election/campaign', { name, lease: 123_456 });
  await send('election/leader', { name });
  const { leader } = await send('election/campaign', { name, lease, value: btoa('1') });
  // The header of this response differs, as documented.
  await client.call('election/campaign', { name, lease, value: btoa('2') });
  await send('election/leader', { name });
  const stale = { ...leader, rev: leader.rev - 1 };
  for (const body of [{ leader }, { leader: stale }, {}])
    await send('election/proclaim', { ...body, value: btoa('3') });
  for (const body of [{ leader: stale }, {}, { leader }, { leader }]) {
    await send('election/resign', body);
    await send('election/leader', { name });
  }
  await send('election/proclaim', { leader });
  await send('lease/revoke', { ID: lease });
  await send('lock/lock', { name, lease });
  return responses;
};

/** Compares bytes, because Conclave declares the messages of these services itself. */
export const locksOverGrpc: Transcript = async (url, lease) => {
  using client = new GrpcClient(url);
  const responses: unknown[] = [];
  /** Returns field 2 of the response, which must be shorter than 128 bytes. */
  const send = async (name: string, fields: Parameters<typeof protobuf>[0]): Promise<Buffer> => {
    const call = client.start(`/${name}`).end(protobuf(fields));
    responses.push([name, await call.status, call.bodies]);
    return call.bodies[0]?.subarray(2) ?? Buffer.alloc(0);
  };
  const [lock, election] = ['v3lockpb.Lock', 'v3electionpb.Election'];
  const key = await send(`${lock}/Lock`, { 1: 'binary', 2: lease });
  assert.equal(key.toString(), `binary/${lease.toString(16)}`);
  await send(`${lock}/Unlock`, { 1: key });
  await send(`${election}/Leader`, { 1: 'binary' });
  const leader = await send(`${election}/Campaign`, { 1: 'binary', 2: lease, 3: 'first' });
  const observer = client.start(`/${election}/Observe`).end(protobuf({ 1: 'binary' }));
  await observer.responded();
  await send(`${election}/Proclaim`, { 1: leader, 2: 'second' });
  await send(`${election}/Leader`, { 1: 'binary' });
  await until(() => observer.bodies.length === 2);
  await send(`${election}/Resign`, { 1: leader });
  await send(`${election}/Proclaim`, { 1: leader });
  return [...responses, observer.bodies];
};
