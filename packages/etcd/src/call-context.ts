import {
  type AsyncClient,
  RequestScope,
  type ScopedWatch,
  type WatchNotice,
  type WatchOptions,
} from '@conclave/member';
import { type Consistency, ProtocolError, type Revision } from '@conclave/protocol';
import type { Host } from './host.ts';
import { etcdLimits } from './limits.ts';
import { ListMemory } from './list-memory.ts';
import type { ResponseHeader } from './schema/messages.ts';

/** The RPC that a call belongs to. */
export interface CallOwner {
  /** Monotonic time at which the client stops waiting. */
  readonly deadlineMs: number;
  /** Ends the call with the status of `error`. */
  abort(error: unknown): void;
  reserve(bytes: number): void;
  /** The call has ended, and the member has now responded to its last request. */
  settled(): void;
}

/** Created once, because every call ends with it. No client receives it. */
const endedError = new ProtocolError('UNAVAILABLE', 'the call has ended', 'unknown');

export function responseHeader({ clusterId, member }: Host, revision?: Revision): ResponseHeader {
  const { cluster } = member.service;
  const { memberId, term } = cluster;
  return { cluster_id: clusterId, member_id: memberId, revision: revision ?? cluster.revision, raft_term: term };
}

/** Adds etcd's deadlines, response headers and the memory of long lists to the scope of one handler. */
export class CallContext extends RequestScope {
  readonly cluster: Host['member']['service']['cluster'];
  readonly #host: Host;
  readonly #owner: CallOwner;
  #onAbort: (() => void) | null = null;
  #memory: ListMemory | null = null;
  #isClosing = false;

  constructor(host: Host, login: AsyncClient, owner: CallOwner) {
    super(login);
    this.cluster = host.member.service.cluster;
    this.#host = host;
    this.#owner = owner;
  }

  /** Returns a response header. `revision` defaults to the member's current one. */
  header(revision?: Revision): ResponseHeader {
    return responseHeader(this.#host, revision);
  }

  /** The write of the abort listener ignores the client's deadline, which may be the reason for the abort. */
  protected override timeoutMs(consistency: Consistency): number {
    const timeoutMs = consistency === 'local' ? etcdLimits.listTimeoutMs : etcdLimits.requestTimeoutMs;
    if (this.#isClosing) return timeoutMs;
    return Math.min(Math.max(0, Math.ceil(this.#owner.deadlineMs - this.member.clock.nowMs())), timeoutMs);
  }

  protected override settled(): void {
    this.#owner.settled();
  }

  /** A bug in `onNotice` ends only this call, not the other calls of its login. */
  override watch(options: WatchOptions, onNotice: (notice: WatchNotice) => void): ScopedWatch {
    return super.watch(options, (notice) => {
      try {
        onNotice(notice);
      } catch (error) {
        this.#owner.abort(error);
      }
    });
  }

  /**
   * Takes memory for data that the handler collects. It is released when the response has been sent.
   *
   * @throws StatusError if there is no room. A unary handler that has not written then runs again once there is.
   */
  reserve(bytes: number): void {
    if (this.hasEnded) throw endedError;
    const { lists } = this.member.admission.pools;
    this.#memory ??= new ListMemory(lists.open(this.client.flow), lists.limits.total / 2);
    this.#memory.reserve(bytes);
  }

  /** Takes memory for what the handler keeps while it waits. Throws `StatusError` if there is no room. */
  keep(bytes: number): void {
    this.#owner.reserve(bytes);
  }

  /** Runs `work` again whenever `reserve` finds no room, unless it has written. It waits without what it reserved. */
  async collect<T>(work: () => Promise<T>): Promise<T> {
    const [writes, keptBytes] = [this.writes, this.#memory?.neededBytes ?? 0];
    for (;;) {
      try {
        return await work();
      } catch (error) {
        if (this.#memory?.lacksRoom !== true || this.writes > writes || this.hasEnded) throw error;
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

  /**
   * Sets what to do if the call ends before its handler has responded: the client canceled it, its deadline passed or
   * its login closed. Within the listener, `mutate` still reaches the member while the login is open.
   */
  onAbort(listener: () => void): void {
    this.#onAbort = listener;
  }

  /** Ends the call: `finished` if its handler has responded, otherwise `aborted`. Only the first call has an effect. */
  close(how: 'aborted' | 'finished'): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    if (how === 'aborted') this.#onAbort?.();
    this.#memory?.trim();
    this.end(endedError);
  }
}
