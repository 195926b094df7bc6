import { existsSync } from 'node:fs';
import { credentialFile, decodeText, readBytesSync } from '@conclave/files/input';
import { type MemberOptions, OptionError } from './options.ts';

export const minSecretBytes = 32;
export const howToCreate = 'create one with `openssl rand -hex 32`';

/** Matches the bytes of ASCII text in any encoding, as opposed to random bytes. */
const textPattern = /^(?:\xef\xbb\xbf|\xff\xfe|\xfe\xff)*[\0\t-\r -~]*$/;

/** Throws OptionError. */
export function readSecret(purpose: 'founding' | 'rejoin', path: string): Uint8Array {
  let secret: Buffer;
  try {
    secret = Buffer.from(readBytesSync(path, credentialFile));
    // Copies of a text file often differ in their final line break. Raw bytes are used as they are.
    if (textPattern.test(secret.toString('latin1'))) secret = Buffer.from(decodeText(secret).trim());
  } catch (error) {
    // The value is left out, because it may be the secret itself.
    throw new OptionError(`--${purpose}-secret must be the path of a readable file: ${(error as Error).message}`);
  }
  if (secret.length >= minSecretBytes) return secret;
  throw new OptionError(
    `the ${purpose} secret in ${path} must have at least ${minSecretBytes} bytes, got ${secret.length}: ${howToCreate}`,
  );
}

/** Returns `undefined` if the member has none. Throws OptionError. */
export function readRejoinSecret({ foundingSecret, rejoinSecret }: MemberOptions): Uint8Array | undefined {
  if (rejoinSecret === undefined) return undefined;
  const secret = readSecret('rejoin', rejoinSecret);
  const canFound = foundingSecret !== undefined && existsSync(foundingSecret);
  if (!canFound || Buffer.compare(secret, readSecret('founding', foundingSecret)) !== 0) return secret;
  throw new OptionError(
    `--rejoin-secret stays on every server, so it must differ from --founding-secret: ${howToCreate}`,
  );
}
