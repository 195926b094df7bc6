import { type Flow, ProtocolError } from '@conclave/protocol';
import type { Applicant } from '../access/access-control.ts';
import { Caller, type CallerServices } from '../access/caller.ts';
import type { MemberQuotas, QuotaAccount } from '../access/member-quotas.ts';
import type { Admission } from '../admission/admission.ts';
import { admissionLimits } from '../admission/limits.ts';
import type { Account } from '../admission/pool.ts';
import type { Task } from '../admission/scheduler.ts';
import type { ClientSocket } from '../environment.ts';
import { toRequestError } from '../errors.ts';
import { WatchClient } from '../watch/watch-client.ts';
import type { WatchHub } from '../watch/watch-hub.ts';
import type { Notice } from './calls.ts';
import { estimateResponseBytes, execute, type Job } from './job.ts';
import { JobQueue } from './job-queue.ts';
import type { Attachments } from './sessions/attachments.ts';
import { ClientSessions } from './sessions/client-sessions.ts';

/** The transport's side of one client. */
export interface ClientTransport extends Omit<Applicant, 'credentials'>, Pick<ClientSocket, 'labels'> {
  /** The flow that is charged for the client. Authentication replaces `flow.client` with the principal, in place. */
  readonly flow: { client: string; readonly connection: number };
  /**
   * Set if the transport decodes watch events, and writes a copy of them for each watch. Each copy then counts against
   * the budget of a turn. Each notice has a whole `RevisionEvents`, and all such clients get the same `bytes` for the
   * same events. The parts of a large revision are passed to this function beforehand, one per step, so that the
   * transport can cache its work.
   */
  readonly transcodeEvents?: (part: Uint8Array) => void;
  /** Set if the quota `requestBytes` limits the transport's values, in place of `limits.maxValueBytes`. */
  readonly followsRequestBytes?: boolean;
  notify(notice: Notice): void;
  /** The service has disconnected the client. `retryAfterMs` is `null` if it has no advice on when to try again. */
  ended(error: ProtocolError, retryAfterMs: number | null): void;
}

export interface ClientServices {
  readonly access: CallerServices;
  readonly admission: Admission;
  readonly attachments: Attachments;
  readonly quotas: MemberQuotas;
  readonly watches: WatchHub;
  readonly onClosed: (client: ServiceClient) => void;
}

/** One WebSocket connection, HTTP request or etcd login, and the resources that it holds. */
export class ServiceClient {
  readonly transport: ClientTransport;
  readonly flow: Flow;
  readonly caller: Caller;
  /** Pending requests. A transport that carries many submits a call with an ID only while this account has room. */
  readonly requests: Account;
  /** Responses that are being produced. The transport adds the bytes that it has not sent yet. */
  readonly output: Account;
  readonly writes: Account;
  readonly quota: QuotaAccount;
  readonly sessions: ClientSessions;
  readonly watches: WatchClient;
  /** Unix time. */
  readonly sinceMs: number;
  /** The principal, or without credentials the name that the client gave. */
  author: string | null = null;
  state: 'new' | 'authenticated' | 'closed' = 'new';
  pendingRequests = 0;
  /** Whether this is the idle second connection of a client, which statistics leave out. */
  isStandby = false;
  readonly #services: ClientServices;
  /** Separate, so that small reads overtake large ones and neither waits for writes. */
  readonly #queues: Readonly<Record<'writes' | 'small' | 'large', JobQueue>>;
  /** Reads whose state has arrived, and that are in no queue yet. */
  readonly #released: Job[] = [];
  readonly #admitReleased: Task;

