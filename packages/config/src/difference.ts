import { parseJson } from '@conclave/formats';
import { Aligner, type Gap } from './alignment.ts';
import {
  childrenOf,
  type JsonArray,
  type JsonNode,
  type JsonObject,
  locateJson,
  pointer,
  textOf,
  withoutWhitespace,
} from './json-text.ts';
import { ValueIds } from './value-ids.ts';

export type Json = null | boolean | number | bigint | string | readonly Json[] | { readonly [name: string]: Json };

/**
 * One change between two documents, usable as a JSON Patch operation (RFC 6902). `path` is a JSON Pointer (RFC 6901),
 * where `''` is the whole document.
 *
 * `value` and `previous` are parsed, with a `bigint` for a whole number that would be rounded. `valueText` and
 * `previousText` are the exact stored JSON without whitespace.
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

/**
 * A value with a longer path is replaced as a whole. This bounds the depth of the comparison, and also the size of its
 * result, in which every change repeats the path of its parent.
 */
const maxPathLength = 256;

/** An object or a list with more changes is replaced as a whole. */
const maxChanges = 20_000;

/**
 * Returns the fewest changes that turn `before` into `after`, where `null` is a missing document. Ignores formatting,
 * field order and number notation. Invalid JSON is compared as a single string. In a list, the removals come first and
 * have their old positions. The other changes have their new ones.
 */
export function differences(before: string | null, after: string | null): Difference[] {
  if (before === after) return [];
  const comparison = new Comparison();
  // Nothing is compared with the parts of a document that was added or removed.
  if (before === null || after === null) comparison.compare(before ?? undefined, after ?? undefined, '');
  else comparison.compare(parseContent(before), parseContent(after), '');
  return comparison.changes.map(({ after: value, before: previous, path }) => {
    if (previous === undefined) return { op: 'add', path, ...newValue(value!) };
    if (value === undefined) return { op: 'remove', path, ...oldValue(previous) };
    return { op: 'replace', path, ...oldValue(previous), ...newValue(value) };
  });
}

/** A JSON value, a text that counts only as a whole, or `undefined` for a missing value. */
type Content = JsonNode | string | undefined;

function parseContent(text: string): Content {
  try {
    return locateJson(text);
  } catch {
    return text;
  }
}

class Comparison {
  readonly changes: { readonly path: string; readonly before: Content; readonly after: Content }[] = [];
  readonly #ids = new ValueIds();
  readonly #aligner = new Aligner();

  compare(before: Content, after: Content, path: string): void {
    if (typeof before === 'object' && typeof after === 'object') {
      if (textOf(before) === textOf(after)) return;
      if (before.kind === after.kind && this.#compareAlike(before, after, path)) return;
    }
    this.changes.push({ path, before, after });
  }

  /** Compares two values of the same kind. Returns false if one must replace the other as a whole. */
  #compareAlike(before: JsonNode, after: JsonNode, path: string): boolean {
    if (before.kind === 'scalar' || path.length > maxPathLength) return this.#ids.of(before) === this.#ids.of(after);
    const start = this.changes.length;
    const pairs =
      before.kind === 'array' ? this.#pairItems(before, after as JsonArray) : pairFields(before, after as JsonObject);
    for (const [step, old, current] of pairs) {
      this.compare(old, current, pointer(path, step));
      if (this.changes.length - start <= maxChanges) continue;
      this.changes.length = start;
      return false;
    }
    return true;
  }

  /** Leaves out the items that stay as they are. */
  *#pairItems({ items: before }: JsonArray, { items: after }: JsonArray): Generator<Pair> {
    const idsOf = (items: readonly JsonNode[]): number[] => items.map((item) => this.#ids.of(item));
    const runs = this.#aligner.findGaps(idsOf(before), idsOf(after)).flatMap((gap) => this.#split(gap, before, after));
    for (const { end, oldEnd, oldStart, start } of runs.toReversed())
      for (let index = oldEnd - 1; index >= oldStart + end - start; index--) yield [index, before[index], undefined];
    for (const { end, oldEnd, oldStart, start } of runs) {
      for (let index = start, oldIndex = oldStart; index < end; index++, oldIndex++)
        yield [index, oldIndex < oldEnd ? before[oldIndex] : undefined, after[index]];
    }
  }

  /** Divides a gap, so that an item that was edited is compared with its old self and not with a neighbor. */
  #split(gap: Gap, before: readonly JsonNode[], after: readonly JsonNode[]): Gap[] {
    const [old, current] = [before.slice(gap.oldStart, gap.oldEnd), after.slice(gap.start, gap.end)];
    if (old.length * current.length <= 1 || old.length + current.length > 2 * maxChanges) return [gap];
    const runs: Gap[] = [];
    let [oldStart, start] = [gap.oldStart, gap.start];
    const endRun = (oldEnd: number, end: number): void => {
      runs.push({ oldStart, oldEnd, start, end });
      [oldStart, start] = [oldEnd, end];
    };
    for (const inner of this.#aligner.findGaps([...old.keys()], this.#findOrigins(old, current))) {
      endRun(gap.oldStart + inner.oldStart, gap.start + inner.start);
      endRun(gap.oldStart + inner.oldEnd, gap.start + inner.end);
    }
    endRun(gap.oldEnd, gap.end);
    return runs;
  }

  /** For each current item, returns the position of the only old item that has one of its fields, or -1. */
  #findOrigins(old: readonly JsonNode[], current: readonly JsonNode[]): number[] {
    const partsOf = (item: JsonNode): (number | string)[] => (item.kind === 'scalar' ? [] : this.#ids.partsOf(item));
    const owners = new Map<number | string, number>();
    for (const [index, item] of old.entries())
      for (const part of partsOf(item)) owners.set(part, (owners.get(part) ?? index) === index ? index : -1);
    return current.map((item) => {
      const votes = new Map<number, number>();
      let best = -1;
      for (const owner of partsOf(item).map((part) => owners.get(part) ?? -1)) {
        if (owner === -1) continue;
        votes.set(owner, (votes.get(owner) ?? 0) + 1);
        if (votes.get(owner)! > (votes.get(best) ?? 0)) best = owner;
      }
      return best;
    });
  }
}

/** The name or position of a value in its container, and its two versions. */
type Pair = readonly [step: number | string, before: JsonNode | undefined, after: JsonNode | undefined];

function* pairFields(before: JsonObject, after: JsonObject): Generator<Pair> {
  const [old, current] = [childrenOf(before), childrenOf(after)];
  for (const [name, value] of old) yield [name, value, current.get(name)];
  for (const [name, value] of current) if (!old.has(name)) yield [name, undefined, value];
}

function oldValue(content: JsonNode | string): { readonly previous: Json; readonly previousText: string } {
  const { value, valueText } = newValue(content);
  return { previous: value, previousText: valueText };
}

function newValue(content: JsonNode | string): { readonly value: Json; readonly valueText: string } {
  const text = typeof content === 'string' ? content : textOf(content);
  try {
    return { value: parseJson(text) as Json, valueText: withoutWhitespace(text) };
  } catch {
    return { value: text, valueText: text };
  }
}
