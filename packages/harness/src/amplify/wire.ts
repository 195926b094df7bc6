// Shapes of whole connections. Each wraps the request of another operation in headers and frames of its own, and may
// stop sending or reading at any point.
import { frame, frameFlags, frameTypes, headerFields, preface } from '../attacks/grpc-frames.ts';
import { encodeFrame, helloWith, opcodes, webSocketFrame } from '../attacks/raw-connection.ts';
import { toHeaderValue } from '../fuzz/http.ts';
import type { ApiOperation, PlainRequest, Request, Script } from './operations.ts';
import type { ShapeValues } from './shape.ts';

/** Everything around a request. */
interface Envelope extends Pick<Script, 'isTls' | 'reads' | 'ending'> {
  readonly hasToken: boolean;
  readonly headers: number;
  readonly headerBytes: number;
  /** Whether the additional headers are identical. HTTP/2 compresses each repeat to one byte. */
  readonly repeatsHeader: boolean;
  /** The size of the chunks, fragments or frames of the body. */
  readonly pieceBytes: number;
  /** How often the request is sent. */
  readonly copies: number;
  readonly stops: 'never' | 'in the headers' | 'in the body';
}

type Header = readonly [name: string, value: string];
type Renderer = (request: PlainRequest, envelope: Envelope, token: string | null) => Buffer[];

const maxScriptBytes = 524_288;
const maxPieces = 2_048;
const maxHttp2FrameBytes = 16_384;
/** The start of a header that HPACK adds to its table, and the reference to the newest one (RFC 7541, section 6). */
const hpack = { indexing: 0x40, newest: 0xbe };

const protocols: readonly (readonly [name: string, carries: PlainRequest['transport'], render: Renderer])[] = [
  ['WebSocket', 'native', renderWebSocket],
  ['HTTP/1.1', 'http', renderHttp1],
  ['HTTP/2', 'http', renderHttp2],
  ['gRPC', 'grpc', renderHttp2],
];

export function listConnections(operations: readonly ApiOperation<PlainRequest>[]): ApiOperation[] {
  return protocols.map(([name, transport, render]) => {
    const carried = operations.filter((each) => each.transport === transport && each.isAdministrative !== true);
    const generate = (values: ShapeValues): Request => {
      const envelope = drawEnvelope(values);
      const operation = values.random.pick(carried);
      const request = operation.generate(values);
      // The envelope alone decides which of these shapes is tried next.
      values.traits.clear();
      values.traits.add(`${name} has ${envelope.headers} headers and stops ${envelope.stops}`);
      values.traits.add(`${name} has ${envelope.headerBytes} bytes of headers and stops ${envelope.stops}`);
      values.traits.add(`${name} stops ${envelope.stops} and ${envelope.ending}`);
      const script: Script = {
        ...envelope,
        render: (token) => render(request, envelope, envelope.hasToken ? token : null),
        weight: (envelope.isTls ? 2 : 1) + (name === 'HTTP/2' ? envelope.copies : 0),
      };
      const describe = (): string => `${JSON.stringify(envelope)} around ${operation.name}, ${request.describe()}`;
      const isTooLarge = envelope.copies * (request.body.length + sentHeaderBytes(envelope)) > maxScriptBytes;
      if (isTooLarge) return { transport: 'connection', script, body: Buffer.of(), describe: () => null };
      return { transport: 'connection', script, body: Buffer.concat(script.render('')), describe };
    };
    return { name: `connection ${name}`, transport: 'connection', generate };
  });
}

function sentHeaderBytes({ headerBytes, headers, repeatsHeader }: Envelope): number {
  return repeatsHeader ? headers + headerBytes / headers : headerBytes;
}

function drawEnvelope({ random }: ShapeValues): Envelope {
  return {
    isTls: random.chance(0.5),
    hasToken: random.chance(0.7),
    headers: random.pick([1, 1, 8, 90, 900]),
    headerBytes: random.pick([10, 10, 4_000, 20_000, 120_000, 360_000]),
    repeatsHeader: random.chance(0.3),
    pieceBytes: random.pick([1, 100, maxHttp2FrameBytes]),
    copies: random.pick([1, 1, 1, 8, 50, 500]),
    stops: random.pick(['never', 'never', 'in the headers', 'in the body'] as const),
    reads: random.chance(0.5),
    ending: random.pick(['stays', 'stays', 'stays', 'stays', 'stays', 'ends', 'resets', 'garbles'] as const),
  };
}

function additionalHeaders({ headerBytes, headers, repeatsHeader }: Envelope): Header[] {
  const filler = 'v'.repeat(Math.floor(headerBytes / headers));
  return Array.from({ length: headers }, (_, i) => [`x${repeatsHeader ? '' : i.toString(36)}`, filler]);
}

