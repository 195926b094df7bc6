import { ConclaveError } from '../error.ts';
import { assemble, enclose, type ItemText, itemIndentation, type Place, pathTo, rootPlace } from './json-layout.ts';
import {
  childrenOf,
  isRepresentable,
  type JsonArray,
  type JsonNode,
  type JsonObject,
  locateJson,
  pointer,
  textOf,
} from './json-text.ts';
import {
  type ArraySnapshot,
  deepCopy,
  isPlain,
  type ObjectSnapshot,
  type ScalarSnapshot,
  type Snapshot,
  Snapshots,
} from './snapshot.ts';

/** The stored text of a document, and the schema's output for it. */
export interface Stored {
  readonly name: string;
  /** `null` if nothing is stored and the value is a default. */
  readonly text: string | null;
  readonly value: unknown;
}

interface Document extends Stored {
  readonly root: JsonNode | null;
  readonly seen: Snapshot;
}

// How the stored text of a value differs from `JSON.stringify` of the value that the callback saw.
const same = 0;
/** The texts differ only in notation (`1.50` for 1.5), field order, or defaults that the schema added. */
const notation = 1;
/** The text holds data that the callback could not see: fields unknown to the schema, digits that JavaScript rounds. */
const hidden = 2;

type Divergence = typeof same | typeof notation | typeof hidden;

/** A stored value and the callback's view of it. */
interface Origin {
  readonly node: JsonNode;
  readonly seen: Snapshot;
  readonly divergence: Divergence;
}

/**
 * Marks elements of arrays, so that a changed copy can be traced to its origin. It is a symbol because `{ ...element }`
 * copies it, and `JSON.stringify` ignores it.
 */
const mark: unique symbol = Symbol('conclave.origin');

/** Fields that identify an element of an array, in order of preference. */
const identifyingFields = ['id', 'key', 'name'] as const;

/**
 * Lets a callback edit documents as plain values. Only its edits are applied to the stored JSON text: unknown
 * fields, all digits of numbers, the order of fields and the formatting stay as they are.
 *
 * A value that came from a document keeps its stored text wherever the callback moves it. A value that the callback
 * built is compared with the stored value at the same position. If the result could lose data that the callback could
 * not see, the update fails.
 */
export class Drafts {
  /** Copies for the callback, in the order of the documents. */
  readonly values: readonly unknown[];
  readonly #documents: readonly Document[];
  readonly #snapshots = new Snapshots();
  /** The latest value passed to `write` for each document. */
  readonly #written: Snapshot[] = [];
  /** The stored text of each value, keyed by both the object that the callback received and its marker token. */
  readonly #origins = new Map<object, Origin>();
  /** The stored text of numbers that JavaScript rounds, by their rounded value. */
  readonly #rounded = new Map<number, string>();

