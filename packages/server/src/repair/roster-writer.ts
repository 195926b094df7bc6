import { isDeepStrictEqual } from 'node:util';
import { RepairFiles, type Roster } from '@conclave/storage';
import type { Logger } from 'pino';

/** Keeps the roster of a running member up to date. A failure is only logged, because the member works without it. */
export class RosterWriter {
  readonly #files: RepairFiles;
  readonly #log: Logger;
  #saved: Roster | undefined;
  #writing: Promise<void> = Promise.resolve();

  constructor(directory: string, saved: Roster | undefined, log: Logger) {
    this.#files = new RepairFiles(directory);
    this.#saved = saved;
    this.#log = log;
  }

  save(roster: Roster): void {
    this.#writing = this.#writing.then(async () => this.#write(roster));
  }

  async flush(): Promise<void> {
    await this.#writing;
  }

  async #write(roster: Roster): Promise<void> {
    if (isDeepStrictEqual(roster, this.#saved)) return;
    try {
      await this.#files.saveRoster(roster);
      this.#saved = roster;
    } catch (error) {
      this.#log.warn({ error: String(error) }, 'cannot write roster.json, which a repair of this member would need');
    }
  }
}
