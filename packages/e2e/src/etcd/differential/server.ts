// One side of the differential test. etcd and Conclave must agree on the portable form of requests and responses:
//
// - Bytes are Latin-1 strings, and 64-bit integers are numbers.
// - Every scenario starts with no keys at revision `firstRevision`, and older revisions are compacted.
// - Lease N is the Nth lease that the scenario was granted. Any other ID is sent as it is, and belongs to no lease.
import { Etcd3 } from 'etcd3';
import { WatchRecorder } from './watches.ts';

export const firstRevision = 2;

export type Message = Readonly<Record<string, unknown>>;

const bytesFields = new Set(['key', 'range_end', 'value']);
const leaseFields = new Set(['lease', 'ID']);
/** Only their presence is compared. */
const identityFields = new Set(['cluster_id', 'member_id', 'raft_term']);

/** Turns off the retries and the circuit breaker of `etcd3`, so that each request is sent exactly once. */
const once = { execute: async (send: () => unknown) => send() } as never;
const faultHandling = { global: once, host: () => once };

export class Server implements Disposable {
  readonly url: string;
  readonly client: Etcd3;
  /** The IDs of the leases that the current scenario was granted. */
  readonly leases: string[] = [];
  #watches: WatchRecorder | null = null;
  #revisionOffset = 0;

  constructor(url: string, token?: string) {
    const auth = token === undefined ? {} : { auth: { username: 'test', password: token } };
    this.url = url;
    this.client = new Etcd3({
      hosts: url,
      ...auth,
      faultHandling,
      grpcOptions: { 'grpc.max_receive_message_length': -1 },
    });
  }

  /** The watch stream of the current scenario. */
  get watches(): WatchRecorder {
    return (this.#watches ??= new WatchRecorder(this.url));
  }

  /** Prepares the server for the next scenario. */
  async reset(): Promise<void> {
    const { kv, leaseClient } = this.client;
    const zero = Buffer.of(0);
    this.#watches?.[Symbol.dispose]();
    this.#watches = null;
    await Promise.allSettled(this.leases.splice(0).map(async (ID) => leaseClient.leaseRevoke({ ID })));
    await kv.put({ key: Buffer.from('reset') });
    const { header } = await kv.deleteRange({ key: zero, range_end: zero });
    await kv.compact({ revision: header.revision });
    this.#revisionOffset = Number(header.revision) - firstRevision;
  }

  /** Converts a portable request for `etcd3`. */
  toWire(request: Message): never {
    return mapFields(request, (field, value) => {
      if (bytesFields.has(field)) return Buffer.from(value as string, 'latin1');
      if (typeof value !== 'number') return value;
      if (leaseFields.has(field)) return this.leases[value - 1] ?? value;
      return field.endsWith('revision') && value > 0 ? value + this.#revisionOffset : value;
    }) as never;
  }

  /** Converts a response of `etcd3` to the portable form. */
  fromWire(response: object): Message {
    return mapFields(response, (field, value) => {
      if (Buffer.isBuffer(value)) return value.toString('latin1');
      if (typeof value !== 'string' || !/^-?\d+$/.test(value)) return value;
      if (identityFields.has(field)) return value !== '0';
      if (leaseFields.has(field) && this.leases.includes(value)) return this.leases.indexOf(value) + 1;
      return Number(value) - (field.endsWith('revision') && value !== '0' ? this.#revisionOffset : 0);
    }) as Message;
  }

  [Symbol.dispose](): void {
    this.#watches?.[Symbol.dispose]();
    this.client.close();
  }
}

/** Replaces each scalar in a message. `field` is the name of the nearest field. */
function mapFields(value: unknown, replace: (field: string, value: unknown) => unknown, field = ''): unknown {
  if (Array.isArray(value)) return value.map((item) => mapFields(item, replace, field));
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return replace(field, value);
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mapFields(item, replace, name)]));
}