function headersOf(request: PlainRequest, token: string | null): Header[] {
  const own = request.transport === 'native' ? [] : request.headers;
  const headers = own.map(([name, value]): Header => [name.toLowerCase(), toHeaderValue(value)]);
  return token === null ? headers : [...headers, ['authorization', `Bearer ${token}`]];
}

function split(bytes: Buffer, pieceBytes: number): Buffer[] {
  const size = Math.max(pieceBytes, Math.ceil(bytes.length / maxPieces));
  return Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size));
}

/** Joins the copies of a request. The last one stops where the envelope says. */
function joinCopies({ copies, stops }: Envelope, render: (copy: number) => [head: Buffer, body: Buffer]): Buffer {
  const parts = Array.from({ length: copies }, (_, copy) => render(copy)).flat();
  if (stops === 'in the headers') parts.pop();
  return Buffer.concat(parts).subarray(0, stops === 'never' ? undefined : -1);
}

function renderHead(line: string, headers: readonly Header[]): Buffer {
  const fields = [['host', '127.0.0.1'], ...headers].map(([name, value]) => `${name}:${value}\r\n`);
  return Buffer.from(`${line} HTTP/1.1\r\n${fields.join('')}\r\n`, 'latin1');
}

function renderWebSocket({ body }: PlainRequest, envelope: Envelope, token: string | null): Buffer[] {
  const upgrade = renderHead('GET /', [
    ['connection', 'upgrade'],
    ['upgrade', 'websocket'],
    ['sec-websocket-version', '13'],
    ['sec-websocket-key', Buffer.alloc(16).toString('base64')],
    ['sec-websocket-protocol', 'conclave.v1'],
    ...additionalHeaders(envelope),
  ]);
  if (envelope.stops === 'in the headers') return [upgrade.subarray(0, -1)];
  const arrayOfOne = Buffer.of(0x91);
  const fragments = split(Buffer.concat([arrayOfOne, body]), envelope.pieceBytes).map((piece, i, { length }) =>
    webSocketFrame(piece, i === 0 ? opcodes.binary : opcodes.continuation, i === length - 1),
  );
  const message = Buffer.concat(fragments);
  return [upgrade, encodeFrame(helloWith(token)), joinCopies(envelope, () => [Buffer.of(), message])];
}

function renderHttp1(request: PlainRequest, envelope: Envelope, token: string | null): Buffer[] {
  if (request.transport === 'native') return [];
  const headers = [...headersOf(request, token), ['transfer-encoding', 'chunked'] as const];
  const head = renderHead(`${request.method} ${request.path}`, [...headers, ...additionalHeaders(envelope)]);
  const chunks = [...split(request.body, envelope.pieceBytes), Buffer.of()];
  const text = chunks.map((chunk) => `${chunk.length.toString(16)}\r\n${chunk.toString('latin1')}\r\n`).join('');
  return [joinCopies(envelope, () => [head, Buffer.from(text, 'latin1')])];
}

function renderHttp2(request: PlainRequest, envelope: Envelope, token: string | null): Buffer[] {
  if (request.transport === 'native') return [];
  const pseudo = { ':method': request.method, ':scheme': 'http', ':authority': '127.0.0.1', ':path': request.path };
  const own = headerFields([...Object.entries(pseudo), ...headersOf(request, token)]);
  const additional = additionalHeaders(envelope);
  const first = headerFields(additional.slice(0, 1)).fill(hpack.indexing, 0, 1);
  const compressed = Buffer.concat([first, Buffer.alloc(additional.length - 1, hpack.newest)]);
  const fields = Buffer.concat([own, envelope.repeatsHeader ? compressed : headerFields(additional)]);
  const block = split(fields, maxHttp2FrameBytes);
  const streams = joinCopies(envelope, (copy) => {
    const stream = 2 * copy + 1;
    const head = block.map((piece, i) => {
      const flags = i === block.length - 1 ? frameFlags.endHeaders : frameFlags.none;
      return frame(i === 0 ? frameTypes.headers : frameTypes.continuation, flags, stream, piece);
    });
    const data = split(request.body, envelope.pieceBytes).map((piece) => frame(frameTypes.data, 0, stream, piece));
    return [Buffer.concat(head), Buffer.concat([...data, frame(frameTypes.data, frameFlags.endStream, stream)])];
  });
  // A client that reads can still keep the member from sending.
  return [Buffer.concat([preface(envelope.pieceBytes === 1 ? 0 : undefined), streams])];
}
