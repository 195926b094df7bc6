import { compareBytes } from '@conclave/formats';
import { decodeResult, encodeResult, type RulesResult } from '@conclave/protocol';

export const emptyListing: RulesResult = {
  type: 'rules',
  index: 0,
  mode: 'off',
  roles: [],
  namespaces: [],
  principals: [],
  blocked: [],
  tokens: [],
  issuers: [],
};

const emptyBytes = encodeResult(emptyListing).length;

export type ListName = Exclude<keyof RulesResult, 'type' | 'index' | 'mode'>;
type Item<Name extends ListName> = RulesResult[Name][number];

/**
 * One list of the access rules, in order of creation. Versions of the rules share the lists that a change leaves alone,
 * and the other items of the list that it changes.
 */
export class RuleList<Name extends ListName> {
  readonly #name: Name;
  readonly #keyOf: (item: Item<Name>) => string;
  #items: Map<string, Item<Name>>;
  /** Whether `#items` still belongs to the list that this one was forked from. */
  #isShared = false;
  /** Encoded length of the items. */
  bytes = 0;
  /** Number of objects, lists and fields in the items. */
  values = 0;

  constructor(name: Name, keyOf: (item: Item<Name>) => string, items: readonly Item<Name>[]) {
    this.#name = name;
    this.#keyOf = keyOf;
    this.#items = new Map(items.map((item) => [keyOf(item), item]));
    for (const item of items) this.#count(item, 1);
  }

  get items(): ReadonlyMap<string, Item<Name>> {
    return this.#items;
  }

  /** Returns a copy that may be changed. This list must not change anymore. */
  fork(): RuleList<Name> {
    const fork = new RuleList(this.#name, this.#keyOf, []);
    fork.#items = this.#items;
    fork.#isShared = true;
    return Object.assign(fork, { bytes: this.bytes, values: this.values });
  }

  set(item: Item<Name>): void {
    // Decode a copy, because decoded key ranges point into their buffer, which may be a whole batch of log entries.
    const [copy] = (decodeResult(new Uint8Array(this.#encode(item))) as RulesResult)[this.#name] as [Item<Name>];
    const key = this.#keyOf(copy);
    this.#count(this.#items.get(key), -1);
    this.#count(copy, 1);
    this.#ownItems().set(key, copy);
  }

  delete(key: string): boolean {
    this.#count(this.#items.get(key), -1);
    return this.#items.has(key) && this.#ownItems().delete(key);
  }

  equals(other: RuleList<Name>): boolean {
    if (this.#items === other.#items) return true;
    if (this.#items.size !== other.#items.size) return false;
    const others = [...other.#items.values()];
    return [...this.#items.values()].every(
      (item, i) => item === others[i] || compareBytes(this.#encode(item), this.#encode(others[i]!)) === 0,
    );
  }

  #ownItems(): Map<string, Item<Name>> {
    if (this.#isShared) this.#items = new Map(this.#items);
    this.#isShared = false;
    return this.#items;
  }

  #count(item: Item<Name> | undefined, sign: 1 | -1): void {
    if (item === undefined) return;
    this.bytes += sign * (this.#encode(item).length - emptyBytes);
    this.values += sign * countValues(item);
  }

  #encode(item: Item<Name>): Uint8Array {
    return encodeResult({ ...emptyListing, [this.#name]: [item] });
  }
}

function countValues(value: unknown): number {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return 1;
  return Object.values(value).reduce((sum: number, child) => sum + countValues(child), 1);
}
