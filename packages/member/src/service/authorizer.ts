import { type ClientOperation, missingForMessage, ProtocolError } from '@conclave/protocol';
import type { AccessControl } from '../access/access-control.ts';
import { bounds } from '../settings.ts';
import type { Call } from './calls.ts';
import type { Request } from './request.ts';
import type { ServiceClient } from './service-client.ts';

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
  readonly #parked = new Map<ServiceClient, Parked[]>();
  readonly #catchingUp = new Set<ServiceClient>();
  #replaying: Parked | null = null;

  /** `retry` takes a parked call through its steps again. */
  constructor(access: AccessControl, retry: (request: Request, call: Call) => void) {
    this.#access = access;
    this.#retry = retry;
  }

  /** Returns true if the call is allowed, and false if it was parked. Throws `ProtocolError` if it is refused. */
  allows(request: Request, call: Call, operation: ClientOperation | null): boolean {
    const { client } = request;
    const { caller } = client;
    if (!('id' in call) && this.#parked.has(client)) return this.#park(request, call);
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
    const { client } = request;
    const parked = this.#parked.get(client) ?? [];
    this.#parked.set(client, parked);
    parked.push({ request, call, isCurrent: null });
    if (this.#replaying?.request === request) return false;
    // Calls without an ID are submitted even if the client has no room, so decide now rather than let the queue grow.
    const isFull = parked.length >= bounds.maxParkedCalls || !('id' in call || client.requests.hasRoom(0));
    if (isFull) this.#replay(client, parked, false);
    else this.#catchUp(client);
    return false;
  }

  #catchUp(client: ServiceClient): void {
    if (this.#catchingUp.has(client) || !this.#parked.has(client)) return;
    this.#catchingUp.add(client);
    const covered = [...(this.#parked.get(client) ?? [])];
    this.#access.catchUp((isCurrent) => {
      this.#catchingUp.delete(client);
      const { clock } = this.#access.context;
      const startedMs = clock.nowMs();
      this.#replay(client, covered, isCurrent);
      client.charge(clock.nowMs() - startedMs);
    });
  }

  /** Retries all parked calls. The decision is final for those in `covered`, and the others may be parked again. */
  #replay(client: ServiceClient, covered: readonly Parked[], isCurrent: boolean): void {
    for (const item of covered) item.isCurrent = isCurrent;
    const parked = this.#parked.get(client) ?? [];
    this.#parked.delete(client);
    for (const item of parked) {
      if (client.isClosed) break;
      this.#replaying = item;
      client.caller.sawUnknownLease = false;
      this.#retry(item.request, item.call);
    }
    this.#replaying = null;
    this.#catchUp(client);
  }
}
