/**
 * A map for keys that a client chooses. V8 hashes a string of digits by its value, so a client could fill a `Map` with
 * keys that collide (CVE-2026-21717, whose fix still lets 256 of them collide).
 */
export class TextMap<Value> implements Iterable<readonly [string, Value]> {
  readonly #entries = new Map<string, readonly [string, Value]>();

  get size(): number {
    return this.#entries.size;
  }

  get(key: string): Value | undefined {
    return this.#entries.get(escapeDigits(key))?.[1];
  }

  set(key: string, value: Value): void {
    this.#entries.set(escapeDigits(key), [key, value]);
  }

  delete(key: string): void {
    this.#entries.delete(escapeDigits(key));
  }

  *values(): Generator<Value, void> {
    for (const [, value] of this) yield value;
  }

  [Symbol.iterator](): Iterator<readonly [string, Value]> {
    return this.#entries.values();
  }
}

/** Longer numbers are hashed like any text. No decoded key has a lone surrogate, so no two keys become equal. */
function escapeDigits(key: string): string {
  return /^\d{1,16}$/.test(key) ? `\ud800${key}` : key;
}
