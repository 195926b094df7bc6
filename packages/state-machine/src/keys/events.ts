// Watch events, built lazily from key versions.
import {
  compareBytes,
  type DeleteCause,
  type Key,
  type KeyEvent,
  type KeyValue,
  type Revision,
  type RevisionEvents,
} from '@conclave/protocol';
import { fromLatin1 } from '../encoding/key-bytes.ts';
import { causeOf, type KeyNode, type KeyVersion, VersionKind } from '../mvcc/key-version.ts';
import type { PinnedRevision } from '../mvcc/pinned-history.ts';
import { entryOf, keyValue, type ValueCache } from '../mvcc/value-cache.ts';

/**
 * Reads an event's previous entry. This is lazy because it may hit the disk and most watchers do not need it. It must
 * happen before the next entry is applied, since that entry may compact the value. `pinned` is the value if it was in
 * memory when the event was created.
 */
function readPrevious(
  values: ValueCache,
  node: KeyNode,
  previous: KeyVersion | null,
  pinned: Uint8Array | null,
): KeyValue | null {
  return previous === null ? null : entryOf(node, previous, pinned ?? values.get(node, previous));
}

class PutEvent {
  readonly type = 'put';
  readonly entry: KeyValue;
  readonly #values: ValueCache;
  readonly #node: KeyNode;
  readonly #previous: KeyVersion | null;
  readonly #pinned: Uint8Array | null;
  #isRewrite: boolean | null = null;

  constructor(values: ValueCache, node: KeyNode, previous: KeyVersion | null, entry: KeyValue) {
    this.entry = entry;
    this.#values = values;
    this.#node = node;
    this.#previous = previous;
    this.#pinned = previous === null ? null : previous.value;
  }

  get previous(): KeyValue | null {
    return readPrevious(this.#values, this.#node, this.#previous, this.#pinned);
  }

  /** Compares lengths first, which usually avoids reading the previous value. */
  get isRewrite(): boolean {
    const hasSameLength = this.#previous?.valueBytes === this.entry.value?.length;
    this.#isRewrite ??= hasSameLength && hasSameValue(this);
    return this.#isRewrite;
  }
}

function hasSameValue({ entry, previous }: KeyEvent & { readonly type: 'put' }): boolean {
  const [before, after] = [previous?.value ?? null, entry.value];
  return before !== null && after !== null && compareBytes(before, after) === 0;
}

/**
 * Returns whether a put left the value unchanged, or false if the previous value was compacted. Call it before the next
 * entry is applied.
 */
export function isRewrite(event: KeyEvent): boolean {
  if (event.type !== 'put') return false;
  return event instanceof PutEvent ? event.isRewrite : hasSameValue(event);
}

class DeleteEvent {
  readonly type = 'delete';
  readonly key: Key;
  readonly cause: DeleteCause;
  readonly #values: ValueCache;
  readonly #node: KeyNode;
  readonly #previous: KeyVersion | null;
  readonly #pinned: Uint8Array | null;

  constructor(values: ValueCache, node: KeyNode, previous: KeyVersion | null, key: Key, cause: DeleteCause) {
    this.key = key;
    this.cause = cause;
    this.#values = values;
    this.#node = node;
    this.#previous = previous;
    this.#pinned = previous === null ? null : previous.value;
  }

  get previous(): KeyValue | null {
    return readPrevious(this.#values, this.#node, this.#previous, this.#pinned);
  }
}

export function keyEvent(
  values: ValueCache,
  node: KeyNode,
  key: Key,
  version: KeyVersion,
  value: Uint8Array | null,
  previous: KeyVersion | null,
): KeyEvent {
  if (version.kind !== VersionKind.Put) return new DeleteEvent(values, node, previous, key, causeOf(version.kind));
  return new PutEvent(values, node, previous, keyValue(key, version, value));
}

/** Returns the events of an in-memory revision. At or below `compacted`, previous entries are hidden. */
export function pinnedEvents(values: ValueCache, pinned: PinnedRevision, compacted: Revision): RevisionEvents {
  return new PinnedEvents(values, pinned, pinned.revision > compacted);
}

/** Builds the events on first access, because most revisions have no watchers. */
class PinnedEvents implements RevisionEvents {
  readonly revision: Revision;
  readonly author: string | null;
  readonly reason: string | null;
  readonly wallTimeMs: number;
  readonly #values: ValueCache;
  readonly #pinned: PinnedRevision;
  readonly #showPrevious: boolean;
  #events: readonly KeyEvent[] | null = null;

  constructor(values: ValueCache, pinned: PinnedRevision, showPrevious: boolean) {
    this.revision = pinned.revision;
    this.author = pinned.origin.author;
    this.reason = pinned.origin.reason;
    this.wallTimeMs = pinned.origin.wallTimeMs;
    this.#values = values;
    this.#pinned = pinned;
    this.#showPrevious = showPrevious;
  }

  get events(): readonly KeyEvent[] {
    this.#events ??= this.#pinned.changes.map(({ node, previous, version }) => {
      const value = version.kind === VersionKind.Put ? this.#values.get(node, version) : null;
      return keyEvent(this.#values, node, fromLatin1(node.key), version, value, this.#showPrevious ? previous : null);
    });
    return this.#events;
  }
}
