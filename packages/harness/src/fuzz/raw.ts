// HTTP/1.1 and HTTP/2 below the APIs: any method, path, header, upgrade and body, as no library would send them.
import { METHODS } from 'node:http';
import { frame, frameFlags, frameTypes, headerFields, preface, uint32 } from '../attacks/grpc-frames.ts';
import { opcodes, webSocketFrame } from '../attacks/raw-connection.ts';
import { generateGatewayRequest, generateGrpcRequest } from './etcd.ts';
import { type Api, generateApiRequest, type Header, type HttpRequest, unknownHeader } from './http.ts';
import { type Visit, within } from './visit.ts';

/** The methods of RFC 9110, for which libraries have special cases. */
const standardMethods = ['GET', 'HEAD', 'POST', 'PUT', 'DELETE', 'CONNECT', 'OPTIONS', 'TRACE'];
const otherPaths = [
  '/',
  '*',
  '//',
  '/metrics',
  '/livez',
  '/readyz',
  '/health',
  '/version',
  '/v1/fence-keys',
  '/v1/sign-in',
  'http://a/',
];
const otherHeaders = Object.entries({
  'accept-encoding': ['gzip', 'br'],
  'content-length': ['0', '1', '-1', '9'.repeat(20)],
  'content-type': ['application/json', 'application/grpc', 'application/grpc+json', 'text/plain'],
  'transfer-encoding': ['chunked', 'gzip'],
  'grpc-encoding': ['gzip'],
  'last-event-id': ['1'],
  connection: ['close', 'upgrade'],
  expect: ['100-continue'],
  host: ['localhost', '[::1'],
  origin: ['null', 'https://127.0.0.1'],
  te: ['trailers'],
  token: ['a'],
  traceparent: [`00-${'1'.repeat(32)}-${'1'.repeat(16)}-01`],
});

/** Returns a request of any API, with other methods, paths and headers mixed in. */
function generate(visit: Visit, original: HttpRequest): HttpRequest {
  const { values } = visit;
  const { random } = values;
  const method = random.pick(random.pick([[original.method], standardMethods, standardMethods, METHODS]));
  const path = random.chance(0.7) ? original.path : random.pick([...otherPaths, `/${values.text('path')}`]);
  const others = Array.from({ length: random.pick([0, 0, 1, 2]) }, (): Header => {
    const [name, examples] = random.pick(otherHeaders);
    return [name, values.isExtreme() ? values.text(name) : random.pick(examples)];
  });
  const authorization = visit.authorization();
  const credentials: Header[] = authorization === null ? [] : [['authorization', authorization]];
  values.extremes.push(JSON.stringify([method, path, ...others].map((part) => String(part).slice(0, 60))));
  return { ...original, method, path, headers: [...original.headers, ...credentials, ...others] };
}

export async function visitRawHttp1(visit: Visit, api: Api): Promise<void> {
  const { values } = visit;
  const { random } = values;
  while (visit.next()) {
    const original = random.chance(0.6) ? generateApiRequest(values, api) : generateGatewayRequest(values);
    const handshake = { ...original, method: 'GET', path: '/', body: Buffer.alloc(0) };
    const { body, headers, method, path } = generate(visit, random.chance(0.3) ? handshake : original);
    const protocol = random.pick([null, null, 'websocket', 'websocket', 'h2c', values.text('upgrade')]);
    const upgrade: Header[] = [
      ['connection', 'upgrade'],
      ['upgrade', protocol ?? ''],
      ['sec-websocket-version', '13'],
      ['sec-websocket-key', `${'A'.repeat(22)}==`],
      ['sec-websocket-protocol', random.pick(['conclave.v1', values.text('subprotocol')])],
    ];
    const isChunked = random.chance(0.3);
    const framing: Header = isChunked ? ['transfer-encoding', 'chunked'] : ['content-length', `${body.length}`];
    const all: Header[] = [['host', '127.0.0.1'], framing, ...headers, ...(protocol === null ? [] : upgrade)];
    const lines = values.reshape(all, unknownHeader).map(([name, value]) => `${name}: ${value}\r\n`);
    const head = `${method} ${path} HTTP/${random.pick(['1.1', '1.1', '1.1', '1.0'])}\r\n${lines.join('')}\r\n`;
    const content = isChunked ? [`${body.length.toString(16)}\r\n`, body, '\r\n0\r\n\r\n'] : [body];
    const request = values.corrupt('request', Buffer.concat([head, ...content].map((part) => Buffer.from(part))));
    const message = webSocketFrame(
      random.pick([body, values.bytes('frame')]),
      random.pick([1, 8, ...Object.values(opcodes)]),
    );
    const sequel = random.pick([Buffer.alloc(0), request, message, preface(), Buffer.alloc(262_144)]);
    values.extremes.push(`upgrade: ${JSON.stringify(protocol?.slice(0, 20) ?? null)}`, `${sequel.length} more bytes`);
    const sent = visit.record('raw HTTP/1.1');
    const socket = visit.connect('http/1.1');
    await visit.wait([sent], (done) => {
      socket.write(Buffer.concat([request, sequel]));
      socket.on('close', () => {
        visit.settle(sent, false);
        done();
      });
      socket.once('data', (chunk: Buffer) => {
        const status = Number(chunk.toString('latin1', 9, 12));
        // `visitGateway` knows which of the gateway's responses with this status are etcd's own.
        if (status === 500 && !path.startsWith('/v3')) visit.fail(chunk.toString('utf8', 0, 1_000), sent);
        visit.settle(sent, status < 400);
        done();
      });
    });
    // The connection is closed, closed halfway, or held without reading until the visit ends.
    socket[random.pick(['destroy', 'end', 'pause'] as const)]();
  }
}