  constructor(services: ClientServices, transport: ClientTransport, order: number) {
    const { access, admission, attachments, quotas } = services;
    const { pools } = admission;
    const { flow } = transport;
    this.#services = services;
    this.transport = transport;
    this.flow = flow;
    this.sinceMs = access.context.clock.wallMs();
    this.caller = new Caller(access, transport.address);
    this.requests = pools.requests.open(flow);
    this.writes = pools.writes.open(flow);
    this.output = pools.output.open(flow, () =>
      this.abort(new ProtocolError('OVERLOADED', 'slow client: the member has no room for more unsent bytes')),
    );
    this.#queues = {
      writes: new JobQueue(admission, flow, this),
      // A ping must not wait behind large responses, or the client would take this member for dead.
      small: new JobQueue(admission, flow, this, 'input'),
      large: new JobQueue(admission, flow, this),
    };
    this.#admitReleased = admission.scheduler.task(flow, 'input', () => this.#admitNext());
    this.quota = quotas.account('connections', this.caller);
    this.sessions = new ClientSessions(
      attachments,
      order,
      (notice) => this.notify(notice),
      () => this.end(waitEndedError, 0),
    );
    this.watches = new WatchClient(services.watches, admission, this, quotas.account('watches', this.caller));
  }

  get isClosed(): boolean {
    return this.state === 'closed';
  }

  get waitingWrites(): number {
    return this.#queues.writes.length;
  }

  /** Executes the job once it has what it needs, which is usually within this call. */
  admit(job: Job): void {
    this.#enqueue(job)?.start();
  }

  /** Like `admit`, but in the client's turn. One revision can release thousands of reads, and estimates take time. */
  admitReads(jobs: readonly Job[]): void {
    this.#released.push(...jobs);
    if (this.isClosed) return this.failWaiting(closedError);
    this.#admitReleased.run(this.#released.length * admissionLimits.requestOverheadBytes);
  }

  /** Reads of one key need no estimate, so a step takes all of those up to the next other read. */
  #admitNext(): boolean {
    const next = this.#released.findIndex(({ isPointRead }) => isPointRead !== true);
    for (const job of this.#released.splice(0, next === -1 ? this.#released.length : next + 1)) this.#enqueue(job);
    this.#queues.small.start();
    this.#queues.large.start();
    return this.#released.length > 0;
  }

  /** Returns the job's queue, or `null` if it needs none. */
  #enqueue(job: Job): JobQueue | null {
    if (this.isClosed) {
      job.request.fail(closedError);
      return null;
    }
    const responseBytes = job.isPointRead === true ? 0 : estimateResponseBytes(job);
    const isWrite = job.writeCostMs !== undefined;
    if (responseBytes === 0 && !isWrite && job.isPointRead !== true) {
      execute(job);
      return null;
    }
    const isLarge = responseBytes > admissionLimits.smallBytes;
    const queue = isWrite ? this.#queues.writes : isLarge ? this.#queues.large : this.#queues.small;
    // A small write does not wait for a slow reader. It may be releasing a lock.
    queue.add(job, isWrite && !isLarge ? 0 : responseBytes);
    return queue;
  }

  /** Disconnects the client if its transport throws, because it must not miss a notice. */
  notify(notice: Notice): void {
    if (this.isClosed) return;
    try {
      this.transport.notify(notice);
    } catch (error) {
      this.abort(toRequestError(this.#services.access.context, error, 'unknown'));
    }
  }

  sweep(nowMs: number): void {
    for (const queue of Object.values(this.#queues)) queue.sweep(nowMs);
  }

  /** Like `end`, but logs the reason. */
  abort(error: ProtocolError, retryAfterMs: number | null = null): void {
    if (this.isClosed) return;
    const fields = { author: this.author, address: this.transport.address, code: error.code, reason: error.message };
    this.#services.access.context.log.warn(fields, 'closing a client connection');
    this.end(error, retryAfterMs);
  }

  /** Closes the client, and tells it why. */
  end(error: ProtocolError, retryAfterMs: number | null): void {
    if (this.isClosed) return;
    this.close();
    this.transport.ended(error, retryAfterMs);
  }

  /** Fails the requests that have not started. */
  failWaiting(error: ProtocolError): void {
    this.#admitReleased.cancel();
    for (const { request } of this.#released.splice(0)) request.fail(error);
    for (const queue of Object.values(this.#queues)) queue.fail(error);
  }

  /** Releases the client's resources. No reply follows. Its sessions can be resumed until they expire. */
  close(): void {
    if (this.isClosed) return;
    this.state = 'closed';
    this.failWaiting(closedError);
    // Requests that have started keep their room in `requests` and `writes`, or a client could gain by reconnecting.
    this.requests.cancelWaits();
    for (const part of [this.output, this.watches, this.sessions]) part.close();
    this.quota.use(0);
    this.#services.onClosed(this);
  }
}

/** A client of any version asks for the state of its lock requests on a new connection. */
const waitEndedError = new ProtocolError('UNAVAILABLE', 'a change to the access rules has ended a wait for a lock');

/** Completes the requests of a closed client. It is never sent. */
export const closedError: ProtocolError = new ProtocolError('UNAVAILABLE', 'the connection is closed');
