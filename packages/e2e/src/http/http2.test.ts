// The plain HTTP endpoints over HTTP/2, which a member with --etcd serves next to gRPC.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type ClientHttp2Stream, constants, type IncomingHttpHeaders, type OutgoingHttpHeaders } from 'node:http2';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { after, test } from 'node:test';
import { frame, frameTypes, preface } from '@conclave/harness/attacks/grpc-frames';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { GrpcClient } from '../etcd/grpc-client.ts';

const cluster = await ProcessCluster.start({ members: 1, etcd: true });
await cluster.leader();
const client = new GrpcClient(cluster.endpoint(1));
after(async () => {
  client[Symbol.dispose]();
  await cluster[Symbol.asyncDispose]();
});

function start(method: string, path: string, more: OutgoingHttpHeaders = {}): ClientHttp2Stream {
  const headers = { ':method': method, ':path': path, 'content-type': 'application/json', ...more };
  return client.session.request(headers, { endStream: false }).on('error', () => {});
}

async function read(stream: ClientHttp2Stream): Promise<string> {
  const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders];
  return `${Number(headers[':status'])} ${await text(stream)}`;
}

test('bodies of any size arrive whole, with a length or without', async () => {
  for (const size of [0, 1_000_000]) {
    const body = JSON.stringify({ value: 'x'.repeat(size) });
    for (const more of [{}, { 'content-length': body.length }]) {
      assert.match(await read(start('PUT', '/v1/keys/k', more).end(body)), /^200 /);
      assert.equal(JSON.parse((await read(start('GET', '/v1/keys/k').end())).slice(4)).value.length, size);
    }
  }
  assert.equal(await read(start('HEAD', '/v1/keys/k').end()), '200 ');
  assert.match(await read(start('PUT', '/v1/keys/k').end(Buffer.alloc(3_000_000))), /^413 /);
  const patient = start('POST', '/v3/kv/range', { expect: '100-continue' });
  await once(patient, 'continue');
  assert.match(await read(patient.end('{"key":"aw==","count_only":true}')), /^200 .*"count":"1"/);
});

test('the authority is checked like a Host header', async () => {
  assert.match(await read(start('GET', '/readyz', { ':authority': 'evil.example' }).end()), /^403 Host/);
});

test('a request that is reset before its end has no effect', async () => {
  const stream = start('DELETE', '/v1/keys/k');
  await client.ping();
  stream.destroy(new Error('reset'));
  await client.ping();
  assert.match(await read(start('GET', '/v1/keys/k').end()), /^200 /);
});

test('a watch does not hold up other requests', async () => {
  const watch = start('GET', '/v1/watch?key=watched').end();
  await once(watch, 'data');
  const changed = once(watch, 'data');
  assert.match(await read(start('PUT', '/v1/keys/watched').end('{"value":"1"}')), /^200 /);
  assert.match(String(await changed), /^event: (?:change|progress)/);
  watch.close(constants.NGHTTP2_CANCEL);
  assert.match(await read(start('GET', '/livez').end()), /^200 /);
});

test('headers that decompress to more than the limit close a connection that has not acknowledged it', async () => {
  // In HPACK: GET http://a/, and a header of 4,000 bytes that the table keeps. Each further byte repeats it.
  const request = Buffer.of(0x82, 0x86, 0x84, 0x01, 0x01, 0x61, 0x40, 0x01, 0x78, 0x7f, 0xa1, 0x1e);
  const block = Buffer.concat([request, Buffer.alloc(4_000, 'a'), Buffer.alloc(120, 0xbe)]);
  const endOfStreamAndHeaders = 0x5;
  const socket = connect(Number(new URL(cluster.endpoints[0]!).port), '127.0.0.1').on('error', () => {});
  socket.resume().write(Buffer.concat([preface(), frame(frameTypes.headers, endOfStreamAndHeaders, 1, block)]));
  await cluster.member(1).line(/the headers of a request exceed 32768 bytes/, waitTimeoutMs);
  socket.destroy();
});
