// Tells a client of HTTP/2 why it is not served, with just enough of RFC 9113 to do without `node:http2`.
import type { Socket } from 'node:net';
import { bounds } from '../bounds.ts';

const prefaceBytes = 24;
const frameHeaderBytes = 9;
const types = { headers: 1, settings: 4, goAway: 7 } as const;
const flags = { none: 0, ack: 1, endStreamAndHeaders: 5 } as const;
const unimplemented = '12';
/** `application/grpc` as text and in Huffman coding (RFC 7541, appendix B). */
const grpcTypes = [Buffer.from('application/grpc'), Buffer.from('1d75d0620d263d4c4d6564', 'hex')];
/** A client sends its settings and perhaps a window update or a ping before its first call. */
const maxFrames = 16;

/** Fails the first call with `UNIMPLEMENTED`, and closes the connection. `message` is ASCII of at most 126 bytes. */
export function refuseGrpc(transport: Socket, head: Buffer, message: string): void {
  const timeout = setTimeout(() => transport.destroy(), bounds.headersTimeoutMs);
  let received = head;
  const check = (): void => {
    const stream = findFirstStream(received);
    if (stream === null && received.length <= bounds.maxHeaderBytes) return;
    transport.off('data', onData).pause();
    if (stream === null) return;
    const status = { 'content-type': 'application/grpc', 'grpc-status': unimplemented, 'grpc-message': message };
    // gRPC reports errors with 200, which any other client would take for success.
    const headers = grpcTypes.some((type) => received.includes(type))
      ? { ':status': '200', ...status }
      : { ':status': '505' };
    const fields = Object.entries(headers).map(([name, value]) => literalField(name, value));
    const lastStreamAndNoError = Buffer.alloc(8);
    lastStreamAndNoError.writeUInt32BE(stream);
    transport.write(frame(types.headers, flags.endStreamAndHeaders, stream, Buffer.concat(fields)));
    transport.end(frame(types.goAway, flags.none, 0, lastStreamAndNoError));
  };
  const onData = (chunk: Buffer): void => {
    received = Buffer.concat([received, chunk]);
    check();
  };
  transport.on('data', onData).once('close', () => clearTimeout(timeout));
  transport.write(Buffer.concat([frame(types.settings, flags.none, 0), frame(types.settings, flags.ack, 0)]));
  check();
}

/** Returns the ID of the client's first stream, or `null` if its headers have not arrived. */
function findFirstStream(input: Buffer): number | null {
  for (let i = 0, offset = prefaceBytes; i < maxFrames && offset + frameHeaderBytes <= input.length; i++) {
    const end = offset + frameHeaderBytes + input.readUIntBE(offset, 3);
    if (input[offset + 3] === types.headers) return end <= input.length ? input.readUInt32BE(offset + 5) : null;
    offset = end;
  }
  return null;
}

function frame(type: number, flag: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  const header = Buffer.from([0, 0, 0, type, flag, 0, 0, 0, 0]);
  header.writeUIntBE(payload.length, 0, 3);
  header.writeUInt32BE(stream, 5);
  return Buffer.concat([header, payload]);
}

/** Encodes a header without indexing or Huffman coding (RFC 7541 §6.2.2). */
function literalField(name: string, value: string): Buffer {
  return Buffer.from([0, name.length, ...Buffer.from(name), value.length, ...Buffer.from(value)]);
}
