// `conclave import-etcd` against a real etcd. Each test uses a prefix of its own.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { after, before, describe, test } from 'node:test';
import { type Client, revokeLease } from '@conclave/client';
import { inspectLease } from '@conclave/client/admin';
import type { Child } from '@conclave/harness/processes/child';
import { type CommandResult, conclave, readOutput, runConclave } from '@conclave/harness/processes/conclave-program';
import { type EtcdServer, startEtcd } from '@conclave/harness/processes/etcd-server';
import { OpensslPki } from '@conclave/harness/processes/openssl-pki';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { limits } from '@conclave/protocol';
import { Etcd3 } from 'etcd3';

describe('import-etcd', { skip: requires('etcd', 'openssl') }, () => {
  let cluster: ProcessCluster;
  let client: Client;
  let server: EtcdServer;
  let etcd: Etcd3;

  before(async () => {
    cluster = await ProcessCluster.start({ members: 1 });
    client = await cluster.connect();
    server = await startEtcd({ flags: ['--max-request-bytes=4000000'] });
    etcd = new Etcd3({ hosts: server.url, grpcOptions: { 'grpc.max_receive_message_length': -1 } });
  });

  after(async () => {
    etcd.close();
    await client.close();
    await Promise.all([server[Symbol.asyncDispose](), cluster[Symbol.asyncDispose]()]);
  });

  const run = async (...args: string[]): Promise<CommandResult> => runConclave(args, { env: cluster.environment });
  const runImport = async (prefix: string, ...flags: string[]): Promise<CommandResult> =>
    run('import-etcd', server.url, '--prefix', prefix, ...flags);
  const put = async (key: string | Buffer, value: string | Buffer, lease = '0'): Promise<unknown> =>
    etcd.kv.put({ key: Buffer.from(key), value: Buffer.from(value), lease });
  const grant = async (TTL: number, ID = '0'): Promise<string> => (await etcd.leaseClient.leaseGrant({ TTL, ID })).ID;
  const keysOf = async (prefix: string): Promise<string[]> =>
    (await client.list(prefix, { keysOnly: true })).entries.map(({ key }) => key.slice(prefix.length));

  async function assertSame(prefix: string): Promise<void> {
    const { kvs } = await etcd.getAll().prefix(prefix).exec();
    const copies = (await client.list(prefix)).entries;
    assert.equal(copies.length, kvs.length);
    for (const [i, { key, value }] of kvs.entries())
      assert.ok(key.equals(copies[i]!.keyBytes) && value.equals(copies[i]!.value), `${key.toString()} differs`);
  }

  /** Starts an import of `PREFIX/m…`, and holds back etcd's responses when it has copied about half of those keys. */
  async function startStalled(prefix: string, meanwhile: (child: Child) => Promise<unknown>): Promise<CommandResult> {
    const valueBytes = 80_000;
    await Promise.all(Array.from({ length: 40 }, async (_, i) => put(`${prefix}m${10 + i}`, randomBytes(valueBytes))));
    const relay = createServer((socket) => {
      const upstream = connect(Number(new URL(server.url).port), '127.0.0.1');
      const stall = async function* (chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
        let bytesLeft = 20 * valueBytes;
        for await (const chunk of chunks) {
          if (bytesLeft > 0 && (bytesLeft -= chunk.length) <= 0) await new Promise((go) => relay.emit('stall', go));
          yield chunk;
        }
      };
      pipeline(socket, upstream, stall, socket).catch(() => {});
    });
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    const from = `http://127.0.0.1:${(relay.unref().address() as AddressInfo).port}`;
    await using child = conclave(['import-etcd', from, '--prefix', prefix], { env: cluster.environment });
    const [resume] = await once(relay, 'stall', { signal: AbortSignal.timeout(waitTimeoutMs) });
    await meanwhile(child);
    resume();
    const { code } = await child.waitForExit(waitTimeoutMs);
    relay.close();
    return { code, stdout: readOutput(child, 'stdout'), stderr: readOutput(child, 'stderr') };
  }

  test('copies every byte under the prefix, and nothing next to it', async () => {
    for (let start = 0; start < 2_500; start += 125) {
      const keys = Array.from({ length: 125 }, (_, i) => Buffer.from(`bytes/${start + i}`));
      await etcd.kv.txn({ success: keys.map((key) => ({ request_put: { key, value: key } })) });
    }
    for (const name of ['a', 'b']) await put(`bytes/large-${name}`, randomBytes(limits.maxValueBytes));
    await put('bytes/', '');
    await put(Buffer.from('bytes/\xff\x00', 'latin1'), Buffer.of(0, 0xff));
    for (const neighbor of ['bytes', 'bytes0']) await put(neighbor, 'not copied');
    const { code, stderr, stdout } = await runImport('bytes/');
    assert.deepEqual([code, stdout], [0, 'imported and verified 2504 keys and 0 leases'], stderr);
    assert.match(stderr, /warning: revisions go back from \d+ to 1, so restart/);
    assert.equal((await keysOf('bytes')).length, 2_504);
    await assertSame('bytes/');
  });

  test('the keys of Kubernetes are refused while their revisions would go back', async () => {
    const { revision } = await client.list('/', { countOnly: true });
    for (let i = 0; i <= revision; i++) await put('/registry/pods/a', `${i}`);
    for (const prefix of ['/', '/registry/', '/registry/pods/']) {
      const { code, stderr } = await runImport(prefix);
      assert.equal(code, 1, prefix);
      assert.match(stderr, /nothing was imported: revisions go back .* so Kubernetes would miss changes/);
    }
    assert.deepEqual(await keysOf('/'), []);
    await etcd.delete().prefix('/registry/');
  });

  test('grants one lease for each lease in etcd, even if their IDs differ only beyond 53 bits', async () => {
    const [hour, minute] = [await grant(3_600, '9000000000000000001'), await grant(60, '9000000000000000002')];
    const leases = { a: hour, b: minute, c: hour, d: '0', e: await grant(9_000_000_000) };
    for (const [name, lease] of Object.entries(leases)) await put(`leases/${name}`, name, lease);
    const { stdout } = await runImport('leases/', '--json');
    assert.deepEqual({ ...JSON.parse(stdout), sourceRevision: 0 }, { keys: 5, leases: 3, sourceRevision: 0 });
    const [a, b, c, d, e] = (await client.list('leases/')).entries.map(({ lease }) => lease);
    assert.deepEqual([c, d], [a, null]);
    const ttlMs = async (lease: number | null | undefined): Promise<number> =>
      (await inspectLease(client, lease!))!.ttlMs;
    for (const [copy, ID, maxMs] of [
      [a, hour, 3_601_000],
      [b, minute, 61_000],
      [e, leases.e, limits.maxLeaseTtlMs],
    ] as const) {
      const restMs = 1_000 * Number((await etcd.leaseClient.leaseTimeToLive({ ID })).TTL);
      const copyMs = await ttlMs(copy);
      assert.ok(restMs < copyMs && copyMs <= maxMs, `lease ${ID} has ${restMs} ms left, and its copy ${copyMs}`);
    }
  });

  test('leases may end on either side during the import', async () => {
    const [copied, uncopied, endsInConclave] = [await grant(600), await grant(600), await grant(600)];
    const leases = { a: copied, b: endsInConclave, x: copied, y: uncopied, z: endsInConclave };
    for (const [name, lease] of Object.entries(leases)) await put(`expiry/${name}`, name, lease);
    const { code, stderr, stdout } = await startStalled('expiry/', async () => {
      for (const ID of [copied, uncopied]) await etcd.leaseClient.leaseRevoke({ ID });
      await revokeLease(client, (await client.get('expiry/b'))!.lease!);
    });
    assert.deepEqual([code, stdout], [0, 'imported and verified 40 keys and 0 leases'], stderr);
    // The copies of `a` and `x` expire with their new lease.
    assert.deepEqual(
      (await keysOf('expiry/')).filter((key) => !key.startsWith('m')),
      ['a', 'x'],
    );
  });

  const changes: Readonly<Record<string, (prefix: string) => Promise<unknown>>> = {
    'm10 was written in etcd': async (prefix) => put(`${prefix}m10`, 'new'),
    'z was written in etcd': async (prefix) => put(`${prefix}z`, 'new'),
    'leased was deleted in etcd or written in Conclave': async (prefix) => etcd.delete().key(`${prefix}leased`),
    'm49 was deleted in etcd or written in Conclave': async (prefix) => etcd.delete().key(`${prefix}m49`),
    'm10 was written in Conclave': async (prefix) => client.put(`${prefix}m10`, 'new'),
    // Only its lease changes.
    'leased was written in Conclave': async (prefix) => client.put(`${prefix}leased`, 'value'),
    'leased was deleted in Conclave': async (prefix) => client.delete(`${prefix}leased`),
  };
  for (const [index, [message, change]] of Object.entries(changes).entries()) {
    test(`fails if the key ${message} meanwhile`, async () => {
      const prefix = `change-${index}/`;
      await put(`${prefix}leased`, 'value', await grant(600));
      const { code, stderr } = await startStalled(prefix, async () => change(prefix));
      assert.equal(code, 1, stderr);
      assert.ok(stderr.includes(`${prefix}${message} during the import`), stderr);
      assert.ok(stderr.includes(`run \`conclave delete --prefix ${prefix} --in-batches\``), stderr);
    });
  }

  test('after an interruption, the next import says how to start over', async () => {
    await startStalled('killed/', async (child) => child.kill());
    const { code, stderr } = await runImport('killed/');
    assert.equal(code, 1);
    const [, remedy = ''] = /already has \d+ keys there.*`conclave (.*)`/.exec(stderr) ?? assert.fail(stderr);
    assert.equal((await run(...remedy.split(' '))).code, 0);
    assert.equal((await runImport('killed/')).code, 0);
    await assertSame('killed/');
  });

  test('an error names a value that is too large, a prefix without keys, or a source that is not etcd', async () => {
    await put('large/value', Buffer.alloc(limits.maxValueBytes + 1));
    const from = async (url: string): Promise<CommandResult> => run('import-etcd', url, '--prefix', 'none/');
    for (const [{ code, stderr }, expectedCode, message] of [
      [await runImport('large/'), 5, /cannot import large\/value: the value has 1572865 bytes, the limit is 1572864/],
      [await runImport('typo/'), 1, /etcd has no keys that start with typo\//],
      [await from('http://127.0.0.1:1'), 3, /cannot read from etcd at http:\/\/127.0.0.1:1: .*ECONNREFUSED/],
      [await from(cluster.endpoint(1).replace('ws', 'http')), 3, /does not serve the etcd API/],
    ] as const) {
      assert.match(stderr, message);
      assert.equal(code, expectedCode);
    }
  });

  test('reads from an etcd that requires a client certificate and a password', async () => {
    const write = (name: string, text: string): string => {
      writeFileSync(join(cluster.directory.path, name), text);
      return join(cluster.directory.path, name);
    };
    const pki = new OpensslPki(cluster.directory.path);
    const authority = pki.authority('etcd-ca', null);
    const leaf = pki.server(authority, { extensions: ['extendedKeyUsage=serverAuth,clientAuth'] });
    const [ca, cert, key] = [
      write('ca.crt', authority.cert),
      write('leaf.crt', leaf.cert),
      write('leaf.key', leaf.key),
    ];
    const tls = [`--cert-file=${cert}`, `--key-file=${key}`, `--trusted-ca-file=${ca}`, '--client-cert-auth'];
    await using secure = await startEtcd({ flags: [...tls, '--bcrypt-cost=4'] });
    const [rootCertificate, certChain, privateKey] = [authority.cert, leaf.cert, leaf.key].map((pem) =>
      Buffer.from(pem),
    );
    const admin = new Etcd3({
      hosts: secure.url,
      credentials: { rootCertificate: rootCertificate!, certChain: certChain!, privateKey: privateKey! },
      // Node.js refuses an IP address as the server name.
      grpcOptions: { 'grpc.ssl_target_name_override': 'member' },
    });
    using _closing = { [Symbol.dispose]: () => admin.close() };
    await admin.put('secure/key').value('value');
    await (await admin.user('root').create('secret')).addRole(await admin.role('root').create());
    await admin.auth.authEnable();

    const attempt = async (...flags: string[]): Promise<CommandResult> =>
      run('import-etcd', secure.url, '--prefix', 'secure/', ...flags);
    const certificate = ['--etcd-ca', ca, '--etcd-cert', cert, '--etcd-key', key];
    const user = (password: string): string[] => ['--etcd-user', 'root', '--etcd-password-file', write('pw', password)];
    assert.match((await attempt()).stderr, /cannot read from etcd at .*certificate/);
    assert.match((await attempt('--etcd-ca', ca)).stderr, /cannot read from etcd at .*certificate/);
    assert.match((await attempt(...certificate, ...user('wrong'))).stderr, /etcdserver: authentication failed/);
    const { code, stderr } = await attempt(...certificate, ...user('secret\n'));
    assert.equal(code, 0, stderr);
    assert.equal((await client.get('secure/key'))?.text(), 'value');
  });
});
