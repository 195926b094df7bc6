// All retained versions of all keys. After `put a`, `put b`, `put a` and `delete b`, the store looks like this:
//
//     KeyTable                  version rows                                         BlockStore
//     id │ key │ latest         row │ key │ revision │ kind   │ previous │ slot      block 7, on disk
//     ───┼─────┼───────         ────┼─────┼──────────┼────────┼──────────┼─────      ┌─────────────────┐
//      1 │ a   │ 3               1  │ 1   │ 11       │ put    │          │ 7.0 ────▶ │ a = ..., author │
//      2 │ b   │ 4               2  │ 2   │ 12       │ put    │          │ 7.1 ────▶ │ b = ..., author │
//                                3  │ 1   │ 13       │ put    │ 1        │ 8.0 ──┐   └─────────────────┘
//     OrderedKeys: IDs by key    4  │ 2   │ 14       │ delete │ 2        │ 8.1 ──┴─▶ block 8, in memory until
//     [1, 2]                                                                         its checkpoint is durable
//                               VersionQueue: rows by revision
//                               [1, 2, 3, 4]
//
// A version is a row of numbers in typed arrays, not an object. Values and authors exist only in the blocks. Rows never
// move: compaction frees the oldest rows of a key, and later writes reuse them.

import { fromLatin1 } from '@conclave/formats';
import { decompress, type KeyValue, type LeaseId, type Revision } from '@conclave/protocol';
import type { RunningDigest } from '../encoding/digest.ts';
import type { Span } from '../encoding/key-bytes.ts';
import { invariant } from '../errors.ts';
import { itemBytes } from '../item-bytes.ts';
import { NamespaceIndex } from '../keys/namespaces-in-use.ts';
import type { Steps } from '../steps.ts';
import type { Block } from './block.ts';
import type { BlockStore, Location } from './block-store.ts';
import { ColumnTable } from './column-table.ts';
import { type KeyId, KeyTable } from './key-table.ts';
import { OrderedKeys, type ScanOptions } from './ordered-keys.ts';
import { Shortcuts } from './shortcuts.ts';
import { maxPackedBytes, type ValueCache, type ValueCacheFactory } from './value-cache.ts';
import {
  isCompressed,
  type Origin,
  type Version,
  type VersionFields,
  type VersionKind,
  versionKinds,
} from './version.ts';
import { VersionQueue } from './version-queue.ts';

export class VersionStore {
  readonly #rows = new ColumnTable<Version>({ rowBytes: 72 });
  readonly #revision = this.#rows.float64();
  readonly #createRevision = this.#rows.float64();
  readonly #putCount = this.#rows.float64();
  readonly #lease = this.#rows.float64();
  readonly #cacheAddress = this.#rows.float64();
  readonly #key = this.#rows.int32<KeyId>();
  readonly #kind = this.#rows.int32();
  readonly #valueBytes = this.#rows.int32();
  readonly #previous = this.#rows.link<Version>();
  readonly #next = this.#rows.link<Version>();
  readonly #checksumHigh = this.#rows.int32();
  readonly #checksumLow = this.#rows.int32();
  readonly #slot = this.#rows.int32();
  readonly #block = this.#rows.object<Block>();

  readonly #keys = new KeyTable();
  readonly #shortcuts = new Shortcuts(this.#keys.sinceShortcut, this.#revision);
  readonly #ordered = new OrderedKeys(
    (id) => this.#keys.name(id),
    (id) => this.isPut(this.#keys.latest.get(id)!),
  );
  /** Keys that are waiting for `finishLoading`. */
  #loadedKeys: KeyId[] = [];
  readonly #blocks: BlockStore;
  readonly #cache: ValueCache | undefined;
  readonly #digest: RunningDigest;

  /** Complete from the compacted revision on. The sweep takes older versions from its front. */
  readonly byRevision: VersionQueue = new VersionQueue((version) => this.revision(version));

  /** Estimated memory of the existing keys with their current puts, and of the whole store. */
  liveBytes = 0;
  totalBytes = 0;
  /** Size of the current values. */
  liveValueBytes = 0;

  readonly namespaces: NamespaceIndex = new NamespaceIndex();

  /** The store keeps each key's current put in `digest`. Older versions are left out, so sweeping does not show. */
  constructor(blocks: BlockStore, digest: RunningDigest, createCache?: ValueCacheFactory) {
    this.#blocks = blocks;
    this.#cache = createCache?.(this.#cacheAddress);
    this.#digest = digest;
  }

  // Finding versions

  /** Number of keys, including deleted keys that still have history. */
  get size(): number {
    return this.#keys.size;
  }

  /** Returns the key's current put, or `null` if the key does not exist. */
  get(key: Uint8Array): Version | null {
    return this.#ifPut(this.latest(key));
  }

  /** Returns the key's newest put or deletion, or `null` if it has no history. */
  latest(key: Uint8Array): Version | null {
    const id = this.#keys.find(key);
    return id === null ? null : this.#keys.latest.get(id);
  }

