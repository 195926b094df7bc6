import { fromLatin1, toLatin1 } from '@conclave/formats';
import { type Operation, printable, putsOf, storedValueOf } from '@conclave/protocol';
import { Applications, type KeyResource } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import { bounds } from '../settings.ts';

/**
 * An application may grow until it has this many times the room that is left. The largest one is therefore the first to
 * be stopped, and it leaves room for the others.
 */
const roomFactors: Readonly<Record<KeyResource, number>> = { memory: 8, disk: 4 };

/**
 * A small top-level folder outside all namespaces may be an application of its own, or one of many that a leak creates.
 * It can grow for longer than the keys that it is counted with, by this factor, and still leaves room for namespaces.
 */
const smallFolderFactor = 4;

/** Keeps one application's keys from taking the last memory or disk space (docs/internals/overload.md#the-state). */
export class KeyShares {
  readonly #context: MemberContext;
  readonly #resource: KeyResource;
  #measured: { readonly applications: Applications; readonly atMs: number } | null = null;

  constructor(context: MemberContext, resource: KeyResource) {
    this.#context = context;
    this.#resource = resource;
  }

  /** Returns whether all keys together exceed a share. Until then, `findExcess` finds nothing. */
  isTight(roomBytes: number): boolean {
    const { liveBytes, liveValueBytes } = this.#context.machine.memoryCounts.keys;
    return liveBytes + (this.#resource === 'disk' ? liveValueBytes : 0) > roomFactors[this.#resource] * roomBytes;
  }

  /** Returns words for the keys that the operation adds to although they exceed their share, or `null`. */
  findExcess(operation: Operation, roomBytes: number): string | null {
    const { keys } = this.#context.machine.memoryCounts;
    for (const put of putsOf(operation)) {
      const [{ key }, value] = [put, storedValueOf(put)];
      const current = keys.get(key);
      if (current !== null && (this.#resource === 'memory' || value.length <= keys.valueBytes(current))) continue;
      const applications = this.#measure();
      const name = toLatin1(key);
      const prefix = applications.prefixOf(name);
      const isSmallFolder =
        prefix === '' && (applications.folderBytesOf(name) ?? Number.POSITIVE_INFINITY) <= roomBytes / 2;
      const factor = roomFactors[this.#resource] * (isSmallFolder ? smallFolderFactor : 1);
      if (applications.bytesOf(prefix) <= factor * roomBytes) continue;
      return prefix === '' ? 'keys' : `keys under "${printable(fromLatin1(prefix))}"`;
    }
    return null;
  }

  #measure(): Applications {
    const { clock, machine } = this.#context;
    if (this.#measured === null || clock.nowMs() - this.#measured.atMs >= bounds.housekeepingMs)
      this.#measured = { applications: new Applications(machine.memoryCounts, this.#resource), atMs: clock.nowMs() };
    return this.#measured.applications;
  }
}
