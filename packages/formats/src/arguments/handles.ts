// A program can load the SDK twice, for example if it mixes `require` and `import` under tsx.
import { sdkVersion } from '../version.ts';

/** The shared maps by version and name. Every version reads this, so its key and its shape must never change. */
type Registry = Record<string, Record<string, WeakMap<object, unknown>>>;

const registry = ((globalThis as Record<symbol, Registry>)[Symbol.for('conclave.copies')] ??= {});

/** Returns the same map to all copies of this version. Other versions have other internals, and get their own. */
export function sharedWeakMap<Key extends object, Value>(name: string): WeakMap<Key, Value> {
  const maps = (registry[sdkVersion] ??= {});
  return (maps[name] ??= new WeakMap()) as WeakMap<Key, Value>;
}

/** Returns the other version of the SDK that created one of these clients, sessions or locks, if there is one. */
export function findOtherVersion(handles: readonly object[]): string | undefined {
  const hasHandle = (map: WeakMap<object, unknown>): boolean => handles.some((handle) => map.has(handle));
  return Object.entries(registry).find(
    ([version, maps]) => version !== sdkVersion && Object.values(maps).some(hasHandle),
  )?.[0];
}

type Method = (...given: unknown[]) => unknown;

const methodsByPrototype = new WeakMap<object, ReadonlyMap<PropertyKey, Method>>();

/**
 * Makes the methods of a handle work without it, as in `({ extend }) => extend(1_000)`. Every class whose instances
 * reach the application calls this in its constructor. That covers the methods of its subclasses.
 */
export function bindMethods(handle: object): void {
  for (const [name, method] of listMethods(Object.getPrototypeOf(handle) as object))
    Object.defineProperty(handle, name, { value: method.bind(handle), configurable: true, writable: true });
}

function listMethods(prototype: object): ReadonlyMap<PropertyKey, Method> {
  if (prototype === Object.prototype) return new Map();
  const known = methodsByPrototype.get(prototype);
  if (known !== undefined) return known;
  const methods = new Map(listMethods(Object.getPrototypeOf(prototype) as object));
  for (const name of Reflect.ownKeys(prototype)) {
    const value: unknown = Object.getOwnPropertyDescriptor(prototype, name)?.value;
    if (typeof value === 'function' && name !== 'constructor') methods.set(name, value as Method);
  }
  methodsByPrototype.set(prototype, methods);
  return methods;
}
