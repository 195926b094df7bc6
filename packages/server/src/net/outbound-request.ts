// An HTTP request from a member to a server outside the cluster, which may be hostile. The limits apply to the raw
// bytes of the socket, so they cover every layer above it: a proxy's response, TLS records, 1xx responses and chunks.
import { on, once } from 'node:events';
import { ClientRequest, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { connect, isIP, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConnectionOptions } from 'node:tls';
import { urlToHttpOptions } from 'node:url';
import { checkServerIdentity } from '@conclave/files/certificates';
import { createContextKey } from '@opentelemetry/api';
import { hostOf } from '../config/options.ts';
import { registeredTelemetry } from '../telemetry/open-telemetry.ts';
import { connectScreened } from '../tls/connect-screened.ts';

/** Room for the handshakes, the headers and the framing. */
const maxOverheadBytes = 65_536;
/** The member parses at most this much input at once, and then pauses. */
const sliceBytes = 4_096;
const pauseMs = 1;
/** Reads of up to 64 KiB that can wait to be parsed. */
const maxWaitingReads = 4;
/** The key that `suppressTracing` of `@opentelemetry/core` sets. */
const suppressTracing = createContextKey('OpenTelemetry SDK Context Key SUPPRESS_TRACING');

export interface OutboundRequest {
  readonly url: URL;
  readonly proxy: URL | null;
  readonly headers: OutgoingHttpHeaders;
  /** The body of a POST. Without one, the method is GET. */
  readonly body?: string;
  /** The CAs of the server. The proxy's certificate needs one of the default CAs. */
  readonly trust?: ConnectionOptions;
  /** The size of the largest response body that the caller reads. */
  readonly maxBodyBytes: number;
  /** Must abort at the caller's deadline. */
  readonly signal: AbortSignal;
}

/** Its message names no part of the URL, unlike that of a network error. */
export class OutboundError extends Error {
  /** The HTTP status with which a proxy refused a tunnel, or 0. */
  readonly proxyStatus: number;

  constructor(message: string, proxyStatus = 0) {
    super(message);
    this.proxyStatus = proxyStatus;
  }
}

/**
 * Sends a request on a connection of its own, and returns the result of `read`. Closes the connection afterward. The
 * request is not traced, because any part of its URL can be a credential.
 */
export async function sendRequest<T>(
  outbound: OutboundRequest,
  read: (response: IncomingMessage) => Promise<T>,
): Promise<T> {
  const { context } = registeredTelemetry();
  if (context === undefined) return send(outbound, read);
  return context.with(context.active().setValue(suppressTracing, true), async () => send(outbound, read));
}

async function send<T>(outbound: OutboundRequest, read: (response: IncomingMessage) => Promise<T>): Promise<T> {
  const { maxBodyBytes, proxy, signal, url } = outbound;
  signal.throwIfAborted();
  const socket = connect({
    host: hostOf(proxy ?? url),
    port: portOf(proxy ?? url),
    allowHalfOpen: true,
    noDelay: true,
    signal,
  });
  const stream = limitInput(socket, maxOverheadBytes + maxBodyBytes);
  try {
    return await new Promise((resolve, reject) => {
      // The layers above would only report that the connection was reset.
      stream.on('error', reject);
      exchange(stream, outbound, reject).then(read).then(resolve, reject);
    });
  } finally {
    stream.destroy();
  }
}

function limitInput(socket: Socket, maxBytes: number): Duplex {
  const stream = new Duplex({
    // `maxBytes` bounds what waits for a reader.
    read: () => {},
    // A failure of the socket is reported after the input that came before it, which may be a whole response.
    write: (chunk: Buffer, _encoding, done) => void socket.write(chunk, () => done()),
  });
  const passOn = async (): Promise<void> => {
    let bytes = 0;
    const reads = on(socket, 'data', { close: ['end'], highWaterMark: maxWaitingReads });
    for await (const [chunk] of reads as AsyncIterable<[Buffer]>) {
      for (let offset = 0; offset < chunk.length && !stream.destroyed; offset += sliceBytes) {
        const slice = chunk.subarray(offset, offset + sliceBytes);
        bytes += slice.length;
        if (bytes > maxBytes) throw new OutboundError(`the server sent more than ${maxBytes} bytes`);
        stream.push(slice);
        await sleep(pauseMs);
      }
    }
    stream.push(null);
  };
  socket.on('error', () => {});
  passOn().catch((error: unknown) => stream.destroy(error as Error));
  return stream.on('close', () => socket.destroy());
}

async function exchange(
  stream: Duplex,
  { body, headers, proxy, trust, url }: OutboundRequest,
  onError: (error: Error) => void,
): Promise<IncomingMessage> {
  const secure = (socket: Duplex, target: URL, options: ConnectionOptions = {}): Duplex => {
    if (target.protocol !== 'https:') return socket;
    const host = hostOf(target);
    const identity = { host, checkServerIdentity, ...(isIP(host) === 0 && { servername: host }) };
    return connectScreened(socket, { ...options, ...identity }).on('error', onError);
  };
  const route = proxy === null ? stream : await openTunnel(secure(stream, proxy), proxy, url);
  const connection = secure(route, url, trust);
  const method = body === undefined ? 'GET' : 'POST';
  const options = { ...urlToHttpOptions(url), protocol: 'http:', method, headers: { host: url.host, ...headers } };
  return new Promise((resolve, reject) => {
    // Tracers patch `request`, and one with an older OpenTelemetry API than ours does not see `suppressTracing`.
    const sent = new ClientRequest({ ...options, createConnection: () => connection }, resolve).on('error', reject);
    // After status 101, Node.js closes the request without a response or an error.
    sent.on('close', () => reject(Object.assign(new Error('the server sent no response'), { code: 'ECONNRESET' })));
    sent.end(body);
  });
}

/** Asks the proxy at the other end of `connection` for a tunnel to the host of `url`. */
export async function openTunnel(connection: Duplex, { password, username }: URL, url: URL): Promise<Duplex> {
  const path = `${url.hostname}:${portOf(url)}`;
  const credentials = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64');
  const headers = { host: path, ...((username || password) && { 'proxy-authorization': `Basic ${credentials}` }) };
  const sent = new ClientRequest({ method: 'CONNECT', path, headers, createConnection: () => connection }).end();
  const [{ statusCode }] = (await once(sent, 'connect')) as [IncomingMessage];
  if (statusCode === 200) return connection;
  throw new OutboundError(`the proxy sent HTTP status ${statusCode} instead of a tunnel`, statusCode);
}

export function portOf({ port, protocol }: URL): number {
  return Number(port || (protocol === 'https:' ? 443 : 80));
}
