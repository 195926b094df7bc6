import { credentialFile } from '@conclave/files/input';
import { UsageError } from './exit.ts';
import { readFlagFile } from './input.ts';

/** Returns the content of the age key file that `--identity` names. */
export function readIdentityFile(file: string): string {
  // If the user passed the key itself, the error about a missing file would print it.
  if (file.includes('AGE-SECRET-KEY-')) throw new UsageError('--identity must name a file, but got a key');
  return readFlagFile('--identity', file, credentialFile);
}
