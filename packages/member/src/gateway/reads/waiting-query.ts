import { decodeOperation, type Query, type Txn } from '@conclave/protocol';
import { copyViews } from '../../copy-views.ts';

/** A query, or a transaction that is still encoded. */
export type WaitingQuery = Query | Txn | Uint8Array;

/** Size of a transaction with a few steps. */
const maxDecodedBytes = 128;

/**
 * Returns the form in which a query waits. The request window counts encoded bytes, and a decoded transaction can take
 * fifty times as much memory, so a larger one is decoded again when it runs.
 */
export function toWaitingQuery(query: Query | Txn, encoded: Uint8Array): WaitingQuery {
  return query.type === 'txn' && encoded.length > maxDecodedBytes ? copyViews(encoded) : query;
}

export function toQuery(query: WaitingQuery): Query | Txn {
  return query instanceof Uint8Array ? (decodeOperation(query) as Txn) : query;
}
