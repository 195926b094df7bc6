import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createToken } from '@conclave/client/admin';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { request } from '../harness/probe.ts';
import { type Findings, withClusters } from './context.ts';
import { compareRandomLocks } from './random-locks.ts';

const skip = requires('linux', 'etcd', 'redis');

test("both systems require TLS and a token, and the load's token is not an admin's", { skip }, async () => {
  using directory = temporaryDirectory();
  await withClusters({ directory: directory.path, etcd: 'etcd' }, async ({ etcd, ours }) => {
    const keyUrl = `https://${new URL(ours.endpoints[0]!).host}/v1/keys/a`;
    await assert.rejects(request(keyUrl, { ca: ours.access.ca }), /status 401/);
    await using client = await ours.connectToLeader();
    await assert.rejects(createToken(client, 'other', { roles: ['admin'] }), { code: 'PERMISSION_DENIED' });

    const post = async (method: string, json: object, authorization?: string): Promise<string> =>
      request(`https://${etcd.endpoints[0]}/v3/${method}`, { ca: etcd.ca, authorization, json });
    await assert.rejects(post('kv/range', { key: btoa('a') }), /user name is empty/);
    await assert.rejects(post('auth/role/add', { name: 'other' }, etcd.token), /permission denied/);
    assert.match(await post('cluster/member/list', {}, etcd.token), /"peerURLs":\["https:/);
  });
});

test('each selected rate is reported by itself, with the times of all five systems', { skip }, async () => {
  using directory = temporaryDirectory();
  const recorded: Partial<Findings>[] = [];
  await compareRandomLocks({
    directory: directory.path,
    etcd: 'etcd',
    quick: true,
    rounds: 1,
    isSelected: (name) => name !== 'locks at 10/s',
    record: (findings) => recorded.push(findings),
  });
  const shapes = recorded.map(({ locks = [] }) => locks.map((row) => ({ ...row, systems: row.systems.length })));
  assert.deepEqual(shapes, [
    [{ perSecond: 100, samples: 120, systems: 5 }],
    [{ perSecond: 400, samples: 300, systems: 5 }],
  ]);
});
