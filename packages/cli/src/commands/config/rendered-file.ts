import { constants, type Stats } from 'node:fs';
import { link, lstat, lutimes, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { moveOver, resolveDestination } from '@conclave/files/output';
import { NegativeResult, UsageError } from '../../exit.ts';
import { quoteForShell, warnOnce } from '../../output.ts';
import { isWindows } from '../../platform.ts';
import { type Hooks, runHook } from './hooks.ts';
import { hasCode, isReplaceable, overwrite, replaceFile, siblingOf, tryLock } from './replace-file.ts';

/** How many stable values are remembered, to recognize a rollback. */
const maxProvenValues = 8;
const lockPollMs = 100;

/**
 * A file and the program that reads it. Only `checkCandidate` may overlap other calls.
 *
 * While the file holds a candidate, the stable file stays next to it as a backup. Going back is therefore a rename,
 * which works after a crash, without the cluster and on a full disk. An empty marker file says that a reload is due.
 */
export class RenderedFile {
  readonly #name: string;
  readonly #hooks: Hooks;
  /** The latest stable values that the program has loaded. */
  #proven: readonly string[] = [];
  /** The candidate that the program has loaded, or `null`. */
  #candidate: Buffer | null = null;
  /** Covers for the marker if the disk is too full for it. */
  #isReloadDue = false;

  constructor(name: string, hooks: Hooks) {
    this.#name = name;
    this.#hooks = hooks;
  }

  /** Waits until no other command looks after the file, however long that takes. Takes the document's whole key. */
  async takeOver(key: string): Promise<AsyncDisposable> {
    for (; ; await sleep(lockPollMs)) {
      const lock = await tryLock((await this.#locate()).path, { follows: key });
      if (lock instanceof AsyncDisposableStack) return lock;
      if (lock.follows !== null) warnOnce(`${this.#isTaken} with ${lock.follows}, so this one waits for its end`);
    }
  }

  /** Like `takeOver`, but returns `null` if the file exists and another command keeps it, for good or for `waitMs`. */
  async borrow(key: string, waitMs: number): Promise<AsyncDisposable | null> {
    for (const untilMs = performance.now() + waitMs; ; await sleep(lockPollMs)) {
      const { path, stats } = await this.#locate();
      const lock = await tryLock(path, { follows: null });
      if (lock instanceof AsyncDisposableStack) return lock;
      if ((lock.follows ?? key) !== key) throw new NegativeResult(`${this.#isTaken} with ${lock.follows}, not ${key}`);
      const isLate = performance.now() >= untilMs;
      if (stats !== null && (lock.follows !== null || isLate)) return null;
      if (isLate) throw new NegativeResult(`${this.#isTaken}, and has not written it`);
    }
  }

  get #isTaken(): string {
    return `another \`render\` command looks after ${this.#name}`;
  }

  /** Rejects if the file has lost its candidate, because the program may then be running another value. */
  async checkCandidate(): Promise<void> {
    const candidate = this.#candidate;
    if (candidate === null) return;
    const content = await readFile((await this.#locate()).path).catch(ignoreMissing);
    if (candidate === this.#candidate && content?.equals(candidate) !== true)
      throw new NegativeResult(`something else has changed ${this.#name}, so the program may not run the candidate`);
  }

  /** Makes the program run with `text`, and returns whether it did not already. */
  async install(text: string, isCandidate: boolean): Promise<boolean> {
    const content = Buffer.from(text);
    this.#candidate = null;
    const { path } = await this.#locate();
    const read = async (): Promise<Buffer | undefined> => readFile(path).catch(ignoreMissing);
    this.#isReloadDue ||= (await lstat(markerOf(path)).catch(ignoreMissing)) !== undefined;
    if ((await read())?.equals(content) !== true) await this.#withdrawCandidate();
    const old = await read();
    const isNew = old?.equals(content) !== true;
    const isRollback = !isCandidate && this.#proven.includes(text);
    try {
      if (isNew) await this.#write(content, { isCandidate, isRollback });
    } catch (error) {
      await this.#withdrawCandidate();
      // The first failure is the one that explains what happened.
      await this.#reloadIfDue().catch(() => {});
      throw error;
    }
    if (!isCandidate) await rm(backupOf(path), { force: true });
    const isChange = this.#isReloadDue;
    await this.#reloadIfDue().catch(async (error: unknown) => {
      if (isCandidate) await this.restore().catch(() => {});
      else if (isNew && !isRollback && old !== undefined) await this.#revertIfBetter(old, content);
      throw error;
    });
    if (isCandidate) this.#candidate = content;
    else this.#proven = [text, ...this.#proven.filter((other) => other !== text)].slice(0, maxProvenValues);
    return isChange;
  }

  /** Goes back to the stable value if the file holds a candidate. */
  async restore(): Promise<void> {
    this.#candidate = null;
    if (await this.#withdrawCandidate()) await this.#reloadIfDue();
  }

  async #write(content: Buffer, kind: { readonly isCandidate: boolean; readonly isRollback: boolean }): Promise<void> {
    const { path, stats } = await this.#locate();
    const check = async (file: string): Promise<void> => runHook(this.#hooks, 'check', file);
    const prepare = async (temporary: string): Promise<void> => {
      await check(temporary);
      if (kind.isCandidate && stats !== null) await saveBackup(path, stats);
      await this.#markReloadDue(path);
    };
    try {
      await replaceFile(path, stats, content, { prepare, keepsExtension: this.#hooks.check !== undefined });
    } catch (error) {
      if (hasCode(error, 'ENOENT'))
        throw new UsageError(`cannot write ${this.#name}: the directory ${dirname(path)} does not exist`);
      // A full disk must not block a rollback, and neither must a check that also fails for the current file.
      const isUnchecked = this.#hooks.check === undefined || kind.isRollback;
      if (hasCode(error, 'ENOSPC', 'EDQUOT') && isUnchecked && !kind.isCandidate && stats !== null) {
        await overwrite(path, content);
        await this.#markReloadDue(path);
      } else if (kind.isRollback && (await fails(check(path)))) await this.#writeUnchecked(content);
      else throw error;
    }
  }

  async #writeUnchecked(content: Buffer): Promise<void> {
    const { path, stats } = await this.#locate();
    await replaceFile(path, stats, content, { prepare: async () => this.#markReloadDue(path) });
  }

  /** If the old content also fails to reload, it may have stopped the program, which needs the new one to start. */
  async #revertIfBetter(old: Buffer, content: Buffer): Promise<void> {
    await this.#writeUnchecked(old);
    if (await fails(this.#reloadIfDue())) await this.#writeUnchecked(content);
  }

  /** Returns whether there was one. */
  async #withdrawCandidate(): Promise<boolean> {
    const { path, stats } = await this.#locate();
    const backup = await resolveDestination(backupOf(path));
    if (backup.stats === null) return false;
    await this.#markReloadDue(path);
    // A program that polls for a newer modification time would otherwise keep the candidate.
    await lutimes(backup.path, new Date(), new Date()).catch(() => {});
    const isMoved = (stats === null || isReplaceable(stats)) && (await moveOver(backup.path, path));
    if (!isMoved) await overwrite(path, await readFile(backup.path));
    await rm(backupOf(path), { force: true });
    return true;
  }

  async #markReloadDue(path: string): Promise<void> {
    this.#isReloadDue = true;
    if (this.#hooks.reload !== undefined) await writeFile(markerOf(path), '', { flag: 'wx' }).catch(() => {});
  }

  async #reloadIfDue(): Promise<void> {
    if (!this.#isReloadDue) return;
    const { path } = await this.#locate();
    await runHook(this.#hooks, 'reload', path);
    this.#isReloadDue = false;
    await rm(markerOf(path), { force: true });
  }

  /**
   * Follows symbolic links every time, because a deployment may point them elsewhere. Every write starts here, and
   * temporary files and backups have the mode of this file or 0600.
   */
  async #locate(): Promise<{ readonly path: string; readonly stats: Stats | null }> {
    const { descriptor, path, stats } = await resolveDestination(this.#name);
    if (descriptor !== null || stats?.isFile() === false) throw new UsageError(`${this.#name} is not a regular file`);
    // Changing the mode instead could lock the program out. The modes of Windows say nothing about other users.
    if (this.#hooks.identity !== undefined && !isWindows && ((stats?.mode ?? 0) & constants.S_IROTH) !== 0) {
      const advice = `Give the program access as its owner or group, and run \`chmod o-r ${quoteForShell(path)}\``;
      throw new UsageError(`everybody can read ${this.#name}, so it gets no decrypted secrets. ${advice}`);
    }
    return { path, stats };
  }
}

const backupOf = (path: string): string => siblingOf(path, 'backup');
const markerOf = (path: string): string => siblingOf(path, 'reload');

/** Makes a copy if the file will be overwritten, or is mounted from another file system. */
async function saveBackup(path: string, stats: Stats): Promise<void> {
  const copy = async (): Promise<void> => replaceFile(backupOf(path), null, await readFile(path));
  if (!isReplaceable(stats)) return copy();
  await link(path, backupOf(path)).catch(async (error: unknown) =>
    hasCode(error, 'EXDEV') ? copy() : Promise.reject(error),
  );
}

async function fails(attempt: Promise<void>): Promise<boolean> {
  return attempt.then(
    () => false,
    () => true,
  );
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error;
}
