import { isDeepStrictEqual } from 'node:util';
import { RepairFiles, type Roster } from '@conclave/storage';
import type { Logger } from 'pino';

const retryMs = 60_000;

/** Keeps the roster of a running member up to date. A failure is not fatal, because the member works without it. */
export class RosterWriter {
  readonly #files: RepairFiles;
  readonly #log: Logger;
  readonly #onFailure: (reason: string) => void;
  #latest: Roster | null = null;
  #saved: Roster | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(directory: string, saved: Roster | undefined, log: Logger, onFailure: (reason: string) => void) {
    this.#files = new RepairFiles(directory);
    this.#saved = saved;
    this.#log = log;
    this.#onFailure = onFailure;
  }

  save(roster: Roster): void {
    this.#latest = roster;
    this.#writing = this.#writing.then(async () => this.#write(roster));
  }

  async close(): Promise<void> {
    this.#latest = null;
    await this.#writing;
  }

  async #write(roster: Roster): Promise<void> {
    if (isDeepStrictEqual(roster, this.#saved)) return;
    try {
      await this.#files.saveRoster(roster);
      this.#saved = roster;
    } catch (error) {
      this.#log.warn({ error: String(error) }, 'cannot write roster.json, which a repair of this member would need');
      this.#onFailure(String(error));
      setTimeout(() => {
        if (this.#latest === roster) this.save(roster);
      }, retryMs).unref();
    }
  }
}
