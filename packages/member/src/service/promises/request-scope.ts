import {
  type ClientOperation,
  type Consistency,
  encodeOperation,
  fromErrorBody,
  type KeyRange,
  type KeyValue,
  limits,
  type Mutate,
  ProtocolError,
  type Result,
  type Revision,
  type WatchCreate,
} from '@conclave/protocol';
import { admissionLimits } from '../../admission/limits.ts';
import type { Call, CallOf, QueryCall, Reply, ResultReply } from '../calls.ts';
import type { ServiceClient } from '../service-client.ts';
import type { AsyncClient, ServingMember, WatchNotice } from './async-client.ts';

type ResultOf<Operation extends ClientOperation> = Extract<Result, { readonly type: Operation['type'] }>;

/**
 * Converts a result in the client's turn. It must count a large return value as the client's `output`, and must not
 * keep the values of entries, which may be views of the cache.
 */
type Render<Operation extends ClientOperation, T> = (result: ResultOf<Operation>) => T;

interface ReplyTypes {
  readonly keepalive: 'keepaliveResponse';
  readonly leaseTimes: 'leaseTimesResponse';
  readonly mutate: 'result';
  readonly query: 'result';
  readonly sessionOpen: 'result';
  readonly statusRequest: 'status';
}

type ControlType = Exclude<keyof ReplyTypes, 'mutate' | 'query'>;
type FieldsOf<Type extends keyof ReplyTypes> = Omit<CallOf<Type>, 'id' | 'type'>;
type ReplyTo<Type extends keyof ReplyTypes> = Extract<Reply, { readonly type: ReplyTypes[Type] }>;

const anonymous = { identity: { by: 'none' }, reason: null } as const;
const watchDefaults = { keysOnly: false, previous: false, events: 'all', progressMs: null } as const;

export type WatchOptions = Pick<WatchCreate, 'creditBytes' | 'from' | 'selectors'> &
  Partial<Pick<WatchCreate, keyof typeof watchDefaults | 'onCompaction'>>;

export interface ScopedWatch {
  /** Allows the member to send this many more bytes of events. */
  grant(bytes: number): void;
  /** Ends the watch. No notice follows. */
  cancel(): void;
}

/**
 * The request service as promises, for the handler of one HTTP request or etcd call. A request rejects with
 * `ProtocolError` if the member refuses it, and as soon as the scope has ended.
 */
export class RequestScope {
  readonly client: ServiceClient;
  readonly member: ServingMember;
  /** Writes that have taken effect or still can. */
  protected writes = 0;
  readonly #shared: AsyncClient;
  /** Rejects each promise whose work is unfinished. The work can outlast the scope. */
  readonly #pending = new Set<(error: unknown) => void>();
  #watches: Set<number> | null = null;
  #endedBy: ProtocolError | null = null;
  /** Bytes of the client's `output` that large results hold, and the tasks that wait to work on them. */
  #resultBytes = 0;
  #waitingTasks = 0;

  constructor(shared: AsyncClient) {
    this.client = shared.client;
    this.member = shared.member;
    this.#shared = shared;
  }

  get hasEnded(): boolean {
    return this.#endedBy !== null;
  }

  /** True once a write was sent and not refused. A failure must then report an unknown outcome (promise P4). */
  get mayHaveWritten(): boolean {
    return this.writes > 0;
  }

  /** True while the member holds a request or a task of this scope, even after the scope has ended. */
  get isPending(): boolean {
    return this.#pending.size > 0 && !this.client.isClosed;
  }

  async query<Query extends ClientOperation, T = ResultOf<Query>>(
    query: Query,
    { consistency, first }: Pick<QueryCall, 'consistency' | 'first'>,
    render?: Render<Query, T>,
  ): Promise<NoInfer<T>> {
    const deadlineMs = this.timeoutMs(consistency);
    const fields = { consistency, first, minRevision: 0, deadlineMs, operation: encode(query) };
    return this.#request('query', fields, (reply) => this.#accept(reply, render), render !== undefined);
  }

