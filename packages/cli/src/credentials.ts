import { stat } from 'node:fs/promises';
import type { Credentials } from '@conclave/client';
import { toToken } from '@conclave/client/internal';
import { credentialFile, readText } from '@conclave/trust/input';
import { UsageError } from './exit.ts';
import { readInput } from './input.ts';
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
  const read = async (): Promise<string> => {
    const text = await readInput(`${source} ${path}`, readText(path, credentialFile)).catch((error: unknown) => {
      throw /^(?:conclave_\w{64}|eyJ)/.test(path) ? new UsageError(`${source} must be a path, got a token`) : error;
    });
    if (text.trim() === '') throw new UsageError(`cannot read ${source} ${path}: it is empty`);
    return toToken(text, `the contents of ${source} ${path}`);
  };
  const token = tokensByPipe.get(path) ?? (await read());
  // A long-running command picks up a rotated token.
  if ((await stat(path)).isFile()) return read;
  tokensByPipe.set(path, token);
  return token;
}
