import { admissionLimits, type CallOf, type Call as MemberCall, type Reply } from '@conclave/member';
import {
  type ClientOperation,
  type Consistency,
  encodeOperation,
  fromErrorBody,
  limits,
  ProtocolError,
  type Result,
  type Revision,
} from '@conclave/protocol';
import type { Call, ClusterView, ControlReply, ControlType, MemberWatch, ResultOf, WatchNotice } from './call.ts';
import { sizeOfResult } from './calls/keys.ts';
import type { Host } from './host.ts';
import { etcdLimits } from './limits.ts';
import { ListMemory } from './list-memory.ts';
import type { Login } from './login.ts';
import type { ResponseHeader } from './schema/messages.ts';

/** The RPC that a call belongs to. */
export interface CallOwner {
  /** Monotonic time at which the client stops waiting. */
  readonly deadlineMs: number;
  /** Ends the call with the status of `error`. */
  abort(error: unknown): void;
  /** The call has ended, and the member has now responded to its last request. */
  settled(): void;
}

const { listTimeoutMs, requestTimeoutMs } = etcdLimits;
const anonymous = { by: 'none' } as const;
const endedError = new ProtocolError('UNAVAILABLE', 'the call has ended', 'unknown');

export function responseHeader({ clusterId, member }: Host, revision?: Revision): ResponseHeader {
  const { cluster } = member.service;
  const { memberId, term } = cluster;
  return { cluster_id: clusterId, member_id: memberId, revision: revision ?? cluster.revision, raft_term: term };
}

/** Passes the requests of one handler to the member. */
export class CallContext implements Call {
  readonly cluster: ClusterView;
  readonly #host: Host;
  readonly #login: Login;
  readonly #owner: CallOwner;
  /** Rejects each request that the member has not responded to. */
  readonly #pending = new Set<(error: ProtocolError) => void>();
  #memory: ListMemory | null = null;
  #watches: Set<number> | null = null;
  #abortListeners: (() => void)[] | null = null;
  /** Writes that have taken effect or still can. */
  #writes = 0;
  #state: 'active' | 'aborting' | 'aborted' | 'finished' = 'active';

  constructor(host: Host, login: Login, owner: CallOwner) {
    this.cluster = host.member.service.cluster;
    this.#host = host;
    this.#login = login;
    this.#owner = owner;
  }

  get mayHaveWritten(): boolean {
    return this.#writes > 0;
  }

  /** Whether the member has yet to respond to a request. */
  get isPending(): boolean {
    return this.#pending.size > 0 && !this.#login.client.isClosed;
  }

