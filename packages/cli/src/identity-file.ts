import { readFile } from 'node:fs/promises';
import { UsageError } from './exit.ts';
import { formatError } from './output.ts';

/** Returns the content of the age key file that `--identity` names. */
export async function readIdentityFile(file: string): Promise<string> {
  // If the user passed the key itself, the error about a missing file would print it.
  if (file.includes('AGE-SECRET-KEY-')) throw new UsageError('--identity must name a file, but got a key');
  return readFile(file, 'utf8').catch((error: unknown) => {
    throw new UsageError(`cannot read --identity: ${formatError(error)}`);
  });
}
