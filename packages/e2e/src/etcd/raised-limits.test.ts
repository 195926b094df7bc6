// The quotas of the cluster, from the etcd API through the log to every kind of watch.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { setQuota } from '@conclave/client/admin';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { until } from '@conclave/member/testing/until.ts';
import { clusterQuotas, limits } from '@conclave/protocol';
import { Etcd3 } from 'etcd3';

const { requestBytes, txnOps } = clusterQuotas;

let cluster: ProcessCluster;
let client: Client;
let etcd: Etcd3;
let follower: number;

before(async () => {
  // As the docs advise for these limits, because the members share their cores.
  cluster = await ProcessCluster.start({ etcd: true, electionMs: 3_000, heartbeatMs: 100 });
  for (const id of cluster.ids) await cluster.ready(id);
  client = await cluster.connect();
  follower = (await cluster.followers())[0]!;
  const grpcOptions = { 'grpc.max_receive_message_length': -1 };
  etcd = new Etcd3({ hosts: new URL(cluster.endpoint(follower)).host, grpcOptions });
});
after(async () => {
  etcd.close();
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

/** Returns once the follower has applied the change. */
async function allow(quota: Readonly<Record<string, number | null>>): Promise<void> {
  await setQuota(client, { cluster: true, ...quota });
  await etcd.get('any');
}

test('the largest value needs a raised quota, and stays readable after the quota is lowered', async () => {
  const value = Buffer.alloc(requestBytes.max, 7);
  for (const size of [requestBytes.initial + 1, value.length])
    await assert.rejects(etcd.put('large').value(value.subarray(0, size)).exec(), /etcdserver: request is too large$/);
  await until(() => cluster.member(follower).output().includes('quota set --request-bytes'));
  await allow({ requestBytes: value.length });
  const { header } = await etcd.put('large').value(value);
  assert.equal((await etcd.put('large').value(value).getPrevious()).value.length, value.length);
  // No release could replace or delete such a document.
  await client.put('conclave/policy/config/large', '{}');
  await assert.rejects(etcd.put('config/large').value('1'.padEnd(5_000_000)).exec(), /5000000 bytes/);
  await allow({ requestBytes: null });
  await assert.rejects(etcd.put('large').value(value).exec(), /etcdserver: request is too large$/);

  // etcd #14025: a member could not read its own log after the largest write.
  await cluster.kill(follower);
  cluster.run(follower);
  await cluster.ready(follower);
  await until(
    async () =>
      (
        await etcd
          .get('large')
          .buffer()
          .catch(() => null)
      )?.equals(value) === true,
  );
  assert.equal((await client.get('large'))?.value.length, value.length);
  await using watcher = await client.watch('large', { from: Number(header.revision) + 1, previous: true });
  for await (const batch of watcher) {
    if (batch.type !== 'events') continue;
    assert.equal(batch.events[0]?.previous?.value.length, value.length);
    break;
  }
});

test('the longest transaction needs a raised quota, and every API reports the deletion of its keys whole', async () => {
  const keysOf = (prefix: string) => Array.from({ length: txnOps.max }, (_, i) => Buffer.from(`${prefix}${i}`));
  const create = async (keys: readonly Buffer[]) =>
    etcd.kv.txn({
      compare: keys.map((key) => ({ key, target: 'Version', result: 'Equal', version: 0 })),
      success: keys.map((key) => ({ request_put: { key, value: key } })),
      failure: keys.map((key) => ({ request_delete_range: { key } })),
    });
  for (const length of [129, txnOps.max])
    await assert.rejects(create(keysOf('many/a').slice(0, length)), /too many operations in txn request: .*--txn-ops/);
  const then = Array.from({ length: limits.maxTxnOperations + 1 }, (_, i) => ({ put: `native/${i}`, value: '' }));
  await assert.rejects(client.txn({ then }), /1025 operations; the limit is 1024.*--txn-ops/);
  await allow({ txnOps: txnOps.max, deleteKeys: txnOps.max });
  await client.txn({ then });
  for (const prefix of ['many/a', 'many/b']) assert.equal((await create(keysOf(prefix))).succeeded, true);

  const range = { key: Buffer.from('many/'), range_end: Buffer.from('many0') };
  await assert.rejects(etcd.kv.deleteRange(range), /deletes 20000 keys; the limit is 10000.*--delete-keys/);
  await allow({ deleteKeys: null });
  const start = (await client.put('mark', '')).revision + 1;
  const stream = await etcd.watchClient.watch();
  const responses: { watch_id: string; fragment?: boolean; events: readonly object[] }[] = [];
  stream.on('error', () => {}).on('data', (response) => responses.push(response));
  for (const fragment of [false, true])
    stream.write({ create_request: { ...range, start_revision: start, prev_kv: true, fragment } });
  await until(() => responses.length === 2);
  const http = await fetch(`${cluster.endpoint(follower).replace(/^ws/, 'http')}/v1/watch?prefix=many/`);
  assert.equal((await etcd.kv.deleteRange(range)).deleted, '20000');

  const counts = (id: string) => responses.filter(({ watch_id }) => watch_id === id).map(({ events }) => events.length);
  const total = (id: string) => counts(id).reduce((sum, count) => sum + count);
  await until(() => total('0') === 20_000 && total('1') === 20_000);
  assert.deepEqual(counts('0'), [0, 20_000]);
  const fragments = responses.filter(({ watch_id }) => watch_id === '1').slice(1);
  assert.equal(
    fragments.findIndex(({ fragment }) => !fragment),
    fragments.length - 1,
  );
  let text = '';
  for await (const chunk of http.body!.pipeThrough(new TextDecoderStream()))
    if ((text += chunk).includes(`\nid: ${start}\n`)) break;
  assert.equal(JSON.parse(/event: change\ndata: (.*)/.exec(text)![1]!).changes.length, 20_000);
});
