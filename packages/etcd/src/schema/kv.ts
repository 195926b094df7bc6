// The messages of etcd's KV service.
import type { KeyValue, ResponseHeader } from './messages.ts';

export const sortOrders = { none: 0, ascend: 1, descend: 2 } as const;
export const sortTargets = { key: 0, version: 1, create: 2, mod: 3, value: 4 } as const;

/** Inside a transaction, etcd reports only the revision. */
export type OperationHeader = Pick<ResponseHeader, 'revision'>;

export interface RangeRequest {
  readonly key: Uint8Array;
  readonly range_end: Uint8Array;
  /** There is no limit unless it is positive. */
  readonly limit: number;
  /** The latest revision is read unless it is positive. */
  readonly revision: number;
  readonly sort_order: number;
  readonly sort_target: number;
  readonly serializable: boolean;
  readonly keys_only: boolean;
  readonly count_only: boolean;
  readonly min_mod_revision: number;
  readonly max_mod_revision: number;
  readonly min_create_revision: number;
  readonly max_create_revision: number;
}

export interface RangeResponse {
  readonly header: OperationHeader;
  readonly kvs: readonly KeyValue[];
  readonly more: boolean;
  readonly count: number;
}

export interface PutRequest {
  readonly key: Uint8Array;
  readonly value: Uint8Array;
  readonly lease: number;
  readonly prev_kv: boolean;
  readonly ignore_value: boolean;
  readonly ignore_lease: boolean;
}

export interface PutResponse {
  readonly header: OperationHeader;
  readonly prev_kv: KeyValue | null;
}

export interface DeleteRangeRequest {
  readonly key: Uint8Array;
  readonly range_end: Uint8Array;
  readonly prev_kv: boolean;
}

export interface DeleteRangeResponse {
  readonly header: OperationHeader;
  readonly deleted: number;
  readonly prev_kvs: readonly KeyValue[];
}

/** The operand is the field that `target` names. Without it, the operand is 0 or empty. */
export interface Compare {
  readonly result: number;
  readonly target: number;
  readonly key: Uint8Array;
  readonly range_end: Uint8Array;
  readonly version?: number | null;
  readonly create_revision?: number | null;
  readonly mod_revision?: number | null;
  readonly value?: Uint8Array | null;
  readonly lease?: number | null;
}

export interface RequestOp {
  readonly request_range?: RangeRequest | null;
  readonly request_put?: PutRequest | null;
  readonly request_delete_range?: DeleteRangeRequest | null;
  readonly request_txn?: TxnRequest | null;
}

export interface ResponseOp {
  readonly response_range?: RangeResponse;
  readonly response_put?: PutResponse;
  readonly response_delete_range?: DeleteRangeResponse;
  readonly response_txn?: TxnResponse;
}

export interface TxnRequest {
  readonly compare: readonly Compare[];
  readonly success: readonly RequestOp[];
  readonly failure: readonly RequestOp[];
}

export interface TxnResponse {
  /** Empty in a nested transaction. */
  readonly header: Partial<ResponseHeader>;
  readonly succeeded: boolean;
  readonly responses: readonly ResponseOp[];
}

export interface CompactionRequest {
  readonly revision: number;
}
