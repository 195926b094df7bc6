// etcd's JSON gateway: each HTTP request is one call.
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import { type Encoded, sizeOfEncoded } from './call.ts';
import { etcdVersion } from './calls/cluster.ts';
import type { EtcdConnection, Peer } from './connection.ts';
import { readMetadata } from './grpc-call.ts';
import type { Host } from './host.ts';
import type { Origin } from './login.ts';
import { type Method, methodsByJsonPath } from './methods.ts';
import { type RequestLimits, requestLimits } from './request-limits.ts';
import { type Metadata, Rpc, type Wire } from './rpc.ts';
import { fromJson, toJson } from './schema/json.ts';
import { type Code, codes, errors, StatusError } from './status.ts';

/** An HTTP request, and the port's knowledge of its client. */
export interface JsonRequest {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  identify(): Origin;
  /** Exempts the request from the port's timeout. Throws `ProtocolError` if there is no room for it. */
  keepOpen(): void;
}

const apiPrefix = /^\/v3(?:alpha|beta)?\//;
/** Characters of JSON that one turn produces. */
const chunkLength = 131_072;

const httpStatuses: Readonly<Record<Code, number>> = {
  [codes.canceled]: 499,
  [codes.unknown]: 500,
  [codes.invalidArgument]: 400,
  [codes.deadlineExceeded]: 504,
  [codes.notFound]: 404,
  [codes.permissionDenied]: 403,
  [codes.resourceExhausted]: 429,
  [codes.failedPrecondition]: 400,
  [codes.outOfRange]: 400,
  [codes.unimplemented]: 501,
  [codes.internal]: 500,
  [codes.unavailable]: 503,
  [codes.unauthenticated]: 401,
};

/** Serves a request. Returns `false` if its path does not belong to the etcd API. */
export function serveJson(
  host: Host,
  connect: (peer: Peer) => EtcdConnection,
  path: string,
  http: JsonRequest,
): boolean {
  const { request, response } = http;
  if (path === '/version') {
    sendWhole(response, 200, { etcdserver: etcdVersion, etcdcluster: etcdVersion.replace(/\d+$/, '0') });
  } else if (path === '/health') {
    const { member } = host;
    const isReady = member.service.cluster.leaderId !== null && member.unready === null && !member.isStopping();
    sendWhole(response, isReady ? 200 : 503, { health: `${isReady}` });
  } else if (apiPrefix.test(path)) {
    try {
      const method = request.method === 'POST' ? methodsByJsonPath.get(path.replace(apiPrefix, '/v3/')) : undefined;
      if (method === undefined)
        throw new StatusError(codes.unimplemented, `Conclave does not serve ${request.method} ${path}`);
      const metadata = metadataOf(request);
      // Patroni tries another member only if the connection fails. It would repeat the request here after any status.
      const connection = connect({ ...http.identify(), redirected: () => response.destroy() });
      new JsonCall(connection, method, metadata, http).rpc.start();
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      sendError(response, error, false);
    }
  } else {
    return false;
  }
  return true;
}

function metadataOf({ headers, rawHeaders }: IncomingMessage): Metadata {
  const { 'grpc-metadata-hasleader': hasleader, 'grpc-metadata-token': token } = headers;
  return readMetadata({ ...headers, hasleader, token }, rawHeaders);
}

class JsonCall implements Wire {
  readonly rpc: Rpc;
  backlogBytes = 0;
  readonly #connection: EtcdConnection;
  readonly #method: Method;
  readonly #limits: RequestLimits;
  readonly #http: JsonRequest;
  /** `null` until the whole body has arrived. */
  #requests: Iterator<Uint8Array, void> | null = null;
  /** The responses of the next write. They stay in their binary form until the client's turn. */
  #responses: Encoded[] = [];
  #lastWrite: Promise<void> = Promise.resolve();

  constructor(connection: EtcdConnection, method: Method, metadata: Metadata, http: JsonRequest) {
    this.rpc = new Rpc(connection, method, metadata, this);
    this.#connection = connection;
    this.#method = method;
    this.#http = http;
    this.#limits = requestLimits(connection.host, method, 'json');
    http.response.once('close', () => {
      this.rpc.closed();
      connection.close();
    });
  }

