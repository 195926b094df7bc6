import { link, readFile, rename, rm } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { openOutputFile, resolveDestination } from '@conclave/trust/files';
import { UsageError } from '../../exit.ts';
import { type Hooks, runHook } from './hooks.ts';

/**
 * A file and the program that reads it. Calls must not overlap.
 *
 * While the file holds a candidate, or a value that the program has not loaded yet, the last good file stays next to it
 * as a backup. Going back is therefore a rename, which works after a crash, without the cluster and on a full disk.
 */
export class RenderedFile {
  readonly #name: string;
  readonly #hooks: Hooks;
  #isReloadDue = false;

  constructor(name: string, hooks: Hooks) {
    this.#name = name;
    this.#hooks = hooks;
  }

  /** Makes the program run with `content`, and returns whether it did not already. A failure keeps the old file. */
  async install(content: string, isCandidate: boolean): Promise<boolean> {
    const { backup, path } = await this.#locate();
    const isInPlace = async (): Promise<boolean> =>
      (await readFile(path).catch(ignoreMissing))?.equals(Buffer.from(content)) === true;
    const isChange = this.#isReloadDue || !(await isInPlace());
    if (!(await isInPlace())) await this.restore();
    if (!(await isInPlace())) await this.#replace(path, backup, content);
    try {
      if (this.#isReloadDue) await this.#reload(path);
    } catch (error) {
      // The first failure is the one that explains what happened.
      await this.restore().catch(() => {});
      throw error;
    }
    if (!isCandidate) await rm(backup, { force: true });
    return isChange;
  }

  /** Goes back to the backup, if there is one. */
  async restore(): Promise<void> {
    const { backup, hasBackup, path } = await this.#locate();
    if (!hasBackup) return;
    await rename(backup, path);
    // A rename does nothing if both names are links to one file.
    await rm(backup, { force: true });
    await this.#reload(path);
  }

  async #replace(path: string, backup: string, content: string): Promise<void> {
    await using file = await openOutputFile(path).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      throw new UsageError(`cannot write ${this.#name}: the directory ${dirname(path)} does not exist`);
    });
    await file.write(Buffer.from(content));
    await file.commit(async (temporary) => {
      await runHook(this.#hooks, 'check', temporary);
      await link(path, backup).catch(ignoreMissing);
    });
    this.#isReloadDue = true;
  }

  async #reload(path: string): Promise<void> {
    this.#isReloadDue = true;
    await runHook(this.#hooks, 'reload', path);
    this.#isReloadDue = false;
  }

  /** Follows symbolic links every time, because a deployment may point them elsewhere. */
  async #locate(): Promise<{ readonly path: string; readonly backup: string; readonly hasBackup: boolean }> {
    const { descriptor, path, stats } = await resolveDestination(this.#name);
    if (descriptor !== null || stats?.isFile() === false) throw new UsageError(`${this.#name} is not a regular file`);
    // The dot hides it from patterns such as `include conf.d/*`.
    const backup = await resolveDestination(join(dirname(path), `.${basename(path)}.conclave-backup`));
    return { path, backup: backup.path, hasBackup: backup.stats !== null };
  }
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
