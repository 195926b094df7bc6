// Quotas on key prefixes. A namespace is such a record too, even without limits. Counting a million existing keys at
// once would stall the log, so a new quota counts them over several entries. Its cursor is replicated, so all members
// reject the same writes in the meantime.

import { canBeNamespace, configKeys, fromLatin1, insertSorted, toLatin1 } from '@conclave/formats';
import { boolean, latin1, list, nullable, struct, uint } from '@conclave/formats/fields';
import { type PrefixLimit, type PrefixResource, type PrefixUsage, ProtocolError, printable } from '@conclave/protocol';
import { emergencyOverdraft } from '../bounds.ts';
import type { ChangeTracker } from '../checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Hash64 } from '../encoding/hash.ts';
import { allUserKeys, prefixEnd, type Span } from '../encoding/key-bytes.ts';
import type { Version } from '../mvcc/version.ts';
import type { VersionStore } from '../mvcc/version-store.ts';
import { type SortedMap, sortedMap } from '../sorted-map.ts';
import type { QuotaGauge } from './gauge.ts';

const resources: readonly PrefixResource[] = ['keys', 'bytes'];

/** The effect of one write on the usage. Both amounts can be negative. */
export interface KeyGrowth extends Readonly<Record<PrefixResource, number>> {
  readonly key: string;
}

/** `current` is the put that the write replaces. `value` is `null` for a deletion. */
export function keyGrowth(
  store: VersionStore,
  key: string,
  current: Version | null,
  value: { readonly length: number } | null,
): KeyGrowth {
  const keys = Number(value !== null) - Number(current !== null);
  const valueBytes = (value?.length ?? 0) - (current === null ? 0 : store.valueBytes(current));
  return { key, keys, bytes: keys * key.length + valueBytes };
}

class PrefixQuota {
  readonly prefix: string;
  /** Disjoint and in order. The instances of a namespace count too, because its grant lets a client write them. */
  readonly spans: readonly Span[];
  readonly limits: Record<PrefixResource, number | null> = { keys: null, bytes: null };
  /** Covers exactly the keys before `cursor`. */
  readonly used: Record<PrefixResource, number> = { keys: 0, bytes: 0 };
  /** The lowest usage since the quota was set and counted. An overdraft starts here if the limit is lower. */
  baseline: Record<PrefixResource, number> = { keys: 0, bytes: 0 };
  /** Where counting continues, or `null` once all keys are counted. */
  cursor: string | null;
  isNamespace = false;

  constructor(prefix: string) {
    this.prefix = prefix;
    const prefixes = canBeNamespace(prefix) ? [prefix, configKeys.instances + prefix].toSorted() : [prefix];
    this.spans = prefixes.map((low) => (low === '' ? allUserKeys : { low, high: prefixEnd(low) }));
    this.cursor = this.spans[0]!.low;
  }

  get hasLimits(): boolean {
    return this.limits.keys !== null || this.limits.bytes !== null;
  }

  /** The error omits the usage, which would reveal the sizes of values that the writer may not read. */
  check(resource: PrefixResource, added: number, overdrafts: number): void {
    const [used, limit] = [this.used[resource], this.limits[resource]];
    if (limit === null || used + added <= limit) return;
    const ceiling = Math.max(limit, this.baseline[resource]) + overdrafts * emergencyOverdraft[resource];
    if (overdrafts > 0 && used + added <= ceiling) return;
    const name = printable(fromLatin1(this.prefix));
    const message = `the prefix "${name}" would exceed its quota of ${limit} ${resource}`;
    throw new ProtocolError('LIMIT_EXCEEDED', message, 'not-applied', { resource, limit });
  }
}

/** The limits and usage of all prefixes. They are one record, stored on first use. */
export class PrefixQuotas implements StoredRecord {
  readonly table = 'prefixQuotas';
  checksum: Hash64 | null = null;
  readonly #store: VersionStore;
  readonly #tracker: ChangeTracker;
  readonly #byPrefix: SortedMap<string, PrefixQuota> = sortedMap();
  #namespaceCount = 0;
  /** The quotas that have a cursor. All lists of quotas are sorted by prefix. */
  #uncounted: PrefixQuota[] = [];
  /** The quotas that cover the keys from each bound of a span up to the next. One delete can have 200,000 keys. */
  readonly #byBound: SortedMap<string, PrefixQuota[]> = sortedMap();

