import type { MemberId } from '@conclave/core';

/** Parses `name word… key=value key=(1,2)`. Each accessor consumes its argument, so that `end` can catch typos. */
export class CommandLine {
  readonly name: string;
  readonly #words: string[] = [];
  readonly #values = new Map<string, string>();

  constructor(text: string) {
    const [name = '', ...rest] = text.match(/(?:\([^)]*\)|[^\s(])+/g) ?? [];
    this.name = name;
    for (const token of rest) {
      const equals = token.indexOf('=');
      if (equals > 0) this.#values.set(token.slice(0, equals), token.slice(equals + 1));
      else this.#words.push(token);
    }
  }

  word(label: string): string {
    const word = this.#words.shift();
    if (word === undefined) throw new Error(`${this.name}: ${label} is missing`);
    return word;
  }

  /** Consumes all remaining positional words. */
  words(): string[] {
    return this.#words.splice(0);
  }

  /** Consumes the positional `word` and returns whether it was present. */
  flag(word: string): boolean {
    const index = this.#words.indexOf(word);
    if (index !== -1) this.#words.splice(index, 1);
    return index !== -1;
  }

  member(): MemberId {
    return this.#number('member', this.word('a member')) as MemberId;
  }

  /** Consumes the remaining words as member IDs. Returns `all` if there are none. */
  members(all: readonly MemberId[] = []): readonly MemberId[] {
    const named = this.words().map((word) => this.#number('member', word) as MemberId);
    return named.length === 0 ? all : named;
  }

  value(key: string): string | null {
    const value = this.#values.get(key) ?? null;
    this.#values.delete(key);
    return value;
  }

  number(key: string): number | null {
    const value = this.value(key);
    return value === null ? null : this.#number(key, value);
  }

  /** Consumes `key=(1,2)`, or `key=1` for a list of one. */
  list(key: string): number[] | null {
    const value = this.value(key);
    if (value === null) return null;
    const inner = value.replace(/^\(|\)$/g, '');
    return inner === '' ? [] : inner.split(',').map((item) => this.#number(key, item));
  }

  /** Consumes all remaining key-value pairs. */
  rest(): [string, string][] {
    const rest = [...this.#values];
    this.#values.clear();
    return rest;
  }

  end(): void {
    const unused = [...this.#words, ...this.#values.keys()];
    if (unused.length > 0) throw new Error(`${this.name} does not take ${unused.join(', ')}`);
  }

  #number(label: string, text: string): number {
    const number = Number(text);
    if (text === '' || !Number.isFinite(number))
      throw new Error(`${this.name}: ${label} must be a number, not ${text}`);
    return number;
  }
}
