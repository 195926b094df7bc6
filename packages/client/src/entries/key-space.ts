import {
  ConclaveError,
  checkSize,
  concatBytes,
  endOfPrefix,
  invalidArgument,
  isBytes,
  toBytes,
  toText,
} from '@conclave/formats';
import { type KeyRange, limits } from '@conclave/protocol';

/** A key or name. Strings are encoded as UTF-8, and keys sort by their bytes. */
export type Key = string | Uint8Array;

/**
 * Selects one key, a prefix, a range, or all keys in the namespace. A range includes `from` and excludes `to`, and is
 * open-ended without `to`. Deleting every key requires `{ all: true }`. A plain string selects one key, except in
 * `list`, where it is a prefix.
 */
export type Selector =
  | Key
  | { readonly key: Key }
  | { readonly prefix: Key }
  | { readonly from: Key; readonly to?: Key }
  | { readonly all: true };

/** Translates between the application's keys and stored keys by adding and stripping a namespace prefix. */
export class KeySpace {
  readonly #prefix: Uint8Array;

  constructor(prefix: Uint8Array = new Uint8Array(0)) {
    this.#prefix = prefix;
  }

  /** Whether this key space includes Conclave's reserved keys, which start with 0x00. A namespace does not. */
  get hasReservedKeys(): boolean {
    return this.#prefix.length === 0;
  }

  within(prefix: Key): KeySpace {
    return new KeySpace(this.bound(prefix, 'prefix'));
  }

  /** Returns the key with the prefix. `name` is the argument's name in error messages. */
  key(key: Key, name = 'key'): Uint8Array {
    return this.#addPrefix(key, name, 1, limits.maxKeyBytes);
  }

  /** Returns the name of a lock, semaphore or election with the prefix. */
  lockName(lock: Key, name = 'name'): Uint8Array {
    return this.#addPrefix(lock, name, 1, limits.maxLockNameBytes);
  }

  /** Unlike a key, the bound of a range may be empty, or one byte longer to continue after the longest key. */
  bound(key: Key, name: string): Uint8Array {
    return this.#addPrefix(key, name, 0, limits.maxKeyBytes + 1);
  }

  #addPrefix(key: Key, name: string, minBytes: number, maxBytes: number): Uint8Array {
    let bytes = toBytes(key, name, this.#prefix.length > 0 ? 0 : minBytes, maxBytes);
    if (this.#prefix.length > 0) bytes = concatBytes([this.#prefix, bytes]);
    checkSize(name, bytes, minBytes, maxBytes);
    return bytes;
  }

  /** Returns whether a stored key or name is in the namespace. */
  contains(key: Uint8Array): boolean {
    return this.#prefix.every((byte, index) => key[index] === byte);
  }

  /** Throws INVALID_ARGUMENT in a namespace. For a call whose effect cannot be confined to one. */
  checkIsRoot(subject: string): void {
    if (this.#prefix.length === 0) return;
    const message = `${subject} applies to the whole cluster, so it needs a client without a namespace`;
    throw new ConclaveError('INVALID_ARGUMENT', `${message}, got one in ${JSON.stringify(toText(this.#prefix))}`);
  }

  /** Returns a copy, because a decoded key is a view that would keep its whole frame in memory. */
  stripPrefix(key: Uint8Array): Uint8Array {
    return key.slice(this.#prefix.length);
  }

  range(selector: Selector): KeyRange {
    if (isKey(selector)) return { key: this.key(selector), end: null };
    checkFields(selector);
    if ('key' in selector) return { key: this.key(selector.key), end: null };
    if ('prefix' in selector) return this.#startingWith(this.bound(selector.prefix, 'prefix'));
    if ('all' in selector) {
      const all: unknown = selector.all;
      if (all !== true) throw invalidArgument('all', 'true', all);
      return this.#startingWith(this.#prefix);
    }
    const end = 'to' in selector ? this.#end(selector.to) : endOfPrefix(this.#prefix);
    return { key: this.bound(selector.from, 'from'), end };
  }

  /** Like `range`, but rejects a selector that covers every key unless it is `{ all: true }`. */
  deletedRange(selector: Selector): KeyRange {
    const range = this.range(selector);
    if (isKey(selector) || 'key' in selector || 'to' in selector || 'all' in selector) return range;
    if (range.key.length > this.#prefix.length) return range;
    const [name] = Object.keys(selector);
    const message = `${name} must not be empty in a deletion: to delete every key, use { all: true }`;
    throw new ConclaveError('INVALID_ARGUMENT', message);
  }

  #startingWith(prefix: Uint8Array): KeyRange {
    return { key: prefix, end: endOfPrefix(prefix) };
  }

  #end(to: Key): Uint8Array {
    const end = this.bound(to, 'to');
    // On the wire an empty end means "to the last key".
    if (end.length === this.#prefix.length)
      throw new ConclaveError('INVALID_ARGUMENT', 'to must not be empty: no key comes before it');
    return end;
  }
}

/** The valid combinations of properties in a selector object, sorted and joined. */
const selectorShapes: ReadonlySet<string> = new Set(['all', 'from', 'from,to', 'key', 'prefix']);

export const selectorForms = 'a key, { key }, { prefix }, { from }, { from, to } or { all: true }';

/** Validates a selector's shape. An `undefined` property counts as present, or it would silently widen the range. */
function checkFields(selector: Exclude<Selector, Key>): void {
  const isObject = typeof selector === 'object' && selector !== null && !Array.isArray(selector);
  if (isObject && selectorShapes.has(Object.keys(selector).toSorted().join())) return;
  if (!isObject) throw invalidArgument('selector', selectorForms, selector);
  const fields = Object.keys(selector).join(', ');
  throw new ConclaveError('INVALID_ARGUMENT', `selector must be ${selectorForms}, got { ${fields} }`);
}

/** Makes a plain key a prefix, as `conclave list` does. */
export function toListSelector(selector: Selector): Selector {
  return isKey(selector) ? { prefix: selector } : selector;
}

function isKey(selector: Selector): selector is Key {
  return typeof selector === 'string' || isBytes(selector);
}

export function formatKey(key: Key): string {
  return typeof key === 'string' ? key : toText(key);
}
