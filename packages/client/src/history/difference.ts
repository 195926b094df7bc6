import { check, orNull, type Rule } from '../argument.ts';
import {
  compactText,
  exactNumber,
  type JsonNode,
  type JsonObject,
  locateJson,
  pointer,
  textOf,
} from '../config/json-text.ts';

export type Json = null | boolean | number | string | readonly Json[] | { readonly [name: string]: Json };

/**
 * One change between two documents, usable as a JSON Patch operation (RFC 6902). `path` is a JSON Pointer (RFC 6901),
 * where `''` is the whole document.
 *
 * `value` and `previous` are parsed, so long numbers are rounded. `valueText` and `previousText` are the exact stored
 * JSON without white space.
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

const jsonText: Rule = orNull({ expected: 'the text of a document', accepts: (value) => typeof value === 'string' });

/** Nesting levels that are compared one by one. A difference below them is reported for the value at this level. */
const maxDepth = 100;

/**
 * Returns the changes that turn `before` into `after`, where `null` is a missing document. Ignores formatting, field
 * order and number notation. Compares arrays by index, and text that is not JSON as a whole.
 */
export function differences(before: string | null, after: string | null): Difference[] {
  check('before', before, jsonText);
  check('after', after, jsonText);
  const found: Difference[] = [];
  if (before !== after) compare(contentOf(before), contentOf(after), '', 0, found);
  return found;
}

/** A JSON value, a text that is not JSON, or nothing. */
type Content = JsonNode | string | undefined;

function contentOf(text: string | null): Content {
  if (text === null) return undefined;
  try {
    return locateJson(text);
  } catch {
    return text;
  }
}

function compare(before: Content, after: Content, path: string, depth: number, found: Difference[]): void {
  if (before === undefined) {
    if (after !== undefined) found.push({ op: 'add', path, ...newValue(after) });
    return;
  }
  if (after === undefined) {
    found.push({ op: 'remove', path, ...oldValue(before) });
    return;
  }
  if (typeof before === 'object' && typeof after === 'object') {
    if (before.kind === 'scalar' && after.kind === 'scalar' && isEqual(textOf(before), textOf(after))) return;
    if (depth < maxDepth) {
      if (before.kind === 'array' && after.kind === 'array')
        return compareItems(before.items, after.items, path, depth, found);
      if (before.kind === 'object' && after.kind === 'object') return compareFields(before, after, path, depth, found);
    } else if (compactText(before) === compactText(after)) return;
  }
  found.push({ op: 'replace', path, ...oldValue(before), ...newValue(after) });
}

function compareItems(
  before: readonly JsonNode[],
  after: readonly JsonNode[],
  path: string,
  depth: number,
  found: Difference[],
): void {
  const kept = Math.min(before.length, after.length);
  for (let i = 0; i < kept; i++) compare(before[i], after[i], pointer(path, i), depth + 1, found);
  // From the end, so that the indices of the remaining elements do not change.
  for (let i = before.length - 1; i >= kept; i--) compare(before[i], undefined, pointer(path, i), depth + 1, found);
  for (let i = kept; i < after.length; i++) compare(undefined, after[i], pointer(path, i), depth + 1, found);
}

function compareFields(before: JsonObject, after: JsonObject, path: string, depth: number, found: Difference[]): void {
  // If a name occurs more than once, the last field counts, as for JSON.parse.
  const [old, now] = [before, after].map(({ members }) => new Map(members.map(({ name, value }) => [name, value]))) as [
    Map<string, JsonNode>,
    Map<string, JsonNode>,
  ];
  for (const name of new Set([...old.keys(), ...now.keys()])) {
    compare(old.get(name), now.get(name), pointer(path, name), depth + 1, found);
  }
}

/** Compares the texts of two scalars: numbers to the last digit, strings without regard to how they are escaped. */
function isEqual(before: string, after: string): boolean {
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
