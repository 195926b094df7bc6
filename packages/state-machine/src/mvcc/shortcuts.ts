import { partitionPoint } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import type { Column } from './column-table.ts';
import type { KeyId } from './key-table.ts';
import type { Version } from './version.ts';

/** The most links that a read at an old revision follows. */
const versionsPerShortcut = 32;

/**
 * A sparse index into the version lists of frequently written keys. Without it, a read at an old revision could follow
 * half a million links. Most keys have too few versions to appear here.
 */
export class Shortcuts {
  /** Oldest first, never empty. */
  readonly #byKey = new Map<KeyId, Version[]>();
  readonly #sinceShortcut: Column<KeyId, number>;
  readonly #revision: Column<Version, Revision>;

  constructor(sinceShortcut: Column<KeyId, number>, revision: Column<Version, Revision>) {
    this.#sinceShortcut = sinceShortcut;
    this.#revision = revision;
  }

  addNewest(key: KeyId, version: Version): void {
    const count = this.#sinceShortcut.get(key) + 1;
    this.#sinceShortcut.set(key, count % versionsPerShortcut);
    if (count < versionsPerShortcut) return;
    const shortcuts = this.#byKey.get(key);
    if (shortcuts === undefined) this.#byKey.set(key, [version]);
    else shortcuts.push(version);
  }

  removeOldest(key: KeyId, version: Version): void {
    const shortcuts = this.#byKey.get(key);
    if (shortcuts === undefined) {
      this.#sinceShortcut.set(key, this.#sinceShortcut.get(key) - 1);
    } else if (shortcuts[0] === version) {
      shortcuts.shift();
      if (shortcuts.length === 0) this.#byKey.delete(key);
    }
  }

  /** Returns the key's first shortcut after `revision`, or `null` if there is none. */
  firstAfter(key: KeyId, revision: Revision): Version | null {
    const shortcuts = this.#byKey.get(key);
    if (shortcuts === undefined) return null;
    return shortcuts[partitionPoint(0, shortcuts.length, (i) => this.#revision.get(shortcuts[i]!) <= revision)] ?? null;
  }
}
