import { isBytes, toText } from '@conclave/formats';

/**
 * Makes `console.log` and JSON loggers show the result of `describe` instead of an object's fields. By default, that
 * has text for bytes, which they would print one by one. `target` may be a prototype.
 */
export function makeLoggable<T extends object>(target: T, describe: (this: T) => object = withText): T {
  const method = { value: describe, configurable: true, writable: true };
  return Object.defineProperties(target, { toJSON: method, [inspect]: method });
}

const inspect = Symbol.for('nodejs.util.inspect.custom');

function withText(this: object): object {
  const fields = Object.entries(this).filter(([, value]) => typeof value !== 'function');
  return Object.fromEntries(
    fields.map(([name, value]) => [name === 'keyBytes' ? 'key' : name, isBytes(value) ? toText(value) : value]),
  );
}