  /** Sends a write once. Only an `identity` makes it safe for the client to send it again. */
  async mutate<Mutation extends ClientOperation, T = ResultOf<Mutation>>(
    mutation: Mutation,
    { identity, reason }: Pick<Mutate, 'identity' | 'reason'> = anonymous,
    render?: Render<Mutation, T>,
  ): Promise<NoInfer<T>> {
    const fields = {
      identity,
      reason,
      deadlineMs: this.timeoutMs('linearizable'),
      operation: encode(mutation),
      emergency: null,
    };
    return this.#request('mutate', fields, (reply) => this.#accept(reply, render));
  }

  /** Sends a call that has no operation. */
  control<Type extends ControlType>(type: Type, fields: FieldsOf<Type>): Promise<ReplyTo<Type>> {
    return this.#request(type, fields, (reply) => reply);
  }

  /** Returns this member's revision. With `linearizable`, it includes all acknowledged writes. */
  async revision(consistency: Consistency): Promise<Revision> {
    return (await this.query({ type: 'txn', compares: [], then: [], else: [] }, { consistency })).revision;
  }

  #request<Type extends keyof ReplyTypes, T>(
    type: Type,
    fields: FieldsOf<Type>,
    accept: (reply: ReplyTo<Type>) => T,
    borrowsReply = false,
  ): Promise<T> {
    const isWrite = type === 'mutate' || type === 'sessionOpen';
    return this.unlessEnded((resolve, reject) => {
      if (isWrite) this.writes++;
      const respond = (reply: Reply): void => {
        // If `accept` throws, the service calls this function again with that error.
        if (reply.type !== 'error') return resolve(accept(reply as ReplyTo<Type>));
        if (isWrite && reply.error.outcome === 'not-applied') this.writes--;
        reject(fromErrorBody(reply.error));
      };
      this.#shared.submit({ ...fields, type, id: this.#shared.nextId() } as Call, respond, borrowsReply);
    });
  }

  #accept<T>({ result }: ResultReply, render: ((result: never) => T) | undefined): T {
    if (render !== undefined) return render(result as never);
    this.holdResult(sizeOfResult(result));
    return result as T;
  }

  /**
   * Counts a large result as output until its handler has run, along with the task that it starts. Otherwise the member
   * would see room for the results of all waiting reads, and produce them before it sends one.
   */
  holdResult(bytes: number): void {
    if (bytes <= admissionLimits.smallBytes) return;
    this.client.output.add(bytes);
    this.#resultBytes += bytes;
    this.member.timers.soon(() => this.#releaseResults());
  }

  #releaseResults(): void {
    if (this.#waitingTasks > 0) return;
    this.client.output.add(-this.#resultBytes);
    this.#resultBytes = 0;
  }

  /** Runs work that may take milliseconds in the client's turn, and charges the client for it. */
  inTurn<T>(bytes: number, work: () => T): Promise<T> {
    // No pool counts the data that `work` refers to after the scope has ended, so the queued task must let go of it.
    let wanted: typeof work | null = work;
    const step = (): T => (this.hasEnded ? undefined : wanted?.()) as T;
    this.#waitingTasks++;
    return this.unlessEnded<T>((resolve, reject) => {
      this.member.admission.scheduler.inTurn(this.client.flow, bytes, step).then(resolve, reject);
    }).finally(() => {
      wanted = null;
      this.#waitingTasks--;
      this.#releaseResults();
    });
  }

  /**
   * Creates a watch that ends with the scope. `onNotice` receives its notices, possibly within this call.
   *
   * @throws ProtocolError if the client has too many watches.
   */
  watch(options: WatchOptions, onNotice: (notice: WatchNotice) => void): ScopedWatch {
    if (this.#endedBy !== null) throw this.#endedBy;
    const shared = this.#shared;
    const watches = (this.#watches ??= new Set());
    const watch = shared.addWatch((notice) => {
      if (notice.type === 'watchEnded' ? watches.delete(watch) : watches.has(watch)) onNotice(notice);
    });
    watches.add(watch);
    shared.submit({ ...watchDefaults, onCompaction: 'error', ...options, isPacked: null, type: 'watchCreate', watch });
    return {
      grant: (bytes) => shared.submit({ type: 'watchCredit', watch, bytes }),
      cancel: () => this.#cancel(watch),
    };
  }

  /** Asks for a `watchProgress` for each watch of this scope. */
  requestProgress(): void {
    this.#shared.submit({ type: 'progressRequest', watches: [...(this.#watches ?? [])], revision: 0 });
  }

  /**
   * Resolves to the encoded events of the first matching revision after `after`, or to `null` if that was compacted.
   * Never settles if the scope ends first.
   */
  nextChange(
    selectors: readonly KeyRange[],
    after: Revision,
    filter: Pick<WatchOptions, 'events' | 'keysOnly'> = {},
  ): Promise<Uint8Array | null> {
    let watch: ScopedWatch | undefined;
    // One byte of credit is enough for exactly one revision.
    const options = { ...filter, selectors, from: { at: 'revision', revision: after + 1 }, creditBytes: 1 } as const;
    return new Promise<Uint8Array | null>((resolve, reject) => {
      watch = this.watch(options, (notice) => {
        if (notice.type === 'watchEvents') resolve(notice.bytes);
        else if (notice.type !== 'watchEnded') return;
        else if (notice.error?.code === 'COMPACTED') resolve(null);
        else reject(fromErrorBody(notice.error!));
      });
    }).finally(() => watch?.cancel());
  }

  /** Like `new Promise`, but rejects when the scope ends. `Promise.race` would retain every step of a long stream. */
  unlessEnded<T>(start: (resolve: (value: T) => void, reject: (error: unknown) => void) => void): Promise<T> {
    if (this.#endedBy !== null) return Promise.reject(this.#endedBy);
    return new Promise((resolve, reject) => {
      const settle = <V>(finish: (value: V) => void, value: V): void => {
        finish(value);
        this.#pending.delete(reject);
        if (this.hasEnded && this.#pending.size === 0) this.settled();
      };
      this.#pending.add(reject);
      start(
        (value) => settle(resolve, value),
        (error) => settle(reject, error),
      );
    });
  }

  /** Rejects all requests and cancels all watches. A write that is already on its way can still take effect. */
  end(error: ProtocolError): void {
    if (this.hasEnded) return;
    const isUnknown = this.mayHaveWritten && error.outcome !== 'unknown';
    this.#endedBy = isUnknown ? new ProtocolError(error.code, error.message, 'unknown') : error;
    for (const reject of this.#pending) reject(this.#endedBy);
    for (const watch of this.#watches ?? []) this.#cancel(watch);
  }

  /** Forgets the watch first, because the member may confirm its end within this call. */
  #cancel(watch: number): void {
    if (this.#watches?.delete(watch) === true) this.#shared.cancelWatch(watch);
  }

  /** Called when the member has finished the last request or task of a scope that has ended. */
  protected settled(): void {}

  /** Returns the time that a request may take, or `null` for the member's default. */
  protected timeoutMs(_consistency: Consistency): number | null {
    return null;
  }
}

/** The service checks the size against the cluster's quota. */
const encode = (operation: ClientOperation): Uint8Array => encodeOperation(operation, limits.maxRaisedOperationBytes);

/** The memory that an entry takes besides its key and value. */
export const entryOverheadBytes = 256;

export const sizeOfEntry = ({ key, value }: KeyValue): number => entryOverheadBytes + key.length + (value?.length ?? 0);

export function sizeOfEntries(entries: readonly KeyValue[]): number {
  return entries.reduce((bytes, entry) => bytes + sizeOfEntry(entry), 0);
}

/** Returns the memory of the entries in a result. */
export function sizeOfResult(result: Result): number {
  if (result.type === 'txn') return result.results.reduce((bytes, each) => bytes + sizeOfResult(each), 0);
  if (result.type === 'range') return sizeOfEntries(result.entries);
  if (result.type === 'delete') return sizeOfEntries(result.previous);
  return result.type === 'put' && result.previous !== null ? sizeOfEntry(result.previous) : 0;
}
