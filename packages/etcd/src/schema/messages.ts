// The fields of etcd's messages that the adapter uses, under etcd's names. A 64-bit integer is a number, clamped to the
// safe range. A decoded request has every scalar field and list, with its default value if the client omitted it.

/**
 * An ID that the client chooses and a response repeats: a field named `ID` or `watch_id`. Outside the safe range it is
 * a decimal string, so that it stays exact.
 */
export type EchoedId = number | string;

export interface ResponseHeader {
  readonly cluster_id: number;
  readonly member_id: number;
  readonly revision: number;
  readonly raft_term: number;
}

export interface KeyValue {
  readonly key: Uint8Array;
  readonly create_revision?: number;
  readonly mod_revision: number;
  readonly version?: number;
  readonly value?: Uint8Array;
  readonly lease?: number;
}
