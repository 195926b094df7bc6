import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  AsyncClient,
  admissionLimits,
  clientIdentity,
  type JoinedSession,
  type Member,
  RequestScope,
} from '@conclave/member';
import { limits, noConnection, ProtocolError } from '@conclave/protocol';
import { keepOpen } from '../net/http-stream.ts';
import { bearerCredentials } from './bearer.ts';
import { renderChanges } from './changes.ts';

export interface HttpResponse {
  readonly status: number;
  /** Encoded JSON. */
  readonly body: Buffer;
}

/** The largest value in base64, plus the surrounding JSON. */
const maxBodyBytes = Math.ceil((limits.maxValueBytes * 4) / 3) + 4_096;

/** Created once, because every request ends with it. No client receives it. */
const disconnected = new ProtocolError('UNAVAILABLE', 'the client disconnected', 'unknown');

/** The scope of one HTTP request, which is its own client of the request service. */
export class HttpContext extends RequestScope {
  readonly response: ServerResponse;
  readonly #request: IncomingMessage;
  readonly #signal: AbortSignal;
  #hasResponse = false;

  /** `signal` must abort when the response has been sent or the client has left. */
  constructor(member: Member, request: IncomingMessage, response: ServerResponse, signal: AbortSignal) {
    signal.throwIfAborted();
    const { socket } = request;
    const address = socket.remoteAddress;
    const ended = (error: ProtocolError): void => {
      // The output pool has evicted this client. Only closing the connection frees the unsent response.
      if (this.#hasResponse && error.code === 'OVERLOADED') socket.destroy();
      this.end(error);
    };
    // In the replicated shares, all requests of one HTTP client count as one connection.
    const flow = { client: clientIdentity(address), connection: noConnection };
    super(new AsyncClient(member, { address, flow, transcodeEvents: renderChanges, ended }));
    this.response = response;
    this.#request = request;
    this.#signal = signal;
    signal.addEventListener('abort', () => {
      this.client.close();
      this.end(disconnected);
    });
  }

  async authenticate(): Promise<void> {
    const applicant = { credentials: bearerCredentials(this.#request), author: 'http', clusterId: null };
    return this.unlessEnded((done) => this.member.service.authenticate(this.client, applicant, done));
  }

  /** Reads the body once there is room for it, and parses it in the client's turn. */
  async parseBody<T>(parse: (body: Uint8Array) => T): Promise<T> {
    this.#signal.throwIfAborted();
    const bytes = Math.min(Number(this.#request.headers['content-length'] ?? maxBodyBytes), maxBodyBytes);
    const upload = this.member.admission.pools.uploads.open(this.client.flow);
    this.#signal.addEventListener('abort', () => upload.close());
    await this.unlessEnded((resolve) => void upload.acquire(bytes).then(resolve));
    const body = await readBody(this.#request, bytes);
    const parsed = await this.inTurn(body.length, () => parse(body));
    // A request that waits for a lock must not keep other bodies waiting.
    if (body.length <= admissionLimits.smallBytes) upload.close();
    return parsed;
  }

  /** Must be called before a request waits or streams. */
  keepOpen(): void {
    keepOpen(this.#request);
  }

  async joinSession(secret: Uint8Array): Promise<JoinedSession> {
    const { service } = this.member;
    return this.unlessEnded((resolve, reject) => void service.joinSession(this.client, secret).then(resolve, reject));
  }

  /** Waits for `event`, but at most `waitMs`. */
  async waitFor(event: Promise<unknown>, waitMs: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const timeout = this.unlessEnded((resolve) => (timer = setTimeout(resolve, waitMs)));
    await Promise.race([event, timeout]).finally(() => clearTimeout(timer));
  }

  json(status: number, body: unknown): HttpResponse {
    return { status, body: this.encode(`${JSON.stringify(body)}\n`) };
  }

  /** Encodes a part of the response, and counts it as unsent output. */
  encode(text: string): Buffer {
    const bytes = Buffer.from(text);
    this.#hasResponse = true;
    this.client.output.add(bytes.length);
    return bytes;
  }
}

/** Copies the chunks, because each takes a hundred bytes even if it holds one. */
async function readBody(request: IncomingMessage, reservedBytes: number): Promise<Uint8Array> {
  let body = Buffer.alloc(0);
  let length = 0;
  // Destroying the request would close the connection before the client has the error.
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    if (length + chunk.length > maxBodyBytes)
      throw new ProtocolError('TOO_LARGE', `the body must have at most ${maxBodyBytes} bytes`);
    if (length + chunk.length > body.length)
      body = Buffer.concat([body], Math.min(2 * length + chunk.length, reservedBytes));
    length += chunk.copy(body, length);
  }
  return body.subarray(0, length);
}
