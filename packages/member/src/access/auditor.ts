import type { AuditRecord } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { AuditEvent } from '../environment.ts';

const messages = {
  unauthenticated: 'refused credentials',
  denied: 'refused a request for lack of permission',
  observed: 'enforcement would refuse this request',
} as const;

/** Passes audit events to the host. Also counts and logs refusals. */
export class Auditor {
  readonly #context: MemberContext;

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** Records an action on the leader, because the client's member may miss one that timed out or was retried. */
  committed({ action, details, principal }: AuditRecord): void {
    this.record({ event: 'committed', principal, tokenId: null, address: null, request: action, details });
  }

  record(auditEvent: AuditEvent): void {
    const { audit, log, meters } = this.#context;
    audit?.(auditEvent);
    const { address, details, event, principal, request, tokenId } = auditEvent;
    if (event === 'authenticated' || event === 'action' || event === 'committed') return;
    meters.accessRefusals[event]++;
    log.warn({ principal, tokenId, address, operation: request, reason: details.join(', ') }, messages[event]);
  }
}
