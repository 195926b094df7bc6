import { readFileSync } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import type { Credentials } from '@conclave/client';
import { UsageError } from './exit.ts';
import { loginCredentials } from './saved-logins.ts';

/** A pipe, as in `--token-file <(vault …)`, can be read only once. */
const tokensByPipe = new Map<string, string>();

/**
 * Reads `--token-file`, `$CONCLAVE_TOKEN`, `$CONCLAVE_TOKEN_FILE` or the login that is saved for the endpoints. A token
 * in a flag would show in `ps`.
 */
export async function readCredentials(
  path: string | undefined,
  endpoints: readonly string[],
): Promise<Credentials | undefined> {
  if (path !== undefined) return fromFile('--token-file', path);
  const { CONCLAVE_TOKEN: token = '', CONCLAVE_TOKEN_FILE: file = '' } = process.env;
  if (token !== '') return token;
  return file === '' ? loginCredentials(endpoints) : fromFile('$CONCLAVE_TOKEN_FILE', file);
}

async function fromFile(source: string, path: string): Promise<Credentials> {
  try {
    const token = tokensByPipe.get(path) ?? readFileSync(path, 'utf8');
    // A long-running command picks up a rotated token.
    if ((await stat(path)).isFile()) return async () => readFile(path, 'utf8');
    tokensByPipe.set(path, token);
    return token;
  } catch (error) {
    if (/^(?:conclave_\w{64}|eyJ)/.test(path)) throw new UsageError(`${source} must be a path, got a token`);
    throw new UsageError(`${source}: cannot read ${path}: ${(error as NodeJS.ErrnoException).code}`);
  }
}
