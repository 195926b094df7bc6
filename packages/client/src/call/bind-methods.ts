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
