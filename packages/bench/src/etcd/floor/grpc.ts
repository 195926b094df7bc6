// The least that a gRPC server on node:http2 must do to satisfy the load generator. Its responses are constants.
import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { frame, readFrames } from './frames.ts';
import type { Replica } from './replica.ts';

/** The first byte of a request that creates a watch: field 1, with a length. */
const createRequestTag = 0x0a;
const responseHeaders = { ':status': 200, 'content-type': 'application/grpc' };
const trailers = { 'grpc-status': '0' };

/** Field 1 of every response is its header, and field 3 of the header is the revision. */
const header = bytesField(1, numberField(3, 1));

export function createGrpcServer(replica: Replica, valueBytes: number): Http2Server {
  const entry = bytesField(2, keyValue(Buffer.alloc(valueBytes)));
  const rangeResponse = message(header, entry);
  const [putResponse, txnResponse] = [message(header), message(header, numberField(2, 1))];
  /** For each watch stream, the encoded ID of each of its watches. */
  const watches = new Map<ServerHttp2Stream, Buffer[]>();

  replica.on('applied', (put) => {
    if (watches.size === 0) return;
    // The value is the last field of the request.
    const event = bytesField(11, bytesField(2, keyValue(put.subarray(-valueBytes))));
    for (const [stream, ids] of watches) stream.write(Buffer.concat(ids.flatMap((id) => frame(0, header, id, event))));
  });

  return createServer({ settings: { initialWindowSize: 2 ** 21 } })
    .on('session', (session) => session.setLocalWindowSize(2 ** 22))
    .on('stream', (stream, { ':path': path }) => {
      if (path === '/etcdserverpb.Watch/Watch') return serveWatches(stream, watches);
      readFrames(stream, (_, request) => {
        if (path === '/etcdserverpb.KV/Range') replica.read(() => respond(stream, rangeResponse));
        else replica.write(request, () => respond(stream, path === '/etcdserverpb.KV/Put' ? putResponse : txnResponse));
      });
    });
}

function respond(stream: ServerHttp2Stream, response: Buffer): void {
  if (stream.destroyed) return;
  stream.respond(responseHeaders, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers(trailers));
  stream.end(response);
}

function serveWatches(stream: ServerHttp2Stream, watches: Map<ServerHttp2Stream, Buffer[]>): void {
  const ids: Buffer[] = [];
  watches.set(stream, ids);
  stream.on('close', () => watches.delete(stream));
  stream.respond(responseHeaders);
  readFrames(stream, (_, request) => {
    if (request[0] !== createRequestTag) return;
    const id = numberField(2, ids.length);
    ids.push(id);
    stream.write(message(header, id, numberField(3, 1)));
  });
}

function message(...fields: readonly Buffer[]): Buffer {
  return Buffer.concat(frame(0, ...fields));
}

function keyValue(value: Buffer): Buffer {
  return Buffer.concat([bytesField(1, Buffer.from('k0000000')), numberField(3, 1), bytesField(5, value)]);
}

function numberField(field: number, value: number): Buffer {
  return Buffer.from([field << 3, ...varint(value)]);
}

function bytesField(field: number, bytes: Buffer): Buffer {
  return Buffer.concat([Buffer.from([(field << 3) | 2, ...varint(bytes.length)]), bytes]);
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}
