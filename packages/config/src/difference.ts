import {
  childrenOf,
  compactText,
  exactNumber,
  type JsonArray,
  type JsonNode,
  locateJson,
  pointer,
  textOf,
} from './json-text.ts';

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/**
 * One change between two documents, usable as a JSON Patch operation (RFC 6902). `path` is a JSON Pointer (RFC 6901),
 * where `''` is the whole document.
 *
 * `value` and `previous` are parsed, so long numbers are rounded. `valueText` and `previousText` are the exact stored
 * JSON without whitespace.
 */
export type Difference =
  | { readonly op: 'add'; readonly path: string; readonly value: Json; readonly valueText: string }
  | { readonly op: 'remove'; readonly path: string; readonly previous: Json; readonly previousText: string }
  | {
      readonly op: 'replace';
      readonly path: string;
      readonly previous: Json;
      readonly previousText: string;
      readonly value: Json;
      readonly valueText: string;
    };

type Arrays = 'by-index' | 'by-item';

/**
 * A value with a longer path is replaced as a whole. This bounds the depth of the comparison, and also the size of its
 * result, in which every change repeats the path of its parent.
 */
const maxPathLength = 256;

/**
 * Returns the changes that turn `before` into `after`, where `null` is a missing document. Ignores formatting, field
 * order and number notation. Invalid JSON is compared as a single string. Arrays are compared by index. With `by-item`,
 * an array of scalars is compared by what it lost and gained instead, if that takes fewer changes.
 */
export function differences(before: string | null, after: string | null, arrays: Arrays = 'by-index'): Difference[] {
  const changes: Difference[] = [];
  if (before !== after) compare(parseContent(before), parseContent(after), '', arrays, changes);
  return changes;
}

/** A JSON value, a string that is not valid JSON, or `undefined` for a missing value. */
type Content = JsonNode | string | undefined;

function parseContent(text: string | null): Content {
  if (text === null) return undefined;
  try {
    return locateJson(text);
  } catch {
    return text;
  }
}

function compare(before: Content, after: Content, path: string, arrays: Arrays, changes: Difference[]): void {
  if (before === undefined) {
    if (after !== undefined) changes.push({ op: 'add', path, ...newValue(after) });
    return;
  }
  if (after === undefined) {
    changes.push({ op: 'remove', path, ...oldValue(before) });
    return;
  }
  if (typeof before === 'object' && typeof after === 'object') {
    if (before.kind === 'scalar' && after.kind === 'scalar' && scalarsEqual(textOf(before), textOf(after))) return;
    if (path.length <= maxPathLength) {
      if (before.kind !== 'scalar' && after.kind === before.kind) {
        const [old, current] = [childrenOf(before), childrenOf(after)];
        const steps = [...new Set([...old.keys(), ...current.keys()])];
        // Remove elements from the end, so that the indices of the remaining ones do not change.
        const removed = before.kind === 'array' ? steps.splice(current.size).toReversed() : [];
        const start = changes.length;
        for (const step of [...steps, ...removed]) {
          compare(old.get(step), current.get(step), pointer(path, step), arrays, changes);
        }
        if (arrays === 'by-item' && before.kind === 'array' && changes.length > start + 1) {
          const byItem = compareItems(before, after as JsonArray, path);
          if (byItem === null || byItem.length >= changes.length - start) return;
          changes.length = start;
          for (const change of byItem) changes.push(change);
        }
        return;
      }
    } else if (compactText(before) === compactText(after)) return;
  }
  changes.push({ op: 'replace', path, ...oldValue(before), ...newValue(after) });
}

/** Returns `null` unless both arrays hold only scalars, and those that they share are in the same order. */
function compareItems({ items: before }: JsonArray, { items: after }: JsonArray, path: string): Difference[] | null {
  if ([...before, ...after].some(({ kind }) => kind !== 'scalar')) return null;
  const [old, current] = [before.map(textOf), after.map(textOf)];
  const [inOld, inCurrent] = [new Set(old), new Set(current)];
  if (old.filter((text) => inCurrent.has(text)).join() !== current.filter((text) => inOld.has(text)).join())
    return null;
  const removed = before.flatMap((item, index): Difference[] =>
    inCurrent.has(textOf(item)) ? [] : [{ op: 'remove', path: pointer(path, index), ...oldValue(item) }],
  );
  const added = after.flatMap((item, index): Difference[] =>
    inOld.has(textOf(item)) ? [] : [{ op: 'add', path: pointer(path, index), ...newValue(item) }],
  );
  return [...removed.toReversed(), ...added];
}

/** Compares two JSON scalars by exact value, ignoring number notation and string escapes. */
function scalarsEqual(before: string, after: string): boolean {
  if (before === after) return true;
  const [first, second] = [before[0], after[0]];
  if (first === '"') return second === '"' && JSON.parse(before) === JSON.parse(after);
  return /^[-\d]/.test(before) && /^[-\d]/.test(after) && exactNumber(before) === exactNumber(after);
}

function oldValue(content: JsonNode | string): { readonly previous: Json; readonly previousText: string } {
  const { value, valueText } = newValue(content);
  return { previous: value, previousText: valueText };
}

function newValue(content: JsonNode | string): { readonly value: Json; readonly valueText: string } {
  if (typeof content === 'string') return { value: content, valueText: content };
  return { value: JSON.parse(textOf(content)) as Json, valueText: compactText(content) };
}
