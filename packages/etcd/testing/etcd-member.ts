// One member with the etcd API in this process, and a gRPC client that reaches it without a socket.
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type OutgoingHttpHeaders } from 'node:http2';
import { Duplex } from 'node:stream';
import { after } from 'node:test';
import { startMembersInRealTime } from '@conclave/member/testing/cluster.ts';
import { SecureMembers } from '@conclave/member/testing/secure-members.ts';
import { until } from '@conclave/member/testing/until.ts';
import { EtcdApi } from '../src/etcd-api.ts';
import { frameMessage, MessageBuffer } from '../src/grpc-messages.ts';
import { type Method, methodsByGrpcPath } from '../src/methods.ts';

/** A request or response whose bytes are strings. A response lacks the fields that have their default value. */
// oxlint-disable-next-line no-explicit-any -- the tests check the shape of each response
export type Message = any;

const ignore = (): void => {};
const never = Number.POSITIVE_INFINITY;

interface EtcdMember {
  readonly api: EtcdApi;
  readonly cluster: SecureMembers;
  /** Opens another connection, whose calls all send `metadata`. */
  readonly dial: (metadata?: OutgoingHttpHeaders) => EtcdClient;
  readonly etcd: EtcdClient;
}

/** Starts a member that stops after the tests of the file. */
export async function startEtcd(access: 'open' | 'enforced' = 'open'): Promise<EtcdMember> {
  // Node's HTTP/2 takes many event loop turns for a large message, which would be minutes of virtual time.
  const cluster = await SecureMembers.start(1, { access }, startMembersInRealTime);
  const log = { info: ignore, warn: ignore, error: ignore };
  const api = new EtcdApi(cluster.member(), log, { pingIntervalMs: never, silenceMs: never });
  const sockets: Duplex[] = [];
  after(async () => {
    for (const socket of sockets) socket.destroy();
    await cluster.members.stop();
    await api.close();
  });
  const dial = (metadata: OutgoingHttpHeaders = {}): EtcdClient => {
    const [near, far] = socketPair();
    const flow = { client: 'test', connection: sockets.push(near) };
    const client = { address: '127.0.0.1', flow, isGeneral: false, serveHttp: ignore };
    api.serveGrpc(Object.assign(far, { bytesRead: 0 }), client);
    return new EtcdClient(connect('http://member', { createConnection: () => near }).on('error', ignore), metadata);
  };
  return { api, cluster, dial, etcd: dial() };
}

function socketPair(): [Duplex, Duplex] {
  const socketTo = (other: () => Duplex): Duplex =>
    new Duplex({
      read: ignore,
      write: (chunk: Buffer, _, done) =>
        void setImmediate(() => {
          other().push(Buffer.from(chunk));
          done();
        }),
      destroy(_, done) {
        this.emit('closing');
        other().destroy();
        done(null);
      },
    });
  const pair: [Duplex, Duplex] = [socketTo(() => pair[1]), socketTo(() => pair[0])];
  return pair;
}

export class EtcdClient {
  readonly session: ClientHttp2Session;
  readonly #metadata: OutgoingHttpHeaders;

  constructor(session: ClientHttp2Session, metadata: OutgoingHttpHeaders) {
    this.session = session;
    this.#metadata = metadata;
  }

  /** Starts a call with a name such as `Watch`, and sends its first requests. */
  start(name: string, requests: readonly Message[] = [], metadata: OutgoingHttpHeaders = {}): EtcdCall {
    const method = [...methodsByGrpcPath.values()].find(({ path }) => path.endsWith(`/${name}`))!;
    const headers = { ':method': 'POST', ':path': method.path, 'content-type': 'application/grpc' };
    const call = new EtcdCall(method, this.session.request({ ...headers, ...this.#metadata, ...metadata }));
    for (const request of requests) call.send(request);
    return call;
  }

  /** Resolves to the response. Rejects with the status as its message, such as `3 etcdserver: key not found`. */
  async call(name: string, request: Message = {}, metadata: OutgoingHttpHeaders = {}): Promise<Message> {
    const call = this.start(name, [request], metadata);
    call.stream.end();
    const status = await call.status;
    if (status !== 'OK') throw new Error(status);
    return call.responses[0];
  }

  async statusOf(name: string, request: Message): Promise<string> {
    return this.start(name, [request]).status;
  }

  /** Returns the revision of the write. */
  async put(key: string, value = 'v', options: Message = {}): Promise<number> {
    return (await this.call('Put', { key, value, ...options })).header.revision;
  }

  async get(key: string, options: Message = {}): Promise<Message[]> {
    return (await this.call('Range', { key, ...options })).kvs;
  }

  async grant(TTL = 600): Promise<number> {
    return (await this.call('LeaseGrant', { TTL })).ID;
  }
}

export class EtcdCall implements Disposable {
  readonly stream: ClientHttp2Stream;
  /** The responses that `next` has not returned. */
  readonly responses: Message[] = [];
  /** `OK`, a code and its message, or `reset` if the stream closed without a status. */
  readonly status: Promise<string>;
  readonly #method: Method;

  constructor(method: Method, stream: ClientHttp2Stream) {
    const messages = new MessageBuffer({ checkBytes: ignore }, { reserve: ignore });
    let status = 'reset';
    const onHeaders = ({ 'grpc-status': code, 'grpc-message': message = '' }: Record<string, string>): void => {
      if (code !== undefined) status = code === '0' ? 'OK' : `${code} ${decodeURIComponent(message)}`;
    };
    this.#method = method;
    this.stream = stream.on('error', ignore).on('response', onHeaders).on('trailers', onHeaders);
    stream.on('data', (chunk: Buffer) => {
      messages.push(chunk);
      for (let bytes = messages.shift(); bytes !== null; bytes = messages.shift())
        this.responses.push(
          mapLeaves(method.response.decode(bytes), (leaf) => (leaf instanceof Buffer ? leaf.toString() : leaf)),
        );
    });
    this.status = new Promise((resolve) => {
      for (const event of ['end', 'close']) stream.on(event, () => resolve(status));
    });
  }

  send(request: Message): void {
    const message = mapLeaves(request, (leaf) => (typeof leaf === 'string' ? Buffer.from(leaf) : leaf));
    this.stream.write(Buffer.concat(frameMessage([this.#method.request.encode(message)])));
  }

  async next(count: number): Promise<Message[]> {
    await until(() => this.responses.length >= count);
    return this.responses.splice(0, count);
  }

  [Symbol.dispose](): void {
    this.stream.destroy();
  }
}

function mapLeaves(value: unknown, replace: (leaf: unknown) => unknown): Message {
  if (Array.isArray(value)) return value.map((item) => mapLeaves(item, replace));
  if (typeof value !== 'object' || value === null || value instanceof Buffer) return replace(value);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mapLeaves(item, replace)]));
}

/** Selects the keys that start with `key`, which ends with a slash. */
export const prefix = (key: string): Message => ({ key, range_end: `${key.slice(0, -1)}0` });