  constructor(store: VersionStore, tracker: ChangeTracker) {
    this.#store = store;
    this.#tracker = tracker;
  }

  /** Sorted by prefix. */
  get quotas(): readonly PrefixQuota[] {
    return this.#byPrefix.valuesArray();
  }

  get size(): number {
    return this.#byPrefix.size;
  }

  /** Adds a quota for a prefix that has none. */
  insert(quota: PrefixQuota): void {
    const insertInto = (quotas: PrefixQuota[]): void => void insertSorted(quotas, [quota], ({ prefix }) => prefix);
    this.#byPrefix.set(quota.prefix, quota);
    if (quota.isNamespace) this.#namespaceCount++;
    if (quota.cursor !== null) insertInto(this.#uncounted);
    for (const { high, low } of quota.spans) {
      for (const bound of [low, high]) this.#byBound.set(bound, [...this.#covering(bound)]);
      this.#byBound.forRange(low, high, false, (_, covering) => insertInto(covering));
    }
  }

  #remove(quota: PrefixQuota): void {
    this.#byPrefix.delete(quota.prefix);
    if (quota.isNamespace) this.#namespaceCount--;
    this.#uncounted = this.#uncounted.filter((other) => other !== quota);
    for (const { high, low } of quota.spans) {
      this.#byBound.forRange(low, high, false, (_, covering) => void covering.splice(covering.indexOf(quota), 1));
      for (const bound of [low, high]) {
        const [below, above] = [this.#byBound.nextLowerPair(bound)?.[1] ?? [], this.#covering(bound)];
        if (below.length === above.length && below.every((other, i) => other === above[i])) this.#byBound.delete(bound);
      }
    }
  }

  #covering(key: string): readonly PrefixQuota[] {
    return this.#byBound.getPairOrNextLower(key)?.[1] ?? [];
  }

  get isEmpty(): boolean {
    return this.#byPrefix.size === 0;
  }

  get isCounting(): boolean {
    return this.#uncounted.length > 0;
  }

  /** Returns how many prefixes other than namespaces would have quotas, if these had them too. */
  countWith(prefixes: readonly string[]): number {
    return this.size - this.#namespaceCount + new Set(prefixes.filter((prefix) => !this.#byPrefix.has(prefix))).size;
  }

  get namespaces(): readonly PrefixQuota[] {
    return this.quotas.filter(({ isNamespace }) => isNamespace);
  }

