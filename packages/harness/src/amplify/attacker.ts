// One principal that repeats shapes, with the connections, sessions and locks that they need.
import { Agent, request as requestHttp } from 'node:http';
import { type ClientHttp2Session, connect as connectHttp2 } from 'node:http2';
import type { Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { type Identity, type LockKind, type Operation, wireLimits } from '@conclave/protocol';
import { type HttpRequest, toHeaderValue } from '../fuzz/http.ts';
import type { MeasuredMember, Principal } from './measured-member.ts';
import { NativeConnection } from './native-connection.ts';
import type { Request, Script, Shape } from './operations.ts';
import { heldName, newSession, type Session, ShapeValues } from './shape.ts';

const { maxSessionsPerConnection, sessionSecretBytes } = wireLimits;
/** Requests that are sent at once. */
const batchLengths = { native: 256, grpc: 64, http: 16, connection: 16 };
const maxBatchBytes = 2 ** 20;
/** Requests count as waiting by design, such as for a lock, after this much silence and a later write. */
const patienceMs = 30;
/** No protocol allows this at the start of a frame, chunk or header. */
const garbage = Buffer.alloc(64, 0xff);

/** Large sessions reach the share of memory before the limit on their number. */
const padding = { padding: 'a'.repeat(1_000) };

/** Stands in if the shape needs no session, or the member refuses one. */
const noSession = (): Session => newSession(1, Buffer.alloc(sessionSecretBytes));

/** One request of a shape, to learn its properties. */
export interface Sample {
  readonly values: ShapeValues;
  readonly transport: Request['transport'];
  readonly bytes: number;
  readonly batchLength: number;
  /** `null` if the shape is invalid or too large. */
  readonly description: string | null;
}

export function sample({ genes, operation }: Shape): Sample {
  const values = new ShapeValues(genes, { index: 0, session: noSession(), revision: 1 });
  const request = operation.generate(values);
  const { body, describe, transport } = request;
  const bytes = body.length + ('path' in request ? request.path.length + request.headers.join().length : 0);
  const batchLength = Math.min(batchLengths[transport], Math.floor(maxBatchBytes / bytes));
  return { values, transport, bytes, batchLength, description: batchLength === 0 ? null : describe() };
}

export class Attacker implements Disposable {
  readonly #member: MeasuredMember;
  readonly #token: string;
  /** All sockets, each with its weight. */
  readonly #sockets = new Map<Socket, number>();
  readonly #agent = Object.assign(new Agent({ keepAlive: true }), { createConnection: () => this.#connect() });
  #http2: ClientHttp2Session | null = null;
  #connection: NativeConnection | null = null;
  /** The connections from `takeShare`. If there are any, shapes take turns with their sessions and open no others. */
  #stock: NativeConnection[] = [];
  readonly #preparedFor = new WeakMap<Session, Shape>();
  #repetitions = 0;

  constructor(member: MeasuredMember, principal: Principal) {
    this.#member = member;
    this.#token = member.tokenOf(principal);
  }

  get connections(): number {
    return [...this.#sockets].reduce((sum, [{ destroyed }, weight]) => sum + (destroyed ? 0 : weight), 0);
  }

  get outputBytes(): number {
    return [...this.#sockets.keys()].reduce((sum, { bytesRead }) => sum + bytesRead, 0);
  }

  get stockedSessions(): number {
    return this.#stock.reduce((sum, { sessions }) => sum + sessions.length, 0);
  }

  /** Opens so many sessions at a time, until the member refuses one. */
  async takeShare(step: number = maxSessionsPerConnection): Promise<void> {
    while (await this.#stockUp(step));
  }

  /** Closes sessions until the member accepts a new one. A burst of requests can then try to pass all at once. */
  async dropBelowShare(step: number): Promise<void> {
    while (this.stockedSessions > 0 && !(await this.#stockUp(1))) {
      const connection = this.#stock.find(({ sessions }) => sessions.length > 0)!;
      const closed = connection.sessions.splice(0, step);
      await connection.perform(closed.map(({ id }) => ({ type: 'sessionClose', session: id, loss: null })));
    }
  }

  /** Returns whether the member has accepted all sessions. */
  async #stockUp(count: number): Promise<boolean> {
    const connection = await this.#connectionFor(count);
    if (!this.#stock.includes(connection)) this.#stock.push(connection);
    return (await connection.openSessions(count, padding)).length === count;
  }

  /** Returns how many requests were refused. Without `mayHold`, sessions acquire no lock for the shape. */
  async repeat(shape: Shape, count: number, mayHold = true): Promise<number> {
    const { batchLength, values } = sample(shape);
    let refused = 0;
    for (let left = count; left > 0; left -= batchLength) {
      const length = Math.min(left, batchLength);
      const needed = values.usesSession ? Math.ceil(length / values.habits.requestsPerSession) : 0;
      const [connection, sessions] = await this.#takeSessions(needed, length);
      await this.#prepare(connection, sessions, shape, mayHold ? values.habits.holds : null);
      const requests = Array.from({ length }, (_, i) => {
        const session = sessions[i % sessions.length] ?? noSession();
        const repetition = { index: this.#repetitions++, session, revision: this.#member.revision };
        return shape.operation.generate(new ShapeValues(shape.genes, repetition));
      });
      const responses = requests.map(async (request) => this.#send(connection, request));
      if (requests[0]?.transport === 'native') connection.send(requests.map(({ body }) => body));
      if (requests[0]?.transport === 'connection') await Promise.all(responses);
      refused += await this.#countRefusals(responses);
    }
    return refused;
  }

  async #takeSessions(count: number, requests: number): Promise<[NativeConnection, Session[]]> {
    this.#stock = this.#stock.filter(({ sessions }) => sessions.length > 0);
    const stocked = count > 0 ? this.#stock.shift() : undefined;
    if (stocked === undefined) {
      // The requests themselves may open sessions.
      const connection = await this.#connectionFor(count || requests);
      return [connection, await connection.openSessions(count)];
    }
    const sessions = stocked.sessions.splice(0, count);
    stocked.sessions.push(...sessions);
    this.#stock.push(stocked);
    return [stocked, sessions];
  }

  /** Acknowledges the responses to earlier shapes, and acquires the lock that this one asks for. */
  async #prepare(connection: NativeConnection, all: Session[], shape: Shape, kind: LockKind | null): Promise<void> {
    const sessions = all.filter((session) => this.#preparedFor.get(session) !== shape);
    for (const session of sessions) {
      this.#preparedFor.set(session, shape);
      session.acknowledgedBelow = session.sequence + 1;
    }
    if (kind === null) return;
    const options = {
      priority: 0,
      wait: false,
      value: kind === 'lock' ? null : Buffer.of(),
      lockDelayMs: 0,
      heldLocks: [],
    };
    const acquires = sessions.map((session): Operation => {
      const name = { kind, name: Buffer.from(heldName(session)) };
      return { type: 'lockAcquire', claims: [{ mode: 'exclusive', name }], ...options };
    });
    const identities = sessions.map((session): Identity => {
      const { acknowledgedBelow, id } = session;
      return { by: 'session', session: id, sequence: ++session.sequence, acknowledgedBelow, epoch: 0 };
    });
    for (const [i, result] of (await connection.perform(acquires, identities)).entries()) {
      const session = sessions[i]!;
      if (result !== null && 'fence' in result) session.hold = { sequence: session.sequence, fence: result.fence ?? 1 };
    }
  }

  /** Resolves to whether the member has accepted the request. A native one is sent later, with its batch. */
  async #send(connection: NativeConnection, request: Request): Promise<boolean> {
    if (request.transport === 'connection') return this.#play(request.script);
    if (request.transport !== 'native')
      return request.transport === 'http' ? this.#sendHttp(request) : this.#sendGrpc(request);
    if (request.id === null) return true;
    const response = await connection.responseTo(request.id);
    return response !== null && !('error' in response);
  }

  /** Resolves to whether the member has left the connection open. */
  async #play({ ending, isTls, reads, render, weight }: Script): Promise<boolean> {
    const tcp = this.#connect(weight);
    const socket = isTls ? connectTls({ socket: tcp, rejectUnauthorized: false }).on('error', () => {}) : tcp;
    socket.resume();
    const closed = new Promise((resolve) => socket.once('close', resolve));
    const responded = async () => Promise.race([closed, new Promise((resolve) => socket.once('data', resolve))]);
    for (const [index, bytes] of render(this.#token).entries()) {
      if (index > 0) await responded();
      socket.write(bytes);
    }
    if (!reads) socket.pause();
    // On a busy machine, only a later request shows that the member has had time to respond.
    for (let before = -1; before < socket.bytesRead && !socket.destroyed;) {
      before = socket.bytesRead;
      await delay(patienceMs);
      await this.#member.sync();
    }
    const isOpen = !socket.destroyed;
    if (ending === 'ends') socket.end();
    else if (ending === 'garbles') socket.write(garbage);
    else if (ending === 'resets' && isOpen) tcp.resetAndDestroy();
    return isOpen;
  }

  async #sendHttp(request: HttpRequest): Promise<boolean> {
    const { body, method, path } = request;
    const options = { agent: this.#agent, host: '127.0.0.1', method, path, headers: this.#headersOf(request) };
    return new Promise((resolve) => {
      const outgoing = requestHttp(options).on('error', () => resolve(false));
      outgoing.end(body).on('response', (response) => {
        const settle = (): void => resolve(response.statusCode === 200);
        response.on('error', settle).on('data', settle).on('close', settle);
      });
    });
  }

  async #sendGrpc(request: HttpRequest): Promise<boolean> {
    if (this.#http2 === null || this.#http2.closed || this.#http2.destroyed) {
      const options = { createConnection: () => this.#connect(), maxSessionMemory: 1_000 };
      this.#http2 = connectHttp2('http://127.0.0.1', options).on('error', () => {});
    }
    const stream = this.#http2.request({
      ':method': request.method,
      ':path': request.path,
      ...this.#headersOf(request),
    });
    return new Promise((resolve) => {
      stream.on('error', () => {}).on('data', () => resolve(true));
      stream.on('close', () => resolve(false)).end(request.body);
    });
  }

  #headersOf({ headers }: HttpRequest): Record<string, string> {
    const fields = headers.map(([name, value]) => [name, toHeaderValue(value)] as const);
    return { ...Object.fromEntries(fields), authorization: `Bearer ${this.#token}` };
  }

  async #countRefusals(responses: readonly Promise<boolean>[]): Promise<number> {
    let [settled, refused] = [0, 0];
    const all = Promise.all(
      responses.map(async (response) => {
        if (!(await response)) refused++;
        settled++;
      }),
    );
    for (let before = -1; before < settled && settled < responses.length;) {
      before = settled;
      await Promise.race([all, delay(patienceMs)]);
      // On a busy machine, the member may not have run at all.
      if (settled === before) await this.#member.sync();
    }
    return refused;
  }

  /** Returns a connection with room for so many sessions. */
  async #connectionFor(sessions: number): Promise<NativeConnection> {
    if (this.#connection?.isOpen !== true || this.#connection.opened + sessions > maxSessionsPerConnection)
      this.#connection = await NativeConnection.open(() => this.#connect(), this.#token);
    return this.#connection;
  }

  #connect(weight = 1): Socket {
    const socket = this.#member.connect();
    this.#sockets.set(socket, weight);
    return socket;
  }

  [Symbol.dispose](): void {
    this.#http2?.destroy();
    for (const socket of this.#sockets.keys()) socket.destroy();
  }
}
