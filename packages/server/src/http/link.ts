import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { type Call, type ClientLink, clientIdentity, type Member, type Reply } from '@conclave/member';
import {
  type ClientOperation,
  type Consistency,
  encodeOperation,
  fromErrorBody,
  type Identity,
  noConnection,
  ProtocolError,
  type Result,
} from '@conclave/protocol';
import { bearerCredentials } from './bearer.ts';

export interface JsonResponse {
  readonly status: number;
  readonly body: unknown;
}

export interface HttpResponse {
  readonly status: number;
  /** Encoded JSON. */
  readonly body: Buffer;
}

/** Runs in the client's turn, because a large result takes milliseconds. It may throw `ProtocolError`. */
type Render = (result: Result) => JsonResponse;

/** Adapts one HTTP request to the member's request service. All methods reject with `ProtocolError`. */
export class HttpLink {
  readonly #member: Member;
  readonly #link: ClientLink;
  readonly #signal: AbortSignal;
  /** Rejects when the service ends the link or the client disconnects. */
  readonly #ended: Promise<never>;
  #isWriting = false;
  #hasResponse = false;

  /** Authenticates the request. `signal` must abort when the response has been sent or the client has left. */
  static async open(member: Member, request: IncomingMessage, signal: AbortSignal): Promise<HttpLink> {
    const applicant = { credentials: bearerCredentials(request), author: 'http', clusterId: null };
    const http = new HttpLink(member, request.socket, signal);
    await http.#unlessEnded(new Promise<void>((done) => member.service.authenticate(http.#link, applicant, done)));
    return http;
  }

  private constructor(member: Member, socket: Socket, signal: AbortSignal) {
    const address = socket.remoteAddress;
    let fail: (error: ProtocolError) => void = () => {};
    this.#member = member;
    this.#signal = signal;
    this.#ended = new Promise((_, reject) => (fail = reject));
    this.#link = member.service.open({
      address,
      // In the replicated shares, all requests of one HTTP client count as one connection.
      flow: { client: clientIdentity(address), connection: noConnection },
      notify: () => {},
      ended: (error) => {
        // The output pool has evicted this link. Only closing the connection frees the unsent response.
        if (this.#hasResponse && error.code === 'OVERLOADED') socket.destroy();
        // A write that is already in the log can still take effect, as when its token expires meanwhile.
        fail(this.#isWriting ? new ProtocolError(error.code, error.message, 'unknown') : error);
      },
    });
    signal.addEventListener('abort', () => {
      this.#link.close();
      fail(new ProtocolError('UNAVAILABLE', 'the client disconnected'));
    });
  }

  /** Reads the body once there is room for it, and parses it in the client's turn. */
  async parseBody<T>(request: IncomingMessage, maxBytes: number, parse: (body: Uint8Array) => T): Promise<T> {
    const { pools, scheduler } = this.#member.admission;
    this.#signal.throwIfAborted();
    const bytes = Math.min(Number(request.headers['content-length'] ?? maxBytes), maxBytes);
    const upload = pools.uploads.open(this.#link.flow);
    this.#signal.addEventListener('abort', () => upload.close());
    await this.#unlessEnded(upload.acquire(bytes));
    const body = await readBody(request, maxBytes);
    return this.#unlessEnded(scheduler.inTurn(this.#link.flow, body.length, () => parse(body)));
  }

  async query(query: ClientOperation, consistency: Consistency, render: Render): Promise<HttpResponse> {
    const operation = encodeOperation(query);
    return this.#submit({ type: 'query', id: 1, deadlineMs: null, consistency, minRevision: 0, operation }, render);
  }

  async mutate(mutation: ClientOperation, identity: Identity, render: Render): Promise<HttpResponse> {
    const operation = encodeOperation(mutation);
    this.#isWriting = !this.#link.isClosed;
    return this.#submit({ type: 'mutate', id: 1, deadlineMs: null, identity, reason: null, operation }, render);
  }

  async #submit(call: Call & { readonly operation: Uint8Array }, render: Render): Promise<HttpResponse> {
    const response = new Promise<HttpResponse>((resolve, reject) => {
      const respond = (reply: Reply): void => {
        if (reply.type === 'error') reject(fromErrorBody(reply.error));
        else if (reply.type === 'result') resolve(this.#encode(render(reply.result)));
      };
      this.#member.service.submit(this.#link, call, { bytes: call.operation.length, respond });
    });
    return this.#unlessEnded(response);
  }

  /** The body counts as unsent output until the link closes. */
  #encode({ body, status }: JsonResponse): HttpResponse {
    const bytes = Buffer.from(`${JSON.stringify(body)}\n`);
    this.#hasResponse = true;
    this.#link.output.add(bytes.length);
    return { status, body: bytes };
  }

  async #unlessEnded<T>(work: Promise<T>): Promise<T> {
    return Promise.race([work, this.#ended]);
  }
}

async function readBody(request: IncomingMessage, maxBytes: number): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let length = 0;
  // Destroying the request would close the connection before the client has the error.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    length += chunk.length;
    if (length > maxBytes) throw new ProtocolError('TOO_LARGE', `the body must have at most ${maxBytes} bytes`);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}