  start(): void {
    const { isLasting, path, request: type } = this.#method;
    let body = Buffer.alloc(0);
    this.#http.request.on('data', (chunk: Buffer) =>
      this.#receive(() => {
        this.backlogBytes += chunk.length;
        this.#limits.checkBytes(this.backlogBytes);
        // The chunks are copied, because each takes a hundred bytes even if it holds one.
        if (this.backlogBytes > body.length) {
          const size = Math.max(this.backlogBytes, 2 * body.length);
          this.rpc.reserve(size - body.length);
          body = Buffer.concat([body], size);
        }
        chunk.copy(body, this.backlogBytes - chunk.length);
      }),
    );
    this.#http.request.on('end', () =>
      this.#receive(() => {
        // A stream of keepalives ends with its body.
        if (isLasting && !path.endsWith('KeepAlive')) this.#http.keepOpen();
        this.#requests = fromJson(type, body.subarray(0, this.backlogBytes), this.#limits.maxFields);
        this.rpc.wake();
      }),
    );
  }

  #receive(work: () => void): void {
    try {
      if (!this.rpc.isInputDone) work();
    } catch (error) {
      this.rpc.abort(error);
    }
  }

  read(): object | 'end' | null {
    if (this.#requests === null) return null;
    const { done, value } = this.#requests.next();
    if (!this.#method.streamsRequests) {
      this.#requests.return?.();
      // `Observe` never reads again, and a backlog would count as a request that is overdue.
      this.backlogBytes = 0;
    }
    return done === true ? 'end' : this.#method.request.decode(value, this.#limits.maxFields);
  }

  frame(response: Encoded): Encoded {
    this.#responses.push(response);
    return response;
  }

  /** Ignores the bytes, and sends the responses that they were made from. */
  write(_pieces: Encoded, onWritten: () => void): void {
    this.#lastWrite = this.#send(this.#responses.splice(0)).then(onWritten, (error: unknown) => {
      this.rpc.abort(error);
      this.reset();
    });
  }

  async #send(responses: readonly Encoded[]): Promise<void> {
    const { response } = this.#http;
    const { scheduler } = this.#connection.host.member.admission;
    for (const pieces of responses) {
      const chunks = this.#toChunks(pieces);
      const bytes = sizeOfEncoded(pieces);
      for (let isLast = false; !isLast && !response.destroyed;) {
        const { done, value } = await scheduler.inTurn(this.#connection.peer.flow, bytes, () => chunks.next());
        isLast = done === true;
        if (!response.headersSent) writeHead(response, 200, isLast && this.#method.kind !== 'stream' ? value : null);
        await this.#write(value);
      }
    }
  }

  /** The text counts as output besides its binary form, which can be many times smaller. */
  async #write(text: string): Promise<void> {
    const output = this.rpc.login?.client.output;
    output?.add(text.length);
    await new Promise((resolve) => this.#http.response.write(text, resolve));
    output?.add(-text.length);
  }

  /** Yields the text of a response, and returns its last chunk. Some clients expect one HTTP chunk per response. */
  *#toChunks(pieces: Encoded): Generator<string, string> {
    const isStream = this.#method.kind === 'stream';
    let chunk = isStream ? '{"result":' : '';
    for (const text of toJson(this.#method.response, pieces)) {
      if (chunk.length >= chunkLength) {
        yield chunk;
        chunk = '';
      }
      chunk += text;
    }
    return isStream ? `${chunk}}\n` : chunk;
  }

  end(status: StatusError | null): void {
    const { response } = this.#http;
    void this.#lastWrite.then(() => {
      if (response.destroyed || response.writableEnded) return;
      const isStream = this.#method.kind === 'stream';
      // The first write sends all of a unary response, even if the call is aborted before its last part.
      if (status === null || (!isStream && response.headersSent)) response.end();
      else sendError(response, status, isStream);
    });
  }

  reset(): void {
    this.#http.response.destroy();
  }
}

/** A stream's error has the fields of etcd 3.6 and those of 3.5, which Patroni 3 and lua-resty-etcd read. */
function sendError(response: ServerResponse, error: StatusError, isStream: boolean): void {
  const { code, message } = error;
  // Only a new connection can present a renewed certificate.
  if (error === errors.userEmpty && !response.headersSent) response.setHeader('connection', 'close');
  const status = httpStatuses[code];
  if (!isStream) return sendWhole(response, status, { error: message, code, message });
  if (!response.headersSent) writeHead(response, status, null);
  const fields = { code, grpc_code: code, http_code: status, http_status: STATUS_CODES[status] ?? '', message };
  response.end(`${JSON.stringify({ error: fields })}\n`);
}

function sendWhole(response: ServerResponse, status: number, body: object): void {
  const text = JSON.stringify(body);
  writeHead(response, status, text);
  response.end(text);
}

/** `body` is `null` if it is not known yet. */
function writeHead(response: ServerResponse, status: number, body: string | null): void {
  response.writeHead(status, {
    'content-type': 'application/json',
    'x-content-type-options': 'nosniff',
    // nginx would otherwise hold back the events of a watch.
    ...(body === null ? { 'x-accel-buffering': 'no' } : { 'content-length': Buffer.byteLength(body) }),
    // Reusing the connection would require reading the rest of the request.
    ...(!response.req.complete && { connection: 'close' }),
  });
}