  /** Goes back from a key's latest version to its newest put or deletion at or below `revision`. */
  versionAt(latest: Version | null, revision: Revision): Version | null {
    if (latest === null || this.revision(latest) <= revision) return latest;
    let version: Version | null = this.#shortcuts.firstAfter(this.#key.get(latest), revision) ?? latest;
    while (version !== null && this.revision(version) > revision) version = this.previous(version);
    return version;
  }

  /** Like `versionAt`, but returns `null` if the key was deleted at `revision`. */
  putAt(latest: Version | null, revision: Revision): Version | null {
    return this.#ifPut(this.versionAt(latest, revision));
  }

  /** Returns the preceding put or deletion of the same key, or `null` if none is retained. */
  previous(version: Version): Version | null {
    return this.#previous.get(version);
  }

  /** Returns the put that this version replaced or deleted, or `null` if there was none or it is not retained. */
  replaced(version: Version): Version | null {
    return this.#ifPut(this.previous(version));
  }

  /** Returns the number of existing keys in `span`. */
  count(span: Span): number {
    return this.#ordered.count(span);
  }

  /**
   * Visits the latest version of each key in `span` until `visit` returns false, and returns whether it reached the
   * end. `visit` must not change the store.
   */
  scan(span: Span, visit: (latest: Version) => boolean, options: ScanOptions = {}): boolean {
    return this.#ordered.scan(span, (id) => visit(this.#keys.latest.get(id)!), options);
  }

  /** Returns the current puts among every `stride`th key, in the order of the keys. */
  sample(stride: number): Version[] {
    return this.#ordered.sample(stride).flatMap((id) => this.#ifPut(this.#keys.latest.get(id)) ?? []);
  }

  // Reading a version. `VersionFields` describes the fields.

  /** Returns the key as a Latin-1 string. */
  key(version: Version): string {
    return this.#keys.name(this.#key.get(version));
  }

