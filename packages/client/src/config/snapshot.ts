import { ConclaveError } from '../error.ts';

/** A value as it was when the snapshot was taken. Values that are equal as JSON have the same `id`. */
export type Snapshot = ScalarSnapshot | ArraySnapshot | ObjectSnapshot | ForeignSnapshot;

export interface ScalarSnapshot {
  readonly kind: 'scalar';
  readonly id: number;
  readonly value: null | boolean | number | string;
}

export interface ArraySnapshot {
  readonly kind: 'array';
  readonly id: number;
  readonly object: object;
  readonly items: readonly Snapshot[];
}

export interface ObjectSnapshot {
  readonly kind: 'object';
  readonly id: number;
  readonly object: object;
  /** A Map, because an object would treat a field named `__proto__` specially. */
  readonly fields: ReadonlyMap<string, Snapshot>;
}

/** A value that JSON cannot represent, such as a Map, a function or a BigInt. */
export interface ForeignSnapshot {
  readonly kind: 'foreign';
  readonly id: number;
  readonly description: string;
}

/** Maximum nesting depth that `config.update` can edit. Prevents a stack overflow. */
export const maxDepth = 1_000;

/** Takes snapshots that can be compared with each other. */
export class Snapshots {
  readonly #ids = new Map<unknown, number>();

  /** Follows `JSON.stringify`, except that values it cannot represent become foreign snapshots. */
  take(value: unknown, depth = 0): Snapshot {
    checkDepth(depth);
    if (value === null || typeof value === 'boolean') return { kind: 'scalar', id: this.#id(value), value };
    // As a key of a Map, NaN equals itself and -0 equals 0.
    if (typeof value === 'number') return { kind: 'scalar', id: this.#id(value), value };
    if (typeof value === 'string') return { kind: 'scalar', id: this.#id(`"${value}`), value };
    if (typeof value !== 'object') {
      return { kind: 'foreign', id: this.#id(value), description: typeof value };
    }
    if ('toJSON' in value && typeof value.toJSON === 'function') return this.take(value.toJSON(''), depth + 1);
    if (Array.isArray(value)) {
      const items = Array.from(value, (item) => this.take(item, depth + 1));
      return { kind: 'array', id: this.#id(`[${items.map(({ id }) => id).join()}`), object: value, items };
    }
    const fields = new Map<string, Snapshot>();
    const content = contentOf(value);
    if (content === null) {
      for (const [name, field] of Object.entries(value)) {
        if (field !== undefined) fields.set(name, this.take(field, depth + 1));
      }
      if (fields.size > 0 || isPlain(value)) {
        // Sorted, because the order of fields has no meaning.
        const pairs = Array.from(fields, ([name, { id }]) => `${this.#id(`"${name}`)}:${id}`).toSorted();
        return { kind: 'object', id: this.#id(`{${pairs.join()}`), object: value, fields };
      }
    }
    const description = Object.prototype.toString.call(value).slice('[object '.length, -1);
    const key = content === null ? value : `${description}${this.take(content, depth + 1).id}`;
    return { kind: 'foreign', id: this.#id(key), description };
  }

  #id(key: unknown): number {
    const existingId = this.#ids.get(key);
    if (existingId !== undefined) return existingId;
    const id = this.#ids.size;
    this.#ids.set(key, id);
    return id;
  }
}

export function isPlain(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Copies a value so that a callback can modify it. Class instances other than Date, Map and Set are shared. */
export function deepCopy(value: unknown, depth = 0): unknown {
  checkDepth(depth);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => deepCopy(item, depth + 1));
  if (value instanceof Date) return new Date(value);
  if (value instanceof Map) return new Map(value);
  if (value instanceof Set) return new Set(value);
  if (!isPlain(value)) return value;
  // Object.fromEntries creates a field named `__proto__` instead of setting the prototype.
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, deepCopy(field, depth + 1)]));
}

/** Returns the contents of a collection, so that in-place changes are detected. `null` for other objects. */
function contentOf(value: object): unknown[] | null {
  if (value instanceof Map || value instanceof Set) return [...value];
  return ArrayBuffer.isView(value) ? Object.values(value) : null;
}

function checkDepth(depth: number): void {
  if (depth <= maxDepth) return;
  const message = `cannot update a document that is circular or has more than ${maxDepth} nesting levels`;
  throw new ConclaveError('INVALID_ARGUMENT', message);
}
