import { type ClientOperation, missingForMessage, ProtocolError } from '@conclave/protocol';
import type { AccessControl } from '../access/access-control.ts';
import type { Scheduler, Task } from '../admission/scheduler.ts';
import { copyViews } from '../copy-views.ts';
import { bounds } from '../settings.ts';
import type { Call } from './calls.ts';
import type { Request } from './request.ts';
import { closedError, type ServiceClient } from './service-client.ts';

interface Parked {
  readonly request: Request;
  readonly call: Call;
  /** Whether this member has caught up with the leader since the call arrived. `null` while it is still trying. */
  isCurrent: boolean | null;
}

/** The parked calls of one client. Those that are `waiting` for the barrier are older than those `due` for a retry. */
interface Backlog {
  readonly waiting: Parked[];
  readonly due: Parked[];
  /** Parking a call is cheap, so its work is done in the client's turn. */
  readonly task: Task;
  /** The calls that the pending barrier decides, or `null` if none is pending. */
  covered: readonly Parked[] | null;
}

/**
 * Decides whether a caller may make a call.
 *
 * A call may rely on a grant or lease that this member has not applied yet. If its check fails, it is parked until a
 * read barrier completes and is then checked again. Other calls may overtake a parked one. Calls without an ID may not,
 * because `watchCancel` must follow its `watchCreate`.
 */
export class Authorizer {
  readonly #access: AccessControl;
  readonly #retry: (request: Request, call: Call) => void;
  readonly #scheduler: Scheduler;
  readonly #backlogs = new Map<ServiceClient, Backlog>();
  #replaying: Parked | null = null;

  /** `retry` takes a parked call through its steps again. */
  constructor(access: AccessControl, scheduler: Scheduler, retry: (request: Request, call: Call) => void) {
    this.#access = access;
    this.#scheduler = scheduler;
    this.#retry = retry;
  }

  /** Returns true if the call is allowed, and false if it was parked. Throws `ProtocolError` if it is refused. */
  allows(request: Request, call: Call, operation: ClientOperation | null): boolean {
    const { client } = request;
    const { caller } = client;
    if (!('id' in call) && this.#isBehindOthers(request)) return this.#park(request, call);
    const missing =
      operation === null
        ? caller.check(missingForMessage, call, call.type)
        : caller.checkOperation(operation, call.type === 'mutate' ? call.identity : null);
    request.permissions = caller.permissions;
    if (missing === null) return true;
    const isCurrent = this.#replaying?.request === request ? this.#replaying.isCurrent : null;
    if (isCurrent === null) return this.#park(request, call);
    if (isCurrent || !caller.sawUnknownLease) throw caller.deny(missing, (operation ?? call).type);
    throw new ProtocolError('UNAVAILABLE', 'no leader confirmed the owner of the lease');
  }

  #isBehindOthers(request: Request): boolean {
    const backlog = this.#backlogs.get(request.client);
    if (backlog === undefined) return false;
    return backlog.waiting.length > 0 || (backlog.due.length > 0 && this.#replaying?.request !== request);
  }

  clientClosed(client: ServiceClient): void {
    const backlog = this.#backlogs.get(client);
    if (backlog === undefined) return;
    backlog.task.cancel();
    backlog.covered = null;
    this.#backlogs.delete(client);
    for (const { request } of [...backlog.due.splice(0), ...backlog.waiting.splice(0)]) request.fail(closedError);
  }

  #park(request: Request, call: Call): false {
    const { client } = request;
    const backlog = this.#backlogs.get(client) ?? this.#createBacklog(client);
    const { due, waiting } = backlog;
    const isReplay = this.#replaying?.request === request;
    (isReplay || due.length === 0 ? waiting : due).push({ request, call: copyViews(call), isCurrent: null });
    if (isReplay) return false;
    // Calls without an ID are submitted even if the client has no room, so decide one now, or the queue would grow.
    if (waiting.length + due.length >= bounds.maxParkedCalls || !('id' in call || client.requests.hasRoom(0))) {
      release(backlog, [...waiting, ...due], false);
      if (this.#replayNext(client, backlog)) backlog.task.wake(client.requests.used);
    } else if (due.length === 0) this.#catchUp(client, backlog);
    return false;
  }

  #createBacklog(client: ServiceClient): Backlog {
    const task = this.#scheduler.task(client.flow, 'input', () => this.#replayNext(client, backlog));
    const backlog: Backlog = { waiting: [], due: [], task, covered: null };
    if (!client.isClosed) this.#backlogs.set(client, backlog);
    return backlog;
  }

  #catchUp(client: ServiceClient, backlog: Backlog): void {
    if (backlog.covered !== null) return;
    backlog.covered = [...backlog.waiting];
    this.#access.catchUp((isCurrent) => {
      release(backlog, backlog.covered ?? [], isCurrent);
      backlog.covered = null;
      if (!client.isClosed) backlog.task.run(client.requests.used);
    });
  }

  /** Retries the oldest call that is due. Returns whether there are more. */
  #replayNext(client: ServiceClient, backlog: Backlog): boolean {
    const next = backlog.due.shift();
    if (next !== undefined) {
      this.#replaying = next;
      client.caller.sawUnknownLease = false;
      this.#retry(next.request, next.call);
      this.#replaying = null;
    }
    if (client.isClosed) return false;
    if (backlog.due.length > 0) return true;
    if (backlog.waiting.length > 0) this.#catchUp(client, backlog);
    else if (backlog.covered === null && this.#backlogs.get(client) === backlog) this.#backlogs.delete(client);
    return backlog.due.length > 0;
  }
}

/** Makes all calls due. The decision is final for those in `covered`, and the others may be parked again. */
function release({ due, waiting }: Backlog, covered: readonly Parked[], isCurrent: boolean): void {
  for (const item of covered) item.isCurrent ??= isCurrent;
  due.unshift(...waiting.splice(0));
}