  constructor(documents: readonly Stored[]) {
    this.values = documents.map(({ value }) => deepCopy(value));
    this.#documents = documents.map((document, i) => {
      const root = document.text === null ? null : locateJson(document.text);
      const seen = this.#snapshots.take(this.values[i]);
      if (root !== null) this.#trace(root, seen);
      return { ...document, root, seen };
    });
  }

  /** Returns the text of a document that the callback changed to `value`. */
  write(documentIndex: number, value: unknown): string {
    const { name, root, seen, text } = this.#documents[documentIndex] as Document;
    const after = this.#snapshots.take(value);
    if (
      after.kind === 'scalar' &&
      seen.kind !== 'scalar' &&
      this.#snapshots.take(this.values[documentIndex]).id !== seen.id
    ) {
      const returned = `returned ${describeValue(after)}`;
      throw invalid(name, '', `the callback changed its argument and ${returned}. Return the document or nothing`);
    }
    this.#written[documentIndex] = after;
    if (root === null || text === null) {
      return this.#put(null, after, { style: { name, unit: '', colon: ':' }, outer: null, step: '', line: '' });
    }
    // Keep the text around the value, such as a byte order mark or a trailing newline.
    return (
      text.slice(0, root.start) + this.#put({ node: root, seen }, after, rootPlace(name, root)) + text.slice(root.end)
    );
  }

  /**
   * Throws unless the callback's changes appear in `reread`, the schema's output for the new text. This catches changes
   * to fields that the schema renames, computes or removes.
   */
  verify(documentIndex: number, text: string, reread: unknown): void {
    const { name } = this.#documents[documentIndex] as Document;
    const mismatch = findMismatch(
      locateJson(text),
      this.#written[documentIndex] as Snapshot,
      this.#snapshots.take(reread),
    );
    if (mismatch === null) return;
    const change = `would be ${describeValue(mismatch.reread)} instead of ${describeValue(mismatch.after)}`;
    throw invalid(name, mismatch.path, `${change}, because the schema reads it differently. ${putHint}`);
  }

  /** Registers the origins of all values in `seen`. */
  #trace(node: JsonNode, seen: Snapshot): Divergence {
    if (seen.kind === 'foreign') return hidden;
    if (seen.kind === 'scalar') return this.#traceScalar(node, seen);
    let divergence: Divergence = hidden;
    if (node.kind === 'array' && seen.kind === 'array' && node.items.length === seen.items.length) {
      divergence = maxDivergence(node.items.map((item, index) => this.#trace(item, seen.items[index] as Snapshot)));
      if (divergence !== same) for (const item of seen.items) this.#mark(item);
    } else if (node.kind === 'object' && seen.kind === 'object') {
      const names = [...seen.fields.keys()];
      const isSame = names.length === node.members.length && node.members.every(({ name }, i) => name === names[i]);
      const parts = node.members.map(({ name, value }): Divergence => {
        const field = seen.fields.get(name);
        return field === undefined ? hidden : this.#trace(value, field);
      });
      divergence = maxDivergence([isSame ? same : notation, ...parts]);
    }
    this.#origins.set(seen.object, { node, seen, divergence });
    return divergence;
  }

  #traceScalar(node: JsonNode, { value }: ScalarSnapshot): Divergence {
    if (node.kind !== 'scalar') return hidden;
    const text = textOf(node);
    if (text === JSON.stringify(value)) return same;
    if (JSON.parse(text) !== value) return hidden;
    if (typeof value !== 'number' || isRepresentable(text)) return notation;
    this.#rounded.set(value, text);
    return hidden;
  }

  #mark(element: Snapshot): void {
    if (element.kind !== 'object' || !isPlain(element.object)) return;
    const origin = this.#origins.get(element.object);
    if (origin === undefined) return;
    // An empty object, so that a printed element stays readable.
    const token = {};
    this.#origins.set(token, origin);
    Reflect.set(element.object, mark, token);
  }

  #originOf(value: Snapshot): Origin | undefined {
    if (value.kind !== 'array' && value.kind !== 'object') return undefined;
    const token: unknown = Reflect.get(value.object, mark);
    return (
      this.#origins.get(value.object) ??
      (typeof token === 'object' && token !== null ? this.#origins.get(token) : undefined)
    );
  }

  /** Returns the text for `after`. `stored` is the value that it replaces, or `null` if it is an addition. */
  #put(stored: Pick<Origin, 'node' | 'seen'> | null, after: Snapshot, place: Place): string {
    const from = this.#originOf(after) ?? stored;
    if (from === null) return this.#create(after, place);
    const { node, seen } = from;
    const isEqual = seen.id === after.id;
    // Elements that look equal may still have swapped positions, which matters if they have hidden data.
    if (isEqual && this.#originOf(seen)?.divergence !== hidden) return textOf(node);
    if (node.kind === 'object' && seen.kind === 'object' && after.kind === 'object') {
      return this.#editObject(node, seen, after, place);
    }
    if (node.kind === 'array' && seen.kind === 'array' && after.kind === 'array') {
      return this.#editArray(node, seen, after, place);
    }
    return isEqual ? textOf(node) : this.#create(after, place);
  }

  #editObject(node: JsonObject, seen: ObjectSnapshot, after: ObjectSnapshot, place: Place): string {
    const { members, source } = node;
    const line = itemIndentation(node, place);
    const inside = (step: string): Place => ({ style: place.style, outer: place, step, line });
    const pieces: ItemText[] = [];
    // With duplicate names, the last member wins.
    const effective = new Map(members.map((member) => [member.name, member]));
    for (const [index, member] of members.entries()) {
      const { name, start, value } = member;
      const [before, next] = [seen.fields.get(name), after.fields.get(name)];
      if (next === undefined && before !== undefined) continue;
      const isKept = next === undefined || effective.get(name) !== member;
      const stored = before === undefined ? null : { node: value, seen: before };
      const text = isKept ? textOf(value) : this.#put(stored, next, inside(name));
      pieces.push({ text: source.slice(start, value.start) + text, index });
    }
    const [first] = members;
    const colon = first === undefined ? place.style.colon : source.slice(first.nameEnd, first.value.start);
    for (const [name, next] of after.fields) {
      // A default that the callback left alone is not written.
      if (effective.has(name) || seen.fields.get(name)?.id === next.id) continue;
      pieces.push({ text: JSON.stringify(name) + colon + this.#put(null, next, inside(name)), index: null });
    }
    for (const name of seen.fields.keys()) {
      if (effective.has(name) || after.fields.has(name)) continue;
      const reason = 'the stored document has no such field. The schema adds it';
      throw invalidAt(inside(name), `cannot be removed, because ${reason}`);
    }
    const spans = members.map(({ start, value }) => ({ start, end: value.end }));
    return assemble(node, spans, pieces, place);
  }

  #editArray(node: JsonArray, seen: ArraySnapshot, after: ArraySnapshot, place: Place): string {
    if (node.items.length !== seen.items.length) {
      if (seen.id === after.id) return textOf(node);
      const reason = `the schema shows ${seen.items.length} of ${node.items.length} stored elements`;
      throw invalidAt(place, `cannot be changed, because ${reason}. ${putHint}`);
    }
    const line = itemIndentation(node, place);
    const stored = node.items.map((item, index): Origin => {
      const element = seen.items[index] as Snapshot;
      return this.#originOf(element) ?? { node: item, seen: element, divergence: this.#trace(item, element) };
    });
    const indices = new Map(stored.map((origin, index) => [origin, index]));
    const origins = this.#match(stored, after.items, place);
    const pieces = after.items.map((item, index): ItemText => {
      const origin = origins[index] ?? null;
      const text = this.#put(origin, item, { style: place.style, outer: place, step: index, line });
      return { text, index: origin === null ? null : (indices.get(origin) ?? null) };
    });
    return assemble(node, node.items, pieces, place);
  }

  /** Returns the stored element for each element that the callback returned, or `undefined` for a new one. */
  #match(stored: readonly Origin[], items: readonly Snapshot[], place: Place): (Origin | undefined)[] {
    const origins = items.map((item) => this.#originOf(item));
    const hasKept = origins.some((origin) => origin !== undefined);
    const missing = new Set(stored);
    for (const origin of origins) if (origin !== undefined) missing.delete(origin);
    const match = (index: number, origin: Origin | undefined): void => {
      origins[index] = origin;
      if (origin !== undefined) missing.delete(origin);
    };
    const unmatched = (): number[] => [...items.keys()].filter((index) => origins[index] === undefined);

    // Pair up equal elements in order.
    const remaining = groupBy(missing, ({ seen }) => seen.id);
    for (const [id, indices] of groupBy(unmatched(), (index) => (items[index] as Snapshot).id)) {
      const equal = remaining.get(id) ?? [];
      if (equal.length > indices.length && new Set(equal.map(({ node }) => textOf(node))).size > 1) {
        if (equal.some(({ divergence }) => divergence === hidden))
          throw invalidAt(place, `${ambiguity.equal}. ${putHint}`);
      }
      for (const [nth, index] of indices.entries()) match(index, equal[nth]);
    }

    const identified = groupBy(missing, ({ seen }) => identityOf(seen));
    for (const index of unmatched()) {
      const identity = identityOf(items[index] as Snapshot);
      const candidates = identity === null ? [] : (identified.get(identity) ?? []);
      if (candidates.length === 1) match(index, candidates.pop());
    }

    const lost = [...missing].find(({ divergence, seen }) => divergence === hidden && seen.kind !== 'scalar');
    for (const index of unmatched()) {
      const item = items[index] as Snapshot;
      if (item.kind !== 'array' && item.kind !== 'object') continue;
      // If the callback kept some original elements, an element with an unknown identity is certainly new.
      const isNew = hasKept && identityOf(item) !== null;
      if (lost !== undefined && !isNew) {
        const other = pointer(pathTo(place), stored.indexOf(lost));
        const reason = `either edits or replaces the stored ${other}, which ${ambiguity.built}`;
        throw invalidAt({ ...place, outer: place, step: index }, reason);
      }
      // A replacement inherits the notation of the old element, unless that element has hidden data.
      const replaced = stored[index];
      if (replaced === undefined || replaced.divergence === hidden || !missing.has(replaced)) continue;
      if (hasFieldsOf(item, replaced.seen)) match(index, replaced);
    }
    return origins;
  }

  /** Writes a value that is not stored yet. */
  #create(value: Snapshot, place: Place): string {
    const { line, style } = place;
    const inner = line === '' ? '' : line + style.unit;
    const inside = (step: string | number): Place => ({ style, outer: place, step, line: inner });
    switch (value.kind) {
      case 'array':
        return enclose(
          '[]',
          value.items.map((item, index) => this.#put(null, item, inside(index))),
          place,
        );
      case 'object': {
        const fields = [...value.fields].map(
          ([field, item]) => JSON.stringify(field) + style.colon + this.#put(null, item, inside(field)),
        );
        return enclose('{}', fields, place);
      }
      case 'foreign':
        throw invalidAt(place, `must be a JSON value, got ${value.description}`);
      case 'scalar': {
        const { value: scalar } = value;
        if (typeof scalar !== 'number') return JSON.stringify(scalar);
        if (!Number.isFinite(scalar)) throw invalidAt(place, `must be a finite number, got ${scalar}`);
        const exact = this.#rounded.get(scalar);
        if (exact === undefined) return JSON.stringify(scalar);
        const reason = `the stored document has ${exact}, which JavaScript rounds to ${scalar}`;
        throw invalidAt(place, `cannot be set to ${scalar}, because ${reason}. ${putHint}`);
      }
    }
  }
}

