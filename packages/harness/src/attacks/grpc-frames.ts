// Handwritten protobuf, gRPC and HTTP/2, for traffic that no library would send.

export const frameTypes = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;
export const frameFlags = { none: 0, ack: 1, endStream: 1, endHeaders: 4 } as const;
export const cancelCode = 8;

const maxFrameBytes = 16_384;
const initialWindowSetting = 4;
const maxWindowBytes = 0x7fff_ffff;

/** Encodes a protobuf message from its fields by number. */
export function protobuf(fields: Readonly<Record<number, number | string | Buffer>>): Buffer {
  const encoded = Object.entries(fields).flatMap(([number, value]) =>
    typeof value === 'number'
      ? [varint(8 * Number(number)), varint(value)]
      : [varint(8 * Number(number) + 2), varint(Buffer.byteLength(value)), Buffer.from(value)],
  );
  return Buffer.concat(encoded);
}

function varint(value: number): Buffer {
  return value < 128 ? Buffer.of(value) : Buffer.of(128 + (value % 128), ...varint(Math.floor(value / 128)));
}

/** Adds the prefix of a gRPC message. */
export function grpcMessage(message: Buffer, length: number = message.length): Buffer {
  return Buffer.concat([Buffer.of(0), uint32(length), message]);
}

export function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

export function frame(type: number, flags: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  return Buffer.concat([uint32(payload.length).subarray(1), Buffer.of(type, flags), uint32(stream), payload]);
}

/** Returns the start of a connection whose streams can receive `windowBytes` each. */
export function preface(windowBytes: number = maxWindowBytes): Buffer {
  return Buffer.concat([
    Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
    frame(frameTypes.settings, frameFlags.none, 0, Buffer.of(0, initialWindowSetting, ...uint32(windowBytes))),
    frame(frameTypes.windowUpdate, frameFlags.none, 0, uint32(maxWindowBytes - 65_535)),
  ]);
}

/** Encodes the headers of a call. */
export function headerBlock(path: string, metadata: Readonly<Record<string, string>> = {}): Buffer {
  const request = { ':method': 'POST', ':scheme': 'http', ':authority': 'a', ':path': path };
  return headerFields(Object.entries({ ...request, 'content-type': 'application/grpc', ...metadata }));
}

/** Encodes headers as HPACK literals without compression (RFC 7541, section 6.2.2). */
export function headerFields(fields: readonly (readonly [name: string, value: string])[]): Buffer {
  const literal = (text: string): Buffer[] => {
    const length = Buffer.byteLength(text);
    return [length < 127 ? Buffer.of(length) : Buffer.of(127, ...varint(length - 127)), Buffer.from(text)];
  };
  return Buffer.concat(fields.flatMap(([name, value]) => [Buffer.of(0), ...literal(name), ...literal(value)]));
}

/** Returns the frames that start a call and send `body`. The stream stays open. */
export function callFrames(stream: number, headers: Buffer, body: Buffer): Buffer {
  const frames = [frame(frameTypes.headers, frameFlags.endHeaders, stream, headers)];
  for (let offset = 0; offset < body.length; offset += maxFrameBytes)
    frames.push(frame(frameTypes.data, frameFlags.none, stream, body.subarray(offset, offset + maxFrameBytes)));
  return Buffer.concat(frames);
}

/** Returns `bytes` repeated `count` times. */
export function repeat(bytes: Buffer, count: number): Buffer {
  return Buffer.alloc(bytes.length * count, bytes);
}

/** Returns a `TxnRequest` with a million empty operations in 2 MB. */
export function wideTransaction(): Buffer {
  return repeat(protobuf({ 2: '' }), 1_000_000);
}

/** Returns a `TxnRequest` with this many levels of nested transactions. */
export function deepTransaction(levels: number): Buffer {
  let txn: Buffer = Buffer.alloc(0);
  for (let i = 0; i < levels; i++) txn = protobuf({ 2: protobuf({ 4: txn }) });
  return txn;
}
