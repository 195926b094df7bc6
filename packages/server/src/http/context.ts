import type { IncomingMessage, ServerResponse } from 'node:http';
import {
  admissionLimits,
  type Call,
  clientIdentity,
  type JoinedSession,
  type Member,
  type Notice,
  type Reply,
  type ServiceClient,
} from '@conclave/member';
import {
  type ClientOperation,
  type Consistency,
  encodeOperation,
  fromErrorBody,
  limits,
  type Mutate,
  noConnection,
  ProtocolError,
  type Result,
} from '@conclave/protocol';
import { keepOpen } from '../net/http-stream.ts';
import { bearerCredentials } from './bearer.ts';
import { renderChanges } from './changes.ts';

export interface HttpResponse {
  readonly status: number;
  /** Encoded JSON. */
  readonly body: Buffer;
}

export type WatchNotice = Extract<Notice, { readonly type: `watch${string}` }>;

/** The largest value in base64, plus the surrounding JSON. */
const maxBodyBytes = Math.ceil((limits.maxValueBytes * 4) / 3) + 4_096;

/** Runs in the client's turn, because a large result takes milliseconds. It may throw `ProtocolError`. */
type Render<Type, T> = (result: Extract<Result, { type: Type }>) => T;

/**
 * Adapts one HTTP request to the member's request service. Its handler awaits one method at a time. All of them reject
 * with `ProtocolError`, at the latest when the service ends the client or the client disconnects.
 */
export class HttpContext {
  readonly response: ServerResponse;
  /** Notices that were not streamed yet. The credit of the watch bounds them. */
  readonly notices: WatchNotice[] = [];
  readonly #member: Member;
  readonly #client: ServiceClient;
  readonly #request: IncomingMessage;
  readonly #signal: AbortSignal;
  #noticeBytes = 0;
  #endedBy: ProtocolError | null = null;
  #rejectPending: (error: ProtocolError) => void = () => {};
  #check: () => void = () => {};
  #isWriting = false;
  #hasResponse = false;

  /** Authenticates the request. `signal` must abort when the response has been sent or the client has left. */
  static async open(
    member: Member,
    request: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<HttpContext> {
    signal.throwIfAborted();
    const applicant = { credentials: bearerCredentials(request), author: 'http', clusterId: null };
    const http = new HttpContext(member, request, response, signal);
    await http.#unlessEnded<void>((done) => member.service.authenticate(http.#client, applicant, done));
    return http;
  }

  private constructor(member: Member, request: IncomingMessage, response: ServerResponse, signal: AbortSignal) {
    const { socket } = request;
    const address = socket.remoteAddress;
    this.response = response;
    this.#member = member;
    this.#request = request;
    this.#signal = signal;
    this.#client = member.service.open({
      address,
      // In the replicated shares, all requests of one HTTP client count as one connection.
      flow: { client: clientIdentity(address), connection: noConnection },
      transcodeEvents: renderChanges,
      notify: (notice) => (notice.type.startsWith('watch') ? this.#receive(notice as WatchNotice) : undefined),
      ended: (error) => {
        // The output pool has evicted this client. Only closing the connection frees the unsent response.
        if (this.#hasResponse && error.code === 'OVERLOADED') socket.destroy();
        // A write that is already in the log can still take effect, as when its token expires meanwhile.
        this.#end(this.#isWriting ? new ProtocolError(error.code, error.message, 'unknown') : error);
      },
    });
    signal.addEventListener('abort', () => {
      this.#client.close();
      this.#end(new ProtocolError('UNAVAILABLE', 'the client disconnected'));
    });
  }

  get hasLeader(): boolean {
    return this.#member.service.cluster.leaderId !== null;
  }

  /** Reads the body once there is room for it, and parses it in the client's turn. */
  async parseBody<T>(parse: (body: Uint8Array) => T): Promise<T> {
    this.#signal.throwIfAborted();
    const bytes = Math.min(Number(this.#request.headers['content-length'] ?? maxBodyBytes), maxBodyBytes);
    const upload = this.#member.admission.pools.uploads.open(this.#client.flow);
    this.#signal.addEventListener('abort', () => upload.close());
    await this.#await(upload.acquire(bytes));
    const body = await readBody(this.#request, bytes);
    const parsed = await this.#inTurn(body.length, () => parse(body));
    // A request that waits for a lock must not keep other bodies waiting.
    if (body.length <= admissionLimits.smallBytes) upload.close();
    return parsed;
  }

  /** Must be called before a request waits or streams. */
  keepOpen(): void {
    keepOpen(this.#request);
  }

  async joinSession(secret: Uint8Array): Promise<JoinedSession> {
    return this.#await(this.#member.service.joinSession(this.#client, secret));
  }

  async query<Query extends ClientOperation, T>(
    query: Query,
    consistency: Consistency,
    render: Render<Query['type'], T>,
  ): Promise<T> {
    const operation = encodeOperation(query);
    const call = { type: 'query', id: 1, deadlineMs: null, consistency, minRevision: 0, operation } as const;
    return this.call(call, 'result', ({ result }) => render(result as Parameters<typeof render>[0]));
  }

  /** Waits until this member has applied all acknowledged writes, and returns its revision. */
  async catchUp(): Promise<number> {
    return this.query({ type: 'txn', compares: [], then: [], else: [] }, 'linearizable', ({ revision }) => revision);
  }

  async mutate<Mutation extends ClientOperation, T>(
    mutation: Mutation,
    { identity, reason }: Pick<Mutate, 'identity' | 'reason'>,
    render: Render<Mutation['type'], T>,
  ): Promise<T> {
    const operation = encodeOperation(mutation);
    this.#isWriting ||= !this.#client.isClosed;
    const call = { type: 'mutate', id: 1, deadlineMs: null, identity, reason, operation } as const;
    return this.call(call, 'result', ({ result }) => render(result as Parameters<typeof render>[0]));
  }

  async call<Type extends Reply['type'], T>(
    call: Call,
    type: Type,
    render: (reply: Extract<Reply, { type: Type }>) => T,
  ): Promise<T> {
    return this.#unlessEnded((resolve, reject) => {
      const respond = (reply: Reply): void => {
        if (reply.type === 'error') reject(fromErrorBody(reply.error));
        else if (reply.type === type) resolve(render(reply as Parameters<typeof render>[0]));
      };
      const bytes = 'operation' in call ? call.operation.length : 0;
      this.#member.service.submit(this.#client, call, { bytes, respond });
    });
  }

  /** Submits a call that controls a watch. It has no reply. */
  control(call: Exclude<Call, { readonly id: number }>): void {
    this.#member.service.submit(this.#client, call, { bytes: 0, respond: () => {} });
  }

  /** Resolves once `isDone` returns true, or after `waitMs`. Each notice and each call of `wake` triggers a check. */
  async waitUntil(isDone: () => boolean, waitMs: number | null): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await this.#unlessEnded<void>((resolve) => {
      if (waitMs !== null) timer = setTimeout(resolve, waitMs);
      this.#check = () => (isDone() ? resolve() : undefined);
      this.#check();
    }).finally(() => clearTimeout(timer));
  }

