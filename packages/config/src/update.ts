import { type Client, ConclaveError, type Revision, type WriteOptions } from '@conclave/client';
import { beginCall, pickCallOptions, writeRules } from '@conclave/client/internal';
import {
  callback,
  check,
  checkArgumentCount,
  checkedLater,
  checkJsonSize,
  documentKey,
  invalidArgument,
  parseJson,
  sizeLimits,
  stringifyJson,
} from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { untilCommitted } from './conflicts.ts';
import { differences } from './difference.ts';
import { replaceDocument } from './documents.ts';
import { mayBeRounded, pointer } from './json-text.ts';

/** Options for `updateConfig`. */
export interface UpdateOptions<T> extends WriteOptions {
  /** The value to start from if the document does not exist. Default: the document is required. */
  readonly default?: T;
}

/** The result of `updateConfig`. */
export interface UpdateResult {
  /** The revision of the write or the proposal. If nothing changed, the document's `modRevision`. */
  readonly revision: Revision;
  /** `false` if the callback changed nothing, so nothing was written. */
  readonly changed: boolean;
  /** Whether the value waits in a release, because the document's policy requires one. */
  readonly proposed: boolean;
}

/**
 * Changes part of a document, or proposes the change if its policy requires a release. `edit` modifies the parsed JSON
 * in place, and runs again after a conflict with another writer. Other fields and the indentation are kept, but the
 * text is printed anew. Nothing checks that the stored JSON is a `T`. A whole number that JavaScript would round is a
 * `bigint`, and keeps its digits.
 *
 * `edit` gets the stable value. If it changes nothing, the call succeeds even while an open release is about to replace
 * that value. To stop the release, use `rollbackConfig`.
 * @throws `NOT_FOUND` if the document does not exist and there is no `default`.
 * @throws `INVALID_ARGUMENT` if the document or the result is not JSON, or has more than 100 levels, if the document
 * has a fraction that JavaScript would round, or if `edit` returns another value.
 * @throws `POLICY_VIOLATION` if the result exceeds a limit or breaks the stored schema, or the document has an open
 * release.
 * @throws `OVERLOADED` after 100 conflicts with other writers.
 */
export async function updateConfig<T extends object = Record<string, unknown>>(
  client: Client,
  name: string,
  edit: (document: T) => void | Promise<void>,
  options: UpdateOptions<T> = {},
): Promise<UpdateResult> {
  checkArgumentCount('updateConfig', arguments, 4);
  check('edit', edit, callback);
  const { default: initial, ...write } = beginCall(client, options, { ...writeRules, default: checkedLater });
  const key = documentKey(name);
  const initialText = initial === undefined ? undefined : stringify('default', initial);
  return untilCommitted(client, write, async (attempt) => {
    const entry = await client.get(key, pickCallOptions(attempt));
    const text = entry?.text() ?? initialText;
    if (text === undefined) throw new ConclaveError('NOT_FOUND', `${key} does not exist, and there is no default`);
    const document = (entry === null ? parseJson(text) : entry.json()) as T;
    const before = stringify(key, document);
    const [rounded] = mayBeRounded.test(text) ? differences(text, before) : [];
    if (rounded?.op === 'replace') {
      const advice = 'Store it as a string, or replace the whole text with setConfigs()';
      const label = `the number at "${rounded.path}" in ${key}`;
      throw invalidArgument(label, 'one that JavaScript does not round', rounded.previousText, advice);
    }
    const returned: unknown = await edit(document);
    // Storing it would replace the document with the result of an assignment, or drop unknown fields.
    if (returned !== undefined && returned !== document)
      throw invalidArgument('the result of edit', 'undefined', returned, 'Change the argument in place');
    if (stringify(key, document) === before && entry !== null)
      return { revision: entry.modRevision, changed: false, proposed: false };
    const value = new TextEncoder().encode(formatLike(text, document));
    const result = await replaceDocument(client, name, entry, value, attempt);
    return result.ok ? { revision: result.revision, changed: true, proposed: result.proposed.length > 0 } : null;
  });
}

/** Throws for the values that `JSON.stringify` would silently change, such as NaN or a Map. */
function stringify(label: string, document: unknown): string {
  const { maxJsonDepth } = sizeLimits;
  const visit = (value: unknown, path: string, depth: number): void => {
    if (value === null || ['string', 'boolean', 'bigint'].includes(typeof value) || Number.isFinite(value)) return;
    const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
    if (type !== 'Array' && type !== 'Object') {
      const found = typeof value === 'number' ? value : type;
      throw new ConclaveError('INVALID_ARGUMENT', `${label} must have a JSON value at "${path}", got ${found}`);
    }
    if (depth === maxJsonDepth)
      throw new ConclaveError('INVALID_ARGUMENT', `${label} is circular, or has more than ${maxJsonDepth} levels`);
    for (const [step, part] of Array.isArray(value) ? value.entries() : Object.entries(value as object))
      if (part !== undefined || type === 'Array') visit(part, pointer(path, step), depth + 1);
  };
  checkJsonSize(label, document, limits.maxValueBytes);
  visit(document, '', 0);
  return stringifyJson(document);
}

/** Prints a document with the indentation, the line ends and the surrounding white space of `model`. */
function formatLike(model: string, document: unknown): string {
  const lines = stringifyJson(document, /\n([ \t]+)/.exec(model.trim())?.[1]);
  const body = model.includes('\r\n') ? lines.replaceAll('\n', '\r\n') : lines;
  return model.replace(model.trim(), () => body);
}