/** Appended to errors about changes that cannot be applied to the stored text. */
const putHint = 'To replace the whole document, write it with put()';

const ambiguity = {
  equal:
    'elements that look equal to the callback differ in the stored document, so it is not clear which ones to remove',
  built:
    'has data that the callback cannot see. To change that element, change it in place or copy it with { ...element }. ' +
    'To replace it, remove it in one update and add the new one in another',
} as const;

function invalid(name: string, path: string, message: string): ConclaveError {
  const where = path === '' ? '' : `${path} `;
  return new ConclaveError('INVALID_ARGUMENT', `config ${name}: ${where}${message}`, { details: { path } });
}

function invalidAt(place: Place, message: string): ConclaveError {
  return invalid(place.style.name, pathTo(place), message);
}

function maxDivergence(parts: readonly Divergence[]): Divergence {
  return parts.reduce((a, b) => (a > b ? a : b), same);
}

function groupBy<T, K>(values: Iterable<T>, keyOf: (value: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const value of values) {
    const key = keyOf(value);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [value]);
    else group.push(value);
  }
  return groups;
}

function identityOf(element: Snapshot): string | null {
  if (element.kind !== 'object') return null;
  for (const field of identifyingFields) {
    const value = element.fields.get(field);
    if (value?.kind === 'scalar') return `${field} ${value.id}`;
  }
  return null;
}

