// The files with which a damaged member repairs itself (docs/decisions/repair.md). Files move only within the data
// directory, because it is often a mount point.
import { mkdir, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { makeDirectory, replaceDataFile, syncDirectory } from '@conclave/files/output';
import { crc32 } from '@node-rs/crc32';
import { defaultLowSpaceBytes, defaultReserveBytes, minKeptCopyAgeMs } from '../bounds.ts';
import type { RepairMarker, RepairStore, Roster } from '../storage.ts';
import { asStorageError, isDiskError, isErrno, StorageError } from '../storage-error.ts';
import { assertOwnDirectory, directoryMode, exists } from './file-system.ts';
import { classifyDirectory, isStateName, type Layout, layoutOf } from './layout.ts';
import { dropReserve, freeBytes } from './reserve.ts';

const mebibyte = 1_048_576;

export class RepairFiles implements RepairStore {
  readonly #layout: Layout;

  constructor(directory: string) {
    this.#layout = layoutOf(resolve(directory));
  }

  /** Resolves to true if the directory holds neither a member's data nor anything else. */
  async isEmpty(): Promise<boolean> {
    const { kind } = await classifyDirectory(this.#layout);
    // With a roster, the initialization is that of a repaired member, which already has its new ID.
    if (kind === 'interrupted') return !(await exists(this.#layout.roster));
    return kind === 'absent' || kind === 'empty';
  }

  /** Resolves to `null` if the file is missing, unreadable or damaged. A member that can start writes it again. */
  async readRoster(): Promise<Roster | null> {
    const read = async () => readRecord<Roster>(this.#layout.roster);
    // One failed read is not enough, because only the roster tells the new member of a repair who it is.
    const roster = await read()
      .catch(read)
      .catch(() => null);
    return roster === 'damaged' ? null : roster;
  }

  async saveRoster(roster: Roster): Promise<void> {
    await writeRecord(this.#layout.roster, roster);
  }

  /** Resolves to `null` if no repair has begun. Rejects with `corrupt`, `unusable` or `wrong-owner`. */
  async readMarker(): Promise<RepairMarker | null> {
    const marker = await readRecord<RepairMarker>(this.#layout.repairing);
    if (marker !== null) await assertOwnDirectory(this.#layout.directory);
    if (marker !== 'damaged') return marker;
    throw new StorageError('corrupt', `The file ${basename(this.#layout.repairing)} is damaged`);
  }

  async saveMarker(marker: RepairMarker): Promise<void> {
    await makeDirectory(this.#layout.directory);
    await assertOwnDirectory(this.#layout.directory);
    await dropReserve(this.#layout.reserve);
    await writeRecord(this.#layout.repairing, marker);
  }

  async removeMarker(): Promise<void> {
    await rm(this.#layout.repairing);
    await syncDirectory(this.#layout.directory);
  }

  async findObstacle(): Promise<string | null> {
    const { damaged, directory, quarantined, reserve } = this.#layout;
    if (await exists(quarantined['cluster-lost-writes']))
      return 'it has writes that the cluster has lost: save them with `conclave data export`, and only then replace it';
    for (const name of await list(damaged)) {
      const untilMs = await this.#keepUntilMs(name);
      if (Date.now() >= untilMs) continue;
      const orWait = Number.isFinite(untilMs) ? `, or wait until ${new Date(untilMs).toISOString()}` : '';
      return `it still has damaged/${name} from its last repair: move that away${orWait}`;
    }
    if (!(await exists(directory))) return null;
    // The new state is about as large as the damaged one. It must not make the disk low.
    const states = (await list(directory)).filter(isStateName).map((name) => join(directory, name));
    const neededBytes = (await sizeOf(states)) + defaultReserveBytes + defaultLowSpaceBytes;
    const missingBytes = neededBytes - (await freeBytes(directory)) - (await sizeOf([reserve, damaged]));
    if (missingBytes <= 0) return null;
    return `its disk lacks ${Math.ceil(missingBytes / mebibyte)} MiB to keep the damaged files: add space`;
  }

  /** Only an operator deletes a diverged state, or a file that no repair has put there. */
  async #keepUntilMs(name: string): Promise<number> {
    const atMs = parseCopyName(name);
    const isForGood =
      Number.isNaN(atMs) || (await exists(layoutOf(join(this.#layout.damaged, name)).quarantined.diverged));
    return isForGood ? Number.POSITIVE_INFINITY : atMs + minKeptCopyAgeMs;
  }

  async keepDamagedFiles({ atMs }: RepairMarker): Promise<void> {
    const { anchor, damaged, directory, key, log, memberFile, quarantined } = this.#layout;
    const states = (await list(directory)).filter(isStateName).map((name) => join(directory, name));
    const copy = join(damaged, copyName(atMs));
    for (const name of await list(damaged)) {
      if (name !== basename(copy) && Date.now() >= (await this.#keepUntilMs(name)))
        await rm(join(damaged, name), { recursive: true });
    }
    for (const path of [...Object.values(quarantined), ...states, log.directory, anchor, key, memberFile]) {
      if (!(await exists(path))) continue;
      await mkdir(copy, { recursive: true, mode: directoryMode });
      await rename(path, join(copy, basename(path)));
    }
    for (const path of [copy, damaged, directory]) if (await exists(path)) await syncDirectory(path);
  }
}

/** Returns a name like `2026-01-31T120000Z`. Some file systems allow no colons. */
function copyName(atMs: number): string {
  return new Date(atMs).toISOString().replaceAll(/:|\.\d+/g, '');
}

/** Returns `NaN` for any other name. */
function parseCopyName(name: string): number {
  const parts = /^([\d-]{10}T\d\d)(\d\d)(\d\dZ)$/.exec(name);
  return parts === null ? Number.NaN : Date.parse(parts.slice(1).join(':'));
}

async function list(directory: string): Promise<string[]> {
  return (await exists(directory)) ? readdir(directory) : [];
}

/** Skips files that are missing or unreadable, because those may be the reason for the repair. */
async function sizeOf(paths: readonly string[]): Promise<number> {
  let bytes = 0;
  for (const path of paths) {
    try {
      const status = await stat(path);
      bytes += status.isDirectory() ? await sizeOf((await list(path)).map((name) => join(path, name))) : status.size;
    } catch (error) {
      if (!isErrno(error, 'ENOENT') && !isDiskError(error)) throw error;
    }
  }
  return bytes;
}

interface HasSecret {
  readonly joinSecret: Uint8Array | null;
}

/** Replaces the file atomically and durably. It holds `{ checksum, content }` as JSON. */
async function writeRecord(path: string, record: HasSecret): Promise<void> {
  const content = { ...record, joinSecret: record.joinSecret && record.joinSecret.toHex() };
  await replaceDataFile(path, `${JSON.stringify({ checksum: checksumOf(content), content }, null, 2)}\n`);
}

async function readRecord<Content extends HasSecret>(path: string): Promise<Content | 'damaged' | null> {
  try {
    const { checksum, content } = JSON.parse(await readFile(path, 'utf8'));
    if (checksum !== checksumOf(content)) return 'damaged';
    return { ...content, joinSecret: content.joinSecret && Buffer.from(content.joinSecret, 'hex') };
  } catch (error) {
    // Opening the directory explains such a path better.
    if (['ENOENT', 'ENOTDIR', 'EACCES'].some((code) => isErrno(error, code))) return null;
    if (error instanceof SyntaxError || error instanceof TypeError) return 'damaged';
    throw asStorageError(error, `Reading ${path} failed`);
  }
}

function checksumOf(content: unknown): number {
  return crc32(Buffer.from(JSON.stringify(content)));
}
