/** Makes `instanceof` recognize the instances of every copy of a class, in a program that loads a package twice. */
export function brandClass(branded: { readonly prototype: object }, name: string): void {
  const brand = Symbol.for(`conclave.${name}`);
  Object.defineProperty(branded.prototype, brand, { value: true });
  Object.defineProperty(branded, Symbol.hasInstance, {
    value(this: object, value: unknown): boolean {
      // A subclass inherits this method, but must match only its own instances.
      if (this !== branded) return Function.prototype[Symbol.hasInstance].call(this, value);
      return typeof value === 'object' && value !== null && brand in value;
    },
  });
}