  readonly wake = (): void => this.#check();

  /**
   * Waits for notices, renders all of them in the client's turn, and writes the text to the response. Resolves to their
   * size once the connection has taken it.
   */
  async stream(render: (notices: readonly WatchNotice[]) => string): Promise<number> {
    await this.waitUntil(() => this.notices.length > 0, null);
    const [notices, bytes] = [this.notices.splice(0), this.#noticeBytes];
    this.#noticeBytes = 0;
    const chunk = await this.#inTurn(bytes, () => this.#encode(render(notices)));
    if (chunk.length > 0) await this.#unlessEnded((done) => this.response.write(chunk, done));
    this.#client.output.add(-bytes - chunk.length);
    return bytes;
  }

  json(status: number, body: unknown): HttpResponse {
    return { status, body: this.#encode(`${JSON.stringify(body)}\n`) };
  }

  /** The bytes count as unsent output. */
  #encode(text: string): Buffer {
    const bytes = Buffer.from(text);
    this.#hasResponse = true;
    this.#client.output.add(bytes.length);
    return bytes;
  }

  #receive(notice: WatchNotice): void {
    const bytes = 'bytes' in notice ? notice.bytes.length : 'entries' in notice ? notice.entries.length : 0;
    this.notices.push(notice);
    this.#noticeBytes += bytes;
    this.#client.output.add(bytes);
    this.wake();
  }

  #end(error: ProtocolError): void {
    this.#endedBy ??= error;
    this.#rejectPending(error);
  }

  /** Drops the work if the client ends first, because no pool counts the body or the events that it refers to. */
  async #inTurn<T>(bytes: number, work: () => T): Promise<T> {
    let wanted: typeof work | null = work;
    const turn = this.#member.admission.scheduler.inTurn(this.#client.flow, bytes, () => wanted?.() as T);
    return this.#await(turn).finally(() => (wanted = null));
  }

  async #await<T>(work: Promise<T>): Promise<T> {
    work.catch(() => {});
    return this.#unlessEnded((resolve, reject) => void work.then(resolve, reject));
  }

  /** `Promise.race` with one promise for the end of the client would retain every step of a long stream. */
  async #unlessEnded<T>(start: (resolve: (value: T) => void, reject: (error: Error) => void) => void): Promise<T> {
    if (this.#endedBy !== null) throw this.#endedBy;
    return new Promise((resolve, reject) => {
      this.#rejectPending = reject;
      start(resolve, reject);
    });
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
