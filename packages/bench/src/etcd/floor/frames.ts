// Frames as in gRPC: one byte, the length in four bytes, and the payload. The floor uses that byte for the kind.
import type { Readable, Writable } from 'node:stream';

const prefixBytes = 5;

export function frame(kind: number, ...parts: readonly Buffer[]): Buffer[] {
  const prefix = Buffer.allocUnsafe(prefixBytes);
  prefix[0] = kind;
  prefix.writeUInt32BE(
    parts.reduce((bytes, { length }) => bytes + length, 0),
    1,
  );
  return [prefix, ...parts];
}

/** The frames of one tick share a system call. */
export function send(socket: Writable, kind: number, ...parts: readonly Buffer[]): void {
  if (socket.writableCorked === 0) {
    socket.cork();
    process.nextTick(() => socket.uncork());
  }
  for (const part of frame(kind, ...parts)) socket.write(part);
}

type Receiver = (kind: number, payload: Buffer) => void;

/** Passes on the whole frames in `bytes`, and returns the rest. */
export function split(bytes: Buffer, receive: Receiver): Buffer {
  let rest = bytes;
  for (let end = frameBytes(rest); end <= rest.length; end = frameBytes(rest)) {
    receive(rest[0]!, rest.subarray(prefixBytes, end));
    rest = rest.subarray(end);
  }
  return rest;
}

export function readFrames(stream: Readable, receive: Receiver): void {
  let chunks: Buffer[] = [];
  let missingBytes = prefixBytes;
  // The other end exits without closing.
  stream.on('error', () => {});
  stream.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    missingBytes -= chunk.length;
    if (missingBytes > 0) return;
    const rest = split(chunks.length === 1 ? chunk : Buffer.concat(chunks), receive);
    chunks = rest.length === 0 ? [] : [rest];
    missingBytes = frameBytes(rest) - rest.length;
  });
}

function frameBytes(start: Buffer): number {
  return prefixBytes + (start.length < prefixBytes ? 0 : start.readUInt32BE(1));
}