function hasFieldsOf(value: Snapshot, other: Snapshot): boolean {
  if (value.kind !== 'object' || other.kind !== 'object') return value.kind === other.kind;
  return [...other.fields.keys()].every((name) => value.fields.has(name));
}

/** A position where the document differs from the callback's result. `undefined` means that the field is absent. */
interface Mismatch {
  readonly path: string;
  readonly after: Snapshot | undefined;
  readonly reread: Snapshot | undefined;
}

/**
 * Finds a change that the schema does not read back. `node` is the text that was written: fields that it lacks come
 * from the schema, which may compute them from others.
 */
function findMismatch(node: JsonNode | undefined, after: Snapshot, reread: Snapshot, path = ''): Mismatch | null {
  // A non-JSON value here was not edited, and the schema may create a new object for it on each read.
  if (after.id === reread.id || after.kind === 'foreign') return null;
  if (after.kind === 'array' && reread.kind === 'array' && after.items.length === reread.items.length) {
    const items = node?.kind === 'array' && node.items.length === after.items.length ? node.items : [];
    for (const [index, item] of after.items.entries()) {
      const mismatch = findMismatch(items[index], item, reread.items[index] as Snapshot, pointer(path, index));
      if (mismatch !== null) return mismatch;
    }
    return null;
  }
  if (after.kind !== 'object' || reread.kind !== 'object') return { path, after, reread };
  const members = node?.kind === 'object' ? childrenOf(node) : null;
  for (const name of new Set([...after.fields.keys(), ...reread.fields.keys()])) {
    if (members?.has(name) === false) continue;
    const [field, other] = [after.fields.get(name), reread.fields.get(name)];
    const inside = pointer(path, name);
    if (field === undefined || other === undefined) return { path: inside, after: field, reread: other };
    const mismatch = findMismatch(members?.get(name), field, other, inside);
    if (mismatch !== null) return mismatch;
  }
  return null;
}

/** Longer values are truncated in error messages. */
const maxShownCharacters = 60;

function describeValue(value: Snapshot | undefined): string {
  if (value === undefined) return 'absent';
  if (value.kind !== 'scalar') return value.kind === 'foreign' ? value.description : `an ${value.kind}`;
  const text = JSON.stringify(value.value);
  return text.length <= maxShownCharacters ? text : `${text.slice(0, maxShownCharacters)}…`;
}
