// `@conclave/client/file-cache`: a configuration cache in a file. Node.js only.
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { makeDirectory, resolveDestination, writeOutputFile } from '@conclave/files/output';
import { ConclaveError, check, checkArgumentCount, messageOf } from '@conclave/formats';
import type { ConfigCache } from './config/cache.ts';

/** Room for more than 64 documents of the maximum size. A larger file is treated as corrupt. */
const maxCacheBytes = 134_217_728;

const magic = 'conclave config cache 1';

/**
 * Returns a cache for `client.config` that is stored at `path`. Use a separate file for each `config` call. The file is
 * replaced atomically, has a checksum, and is created with access for its owner only.
 */
export function fileCache(path: string): ConfigCache {
  checkArgumentCount('fileCache', arguments, 1);
  check('path', path, {
    expected: 'the path of a file',
    accepts: (value) => typeof value === 'string' && value !== '' && !/^[a-z][\w+.-]+:\/\//i.test(value),
  });
  return {
    load: async () => load(path).catch((error: unknown) => rethrow(path, error)),
    save: async (text) => save(path, text).catch((error: unknown) => rethrow(path, error)),
  };
}

async function load(path: string): Promise<string | null> {
  const size = await sizeOf(path);
  if (size === null) return null;
  if (size > maxCacheBytes) throw corruptError(path, `the file has ${size} bytes, the limit is ${maxCacheBytes}`);
  const content = await readFile(path, 'utf8');
  const end = content.indexOf('\n');
  const text = content.slice(end + 1);
  if (content.slice(0, end) !== createHeader(text)) throw corruptError(path, 'checksum mismatch');
  return text;
}

async function save(path: string, text: string): Promise<void> {
  if ((await sizeOf(path)) === null) await makeDirectory(dirname(path));
  await writeOutputFile(path, `${createHeader(text)}\n${text}`);
}

/** Returns `null` if the file does not exist. Rejects if another user may have planted it. */
async function sizeOf(path: string): Promise<number | null> {
  const { stats } = await resolveDestination(path);
  // A pipe or device could not be read back.
  if (stats?.isFile() === false) throw new ConclaveError('INVALID_ARGUMENT', `cache ${path}: not a file`);
  return stats?.size ?? null;
}

function rethrow(path: string, cause: unknown): never {
  if (ConclaveError.is(cause)) throw cause;
  const reason = messageOf(cause);
  throw new ConclaveError('UNAVAILABLE', `cache ${path}: ${reason}`, { cause });
}

function createHeader(text: string): string {
  return `${magic} ${createHash('sha256').update(text).digest('hex')}`;
}

function corruptError(path: string, reason: string): ConclaveError {
  return new ConclaveError('INVALID_ARGUMENT', `cache ${path}: ${reason}`);
}
