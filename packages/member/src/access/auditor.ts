import { type AuditRecord, decodeMetadata } from '@conclave/protocol';
import type { Notification } from '@conclave/state-machine';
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

  /** Logs which process lost a lock by force. The audit record has only the lock and the fence. */
  revoked({ author, fence, session }: Extract<Notification, { type: 'revoked' }>): void {
    const { metadata, owner: principal } = this.#context.machine.holderOf(session) ?? {};
    this.#context.log.info(
      { session, principal, metadata: metadata && decodeMetadata(metadata), fence, by: author },
      'revoked a lock',
    );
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