  kind(version: Version): VersionKind {
    return versionKinds[this.#kind.get(version)]!;
  }

  isPut(version: Version): boolean {
    return this.kind(version) === 'put';
  }

  isLatest(version: Version): boolean {
    return this.#next.get(version) === null;
  }

  /** Orders versions as they were written. */
  compareAge(a: Version, b: Version): number {
    return this.#block.get(a)!.number - this.#block.get(b)!.number || this.#slot.get(a) - this.#slot.get(b);
  }

  revision(version: Version): Revision {
    return this.#revision.get(version);
  }

  createRevision(version: Version): Revision {
    return this.#createRevision.get(version);
  }

  putCount(version: Version): number {
    return this.#putCount.get(version);
  }

  lease(version: Version): LeaseId {
    return this.#lease.get(version);
  }

  valueBytes(version: Version): number {
    return this.#valueBytes.get(version);
  }

  /** Returns the low half of the version's checksum. */
  checksum(version: Version): number {
    return this.#checksumLow.get(version);
  }

  /** Returns the value, possibly from disk. Large scans set `bypassCache` to avoid evicting hot values. */
  value(version: Version, bypassCache = false): Uint8Array {
    return this.#cache?.get(version, this.valueBytes(version))?.slice() ?? this.#readValue(version, bypassCache);
  }

  /** Like `value`, but may return a view that retains a much larger buffer. Do not store the result. */
  borrowValue(version: Version): Uint8Array {
    return this.#cache?.get(version, this.valueBytes(version)) ?? this.#readValue(version, false);
  }

  isCached(version: Version): boolean {
    return this.#cache?.has(version) ?? false;
  }

  #readValue(version: Version, bypassCache: boolean): Uint8Array {
    const location = this.#locate(version);
    const stored = this.#blocks.read(location).fields().value;
    // A view would keep the whole block in memory, or see its memory reused.
    const value = isCompressed(stored) ? decompress(stored) : stored.slice();
    if (!bypassCache && (isCompressed(stored) || !this.#blocks.isInMemory(location.block)))
      this.#cache?.add(version, value);
    return value;
  }

  /** Returns the author, reason and time of the version, possibly from disk. */
  origin(version: Version): Origin {
    return this.#blocks.read(this.#locate(version)).origin();
  }

  /** Returns a put in the form that clients receive. */
  entry(version: Version, value: Uint8Array | null = this.value(version)): KeyValue {
    const lease = this.lease(version);
    return {
      key: fromLatin1(this.key(version)),
      value,
      createRevision: this.createRevision(version),
      modRevision: this.revision(version),
      version: this.putCount(version),
      lease: lease === 0 ? null : lease,
    };
  }

  // Changing the store

  /** Adds a put or deletion and copies its bytes. `current` must be the result of `get` for the key. */
  append(origin: Origin, fields: VersionFields, current: Version | null): Version {
    const id = current === null ? this.#keys.findOrAdd(fields.key) : this.#key.get(current);
    const version = this.#addRow(id, origin.revision, fields, this.#blocks.append(origin, fields));
    const previous = this.previous(version);
    invariant(previous === null || this.revision(previous) < origin.revision, 'key was written twice in one revision');
    if (previous === null) this.#ordered.insert(id);
    else if (current === null) this.#ordered.adjustLiveCount(id, 1);
    else if (fields.kind !== 'put') this.#ordered.adjustLiveCount(id, -1);
    else this.#cacheUpdate(version, current, fields.value);
    return version;
  }

  /**
   * Caches an updated value, which clients are likely to read soon. New keys and keys that change several times per
   * checkpoint are left out, so that neither an import nor a counter flushes the cache.
   */
  #cacheUpdate(version: Version, replaced: Version, value: VersionFields['value']): void {
    if (isCompressed(value) || value.length > maxPackedBytes || this.#blocks.isInMemory(this.#block.get(replaced)!))
      return;
    this.#cache?.add(version, value);
  }

  /** Removes a key's oldest version, and the key if it has no other. The version must have left the version queue. */
  remove(version: Version): void {
    const id = this.#key.get(version);
    const next = this.#next.get(version);
    invariant(this.previous(version) === null, 'only the oldest version of a key can be removed');
    invariant(next !== null || !this.isPut(version), 'the current value of a key cannot be removed');
    this.#blocks.remove(this.#locate(version), this.#keys.name(id).length + this.valueBytes(version));
    this.#shortcuts.removeOldest(id, version);
    this.#rows.free(version);
    this.totalBytes -= next === null ? this.#bytesOfKey(id) : itemBytes.version;
    if (next !== null) return this.#previous.set(next, null);
    this.#ordered.remove(id);
    this.#keys.remove(id);
  }

  /** Loads a record of one of the history tables. Records must arrive in key order. */
  load(recordKey: Uint8Array, record: Uint8Array): void {
    this.#blocks.load(recordKey, record, (revision, fields, location) => {
      const id = this.#keys.findOrAdd(fields.key);
      if (this.#keys.latest.get(id) === null) this.#loadedKeys.push(id);
      this.#addRow(id, revision, fields, location);
    });
  }

  /** Builds the sorted index. Throws `DamagedStateError` if history is incomplete. */
  *finishLoading(): Steps<void> {
    this.#blocks.finishLoading();
    yield* this.#ordered.load(this.#loadedKeys);
    this.#loadedKeys = [];
  }

  #addRow(id: KeyId, revision: Revision, fields: VersionFields, location: Location): Version {
    const version = this.#rows.allocate();
    this.#key.set(version, id);
    this.#revision.set(version, revision);
    this.#cache?.forget(version);
    this.#setFields(version, fields);
    this.#setLocation(version, location);
    this.#linkAsLatest(version, id);
    const replaced = this.replaced(version);
    if (replaced !== null) {
      this.#digest.subtract({ high: this.#checksumHigh.get(replaced), low: this.#checksumLow.get(replaced) });
    }
    if (fields.kind === 'put') this.#digest.add(location);
    this.totalBytes += this.previous(version) === null ? this.#bytesOfKey(id) : itemBytes.version;
    this.liveValueBytes += fields.value.length - (replaced === null ? 0 : this.valueBytes(replaced));
    if (fields.kind === 'put' && replaced === null) this.#countKey(id, 1);
    if (fields.kind !== 'put' && replaced !== null) this.#countKey(id, -1);
    return version;
  }

  #countKey(id: KeyId, change: 1 | -1): void {
    this.liveBytes += change * this.#bytesOfKey(id);
    this.namespaces.count(this.#keys.name(id), change);
  }

  /** Estimates the memory of a key with one version. */
  #bytesOfKey(id: KeyId): number {
    return itemBytes.key + this.#keys.name(id).length + itemBytes.version;
  }

  #setFields(version: Version, { createRevision, kind, lease, putCount, value }: VersionFields): void {
    this.#kind.set(version, versionKinds.indexOf(kind));
    this.#createRevision.set(version, createRevision);
    this.#putCount.set(version, putCount);
    this.#lease.set(version, lease);
    this.#valueBytes.set(version, value.length);
  }

  #linkAsLatest(version: Version, id: KeyId): void {
    const previous = this.#keys.latest.get(id);
    if (previous !== null) this.#next.set(previous, version);
    this.#previous.set(version, previous);
    this.#next.set(version, null);
    this.#keys.latest.set(id, version);
    this.#shortcuts.addNewest(id, version);
    this.byRevision.push(version);
  }

  #setLocation(version: Version, { block, high, low, slot }: Location): void {
    this.#block.set(version, block);
    this.#slot.set(version, slot);
    this.#checksumHigh.set(version, high);
    this.#checksumLow.set(version, low);
  }

  #locate(version: Version): Location {
    return {
      block: this.#block.get(version)!,
      slot: this.#slot.get(version),
      high: this.#checksumHigh.get(version),
      low: this.#checksumLow.get(version),
    };
  }

  #ifPut(version: Version | null): Version | null {
    return version !== null && this.isPut(version) ? version : null;
  }
}
