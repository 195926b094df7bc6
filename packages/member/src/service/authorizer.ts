import { type ClientOperation, missingForMessage, ProtocolError } from '@conclave/protocol';
import type { AccessControl } from '../access/access-control.ts';
import { bounds } from '../settings.ts';
import type { Call } from './calls.ts';
import type { ClientLink } from './client-link.ts';
import type { Request } from './request.ts';

interface Parked {
  readonly request: Request;
  readonly call: Call;
  /** Whether this member has caught up with the leader since the call arrived. `null` while it is still trying. */
  isCurrent: boolean | null;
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
  readonly #parked = new Map<ClientLink, Parked[]>();
  readonly #catchingUp = new Set<ClientLink>();
  #replaying: Parked | null = null;

  /** `retry` takes a parked call through its steps again. */
  constructor(access: AccessControl, retry: (request: Request, call: Call) => void) {
    this.#access = access;
    this.#retry = retry;
  }

  /** Returns true if the call is allowed, and false if it was parked. Throws `ProtocolError` if it is refused. */
  allows(request: Request, call: Call, operation: ClientOperation | null): boolean {
    const { link } = request;
    const { caller } = link;
    if (!('id' in call) && this.#parked.has(link)) return this.#park(request, call);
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

  #park(request: Request, call: Call): false {
    const { link } = request;
    const parked = this.#parked.get(link) ?? [];
    this.#parked.set(link, parked);
    parked.push({ request, call, isCurrent: null });
    if (this.#replaying?.request === request) return false;
    // Calls without an ID are submitted even if the link has no room, so decide now rather than let the queue grow.
    const isFull = parked.length >= bounds.maxParkedCalls || !('id' in call || link.requests.hasRoom(0));
    if (isFull) this.#replay(link, parked, false);
    else this.#catchUp(link);
    return false;
  }

  #catchUp(link: ClientLink): void {
    if (this.#catchingUp.has(link) || !this.#parked.has(link)) return;
    this.#catchingUp.add(link);
    const covered = [...(this.#parked.get(link) ?? [])];
    this.#access.catchUp((isCurrent) => {
      this.#catchingUp.delete(link);
      const { clock } = this.#access.context;
      const startedMs = clock.nowMs();
      this.#replay(link, covered, isCurrent);
      link.charge(clock.nowMs() - startedMs);
    });
  }

  /** Retries all parked calls. The decision is final for those in `covered`, and the others may be parked again. */
  #replay(link: ClientLink, covered: readonly Parked[], isCurrent: boolean): void {
    for (const item of covered) item.isCurrent = isCurrent;
    const parked = this.#parked.get(link) ?? [];
    this.#parked.delete(link);
    for (const item of parked) {
      if (link.isClosed) break;
      this.#replaying = item;
      link.caller.sawUnknownLease = false;
      this.#retry(item.request, item.call);
    }
    this.#replaying = null;
    this.#catchUp(link);
  }
}
