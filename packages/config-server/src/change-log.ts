import type { Client, KeyEntry, Watcher } from '@conclave/client';
import { configKeys } from '@conclave/formats';
import { recordId } from './record-id.ts';

const prefixes = [configKeys.instances, configKeys.policy];

/** Collects the documents whose instances or policy change. The watch ends with its client. */
export class ChangeLog {
  /** `null` unless the watch is open. */
  #changed: Set<string> | null = null;

  /** Returns the `changeId` of each document that has changed since the previous call, or `null` if that is unknown. */
  async take(client: Client, signal: AbortSignal): Promise<ReadonlySet<string> | null> {
    const changed = this.#changed;
    const selectors = prefixes.map((prefix) => ({ prefix }));
    if (changed === null) void this.#follow(await client.watch(selectors, { keysOnly: true, signal }));
    this.#changed = new Set();
    return changed;
  }

  async #follow(watcher: Watcher<KeyEntry>): Promise<void> {
    try {
      for await (const batch of watcher)
        for (const { key } of batch.type === 'events' ? batch.events : [])
          this.#changed?.add(changeId(key.slice(prefixes.find((prefix) => key.startsWith(prefix))?.length)));
    } catch {
      // The next call opens another watch.
    }
    this.#changed = null;
  }
}

/** The key of an instance continues that of its document with an `@`, which a managed document cannot have. */
export function changeId(key: string): string {
  return recordId(0, key.split('@', 1)[0]!);
}
