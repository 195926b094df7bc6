import type { SchemaIssue, Validates } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import type { Unsubscribe } from '../call/emitter.ts';
import type { ConfigCache } from './cache.ts';
import type { Rollout } from './rollout.ts';

/** One of several documents that are loaded together. */
export interface ConfigDocument<T> {
  /** The document is stored at the key `config/NAME`. */
  readonly name: string;
  readonly schema: Validates<T>;
  /** The value to use while the document does not exist. */
  readonly default?: NoInfer<T>;
}

/** Maps each field of the combined value to its document. */
export type ConfigDocuments<T> = { readonly [Field in keyof T]: ConfigDocument<T[Field]> };

/** Options for `Client.config` with several documents. */
export interface ConfigSetOptions extends CallOptions {
  /**
   * Saves valid documents, and provides them at startup if the cluster is unreachable, or an invalid write has
   * replaced them. They are used only for the same cluster, namespace and names. Default: no cache.
   */
  readonly cache?: ConfigCache;
  /**
   * Milliseconds to wait, 0 to `Infinity`, before using the cache. A disconnected client with `waitForReady: false`
   * uses `default` after the same time. Default: 1,000.
   */
  readonly cacheAfterMs?: number;
  /**
   * Takes part in rollouts: tries the candidates of releases and reports on them. Pass the result of `instance` from
   * `@conclave/config`. Default: only stable values are delivered.
   */
  readonly rollout?: Rollout;
}

/** Options for `Client.config` with one document. */
export interface ConfigOptions<T> extends ConfigSetOptions {
  /** The value to use while the document does not exist, but not if it is invalid. Default: it is required. */
  readonly default?: T;
}

/** A change of a configuration value. */
export interface ConfigChange<T> {
  readonly value: T;
  /** The value that was delivered before this one. Intermediate values may have been skipped. */
  readonly previous: T;
  /** Like that of the `Config`, except that a deletion and a rollback have their own, so that it never falls. */
  readonly revision: Revision;
  /** The writer's `author` and `reason`. `null` if not set, or if several changes were merged. */
  readonly author: string | null;
  readonly reason: string | null;
}

/** Events of a `Config`. */
export type ConfigEvents<T> = {
  /** `value` changed. */
  readonly change: readonly [ConfigChange<T>];
  /**
   * A document became invalid or was deleted. `value` is unchanged, unless a deleted document has a `default`. Receives
   * the issues, revision and name.
   */
  readonly invalid: readonly [readonly SchemaIssue[], Revision, string];
  /** Reading or writing the cache failed. Without a listener, the error goes to the client's `onError`. */
  readonly cacheFailed: readonly [unknown];
};

/** A live, validated configuration value, made of one or more JSON documents. `@conclave/config` changes them. */
export interface Config<T> extends AsyncDisposable {
  /**
   * The last valid value. With several documents, the last state in which all of them were valid. It changes only while
   * the event loop runs. All readers share it, so it is frozen at every depth, even if it is your `default`. Only an
   * instance of a class other than `Map`, `Set` and `Date` stays as the schema returned it.
   */
  readonly value: T;
  /**
   * The revision of the last write that `value` reflects, as in the history, or 0 for a default. A candidate has the ID
   * of its release until that completes. All instances with the same version of a document report the same revision.
   */
  readonly revision: Revision;
  /**
   * Milliseconds since a member with a quorum last reported on the value, or `Infinity` if none has. For a cached
   * value, milliseconds since it was saved.
   */
  readonly stalenessMs: number;
  /** Whether `value` comes from the cache, because the cluster has not provided a valid one yet. */
  readonly fromCache: boolean;
  /**
   * Aborts when updates stop for good: this object or its client was closed, or the client's fixed token was revoked.
   * A missing permission only pauses them.
   */
  readonly signal: AbortSignal;
  /** Yields future changes. A slow consumer skips to the latest value. */
  changes(options?: { readonly signal?: AbortSignal }): AsyncIterable<ConfigChange<T>>;
  /** Adds an event listener, which may be asynchronous. Returns a function that removes it. */
  on<E extends keyof ConfigEvents<T>>(event: E, listener: (...values: ConfigEvents<T>[E]) => unknown): Unsubscribe;
  /** Stops updates and waits for pending cache writes. */
  close(): Promise<void>;
}
