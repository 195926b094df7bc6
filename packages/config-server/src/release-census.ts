import type { CallOptions, Client, Revision } from '@conclave/client';
import { type Change, isOpen, readChanges, supersededBy, toRelease } from '@conclave/config/internal';
import { configKeys } from '@conclave/formats';
import type { Member, OpenRelease } from '@conclave/member';
import { recordId } from './record-id.ts';

type Ended = 'completed' | 'rolled-back';

/** Keeps the metrics of releases up to date during one term. A release is counted at its first document. */
export class ReleaseCensus {
  readonly #meters: Member['stats']['meters'];
  /** The open release of each record at `#revision` by its ID, or `null` if it had none. */
  #open = new Map<string, OpenRelease | null>();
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
    const { revision } = await client.list({ key: configKeys.release }, { ...options, countOnly: true });
    // At first, the values show which records need no look at their history.
    const keysOnly = this.#open.size > 0;
    const records = client.list(configKeys.release, { ...options, keysOnly, revision });
    const open = new Map<string, OpenRelease | null>();
    const endings: Ended[] = [];
    for await (const entry of records) {
      const { key, modRevision } = entry;
      const id = recordId(modRevision, key);
      const hadEnded = !keysOnly && modRevision <= this.#revision && !isOpen(toRelease(entry));
      const known = hadEnded ? null : this.#open.get(id);
      const changes = readChanges(client, key, { ...options, before: revision + 1 });
      open.set(id, known === undefined ? await this.#read(key, changes, endings) : known);
    }
    [this.#open, this.#revision] = [open, revision];
    this.#meters.openReleases = [...open.values()].filter((release) => release !== null);
    for (const state of endings) this.#meters.endedReleases[state]++;
  }

  /** Returns the record's open release, which it reads back to the proposal. Adds the new endings to `endings`. */
  async #read(key: string, changes: AsyncIterable<Change>, endings: Ended[]): Promise<OpenRelease | null> {
    let open = null as OpenRelease | null;
    let isLatest = true;
    for await (const change of changes) {
      const { entry, revision, time } = change;
      const superseded = supersededBy(change);
      for (const release of [toRelease(entry), ...(superseded === null ? [] : [superseded])]) {
        const state = release?.documents[0] === key.slice(configKeys.release.length) ? release.state : null;
        if (state !== 'proposed' && state !== 'rolling') isLatest = false;
        else if (isLatest) open = { state: open?.state ?? state, sinceMs: time?.getTime() ?? open?.sinceMs ?? null };
        if (!isLatest && revision <= this.#revision) return open;
        if (state === 'completed' || state === 'rolled-back') endings.push(state);
      }
    }
    return open;
  }
}
