import {
  AsyncClient,
  admissionLimits,
  type Cancel,
  clientIdentity,
  type JoinedSession,
  type Member,
  RequestScope,
} from '@conclave/member';
import { limits, noConnection, ProtocolError } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { bearerCredentials, type HttpExchange, type HttpResponse } from './exchange.ts';

/** The member that the API serves. */
export interface ApiHost {
  readonly member: Member;
  /** The source of session secrets. It must be cryptographically secure. */
  readonly randomBytes: (length: number) => Uint8Array;
}

/** The largest value in base64, plus the surrounding JSON. */
const maxBodyBytes = Math.ceil((limits.maxValueBytes * 4) / 3) + 4_096;
const bodyTooLarge = `the body must have at most ${maxBodyBytes} bytes, and a value at most ${limits.maxValueBytes}`;

/** Created once, because every request ends with it. No client receives it. */
const disconnected = new ProtocolError('UNAVAILABLE', 'the client disconnected', 'unknown');

/** The scope of one HTTP request, which is its own client of the request service. */
export class HttpContext extends RequestScope {
  readonly exchange: HttpExchange;
  readonly randomBytes: ApiHost['randomBytes'];
  /** The unsent output after the latest part of the response was encoded. */
  #outputBytes = 0;

  constructor({ member, randomBytes }: ApiHost, exchange: HttpExchange) {
    const { address, signal } = exchange;
    signal.throwIfAborted();
    const ended = (error: ProtocolError): void => {
      // No pool counts an unsent response any more, and only closing the connection frees it.
      const keptBytes = error.code === 'OVERLOADED' ? 0 : bounds.maxUnreservedBytes;
      if (this.#outputBytes > keptBytes && error.code !== 'UNAVAILABLE') exchange.destroy();
      this.end(error);
    };
    // In the replicated shares, all requests of one HTTP client count as one connection.
    const flow = { client: clientIdentity(address), connection: noConnection };
    // An event stream needs whole parts, but renders each one only when its client has read the previous one.
    super(new AsyncClient(member, { address, flow, transcodeEvents: () => {}, ended }));
    this.exchange = exchange;
    this.randomBytes = randomBytes;
    signal.addEventListener('abort', () => {
      this.client.close();
      this.end(disconnected);
    });
  }

  async authenticate(): Promise<void> {
    const applicant = { credentials: bearerCredentials(this.exchange), author: 'http', clusterId: null };
    return this.unlessEnded((done) => this.member.service.authenticate(this.client, applicant, done));
  }

  /** Reads the body once there is room for it, and parses it in the client's turn. */
  async parseBody<T>(parse: (body: Uint8Array) => T): Promise<T> {
    const { headersDistinct, signal } = this.exchange;
    signal.throwIfAborted();
    const bytes = Math.min(Number(headersDistinct['content-length']?.[0] ?? maxBodyBytes), maxBodyBytes);
    const upload = this.member.admission.pools.uploads.open(this.client.flow);
    signal.addEventListener('abort', () => upload.close());
    await this.unlessEnded((resolve) => void upload.acquire(bytes).then(resolve));
    const body = await readBody(this.exchange, bytes);
    const parsed = await this.inTurn(body.length, () => parse(body));
    // A request that waits for a lock must not keep other bodies waiting.
    if (body.length <= admissionLimits.smallBytes) upload.close();
    return parsed;
  }

  async joinSession(secret: Uint8Array): Promise<JoinedSession> {
    const { service } = this.member;
    return this.unlessEnded((resolve, reject) => void service.joinSession(this.client, secret).then(resolve, reject));
  }

  /** Fails the request shortly after `waitMs`, whatever it then waits for. A `waitMs` of 0 sets no limit. */
  limitTo(waitMs: number): void {
    if (waitMs === 0 || this.hasEnded) return;
    const cancel = this.member.timers.after(waitMs + bounds.httpWaitGraceMs, () => {
      this.end(new ProtocolError('DEADLINE_EXCEEDED', `the cluster did not respond within a waitMs of ${waitMs}`));
    });
    this.exchange.signal.addEventListener('abort', cancel);
  }

  /** Waits for `event`, but at most `waitMs`. */
  async waitFor(event: Promise<unknown>, waitMs: number): Promise<void> {
    let cancel: Cancel | undefined;
    const timeout = this.unlessEnded<void>((resolve) => (cancel = this.member.timers.after(waitMs, resolve)));
    await Promise.race([event, timeout]).finally(() => cancel?.());
  }

  json(status: number, body: unknown): HttpResponse {
    return { status, body: this.encode(`${JSON.stringify(body)}\n`) };
  }

  /** Encodes a part of the response, and counts it as unsent output. */
  encode(text: string): Buffer {
    const bytes = Buffer.from(text);
    this.client.output.add(bytes.length);
    this.#outputBytes = this.client.output.used;
    return bytes;
  }
}

/** Copies the chunks, because each takes a hundred bytes even if it holds one. */
async function readBody(exchange: HttpExchange, reservedBytes: number): Promise<Uint8Array> {
  let body = Buffer.alloc(0);
  let length = 0;
  for await (const chunk of exchange.readBody()) {
    if (length + chunk.length > maxBodyBytes) throw new ProtocolError('TOO_LARGE', bodyTooLarge);
    if (length + chunk.length > body.length)
      body = Buffer.concat([body], Math.min(2 * length + chunk.length, reservedBytes));
    length += chunk.copy(body, length);
  }
  return body.subarray(0, length);
}