  header(revision?: Revision): ResponseHeader {
    return responseHeader(this.#host, revision);
  }

  query<Query extends ClientOperation>(
    query: Query,
    consistency: Consistency,
    first?: CallOf<'query'>['first'],
  ): Promise<ResultOf<Query>> {
    return this.#request((id) => {
      const operation = encodeOperation(query, limits.maxRaisedOperationBytes);
      const deadlineMs = this.#within(consistency === 'local' ? listTimeoutMs : requestTimeoutMs);
      return { type: 'query', id, consistency, minRevision: 0, deadlineMs, operation, first };
    });
  }

  mutate<Mutation extends ClientOperation>(mutation: Mutation): Promise<ResultOf<Mutation>> {
    return this.#request((id) => {
      const operation = encodeOperation(mutation, limits.maxRaisedOperationBytes);
      this.#writes++;
      const deadlineMs = this.#within(requestTimeoutMs);
      return { type: 'mutate', id, identity: anonymous, reason: null, deadlineMs, operation };
    });
  }

  control<Type extends ControlType>(
    type: Type,
    fields: Omit<CallOf<Type>, 'id' | 'type'>,
  ): Promise<ControlReply<Type>> {
    return this.#request((id) => ({ ...fields, type, id }) as MemberCall);
  }

  /** A listener's write does not count against the deadline, which may be the reason for the abort. */
  #within(timeoutMs: number): number {
    const { deadlineMs } = this.#owner;
    if (deadlineMs === Number.POSITIVE_INFINITY || this.#state === 'aborting') return timeoutMs;
    return Math.min(Math.max(0, Math.ceil(deadlineMs - performance.now())), timeoutMs);
  }

  #request<T>(build: (id: number) => MemberCall): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#assertActive();
      const call = build(this.#login.nextRequestId());
      const isWrite = call.type === 'mutate';
      this.#pending.add(reject);
      this.#login.submit(call, 'operation' in call ? call.operation.length : 0, (reply: Reply) => {
        if (reply.type === 'error') {
          if (isWrite && reply.error.outcome === 'not-applied') this.#writes--;
          reject(fromErrorBody(reply.error));
        } else resolve((reply.type === 'result' ? this.#hold(reply.result) : reply) as T);
        this.#settle(reject);
      });
    });
  }

  /**
   * Counts a large result as output until its handler has run. Otherwise the member would see room for the results of
   * all waiting reads, and produce them in one turn.
   */
  #hold(result: Result): Result {
    const bytes = sizeOfResult(result);
    if (bytes <= admissionLimits.smallBytes) return result;
    const { output } = this.#login.client;
    output.add(bytes);
    setImmediate(() => output.add(-bytes));
    return result;
  }

  #settle(request: (error: ProtocolError) => void): void {
    this.#pending.delete(request);
    if (this.#state !== 'active' && this.#pending.size === 0) this.#owner.settled();
  }

  #assertActive(): void {
    if (this.#state === 'aborted' || this.#state === 'finished' || this.#login.client.isClosed) throw endedError;
  }

  watch(options: Omit<CallOf<'watchCreate'>, 'type' | 'watch'>, onNotice: (notice: WatchNotice) => void): MemberWatch {
    this.#assertActive();
    const login = this.#login;
    const watches = (this.#watches ??= new Set());
    const watch = login.addWatch((notice) => {
      if (!(notice.type === 'watchEnded' ? watches.delete(watch) : watches.has(watch))) return;
      try {
        onNotice(notice);
      } catch (error) {
        // The member would stop if the exception reached it.
        this.#owner.abort(error);
      }
    });
    watches.add(watch);
    login.submit({ ...options, type: 'watchCreate', watch });
    return {
      grant: (bytes) => login.submit({ type: 'watchCredit', watch, bytes }),
      cancel: () => {
        if (watches.delete(watch)) login.cancelWatch(watch);
      },
    };
  }

  requestProgress(): void {
    this.#login.submit({ type: 'progressRequest', watches: [...(this.#watches ?? [])], revision: 0 });
  }

  reserve(bytes: number): void {
    this.#assertActive();
    const { lists } = this.#host.member.admission.pools;
    this.#memory ??= new ListMemory(lists.open(this.#login.client.flow), lists.limits.total / 2);
    this.#memory.reserve(bytes);
  }

  async collect<T>(work: () => Promise<T>): Promise<T> {
    const [writes, keptBytes] = [this.#writes, this.#memory?.neededBytes ?? 0];
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (this.#memory?.lacksRoom !== true || this.#writes > writes || this.#state !== 'active') throw error;
      }
      await this.#memory.restart(keptBytes);
    }
  }

  /** Returns whether the call has waited for memory for too long. */
  sweep(): boolean {
    return this.#memory?.sweep() === true;
  }

  /** Call this once the response has been sent or dropped. */
  release(): void {
    this.#memory?.close();
  }

  inTurn<T>(bytes: number, work: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      this.#assertActive();
      this.#pending.add(reject);
      const step = (): false => {
        // The inner promise turns an exception into a rejection.
        if (this.#state === 'active') resolve(new Promise<T>((done) => done(work())));
        this.#settle(reject);
        return false;
      };
      this.#host.member.admission.scheduler.task(this.#login.client.flow, 'requests', step).wake(bytes);
    });
  }

  onAbort(listener: () => void): void {
    if (this.#state === 'aborted') this.#runAbortListeners([listener]);
    else (this.#abortListeners ??= []).push(listener);
  }

  /** Ends the call before its handler has responded. */
  abort(): void {
    if (this.#state === 'active') this.#runAbortListeners(this.#abortListeners ?? []);
  }

  #runAbortListeners(listeners: readonly (() => void)[]): void {
    this.#state = 'aborting';
    for (const listener of listeners) listener();
    this.#end('aborted');
  }

  /** Ends the call because its handler has responded. */
  finish(): void {
    if (this.#state === 'active') this.#end('finished');
  }

  #end(state: 'aborted' | 'finished'): void {
    this.#state = state;
    this.#memory?.trim();
    for (const reject of this.#pending) reject(endedError);
    const watches = this.#watches;
    if (watches === null) return;
    for (const watch of watches) if (watches.delete(watch)) this.#login.cancelWatch(watch);
  }
}