  /** Returns the namespace of a key or lock name, which is empty for the root. */
  namespaceOf(name: string): string {
    for (const { isNamespace, prefix } of this.#covering(name))
      if (isNamespace && name.startsWith(prefix)) return prefix;
    return '';
  }

  /** Makes the prefix a namespace. It keeps any limits that it has. */
  addNamespace(prefix: string): void {
    const quota = this.#byPrefix.get(prefix) ?? new PrefixQuota(prefix);
    if (this.#byPrefix.has(prefix)) this.#remove(quota);
    quota.isNamespace = true;
    this.insert(quota);
    this.#tracker.markDirty(this);
  }

  /** Removes a namespace together with its limits, and those of the prefixes within it. */
  removeNamespace(prefix: string): void {
    for (const [, quota] of this.#byPrefix.getRange(prefix, prefixEnd(prefix))) this.#remove(quota);
    this.#tracker.markDirty(this);
  }

  /** Returns whether a limit changed. A prefix that still has a limit afterward does not need to be recounted. */
  set(changes: readonly PrefixLimit[]): boolean {
    const changed = new Map<string, PrefixQuota>();
    for (const { limit, prefix, resource } of changes) {
      const text = toLatin1(prefix);
      const quota = changed.get(text) ?? this.#byPrefix.get(text) ?? new PrefixQuota(text);
      if (quota.limits[resource] === limit) continue;
      changed.set(text, quota);
      quota.baseline[resource] = quota.used[resource];
      quota.limits[resource] = limit;
    }
    for (const quota of changed.values()) {
      const [isNeeded, exists] = [quota.hasLimits || quota.isNamespace, this.#byPrefix.has(quota.prefix)];
      if (isNeeded && !exists) this.insert(quota);
      if (exists && !isNeeded) this.#remove(quota);
      this.#tracker.markDirty(this);
    }
    return changed.size > 0;
  }

  /** Counts up to `maxKeys` existing keys toward newly created quotas. */
  count(maxKeys: number): void {
    const store = this.#store;
    let left = maxKeys;
    for (const quota of this.#uncounted) {
      if (quota.cursor === null || left === 0) continue;
      const { cursor } = quota;
      const visit = (version: Version): boolean => {
        const key = store.key(version);
        quota.cursor = key;
        if (left === 0) return false;
        left -= 1;
        quota.used.keys += 1;
        quota.used.bytes += key.length + store.valueBytes(version);
        return true;
      };
      const isComplete = quota.spans.every(
        ({ high, low }) => cursor >= high || store.scan({ low: cursor > low ? cursor : low, high }, visit),
      );
      if (isComplete) quota.cursor = null;
      quota.baseline = { ...quota.used };
      this.#tracker.markDirty(this);
    }
    this.#uncounted = this.#uncounted.filter(({ cursor }) => cursor !== null);
  }

  /**
   * Throws LIMIT_EXCEEDED if the net effect of the writes increases a prefix's usage to more than its limit, plus
   * `overdrafts` times `emergencyOverdraft`.
   */
  check(writes: readonly KeyGrowth[], overdrafts: number): void {
    const growths = new Map<PrefixQuota, Record<PrefixResource, number>>();
    for (const { bytes, key, keys } of writes) {
      for (const quota of this.#covering(key)) {
        const sum = growths.get(quota) ?? { keys: 0, bytes: 0 };
        growths.set(quota, { keys: sum.keys + keys, bytes: sum.bytes + bytes });
      }
    }
    for (const [quota, growth] of growths) {
      for (const name of resources) if (growth[name] > 0) quota.check(name, growth[name], overdrafts);
    }
  }

  /** Adds a completed write to the usage. */
  record({ bytes, key, keys }: KeyGrowth): void {
    if (keys === 0 && bytes === 0) return;
    for (const quota of this.#covering(key)) {
      if (quota.cursor !== null && key >= quota.cursor) continue;
      quota.used.keys += keys;
      quota.used.bytes += bytes;
      for (const name of resources) quota.baseline[name] = Math.min(quota.baseline[name], quota.used[name]);
      this.#tracker.markDirty(this);
    }
  }

  describe(): PrefixUsage[] {
    const limited = this.quotas.filter(({ hasLimits }) => hasLimits);
    return limited.flatMap(({ cursor, limits, prefix, used }) =>
      resources.map((resource) => ({
        prefix: fromLatin1(prefix),
        resource,
        used: used[resource],
        limit: limits[resource],
        counting: cursor !== null,
      })),
    );
  }

  gauges(): QuotaGauge[] {
    return this.describe().flatMap(({ limit, prefix, resource, used }) => {
      // Escape byte by byte, because `printable` would truncate two long prefixes to the same name.
      const name = Array.from(prefix, (byte) => printable(Uint8Array.of(byte))).join('');
      return limit === null ? [] : [{ resource, name, used, limit }];
    });
  }
}

const quotaFields = struct({
  prefix: latin1,
  cursor: nullable(latin1),
  used: struct({ keys: uint, bytes: uint }),
  baseline: struct({ keys: uint, bytes: uint }),
  limits: struct({ keys: nullable(uint), bytes: nullable(uint) }),
  isNamespace: boolean,
});

export const prefixQuotasTable: Table<{ readonly prefixQuotas: PrefixQuotas }> = defineTable({
  name: 'prefixQuotas',
  prefix: 0x0c,
  fields: struct({ quotas: list(quotaFields) }),
  load: ({ prefixQuotas }, { quotas }) => {
    for (const row of quotas) prefixQuotas.insert(Object.assign(new PrefixQuota(row.prefix), row));
    return prefixQuotas;
  },
});
