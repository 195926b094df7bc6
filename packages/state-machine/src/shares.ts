import { type ClientAddress, ConnectionShare, FairShare, limits, ProtocolError } from '@conclave/protocol';
import { maxRememberedBytes } from './bounds.ts';

/** Per-client usage of the shared tables. It is derived from the records, so it is the same on every member. */
export class Shares {
  readonly leases: ConnectionShare = new ConnectionShare(limits.maxSessions);
  /** Requests that wait for locks. */
  readonly waiting: ConnectionShare = new ConnectionShare(limits.maxWaitingRequests);
  /** Revoked holds with a running lock delay, charged to the client that revoked them. */
  readonly delayed: ConnectionShare = new ConnectionShare(limits.maxDelayedHolds);
  /** Bytes of cached responses, by host. */
  readonly answers: FairShare = new FairShare(maxRememberedBytes);
}

/** Placeholder for commands without a client. Members always set the client on commands that use a quota. */
export const unknownClient: ClientAddress = { host: '', port: 0 };

/** Throws LIMIT_EXCEEDED if the client has used up its share. `what` is a plural noun for the error message. */
export function checkShare(share: ConnectionShare, client: ClientAddress, what: string): void {
  if (share.hasRoom(client)) return;
  const { limit } = share;
  const message = `client ${client.host} has used up its share of the ${limit} ${what}`;
  throw new ProtocolError('LIMIT_EXCEEDED', message, 'not-applied', { limit });
}
