// The operations that a `KeyClient` records, and their implementation with the SDK.
import { type Client, ConclaveError } from '@conclave/client';
import type { KeyOperationName, OperationShapes } from '../history/record.ts';

export type Outcome<Op extends KeyOperationName> = OperationShapes[Op]['out'];

export interface Version {
  readonly value: string;
  readonly modRevision: number;
}

/** One of the APIs of a cluster. */
export interface KeyStore {
  get(key: string, timeoutMs: number): Promise<Outcome<'get'>>;
  /** Returns a version that may be stale, or `null` if the key is absent. */
  peek(key: string, timeoutMs: number): Promise<Version | null>;
  put(key: string, value: string, timeoutMs: number): Promise<Outcome<'put'>>;
  /** Writes only if the key has the expected version. No value is written twice, so either field identifies it. */
  swap(key: string, expected: Version | null, value: string, timeoutMs: number): Promise<Outcome<'cas'>>;
  /** Set if a swap also writes another key. The history then records it as a transaction. */
  readonly swapsInTransaction?: true;
  delete(key: string, timeoutMs: number): Promise<Outcome<'delete'>>;
  /** Returns whether the operation certainly had no effect. Rethrows an error that no fault explains. */
  readonly isNotApplied: (error: unknown) => boolean;
  close(): Promise<void>;
}

/** Returns whether the operation certainly had no effect. Rethrows errors that are not from the SDK. */
export function isNotApplied(error: unknown): boolean {
  if (!ConclaveError.is(error)) throw error;
  return error.outcome === 'not-applied';
}

export function sdkStore(client: Client): KeyStore {
  return {
    async get(key, timeoutMs) {
      const { entries, revision } = await client.list({ key }, { timeoutMs });
      const [entry = null] = entries;
      return { value: entry?.text() ?? null, rev: revision };
    },

    async peek(key, timeoutMs) {
      const entry = await client.get(key, { consistency: 'local', timeoutMs });
      return entry === null ? null : { value: entry.text(), modRevision: entry.modRevision };
    },

    async put(key, value, timeoutMs) {
      const { revision } = await client.put(key, value, { timeoutMs });
      return { rev: revision };
    },

    async swap(key, expected, value, timeoutMs) {
      const compare =
        expected === null
          ? ({ key, target: 'version', op: '=', value: 0 } as const)
          : ({ key, target: 'value', op: '=', value: expected.value } as const);
      const txn = await client.txn({ if: [compare], then: [{ put: key, value }], else: [{ get: key }] }, { timeoutMs });
      if (txn.ok) return { swapped: true, rev: txn.revision, value };
      return { swapped: false, rev: txn.revision, value: txn.results[0]?.text() ?? null };
    },

    async delete(key, timeoutMs) {
      const { deleted, revision } = await client.delete(key, { timeoutMs });
      return { existed: deleted > 0, rev: revision };
    },

    isNotApplied,
    close: async () => client.close(),
  };
}
