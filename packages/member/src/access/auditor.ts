import type { AuditRecord } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { AuditEvent } from '../environment.ts';
import { bounds } from '../settings.ts';

const messages = {
  unauthenticated: 'refused credentials',
  denied: 'refused a request for lack of permission',
  observed: 'enforcement would refuse this request',
} as const;

/** Passes audit events to the host. Also counts refusals, and logs a few of them per second. */
export class Auditor {
  readonly #context: MemberContext;
  #second = 0;
  /** The refusals that were logged in `#second`. Repeats are skipped, so that a busy client cannot hide the others. */
  readonly #logged = new Set<string>();

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** Records an action on the leader, because the client's member may miss one that timed out or was retried. */
  committed({ action, details, principal }: AuditRecord): void {
    this.record({ event: 'committed', principal, tokenId: null, address: null, request: action, details });
  }

  record(auditEvent: AuditEvent): void {
    const { audit, clock, log, meters } = this.#context;
    audit?.(auditEvent);
    const { address, details, event, principal, request, tokenId } = auditEvent;
    if (event === 'authenticated' || event === 'action' || event === 'committed') return;
    meters.accessRefusals[event]++;
    const second = Math.floor(clock.nowMs() / 1_000);
    if (second !== this.#second) this.#logged.clear();
    this.#second = second;
    const key = `${event} ${request} ${principal ?? address}`;
    if (this.#logged.size >= bounds.maxRequestsLogged || this.#logged.has(key)) return;
    this.#logged.add(key);
    log.warn({ principal, tokenId, client: address, operation: request, details }, messages[event]);
  }
}