type Frame = readonly [type: number, flags: number, payload?: Buffer];

/** A member may stop reading a connection. The visit then ends after this time. */
const maxStallMs = 5_000;
const frameBytes = 16_384;
/** The initial window of a stream, and the number of the setting that changes it (RFC 9113, section 6.5.2). */
const initialWindow = { bytes: 65_535, setting: 4 };
/** Other visits cause smaller changes in a member's memory. */
const minGrowthBytes = 2 ** 21;

/** Opens streams, and repeats a request for as long as that makes the member's memory grow. */
export async function visitRawHttp2(visit: Visit, api: Api): Promise<void> {
  const { member, values } = visit;
  const socket = visit.connect('h2');
  let [input, windowBytes, stream, lastReset] = [Buffer.alloc(0), initialWindow.bytes, -1, 0];
  let onPong = (): void => {};
  socket.on('close', () => onPong());
  socket.on('data', (chunk: Buffer) => {
    for (input = Buffer.concat([input, chunk]); input.length >= 9 && input.length >= 9 + input.readUIntBE(0, 3);) {
      const [type, flags, payload] = [input[3], input[4], input.subarray(9, 9 + input.readUIntBE(0, 3))];
      if (type === frameTypes.reset) lastReset = Math.max(lastReset, input.readUInt32BE(5));
      if (type === frameTypes.ping && flags === frameFlags.ack) onPong();
      if (type === frameTypes.settings && flags !== frameFlags.ack) {
        for (let at = 0; at < payload.length; at += 6) {
          if (payload.readUInt16BE(at) === initialWindow.setting) windowBytes = payload.readUInt32BE(at + 2);
        }
        socket.write(frame(frameTypes.settings, frameFlags.ack, 0));
      }
      input = input.subarray(9 + payload.length);
    }
  });
  /** Returns once the member has handled the frames. */
  const send = async (frames: readonly Buffer[]): Promise<void> => {
    const ping = frame(frameTypes.ping, frameFlags.none, 0, Buffer.alloc(8));
    socket.write(Buffer.concat([...frames, ping]));
    if (socket.writable && !(await within(maxStallMs, (done) => (onPong = done)))) socket.destroy();
  };
  // With a window of 0, the member cannot send its responses.
  await send([preface(values.random.pick([0, 1, initialWindow.bytes, undefined]))]);

  while (socket.writable && visit.next()) {
    const { framesOf, isEndless, length } = generateStream(visit, api, windowBytes);
    const open = async (): Promise<void> => {
      const sent = visit.record('raw HTTP/2');
      stream += 2;
      await send(framesOf(stream));
      visit.settle(sent, socket.writable);
    };
    await open();
    const isKept = (): boolean => socket.writable && isEndless && lastReset !== stream;
    // A member may take its time to reset a stream.
    if (isKept()) await send([]);
    for (let copies = Math.ceil((4 * minGrowthBytes) / length), before = 0; isKept(); copies *= 2) {
      before ||= await member.liveBytes();
      for (let i = 0; i < copies && isKept(); i++) await open();
      const after = await member.liveBytes();
      if (after - before < Math.max(minGrowthBytes, (copies * length) / 2)) break;
      before = after;
    }
  }
}

/** An endless body fills the stream's window, whatever the member responds. */
function generateStream(visit: Visit, api: Api, windowBytes: number) {
  const { values } = visit;
  const { random } = values;
  const original = random.chance(0.8) ? generateGrpcRequest(values) : generateApiRequest(values, api);
  const { body, headers, method, path } = generate(visit, original);
  const target = Object.entries<string>(method === 'CONNECT' ? {} : { ':scheme': 'https', ':path': path });
  const fields = values.reshape([[':method', method], [':authority', 'a'], ...target, ...headers], unknownHeader);
  const block = values.corrupt('headers', headerFields(fields.map(([name, value]) => [name.toLowerCase(), value])));
  const endings: Record<string, Frame[]> = {
    ends: [[frameTypes.data, frameFlags.endStream]],
    'is reset': [[frameTypes.reset, frameFlags.none, uint32(random.integer(0, 14))]],
    'has trailers': [[frameTypes.headers, frameFlags.endHeaders | frameFlags.endStream]],
    stalls: [],
    'keeps coming': [],
  };
  const [ending, lastFrames] = random.pick(Object.entries(endings));
  const isEndless = ending === 'keeps coming';
  // The body repeats its requests, announces a long one, or is no gRPC at all.
  const filler = random.pick([body, Buffer.of(0, ...uint32(windowBytes - 1)), Buffer.of(1)]);
  const data = isEndless ? Buffer.alloc(windowBytes, filler.length > 0 ? filler : 0) : body.subarray(0, windowBytes);
  values.extremes.push(`a body of ${data.length} bytes that ${ending}`);
  const frames = split(block).map((piece, i, { length }): Frame => {
    const type = i === 0 ? frameTypes.headers : frameTypes.continuation;
    return [type, i === length - 1 ? frameFlags.endHeaders : frameFlags.none, piece];
  });
  frames.push(...split(data).map((piece): Frame => [frameTypes.data, frameFlags.none, piece]), ...lastFrames);
  if (values.breaks('a random frame')) frames.push([random.integer(0, 10), random.integer(0, 255), uint32(1)]);
  const framesOf = (stream: number): Buffer[] =>
    frames.map(([type, flags, bytes]) => frame(type, flags, stream, bytes));
  return { framesOf, isEndless, length: data.length };
}

function split(bytes: Buffer): Buffer[] {
  return Array.from({ length: Math.ceil(bytes.length / frameBytes) }, (_, i) =>
    bytes.subarray(i * frameBytes, (i + 1) * frameBytes),
  );
}
