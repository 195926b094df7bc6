import type { Revision } from '@conclave/protocol';
import {
  check,
  checkedLater,
  checkOptions,
  checkPart,
  milliseconds,
  object,
  type Rule,
  type Rules,
} from '../argument.ts';
import { type CallOptions, callRules, toDeadline, type WriteOptions } from '../call.ts';
import type { ClientCore } from '../client-core.ts';
import type { Unsubscribe } from '../emitter.ts';
import { ConclaveError } from '../error.ts';
import type { KeySpace } from '../keys/key-space.ts';
import type { ConfigCache } from './cache.ts';
import { ConfigHandle } from './config-handle.ts';
import { type DocumentSpec, documentKey, type Shape, standardSchema } from './document.ts';
import type { SchemaIssue, Validates } from './standard-schema.ts';

/** One of several documents that are loaded together. */
export interface ConfigDocument<T> {
  /** The document is stored at the key `config/NAME`. */
  readonly name: string;
  readonly schema: Validates<T>;
  /** The value to use until a valid document exists. */
  readonly default?: NoInfer<T>;
}

/** Maps each field of the combined value to its document. */
export type ConfigDocuments<T> = { readonly [Field in keyof T]: ConfigDocument<T[Field]> };

/** Options for `Client.config` with several documents. */
export interface ConfigSetOptions extends CallOptions {
  /**
   * Saves valid documents, and provides them at startup if the cluster is unreachable or has no valid ones. Default: no
   * cache.
   */
  readonly cache?: ConfigCache;
  /**
   * Milliseconds to wait, 0 to `Infinity`, before using the cache. A disconnected client with `waitForReady: false`
   * uses `default` after the same time. Default: 1,000.
   */
  readonly cacheAfterMs?: number;
}

/** Options for `Client.config` with one document. */
export interface ConfigOptions<T> extends ConfigSetOptions {
  /** The value to use until a valid document exists. Without a default, the document is required. */
  readonly default?: T;
}

const cacheRule: Rule = {
  expected: 'an object with load() and save()',
  accepts: (value) => {
    const candidate = value as Partial<ConfigCache> | null;
    return typeof candidate?.load === 'function' && typeof candidate.save === 'function';
  },
};
const setRules: Rules<ConfigSetOptions> = { ...callRules, cache: cacheRule, cacheAfterMs: milliseconds };
const configRules: Rules<ConfigOptions<unknown>> = { ...setRules, default: checkedLater };
/** `documentKey` checks the name. */
const documentRules: Rules<ConfigDocument<unknown>> = {
  name: checkedLater,
  schema: standardSchema,
  default: checkedLater,
};

/** A change of a configuration value. */
export interface ConfigChange<T> {
  readonly value: T;
  /** The value that was delivered before this one. Intermediate values may have been skipped. */
  readonly previous: T;
  readonly revision: Revision;
  /** The writer's `author` and `reason`. `null` if not set, or if several changes were merged. */
  readonly author: string | null;
  readonly reason: string | null;
}

/** Events of a `Config`. */
export type ConfigEvents<T> = {
  /** `value` changed. */
  readonly change: readonly [ConfigChange<T>];
  /** A document became invalid or was deleted, and `value` is unchanged. Receives the issues, revision and name. */
  readonly invalid: readonly [readonly SchemaIssue[], Revision, string];
  /** Reading or writing the cache failed. */
  readonly cacheFailed: readonly [unknown];
};

/**
 * The callback of `Config.update`. Returns the new document, or modifies its argument and returns nothing. It runs
 * again with the latest document after a write conflict.
 */
export type ConfigUpdate<T> = (current: T) => T | void | Promise<T | void>;

/** A live, validated configuration value, made of one or more JSON documents. */
export interface Config<T> extends AsyncDisposable {
  /** The last valid value. With several documents, the last state in which all of them were valid. */
  readonly value: T;
  /** The revision of the last write that `value` reflects, or 0 for the default. */
  readonly revision: Revision;
  /** Milliseconds since the last update or progress report. For a cached value, milliseconds since it was saved. */
  readonly staleMs: number;
  /** Whether `value` comes from the cache, because the cluster has not provided a valid one yet. */
  readonly fromCache: boolean;
  /** Aborts when updates stop, because this object or its client was closed. */
  readonly signal: AbortSignal;
  /** Yields future changes. A slow consumer skips to the latest value. */
  changes(options?: { readonly signal?: AbortSignal }): AsyncIterable<ConfigChange<T>>;
  /** Adds an event listener. Returns a function that removes it. */
  on<E extends keyof ConfigEvents<T>>(event: E, listener: (...values: ConfigEvents<T>[E]) => void): Unsubscribe;
  /**
   * Edits the stored JSON with compare-and-set, retrying on conflicts, and returns the revision. Only the changed parts
   * are rewritten, so formatting and fields unknown to the schema are preserved. `value` reflects the write when the
   * call resolves, unless the timeout expired first.
   * @throws `INVALID_ARGUMENT` if the result is invalid or a change cannot be mapped to the stored JSON.
   * @throws `OVERLOADED` after 100 conflicts with other writers.
   */
  update(change: ConfigUpdate<T>, options?: WriteOptions): Promise<Revision>;
  /** Stops updates and waits for pending cache writes. */
  close(): Promise<void>;
}

export async function openConfig<T>(
  core: ClientCore,
  space: KeySpace,
  name: string,
  schema: Validates<T>,
  options: ConfigOptions<T>,
): Promise<Config<T>> {
  check('schema', schema, standardSchema);
  checkOptions(options, configRules);
  const shape: Shape<T> = {
    documents: [{ name, key: documentKey(name), schema, fallback: toFallback(options) }],
    assemble: ([value]) => value as T,
    split: (value) => [value],
  };
  return open(core, space, shape, options);
}

export async function openConfigs<T>(
  core: ClientCore,
  space: KeySpace,
  documents: ConfigDocuments<T>,
  options: ConfigSetOptions = {},
): Promise<Config<T>> {
  check('documents', documents, object);
  checkOptions(options, setRules);
  const fields = Object.entries<ConfigDocument<unknown>>(documents);
  for (const [field, document] of fields) {
    checkPart(`documents.${field}`, document, documentRules);
    check(`documents.${field}.schema`, document.schema, standardSchema);
  }
  if (new Set(fields.map(([, { name }]) => name)).size < fields.length) {
    throw new ConclaveError('INVALID_ARGUMENT', 'documents must have distinct names');
  }
  const shape: Shape<T> = {
    documents: fields.map(([, document]): DocumentSpec => {
      const { name, schema } = document;
      return { name, key: documentKey(name), schema, fallback: toFallback(document) };
    }),
    assemble: (values) => Object.fromEntries(fields.map(([field], index) => [field, values[index]])) as T,
    split: (value) => fields.map(([field]) => (value as Partial<T> | null)?.[field as keyof T]),
  };
  return open(core, space, shape, options);
}

/** `undefined` means no default, because it is not a JSON value. */
function toFallback({ default: value }: { readonly default?: unknown }): DocumentSpec['fallback'] {
  return value === undefined ? null : { value };
}

async function open<T>(
  core: ClientCore,
  space: KeySpace,
  shape: Shape<T>,
  options: ConfigSetOptions,
): Promise<Config<T>> {
  const deadline = toDeadline(core.environment, options);
  const config = new ConfigHandle(core, space, shape, options.cache ?? null);
  try {
    await config.start(deadline, options.cacheAfterMs);
    return config;
  } catch (error) {
    await config.close();
    throw error;
  }
}
