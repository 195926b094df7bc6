import { ConclaveError, type Entry, type Fence, type Revision, type StandardSchema } from '@conclave/client';
import { unwrap } from '@conclave/client/internal';
import {
  check,
  checkArgumentCount,
  documentKey,
  electionKey,
  freezeValue,
  guardDocument,
  parseDocument,
  refusalError,
  shortText,
  sizeLimits,
  standardSchema,
} from '@conclave/formats';
import type { Source } from './connection.ts';
import { type Live, type LiveOptions, useLive } from './live.ts';

/** A key and its value. Unlike an `Entry`, it is plain data, so a server can pass it to the browser. */
export interface KeyText {
  readonly key: string;
  /** The value, decoded as UTF-8. */
  readonly text: string;
  /** The revision of the last write. Pass it as `ifRevision` for a compare-and-set. */
  readonly modRevision: Revision;
}

/** The leader of an election, as plain data. */
export interface LeaderText {
  /** The value that the leader published, decoded as UTF-8. */
  readonly text: string;
  /** The leader's fencing token. Increases with each new leader. */
  readonly fence: Fence;
}

/**
 * Follows the JSON document at the key `config/NAME`, and validates each version with a synchronous Standard Schema.
 * If the document is missing or invalid, `value` stays the same and `error` is `NOT_FOUND` or `INVALID_ARGUMENT`.
 */
export function useConfig<T, Initial extends T | undefined = undefined>(
  name: string,
  schema: StandardSchema<unknown, T>,
  options?: LiveOptions<Initial>,
): Live<T | Initial> {
  checkArgumentCount('useConfig', arguments, 3);
  const key = documentKey(name);
  check('schema', schema, standardSchema);
  // `client.config` would bind the watch to one schema, and each component may have its own.
  const open: Source['open'] = (client, callOptions) => client.mirror(key, callOptions);
  return useLive({ id: `config ${name}`, open }, ([entry], report) => validate(name, schema, entry, report), options);
}

/** Follows the keys that start with `prefix`, in key order. An unchanged key keeps its object. */
export function useKeys<Initial extends readonly KeyText[] | undefined = undefined>(
  prefix: string,
  options?: LiveOptions<Initial>,
): Live<readonly KeyText[] | Initial> {
  checkArgumentCount('useKeys', arguments, 2);
  check('prefix', prefix, shortText(sizeLimits.maxKeyBytes));
  const open: Source['open'] = (client, callOptions) => client.mirror({ prefix }, callOptions);
  return useLive({ id: `keys ${prefix}`, open }, (entries) => entries.map(toKeyText), options);
}

/** Follows the leader of an election without campaigning. `value` is `null` while there is no leader. */
export function useLeader<Initial extends LeaderText | null | undefined = undefined>(
  name: string,
  options?: LiveOptions<Initial>,
): Live<LeaderText | null | Initial> {
  checkArgumentCount('useLeader', arguments, 2);
  check('name', name, shortText(sizeLimits.maxLockNameBytes, 1));
  // Mirrors the key that `election.observe` watches, because only a mirror knows how stale it is.
  const open: Source['open'] = (client, callOptions) => {
    const { root, storedKey } = unwrap(client);
    return root.mirror(electionKey(storedKey(name)), callOptions);
  };
  return useLive({ id: `leader ${name}`, open }, ([entry]) => toLeaderText(entry), options);
}

function validate<T>(
  name: string,
  schema: StandardSchema<unknown, T>,
  entry: Entry | undefined,
  report: (error: unknown) => void,
): T {
  if (entry === undefined) throw new ConclaveError('NOT_FOUND', `config ${name}: there is no document`);
  const document = parseDocument(entry.value);
  if (document.issues !== null) throw refusalError(name, entry.modRevision, document.issues);
  const verify = guardDocument(document, schema);
  const output = schema['~standard'].validate(document.value);
  if (output instanceof Promise) {
    // Zod turns an exception into a rejection.
    output.catch(report);
    throw new ConclaveError('INVALID_ARGUMENT', `config ${name}: the schema must be synchronous and must not throw`);
  }
  const result = verify(output);
  if (result.issues === undefined) return freezeValue(result.value);
  throw refusalError(name, entry.modRevision, result.issues);
}

const keyTexts = new WeakMap<Entry, KeyText>();

function toKeyText(entry: Entry): KeyText {
  const keyText = keyTexts.get(entry) ?? { key: entry.key, text: entry.text(), modRevision: entry.modRevision };
  keyTexts.set(entry, keyText);
  return Object.freeze(keyText);
}

/** Each leader recreates the key, so the key's create revision is the leader's fence. */
function toLeaderText(entry: Entry | undefined): LeaderText | null {
  return entry === undefined ? null : { text: entry.text(), fence: entry.createRevision };
}
