// The access checks that `apply` performs. A request's permissions are evaluated by the member that serves the client,
// so members running different releases cannot disagree about an entry (etcd#11651).
import { type Command, decodeOperation, isLeaderOperation, ProtocolError } from '@conclave/protocol';
import type { Lease } from '../sessions/lease.ts';
import type { AccessRules } from './rules.ts';

/** Returns the authenticated principal, or `null` if the author is only a name that the client supplied. */
export function principalOf({ author, rulesIndex }: Pick<Command, 'author' | 'rulesIndex'>): string | null {
  return rulesIndex === null ? null : author;
}

/**
 * Throws UNAUTHENTICATED if any access was revoked after the command was authorized. The error is not cached, so the
 * client's member can authorize the command again and retry it.
 */
export function checkRevocation(rules: AccessRules, { operation, rulesIndex }: Command): void {
  if (rulesIndex === null ? rules.mode !== 'enforce' : rulesIndex >= rules.revokedAt) return;
  // Expiry must never depend on credentials (etcd#13975).
  if (isLeaderOperation(decodeOperation(operation))) return;
  throw new ProtocolError('UNAUTHENTICATED', `the command was authorized before the revocation at ${rules.revokedAt}`);
}

export function isForeign({ owner }: Lease, principal: string | null): boolean {
  return owner !== null && owner !== principal;
}

/** Throws PERMISSION_DENIED if the session belongs to another principal. */
export function checkOwner(session: Lease, principal: string | null): void {
  if (!isForeign(session, principal)) return;
  throw new ProtocolError('PERMISSION_DENIED', 'the session belongs to another principal');
}
