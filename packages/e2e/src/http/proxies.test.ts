// Every API behind each proxy, with many principals on the proxy's pooled connections.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import type { ClientHttp2Stream } from 'node:http2';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { promisify } from 'node:util';
import { connect } from '@conclave/client';
import { protobuf } from '@conclave/harness/attacks/grpc-frames';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { until } from '@conclave/member/testing/until.ts';
import { root } from '@conclave/tooling/workspace';
import { GrpcClient, paths } from '../etcd/grpc-client.ts';
import { issueCertificates, proxyNames, startProxy } from './documented-proxy.ts';

const cluster = await SecureCluster.start({ members: 3, member: { etcd: true } });
after(async () => cluster[Symbol.asyncDispose]());
await issueCertificates(cluster);
const { ca } = cluster;
const tokens = await Promise.all(Array.from({ length: 24 }, async (_, i) => cluster.tokenFor(`t${i}`, 'keys read *')));

/** Returns a function that returns what has arrived so far. */
function collect(stream: ClientHttp2Stream): () => string {
  let received = '';
  stream.on('data', (chunk) => (received += chunk));
  return () => received;
}

for (const name of proxyNames) {
  test(`every API works behind ${name}`, { skip: requires(name, 'python') }, async () => {
    const [port = 0] = await stablePorts(1);
    const endpoint = `wss://127.0.0.1:${port}`;
    await using proxy = await startProxy(name, cluster, port);
    await until(async () => (await cluster.request('/readyz', { port }).catch(() => null))?.status === 200);

    await using sdk = await connect({ endpoints: [endpoint], ca, credentials: cluster.adminToken });
    using client = new GrpcClient(endpoint, { ca });
    const key = Buffer.from(name).toString('base64');
    const grpcWatches = [];
    const httpWatches: (() => string)[] = [];
    for (const token of tokens) {
      const request = protobuf({ 1: protobuf({ 1: name }) });
      grpcWatches.push(await client.start(paths.watch, { token }).send(request).responded());
      const authorization = `Bearer ${token}`;
      const events = client.session.request({ ':path': `/v1/watch?key=${name}`, authorization });
      const json = client.session.request({ ':method': 'POST', ':path': '/v3/watch', authorization });
      json.end(JSON.stringify({ create_request: { key } }));
      httpWatches.push(...[events, json].map((stream) => collect(stream.on('error', () => {}))));
      await Promise.all([once(events, 'data'), once(json, 'data')]);
    }
    await sdk.put(name, 'abc');
    for (const watch of grpcWatches) await until(() => watch.received.includes('abc') || watch.outcome !== null);
    assert.deepEqual(new Set(grpcWatches.map(({ outcome }) => outcome)), new Set([null]), proxy.output());
    await until(() => httpWatches.every((received) => /"value":"(?:abc|YWJj)"/.test(received())));

    const json = { value: 'x'.repeat(1_200_000) };
    const put = async (token: string) => cluster.request('/v1/keys/large', { port, method: 'PUT', token, json });
    assert.deepEqual([(await put(cluster.adminToken)).status, (await put(tokens[0]!)).status], [200, 403]);

    // The example waits for a lock over HTTP, and finds the proxy, the CA and its token in the environment.
    const lock = await sdk.lock('invoices');
    const env = { ...process.env, ...cluster.environment, CONCLAVE_ENDPOINTS: endpoint };
    const python = promisify(execFile)('python3', [join(root, 'docs/examples/conclave_lock.py')], { env });
    await Promise.race([python, new Promise<void>((resolve) => lock.on('contended', () => resolve()))]);
    await lock.release();
    assert.match((await python).stdout, /sent invoice 3/);
  });
}
