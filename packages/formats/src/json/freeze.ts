/** The methods that change a `Map`, a `Set` or a `Date` in spite of `Object.freeze`. */
const mutator = /^(?:set|add$|delete$|clear$|getOrInsert)/;

/**
 * Makes a configuration value read-only at every depth, because all its readers share it. Leaves other objects than
 * data alone: a schema may return an instance of any class, whose methods may need to change it.
 */
export function freezeValue<T>(value: T): T {
  // The set grows while the loop runs.
  const parts = new Set<unknown>([value]);
  for (const part of parts) {
    if (!isData(part)) continue;
    const isCollection = part instanceof Map || part instanceof Set;
    if ((isCollection || part instanceof Date) && Object.isExtensible(part)) disableMutators(part);
    for (const child of isCollection ? part.values() : Object.values(part))
      if (typeof child === 'object') parts.add(child);
    Object.freeze(part);
  }
  return value;
}

function isData(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  // A test runner's sandbox has an `Object.prototype` of its own.
  const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
  return isPlain || Array.isArray(value) || [Map, Set, Date].some((type) => type.prototype === prototype);
}

function disableMutators(target: object): void {
  for (const name of Object.getOwnPropertyNames(Object.getPrototypeOf(target)))
    if (mutator.test(name)) Object.defineProperty(target, name, { value: refuseChange });
}

function refuseChange(): never {
  throw new TypeError('a configuration value is read-only: copy it before you change it');
}
