// Reads the keys and leases of an etcd cluster, for `conclave import-etcd`. It makes only unary gRPC calls.
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { rpc } from './schema/codec.ts';
import { type Code, codes, StatusError } from './status.ts';

export interface EtcdReaderOptions {
  readonly url: string;
  /** The contents of PEM files. */
  readonly tls: { readonly ca?: string; readonly cert?: string; readonly key?: string };
  readonly user: { readonly name: string; readonly password: string } | null;
  /** Time limit for each call. */
  readonly timeoutMs: number;
}

/** The 64-bit integers are decimal strings, because etcd's lease IDs do not fit into a number. */
export interface EtcdEntry {
  readonly key: Buffer;
  readonly value: Buffer;
  readonly mod_revision: string;
  /** `'0'` if the key has no lease. */
  readonly lease: string;
}

export interface EtcdSnapshot {
  readonly revision: number;
  readonly count: number;
  /** The entries in key order. They are read in pages, and can be iterated once. */
  readonly entries: AsyncIterableIterator<EtcdEntry>;
}

interface RangeResponse {
  readonly header: { readonly revision: string };
  readonly kvs: readonly EtcdEntry[];
  readonly more: boolean;
  readonly count: string;
}

/** etcd limits a page only by its keys, so their number follows the size of the previous page. */
const pages = { firstKeys: 16, maxKeys: 1_000, targetBytes: 8_388_608 } as const;
const prefixBytes = 5;

export class EtcdReader implements Disposable {
  readonly #options: EtcdReaderOptions;
  readonly #session: ClientHttp2Session;
  #token: string | undefined;

  constructor(options: EtcdReaderOptions) {
    this.#options = options;
    // The calls report a failed connection.
    this.#session = connect(options.url, options.tls).on('error', () => {});
  }

  /** Returns the keys that start with `prefix`, as of the current revision. */
  async snapshot(prefix: string): Promise<EtcdSnapshot> {
    const key = Buffer.from(prefix === '' ? '\0' : prefix);
    const range = { key, range_end: Buffer.from(key) };
    // No byte of UTF-8 is 0xff.
    if (prefix !== '') range.range_end[key.length - 1]! += 1;
    const { count, header } = await this.#call<RangeResponse>('KV/Range', { ...range, count_only: true });
    return { revision: Number(header.revision), count: Number(count), entries: this.#read(range, header.revision) };
  }

  /** Returns the whole seconds that a lease has left, or `null` if it has ended. */
  async secondsLeft(lease: string): Promise<number | null> {
    const seconds = Number((await this.#call<{ TTL: string }>('Lease/LeaseTimeToLive', { ID: lease })).TTL);
    return seconds < 0 ? null : seconds;
  }

  [Symbol.dispose](): void {
    this.#session.destroy();
  }

  async *#read(range: { key: Buffer; range_end: Buffer }, revision: string): AsyncGenerator<EtcdEntry> {
    let { key } = range;
    for (let limit: number = pages.firstKeys; ;) {
      const { kvs, more } = await this.#call<RangeResponse>('KV/Range', { ...range, key, revision, limit });
      yield* kvs;
      if (!more) return;
      key = Buffer.concat([kvs.at(-1)!.key, Buffer.of(0)]);
      const bytes = kvs.reduce((sum, entry) => sum + entry.key.length + entry.value.length, 0);
      limit = Math.min(Math.ceil((limit * pages.targetBytes) / bytes), 2 * limit, pages.maxKeys);
    }
  }

  async #call<Response>(name: string, request: object): Promise<Response> {
    const { user } = this.#options;
    if (user === null) return this.#send(name, request);
    const signIn = async (): Promise<string> => (await this.#send<{ token: string }>('Auth/Authenticate', user)).token;
    this.#token ??= await signIn();
    try {
      return await this.#send(name, request, this.#token);
    } catch (error) {
      if (!(error instanceof StatusError) || error.code !== codes.unauthenticated) throw error;
      // A long import outlives its token.
      this.#token = await signIn();
      return this.#send(name, request, this.#token);
    }
  }

  async #send<Response>(name: string, request: object, token?: string): Promise<Response> {
    const path = `/etcdserverpb.${name}`;
    const types = rpc(path);
    const message = types.request.encode(request);
    const prefix = Buffer.alloc(prefixBytes);
    prefix.writeUInt32BE(message.length, 1);
    const { body, headers } = await this.#post(path, Buffer.concat([prefix, message]), token);
    const { 'grpc-status': code, 'grpc-message': text = '' } = headers;
    if (code === undefined) throw new Error(`${this.#options.url} closed the call without a gRPC status`);
    if (code !== '0') throw new StatusError(Number(code) as Code, decodeURIComponent(String(text)));
    const { definition } = types.response;
    return definition.toObject(definition.decode(body.subarray(prefixBytes)), {
      longs: String,
      defaults: true,
    }) as never;
  }

  /** Returns the body, and the headers together with the trailers. */
  async #post(path: string, body: Buffer, token?: string): Promise<{ body: Buffer; headers: IncomingHttpHeaders }> {
    const { timeoutMs, url } = this.#options;
    const signal = AbortSignal.timeout(timeoutMs);
    const headers: IncomingHttpHeaders = {};
    try {
      const request = { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers', token };
      const stream = this.#session.request(request, { signal }).end(body);
      for (const event of ['response', 'trailers']) stream.on(event, (received) => Object.assign(headers, received));
      return { body: await buffer(stream), headers };
    } catch (cause) {
      const problem = signal.aborted ? `no response within ${timeoutMs} ms` : (cause as Error).message;
      throw new Error(`cannot read from etcd at ${url}: ${problem}`, { cause });
    }
  }
}
