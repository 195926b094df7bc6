import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';

const program = `
import etcd3, sys
port, ca, token = sys.argv[1:]
etcd = etcd3.client(host='127.0.0.1', port=int(port), ca_cert=ca, user='app', password=token)

assert etcd.get('app/greeting')[0] == b'from TypeScript'
events, cancel = etcd.watch_prefix('app/jobs/')
lease = etcd.lease(60)
etcd.put('app/jobs/1', 'queued', lease=lease)
assert etcd.replace('app/jobs/1', 'queued', 'running')
assert not etcd.replace('app/jobs/1', 'queued', 'running')
etcd.put('app/jobs/2', 'queued', lease=lease)
assert [value for value, _ in etcd.get_prefix('app/jobs/', sort_order='descend')] == [b'queued', b'running']
assert lease.refresh()[0].TTL == 60 and lease.keys == [b'app/jobs/2']
lease.revoke()
seen = [(type(event).__name__, event.value) for _, event in zip(range(4), events)]
assert seen == [('PutEvent', b'queued'), ('PutEvent', b'running'), ('PutEvent', b'queued'), ('DeleteEvent', b'')], seen
cancel()

with etcd.lock('deploy') as lock:
    assert lock.is_acquired()
assert etcd.status().leader.id == next(etcd.members).id
etcd.put('app/greeting', 'from Python')
`;

test('python-etcd3 uses keys, leases, watches and locks with a token', { skip: requires('python-etcd3') }, async () => {
  await using cluster = await SecureCluster.start({ member: { etcd: true } });
  const token = await cluster.tokenFor('app', 'keys read,write app/', 'keys read,write /locks/', 'cluster read');
  await cluster.admin.put('app/greeting', 'from TypeScript');
  const args = ['-c', program, `${cluster.member(1).clientPort}`, cluster.environment.CONCLAVE_CA, token];
  await using python = new Child(args, { program: '/usr/bin/python3' });
  assert.equal((await python.waitForExit(waitTimeoutMs)).code, 0, python.output());
  assert.equal((await cluster.admin.get('app/greeting'))?.text(), 'from Python');
});
