import { existsSync, readFileSync } from 'node:fs';
import { type MemberOptions, OptionError } from './options.ts';

export const minSecretBytes = 32;
export const howToCreate = 'create one with `openssl rand -hex 32`';

/** Throws OptionError. */
export function readSecret(purpose: 'founding' | 'rejoin', path: string): Uint8Array {
  let content: string;
  try {
    content = readFileSync(path, 'latin1');
  } catch (error) {
    // The value is left out, because it may be the secret itself.
    const { code } = error as NodeJS.ErrnoException;
    throw new OptionError(`--${purpose}-secret must be the path of a readable file, got ${code}`);
  }
  // Copies of a text file often differ in their final line break. Raw bytes are used as they are.
  const secret = Buffer.from(/^[\s!-~]*$/.test(content) ? content.trim() : content, 'latin1');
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
