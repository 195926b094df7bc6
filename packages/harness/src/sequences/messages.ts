// What a client can say in each protocol, in any order. The fuzzer varies the contents of requests, so a few suffice
// here: one for each way in which the member responds.
import { type ClientMessage, encodeOperation, rangeQuery } from '@conclave/protocol';
import { storedKey } from '../amplify/shape.ts';
import { buildWatch } from '../attacks/catalog/watches.ts';
import {
  frame,
  frameFlags,
  frameTypes,
  grpcMessage,
  headerBlock,
  headerFields,
  preface,
  protobuf,
  repeat,
  uint32,
} from '../attacks/grpc-frames.ts';
import { encodeFrame, helloWith, opcodes, webSocketFrame } from '../attacks/raw-connection.ts';
import type { HistoryRandom } from '../history/testing/random.ts';

export type Message = readonly [name: string, bytes: Buffer];

/** A dialogue starts with all of `opening`. It continues with ordinary messages, and now and then a rare one. */
export interface Dialogue {
  readonly opening: readonly Message[];
  readonly ordinary: readonly (() => Message)[];
  readonly rare: readonly (() => Message)[];
}

type Headers = Readonly<Record<string, string>>;

const [largeKey, smallKey] = [storedKey(0), storedKey(1)];
const base64 = (text: string): string => Buffer.from(text).toString('base64');

const httpRequests: readonly (readonly [method: string, path: string, body?: string])[] = [
  ['GET', '/livez'],
  ['GET', '/absent'],
  ['GET', `/v1/keys/${smallKey}`],
  ['GET', `/v1/keys/${largeKey}`],
  ['GET', '/v1/keys?prefix=stored/'],
  ['HEAD', `/v1/keys/${largeKey}`],
  ['GET', '/v1/watch?prefix=stored/&snapshot=true'],
  ['GET', '/v1/keys/absent?seenRevision=0&waitMs=50000'],
  ['PUT', `/v1/keys/${smallKey}`, '{"value":"a"}'],
  ['POST', '/v3/kv/range', `{"key":"${base64(largeKey)}"}`],
  ['POST', '/v3/watch', `{"create_request":{"key":"${base64(smallKey)}"}}`],
  ['CONNECT', 'a:1'],
  ['OPTIONS', '*'],
];
const oddHeaders: readonly Headers[] = [
  { expect: '100-continue' },
  { expect: 'nothing' },
  { connection: 'close' },
  { connection: 'upgrade', upgrade: 'h2c' },
  { 'content-length': '5' },
  { 'grpc-timeout': '1m' },
  { te: 'trailers' },
  { long: 'a'.repeat(12_000) },
  Object.fromEntries(Array.from({ length: 300 }, (_, i) => [`x${i}`, ''])),
];
const grpcCalls: readonly (readonly [path: string, request: Buffer])[] = [
  ['/etcdserverpb.KV/Range', protobuf({ 1: smallKey })],
  ['/etcdserverpb.KV/Range', protobuf({ 1: largeKey })],
  ['/etcdserverpb.KV/Put', protobuf({ 1: smallKey, 2: 'a' })],
  ['/etcdserverpb.Watch/Watch', protobuf({ 1: protobuf({ 1: largeKey, 3: 1 }) })],
  ['/etcdserverpb.Lease/LeaseKeepAlive', protobuf({ 1: 5 })],
  ['/absent', protobuf({})],
];

export function randomBytes(random: HistoryRandom, length: number): Buffer {
  return Buffer.from(Array.from({ length }, () => random.integer(0, 255)));
}

function drawHeaders(random: HistoryRandom, token: string | null): [note: string, headers: Headers] {
  const odd = random.chance(0.15) ? random.pick(oddHeaders) : {};
  const note = Object.entries(odd)
    .slice(0, 1)
    .map(([name, value]) => ` with ${name}: ${value.slice(0, 20)}`);
  return [note.join(), { ...(token !== null && { authorization: `Bearer ${token}` }), ...odd }];
}

