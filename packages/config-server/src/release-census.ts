import type { CallOptions, Client, Revision } from '@conclave/client';
import { configKeys, readChanges, toRelease } from '@conclave/config/internal';
import type { Member, OpenRelease } from '@conclave/member';

/** Keeps the metrics of releases up to date during one term. A release is counted at its first document. */
export class ReleaseCensus {
  readonly #meters: Member['stats']['meters'];
  /** The records as they were at `#revision`. Each has its release if that is open. */
  #records = new Map<string, OpenRelease | null>();
  /** Endings up to this revision have been counted, or came before this term. */
  #revision: Revision;

  constructor({ contents, meters }: Member['stats']) {
    this.#meters = meters;
    this.#revision = contents.revision;
  }

  /** Ends the term. */
  close(): void {
    this.#meters.openReleases = [];
  }

  async update(client: Client, options: CallOptions): Promise<void> {
    const { entries, revision } = await client.list(configKeys.release, { ...options, keysOnly: true });
    const records = new Map<string, OpenRelease | null>();
    const endings: ('completed' | 'rolled-back')[] = [];
    for (const { key, modRevision } of entries) {
      const isKnown = modRevision <= this.#revision && this.#records.has(key);
      records.set(key, isKnown ? (this.#records.get(key) ?? null) : null);
      if (isKnown) continue;
      // An open release is read back to its proposal.
      let isLatest = true;
      for await (const change of readChanges(client, key, { ...options, before: revision + 1 })) {
        const release = toRelease(change.entry);
        const state = release?.documents[0] === key.slice(configKeys.release.length) ? release.state : null;
        if (state !== 'proposed' && state !== 'rolling') isLatest = false;
        else if (isLatest) {
          const newer = records.get(key);
          records.set(key, { state: newer?.state ?? state, sinceMs: change.time?.getTime() ?? newer?.sinceMs ?? null });
        }
        if (change.revision <= this.#revision && !isLatest) break;
        if (state === 'completed' || state === 'rolled-back') endings.push(state);
      }
    }
    [this.#records, this.#revision] = [records, revision];
    this.#meters.openReleases = [...records.values()].filter((open) => open !== null);
    for (const state of endings) this.#meters.endedReleases[state]++;
  }
}
