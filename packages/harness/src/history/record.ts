// The history format: what clients observed during a test, one JSON object per line. The field names match the file.

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/** An object whose fields are ignored. */
type Nothing = Readonly<Record<string, Json>>;

/** Operations with the same `txn` value belong to one transaction and share a revision. */
interface InTransaction {
  readonly txn?: Json;
}

export interface Hold {
  readonly owner: string;
  readonly token: number;
}

/** Input and output of each operation. A `null` value means that the key is absent. */
export interface OperationShapes {
  readonly get: { in: InTransaction; out: { readonly value: Json; readonly rev?: number } };
  /** A read in a mode that may be stale. */
  readonly get_stale: { in: InTransaction; out: { readonly value: Json } };
  readonly put: {
    in: InTransaction & { readonly value: Json };
    out: { readonly rev?: number; readonly prev?: Json };
  };
  /** `expect: null` requires the key to be absent. `out.value` is the value after the operation. */
  readonly cas: {
    in: InTransaction & { readonly expect: Json; readonly value: Json };
    out: { readonly swapped: boolean; readonly rev?: number; readonly value?: Json };
  };
  readonly delete: { in: InTransaction; out: { readonly existed?: boolean; readonly rev?: number } };
  readonly acquire: {
    in: { readonly owner: string; readonly ttl_ns?: number };
    out: { readonly token: number };
  };
  readonly release: { in: Hold; out: { readonly released: boolean } };
  readonly holder: { in: Nothing; out: Partial<Hold> };
  /** Renews all holds of an owner, so its key is `null`. */
  readonly renew: { in: { readonly owner: string }; out: Nothing };
  /** An access to a fenced resource. `seq` is the order in which the resource handled it. */
  readonly use: { in: Hold; out: { readonly accepted: boolean; readonly seq: number } };
}

export type OperationName = keyof OperationShapes;
export type KeyOperationName = 'get' | 'get_stale' | 'put' | 'cas' | 'delete';

export interface Call<Op extends OperationName> {
  readonly client: string;
  readonly op: Op;
  readonly key: Op extends 'renew' ? null : string;
  readonly in: OperationShapes[Op]['in'];
  /** Monotonic nanoseconds, taken before the first byte was sent. */
  readonly call_ns: number;
}

export interface OkOperation<Op extends OperationName> extends Call<Op> {
  readonly status: 'ok';
  readonly return_ns: number;
  readonly out: OperationShapes[Op]['out'];
}

/** A `fail` operation never takes effect. An `unknown` one may take effect at any time after its call, or never. */
export interface ErrorOperation<Op extends OperationName> extends Call<Op> {
  readonly status: 'fail' | 'unknown';
  readonly return_ns?: number;
  readonly error?: string;
}

export type OperationRecord<Op extends OperationName = OperationName> = Op extends OperationName
  ? OkOperation<Op> | ErrorOperation<Op>
  : never;

/** A key's value before the run. */
export interface InitRecord {
  readonly op: 'init';
  readonly key: string;
  readonly in: { readonly value: Json };
}

/** The lease may expire from `call_ns` on, which is one TTL after the last acknowledged renewal or acquire was sent. */
export interface LapseRecord {
  readonly op: 'lapse';
  readonly client?: string;
  readonly key: string;
  /** Without a token, the record covers all of the owner's holds. Used when an acquire's response was lost. */
  readonly in: { readonly owner: string; readonly token?: number | null };
  readonly call_ns: number;
  readonly status?: 'unknown';
}

/** The client library notified the application that it lost the lock. */
export interface LostRecord {
  readonly op: 'lost';
  readonly client: string;
  readonly key: string;
  readonly in: Hold;
  readonly call_ns: number;
}

/** `client` was killed at `call_ns`. */
export interface CrashRecord {
  readonly op: 'crash';
  readonly client: string;
  readonly call_ns: number;
}

interface Change {
  readonly rev: number;
  readonly key: string;
  readonly type: 'put' | 'delete';
  readonly value?: Json;
}

/** One event in a member's dump of the final history. `client` identifies the member. */
export interface EventRecord extends Change {
  readonly op: 'event';
  readonly client?: string;
}

/** The start of a watch. It selects a prefix, one key, the range [from, to), or by default all keys. */
export interface WatchRecord {
  readonly op: 'watch';
  readonly watch: string;
  readonly prefix?: string;
  readonly key?: string;
  readonly from?: string;
  readonly to?: string;
  readonly types?: readonly ('put' | 'delete')[];
  readonly start_rev: number;
}

export interface WatchEventRecord extends Change {
  readonly op: 'wevent';
  readonly watch: string;
  /** Events that arrived together have the same batch number. */
  readonly batch?: number;
  /** The previous value, if the watch requested it. `null` if the key was absent or the value was compacted. */
  readonly prev?: Json;
}

/** Everything up to `rev` has been delivered. */
export interface WatchProgressRecord {
  readonly op: 'wprogress';
  readonly watch: string;
  readonly rev: number;
}

export interface WatchResumeRecord {
  readonly op: 'wresume';
  readonly watch: string;
  readonly start_rev: number;
}

export interface WatchCompactedRecord {
  readonly op: 'wcompacted';
  readonly watch: string;
  readonly compact_rev: number;
}

/** The watch must by now have delivered everything up to `caught_up_rev`. */
export interface WatchEndRecord {
  readonly op: 'wend';
  readonly watch: string;
  readonly caught_up_rev: number;
}

export type WatchStreamRecord =
  WatchRecord | WatchEventRecord | WatchProgressRecord | WatchResumeRecord | WatchCompactedRecord | WatchEndRecord;

export type HistoryRecord =
  OperationRecord | InitRecord | LapseRecord | LostRecord | CrashRecord | EventRecord | WatchStreamRecord;

/** Returns JSON with sorted object keys, for comparing values. */
export function canonical(value: Json): string {
  return JSON.stringify(value, (_, inner: Json) =>
    inner !== null && typeof inner === 'object' && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
}