function requestHead(line: string, headers: Headers): Buffer {
  const fields = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  return Buffer.from(`${line}\r\n${fields.join('')}\r\n`);
}

function upgrade(subprotocol: string): Message {
  const head = requestHead('GET / HTTP/1.1', {
    host: '127.0.0.1',
    connection: 'upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.alloc(16).toString('base64'),
    'sec-websocket-protocol': subprotocol,
  });
  return [`an upgrade to ${subprotocol}`, head];
}

export function http1(random: HistoryRandom, token: string | null): Dialogue {
  const request = (version = '1.1', host: Headers = { host: '127.0.0.1' }): Message => {
    const [method, path, body] = random.pick(httpRequests);
    const [note, headers] = drawHeaders(random, token);
    const line = `${method} ${path} HTTP/${version}`;
    if (body === undefined) return [line + note, requestHead(line, { ...host, ...headers })];
    const [kind, framing, text] = random.pick<[string, Headers, string]>([
      ['whole', { 'content-length': `${body.length}` }, body],
      ['chunked', { 'transfer-encoding': 'chunked' }, `${body.length.toString(16)}\r\n${body}\r\n0\r\na: b\r\n\r\n`],
      ['missing', { 'transfer-encoding': 'chunked' }, ''],
    ]);
    const head = requestHead(line, { ...host, ...framing, ...headers });
    return [`${line}${note} and a ${kind} body`, Buffer.concat([head, Buffer.from(text)])];
  };
  const withoutHost = (): Message => ['a request without a host', request('1.1', {})[1]];
  return {
    opening: [],
    ordinary: [() => request()],
    rare: [() => request('1.0'), withoutHost, () => upgrade('conclave.v1'), () => ['a preface', preface()]],
  };
}

