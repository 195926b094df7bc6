// The SDK knows rollouts only as an interface, so that applications without them do not carry their code.

import type { DocumentSpec, SchemaIssue } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import type { Versions } from './cache.ts';

/** Lets a `Config` try the candidates of releases. Create one with `instance` from `@conclave/config`. */
export interface Rollout {
  /** @hidden Not public API. Called by the SDK once the `Config` has its first value. */
  attach(host: RolloutHost): RolloutGuest;
}

/** A `Config` as its rollout sees it. */
export interface RolloutHost {
  /** The `Client` that opened it. That type depends on this one. */
  readonly client: object;
  /** `issues` is `null` while the stored version is valid. */
  readonly documents: readonly { readonly spec: DocumentSpec; readonly issues: readonly SchemaIssue[] | null }[];
  readonly stable: Versions;
  /** Aborts when the `Config` is closed, or stops updating. */
  readonly signal: AbortSignal;
  /** Resolves once the `Config` has seen all stable values up to `revision`. */
  reach(revision: Revision, options: CallOptions): Promise<void>;
  /** Resolves once the application has finished handling the latest change. */
  applied(): Promise<void>;
  /** Tells operators why the stable version of a document is of no use although it is valid, or `null` once it is. */
  refuse(index: number, revision: Revision, reason: string | null): void;
  /** Calls `select` again. */
  publish(cause: Cause): void;
}

/** Why a value changed. */
export interface Cause {
  /** The least revision of the `change` event, so that those of successive events do not fall. */
  readonly revision: Revision;
  readonly author: string | null;
  readonly reason: string | null;
}

/** A rollout as one `Config` sees it. */
export interface RolloutGuest {
  /** Returns the versions to deliver instead of the stable ones. `isNew` is false if only their revisions differ. */
  select(stable: Versions): { readonly versions: Versions; readonly isNew: boolean };
  /** Called after stored versions were validated. */
  validated(): void;
  listenerFailed(error: unknown): void;
}
