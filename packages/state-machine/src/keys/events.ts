// Watch events, built lazily from versions. Read them before the next command is applied, since it may compact
// the versions they refer to.

import { fromLatin1 } from '@conclave/formats';
import {
  type DeleteCause,
  type Key,
  type KeyEvent,
  type KeyValue,
  type LeaseEnd,
  limits,
  type Revision,
  type RevisionEvents,
} from '@conclave/protocol';
import type { WrittenVersion } from '../apply-context.ts';
import { maxWholeRevisionBytes, maxWholeRevisionReads, overheadBytes } from '../bounds.ts';
import { type DeletionKind, isCompressed, type Origin, type Version } from '../mvcc/version.ts';
import type { VersionStore } from '../mvcc/version-store.ts';

/** The events of an applied command. */
export interface AppliedEvents extends RevisionEvents {
  /** The changed keys as Latin-1 strings. Listing them costs far less than building the events. */
  readonly changedKeys: readonly string[];
  /** Whether building and encoding all events at once would take too long. See `encodeRevisionInSteps`. */
  readonly isLarge: boolean;
}

/** Builds the events on first access, because most revisions have no watchers. */
export class LazyEvents implements AppliedEvents {
  readonly revision: Revision;
  readonly author: string | null;
  readonly reason: string | null;
  readonly wallTimeMs: number;
  readonly #keys: VersionStore;
  readonly #changes: readonly WrittenVersion[];
  #events: readonly KeyEvent[] | null = null;

  constructor(keys: VersionStore, origin: Origin, changes: readonly WrittenVersion[]) {
    this.revision = origin.revision;
    this.author = origin.author;
    this.reason = origin.reason;
    this.wallTimeMs = origin.wallTimeMs;
    this.#keys = keys;
    this.#changes = changes;
  }

  get changedKeys(): readonly string[] {
    return this.#changes.map(({ version }) => this.#keys.key(version));
  }

  get isLarge(): boolean {
    const keys = this.#keys;
    const versions = this.#changes.slice(0, limits.maxEventsPerPart + 1).map(({ version }) => version);
    return wholeRevisionBytes(keys, versions, (version) => keys.replaced(version)) === null;
  }

  get events(): readonly KeyEvent[] {
    const keys = this.#keys;
    this.#events ??= this.#changes.map(({ value, version }) =>
      keyEvent(keys, version, isCompressed(value) ? keys.value(version) : value, keys.replaced(version)),
    );
    return this.#events;
  }
}

/** Returns the approximate size of a revision's events, or `null` if it is large and must be sent in parts. */
export function wholeRevisionBytes(
  keys: VersionStore,
  versions: readonly Version[],
  previousOf: (version: Version) => Version | null,
): number | null {
  if (versions.length > limits.maxEventsPerPart) return null;
  let [bytes, reads] = [0, 0];
  for (const version of versions) {
    const previous = previousOf(version);
    bytes += eventBytes(keys, version, previous);
    if (previous !== null) reads++;
  }
  return bytes > maxWholeRevisionBytes || reads > maxWholeRevisionReads ? null : bytes;
}

/** Returns the approximate size of an event with its previous entry. */
export function eventBytes(keys: VersionStore, version: Version, previous: Version | null): number {
  const previousBytes = previous === null ? 0 : keys.valueBytes(previous);
  return overheadBytes + keys.key(version).length + keys.valueBytes(version) + previousBytes;
}

/** The event reads `previous` on access, because that may hit the disk and most watchers do not need it. */
export function keyEvent(
  keys: VersionStore,
  version: Version,
  value: Uint8Array | null,
  previous: Version | null,
): KeyEvent {
  const kind = keys.kind(version);
  if (kind === 'put') return new PutEvent(keys, previous, keys.entry(version, value));
  return new DeleteEvent(keys, previous, fromLatin1(keys.key(version)), kind);
}

class PutEvent {
  readonly type = 'put';
  readonly entry: KeyValue;
  readonly #keys: VersionStore;
  readonly #previous: Version | null;

  constructor(keys: VersionStore, previous: Version | null, entry: KeyValue) {
    this.entry = entry;
    this.#keys = keys;
    this.#previous = previous;
  }

  get previous(): KeyValue | null {
    return this.#previous === null ? null : this.#keys.entry(this.#previous);
  }
}

class DeleteEvent {
  readonly type = 'delete';
  readonly key: Key;
  readonly cause: DeleteCause;
  readonly leaseEnd: LeaseEnd | null;
  readonly #keys: VersionStore;
  readonly #previous: Version | null;

  constructor(keys: VersionStore, previous: Version | null, key: Key, kind: DeletionKind) {
    this.key = key;
    const isCause = kind === 'delete' || kind === 'lease' || kind === 'release';
    this.cause = isCause ? kind : 'lease';
    this.leaseEnd = isCause ? null : kind;
    this.#keys = keys;
    this.#previous = previous;
  }

  get previous(): KeyValue | null {
    return this.#previous === null ? null : this.#keys.entry(this.#previous);
  }
}