export function http2(random: HistoryRandom, token: string | null): Dialogue {
  const { ack, endHeaders, endStream } = frameFlags;
  let last = -1;
  const usedStream = (): number => Math.max(1, last - random.pick([0, 0, 0, 2, 2, 4]));
  const anyStream = (): number => random.pick([usedStream(), usedStream(), last + 2, 0]);
  const one = (
    type: keyof typeof frameTypes,
    flags: number,
    stream: number,
    payload: Buffer = Buffer.of(),
  ): Message => [
    `${type} on stream ${stream} with flags ${flags} and ${payload.toString('hex', 0, 12) || 'no payload'}`,
    frame(frameTypes[type], flags, stream, payload),
  ];
  const open = (name: string, block: Buffer, body: Buffer | null): Message => {
    last += 2;
    const ends = random.chance(0.7) ? endStream : 0;
    const head = frame(frameTypes.headers, endHeaders | (body === null ? ends : 0), last, block);
    const data = body === null ? [] : [frame(frameTypes.data, ends, last, body)];
    return [`${name} on stream ${last}${ends ? '' : ', left open'}`, Buffer.concat([head, ...data])];
  };
  const call = (): Message => {
    const [path, body] = random.pick(grpcCalls);
    const [note, headers] = drawHeaders(random, token);
    return open(path + note, headerBlock(path, headers), grpcMessage(body));
  };
  const request = (): Message => {
    const [method, path, body] = random.pick(httpRequests);
    const [note, headers] = drawHeaders(random, token);
    const target = method === 'CONNECT' ? {} : { ':scheme': 'http', ':path': path };
    const block = headerFields(Object.entries({ ':method': method, ':authority': '127.0.0.1', ...target, ...headers }));
    return open(`${method} ${path}${note}`, block, body === undefined ? null : Buffer.from(body));
  };
  const burst = (): Message => {
    const streams = Array.from({ length: random.pick([2, 2, 3, 3, 5, 20, 20, 120]) }, random.pick([call, request]));
    return [`${streams.length} streams up to ${last}`, Buffer.concat(streams.map(([, bytes]) => bytes))];
  };
  const number = (): Buffer => uint32(random.pick([0, 1, 100, 16_384, 2 ** 20, 2 ** 31 - 1]));
  const code = (): Buffer => uint32(random.pick([0, 0, 8, random.integer(1, 14)]));
  const reset = (): Message => one('reset', 0, usedStream(), code());
  const windowBytes = random.pick([0, 100, 65_535, 2 ** 30, 2 ** 30]);
  return {
    opening: [[`a preface with a window of ${windowBytes}`, preface(windowBytes)], random.pick([call, request])()],
    ordinary: [
      call,
      call,
      request,
      request,
      burst,
      reset,
      reset,
      () => one('data', random.pick([0, endStream]), usedStream(), randomBytes(random, random.pick([0, 0, 7]))),
      () => one('windowUpdate', 0, usedStream(), uint32(random.pick([1, 70_000]))),
      () => one('ping', 0, 0, Buffer.alloc(8)),
      () => one('goAway', 0, 0, Buffer.concat([uint32(0), code()])),
    ],
    rare: [
      () => one('settings', ack, 0),
      () => one('settings', 0, 0, Buffer.of(0, random.pick([4, random.integer(1, 9)]), ...number())),
      () => one('ping', ack, 0, Buffer.alloc(8)),
      () => one('goAway', 0, 0, Buffer.concat([number(), code(), Buffer.from('why')])),
      () => one('windowUpdate', 0, anyStream(), number()),
      () => one('priority', 0, anyStream(), Buffer.of(...uint32(anyStream()), 1)),
      () =>
        one('headers', random.pick([0, endHeaders, endHeaders | endStream]), anyStream(), headerFields([['a', 'b']])),
      () => one('continuation', random.pick([0, endHeaders]), anyStream()),
      () => one('data', 0, anyStream(), Buffer.alloc(random.pick([16_384, 16_385]))),
      () => open('random headers', randomBytes(random, 3), null),
      () => {
        const [type, flags] = [random.integer(0, 17), random.integer(0, 255)];
        const payload = randomBytes(random, random.pick([0, 4, 5, 8, 30]));
        return [`a frame of type ${type} with flags ${flags}`, frame(type, flags, anyStream(), payload)];
      },
    ],
  };
}

export function webSocket(random: HistoryRandom, token: string | null, subprotocol = 'conclave.v1'): Dialogue {
  let id = 0;
  const range = () => ({ key: Buffer.from(random.pick([smallKey, largeKey])), end: null });
  const message = (sent: ClientMessage): Message => [sent.type, encodeFrame(sent)];
  const read = { type: 'query', deadlineMs: null, consistency: 'linearizable', minRevision: 0 } as const;
  const raw = (opcode: number, payload: Buffer, isFinal = true): Message => [
    `a ${isFinal ? 'frame' : 'fragment'} with opcode ${opcode} and ${payload.toString('hex', 0, 12) || 'no payload'}`,
    webSocketFrame(payload, opcode, isFinal),
  ];
  return {
    opening: [upgrade(subprotocol), message(helloWith(token))],
    ordinary: [
      () => message({ ...read, id: ++id, operation: encodeOperation(rangeQuery(range())) }),
      () => message(buildWatch(++id, { selectors: [range()], from: { at: 'snapshot' } })),
      () => raw(random.pick([opcodes.ping, opcodes.pong]), randomBytes(random, random.pick([0, 8]))),
    ],
    rare: [
      () => raw(opcodes.close, random.pick([Buffer.of(), Buffer.of(3, 232), randomBytes(random, 3)])),
      () => raw(random.integer(0, 15), randomBytes(random, random.pick([0, 9])), random.chance(0.5)),
      () => raw(opcodes.binary, repeat(Buffer.of(0x91), 70_000)),
    ],
  };
}
