import type { ClientOperation } from '@conclave/protocol';
import type { Call } from './calls.ts';

const adminRequests: ReadonlySet<Call['type'] | ClientOperation['type']> = new Set([
  'authenticate',
  'accessRequest',
  'ping',
  'statusRequest',
  'statsRequest',
  'statsSubscribe',
  'transferLeadership',
  'members',
  'memberAdd',
  'memberUpdate',
  'memberRole',
] as const);

/** Returns whether a member whose state is disputed serves the call. An operator needs these to end the dispute. */
export function isServedInDispute(call: Call, operation: ClientOperation | null): boolean {
  // Every handshake includes this call.
  if (call.type === 'sessionResume') return call.sessions.length === 0;
  return adminRequests.has((operation ?? call).type);
}
