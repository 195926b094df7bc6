// A gRPC client that sends exactly the bytes that a test gives it.
import { once } from 'node:events';
import type { SecureClientSessionOptions } from 'node:http2';
import { type ClientHttp2Session, type ClientHttp2Stream, connect, type OutgoingHttpHeaders } from 'node:http2';
import { grpcMessage } from '@conclave/harness/attacks/grpc-frames';
import { until } from '@conclave/member/testing/until.ts';

const prefixBytes = 5;

export const paths = {
  range: '/etcdserverpb.KV/Range',
  put: '/etcdserverpb.KV/Put',
  txn: '/etcdserverpb.KV/Txn',
  watch: '/etcdserverpb.Watch/Watch',
  keepAlive: '/etcdserverpb.Lease/LeaseKeepAlive',
  authenticate: '/etcdserverpb.Auth/Authenticate',
  authStatus: '/etcdserverpb.Auth/AuthStatus',
  lock: '/v3lockpb.Lock/Lock',
  observe: '/v3electionpb.Election/Observe',
} as const;

export class GrpcCall {
  readonly stream: ClientHttp2Stream;
  /** `OK`, a code and its message, or `reset` if the stream closed without a status. */
  readonly status: Promise<string>;
  /** The same, or `null` while the call is open. */
  outcome: string | null = null;
  readonly #chunks: Buffer[] = [];

  constructor(stream: ClientHttp2Stream) {
    this.stream = stream.on('error', () => {}).on('data', (chunk: Buffer) => this.#chunks.push(chunk));
    this.status = new Promise<string>((resolve) => {
      const onHeaders = ({ 'grpc-status': code, 'grpc-message': message }: Record<string, string>): void => {
        if (code !== undefined) resolve(code === '0' ? 'OK' : `${code} ${decodeURIComponent(message ?? '')}`);
      };
      stream.on('response', onHeaders).on('trailers', onHeaders);
      stream.on('close', () => resolve('reset'));
    }).then((status) => (this.outcome = status));
  }

  /** All responses so far, with their prefixes. */
  get received(): Buffer {
    return Buffer.concat(this.#chunks);
  }

  /** Each response so far, without the header that all of etcd's responses start with. */
  get bodies(): Buffer[] {
    const bodies: Buffer[] = [];
    for (let rest = this.received; rest.length >= prefixBytes;) {
      const end = prefixBytes + rest.readUInt32BE(1);
      if (rest.length < end) break;
      const message = rest.subarray(prefixBytes, end);
      bodies.push(message.subarray(2 + message[1]!));
      rest = rest.subarray(end);
    }
    return bodies;
  }

  /** Sends the last request. */
  end(message: Buffer): this {
    this.stream.end(grpcMessage(message));
    return this;
  }

  send(message: Buffer): this {
    this.stream.write(grpcMessage(message));
    return this;
  }

  /** Resolves when the first response begins to arrive. */
  async responded(): Promise<this> {
    await until(() => this.#chunks.length > 0 || this.outcome !== null);
    return this;
  }
}

export class GrpcClient implements Disposable {
  readonly session: ClientHttp2Session;
  readonly #metadata: OutgoingHttpHeaders;

  /** `endpoint` is a client URL. Every call gets `metadata`. */
  constructor(endpoint: string, options: SecureClientSessionOptions = {}, metadata: OutgoingHttpHeaders = {}) {
    this.session = connect(endpoint.replace(/^ws/, 'http'), { maxSessionMemory: 1_024, ...options });
    this.session.on('error', () => {});
    this.#metadata = metadata;
  }

  start(path: string, metadata: OutgoingHttpHeaders = {}): GrpcCall {
    const headers = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc' };
    return new GrpcCall(this.session.request({ ...headers, ...this.#metadata, ...metadata }, { endStream: false }));
  }

  /** Sends one request, and returns the status. */
  async call(path: string, message: Buffer, metadata: OutgoingHttpHeaders = {}): Promise<string> {
    return this.start(path, metadata).end(message).status;
  }

  /** Resolves when the member has parsed everything that was written before. */
  async ping(): Promise<void> {
    if (this.session.connecting) await once(this.session, 'connect');
    // A ping overtakes the frames that are queued with it, so the second one confirms those.
    for (let i = 0; i < 2; i++) await new Promise((resolve) => this.session.ping(resolve));
  }

  [Symbol.dispose](): void {
    this.session.destroy();
  }
}
