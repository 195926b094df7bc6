// The messages between the benchmark and its client processes.
import type { Edit } from './documents.ts';

export type Target = {
  /** Starts with the leader, which the writer uses. */
  readonly endpoints: readonly string[];
  readonly ca: string;
  readonly clients: number;
} & (
  | { readonly system: 'conclave'; readonly credentials: string; readonly release: string | undefined }
  | { readonly system: 'etcd3'; readonly auth: { readonly username: string; readonly password: string } }
);

export interface Work {
  readonly name: string;
  /** A `change` is one put that all clients receive. */
  readonly kind: 'change' | 'put';
  readonly bytes: number;
  readonly edit: Edit;
  /** Changes or puts in one round. */
  readonly count: number;
  /** Whether each client parses and validates what it receives. */
  readonly isParsed?: true;
}

/** The cost of one change or put. */
export interface Sample {
  readonly ms: number;
  readonly receivedBytes: number;
}
