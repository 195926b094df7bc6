// Moves a snapshot file into a store and back. Its SHA-256 is always that of the stored, possibly encrypted bytes.
import { createHash, type Hash } from 'node:crypto';
import { createReadStream, statSync } from 'node:fs';
import { rm, stat, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { openOutputFile } from '@conclave/files/output';
import { createScratchFolder, rethrowScratchError } from '@conclave/files/scratch';
import { messageOf } from '@conclave/formats';
import type { OnProgress } from '@conclave/server';
import { StorageError } from '@conclave/storage';
import { type FlagTable, parsed, text } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { decryptWith, isEncrypted } from './encryption.ts';
import { type Location, openStore, parseLocation, storeTimeoutMs } from './location.ts';
import { retry } from './retry.ts';
import type { BackupStore } from './store.ts';

/** Read through its descriptor, because a socket or another user's pipe cannot be opened by name. */
const standardInput = '/dev/stdin';
const listAdvice = 'Name one of the backups that `conclave snapshot list` prints';

/**
 * Lets `write` create `file`. A pipe gets its bytes afterward, from a temporary file, because a member aborts a backup
 * that is read slowly.
 */
export async function withSpool<T>(file: string, write: (path: string) => Promise<T>): Promise<T> {
  const stats = await stat(file).catch(() => null);
  if (stats === null || !(stats.isFIFO() || stats.isSocket())) return write(file);
  await using pipe = await openOutputFile(file);
  await using scratch = await createScratchFolder();
  const spool = join(scratch.path, 'snapshot');
  const written = await write(spool).catch((error: unknown) => rethrowScratchError(error, 'one copy'));
  for await (const chunk of createReadStream(spool) as AsyncIterable<Uint8Array>) await pipe.write(chunk);
  await pipe.commit();
  return written;
}

/** Stores a backup, reads it back, and returns its SHA-256. Deletes it only if all of it was read, and differs. */
export async function storeBackup(
  store: BackupStore,
  name: string,
  open: () => AsyncIterable<Uint8Array>,
  timeoutMs: number,
): Promise<string> {
  const expected = await hashTransfer(timeoutMs, async (hash) => store.write(name, hashing(open(), hash)));
  const actual = await hashTransfer(timeoutMs, async (hash) => {
    for await (const chunk of store.read(name)) hash.update(chunk);
  }).catch((cause: unknown) => {
    throw new Error(`${messageOf(cause)}. It stays there unverified, and its SHA-256 should be ${expected}`, {
      cause,
    });
  });
  if (actual === expected) return actual;
  const problem = `${store.locate(name)} was written with the SHA-256 ${expected}, but reading it gave ${actual}`;
  // A damaged file would look like the newest backup, and pruning would keep it instead of a verified one.
  await retry(timeoutMs, async () => store.delete(name)).catch((cause: unknown) => {
    throw new Error(`${problem}. Do not use that backup: ${messageOf(cause)}`, { cause });
  });
  throw new Error(problem);
}

/** Returns the SHA-256 of the attempt that has succeeded. */
async function hashTransfer(timeoutMs: number, transfer: (hash: Hash) => Promise<void>): Promise<string> {
  return retry(timeoutMs, async () => {
    const hash = createHash('sha256');
    await transfer(hash);
    return hash.digest('hex');
  });
}

export interface SourceFlags {
  readonly identity: string | undefined;
  readonly sha256: string | undefined;
}

export const sourceFlags: FlagTable<SourceFlags> = {
  identity: text('FILE', 'age private key that decrypts the backup'),
  sha256: parsed('HASH', 'refuse the backup unless it has the hash that `schedule` printed', (label, value) => {
    if (/^[\da-f]{64}$/i.test(value)) return value.toLowerCase();
    throw new UsageError(`${label} must be 64 hexadecimal digits, got ${JSON.stringify(value)}`);
  }),
};

/**
 * Calls `use` with the path of a local, unencrypted snapshot file that has the content of `source`. Rejects with the
 * StorageError `bad-snapshot` if the backup is damaged or has another hash.
 */
export async function withBackup<T>(
  source: string,
  { identity, sha256 }: SourceFlags,
  onProgress: OnProgress | undefined,
  use: (file: string) => Promise<T>,
): Promise<T> {
  const location = parseLocation(source);
  const isFile = location.bucket === null && source !== standardInput;
  const stats = isFile ? statSync(source, { throwIfNoEntry: false }) : undefined;
  if (location.path === '' || source.endsWith('/') || stats?.isDirectory() === true)
    throw new UsageError(`${source} is a folder. ${listAdvice}`);
  const useUnencrypted = async (file: string): Promise<T> => {
    if (await isEncrypted(file)) throw new UsageError(`${source} is encrypted: pass its private key with --identity`);
    return use(file).catch((cause: unknown) => {
      if (file === source || !(cause instanceof StorageError)) throw cause;
      throw new StorageError(cause.code, cause.found.split(file).join(source), { cause });
    });
  };
  const decrypt = identity === undefined ? null : await decryptWith(identity, source);
  if (isFile && stats === undefined) throw new UsageError(`the file ${source} does not exist`);
  if (isFile && decrypt === null && sha256 === undefined) return useUnencrypted(source);

  await using scratch = await createScratchFolder();
  const explain = (error: unknown): never => rethrowScratchError(error, 'two copies');
  // Even a local file is copied, so that it cannot change after its hash was checked.
  const copy = join(scratch.path, 'stored');
  const actual = await hashTransfer(storeTimeoutMs, async (hash) =>
    writeFile(copy, reporting(hashing(readSource(location), hash), 'fetching', onProgress)),
  ).catch(explain);
  // SeaweedFS serves a folder as an empty object.
  if ((await stat(copy)).size === 0) throw new Error(`${source} is empty or a folder. ${listAdvice}`);
  if (sha256 !== undefined && actual !== sha256)
    throw new StorageError('bad-snapshot', `${source} has the SHA-256 ${actual}, but --sha256 is ${sha256}`);
  if (decrypt === null) return await useUnencrypted(copy);

  if (!(await isEncrypted(copy)))
    throw new UsageError(`${source} is not encrypted with age: if you expect that, leave out --identity`);
  const decrypted = join(scratch.path, 'decrypted');
  await writeFile(decrypted, reporting(decrypt(copy), 'decrypting', onProgress)).catch(explain);
  await rm(copy);
  return await useUnencrypted(decrypted);
}

async function* readSource({ bucket, path }: Location): AsyncGenerator<Uint8Array> {
  if (bucket === null) return yield* path === standardInput ? process.stdin : createReadStream(path);
  using store = await openStore({ bucket, path: path.split('/').slice(0, -1).join('/') });
  yield* store.read(basename(path));
}

async function* hashing(bytes: AsyncIterable<Uint8Array>, hash: Hash): AsyncGenerator<Uint8Array> {
  for await (const chunk of bytes) {
    hash.update(chunk);
    yield chunk;
  }
}

async function* reporting(
  bytes: AsyncIterable<Uint8Array>,
  phase: string,
  onProgress: OnProgress | undefined,
): AsyncGenerator<Uint8Array> {
  let done = 0;
  for await (const chunk of bytes) {
    done += chunk.length;
    onProgress?.({ phase, done, total: null, unit: 'bytes' });
    yield chunk;
  }
}
