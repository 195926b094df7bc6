import type { Arguments, Option } from './command.ts';
import { UsageError } from './exit.ts';

export const base64Option: Readonly<Record<string, Option>> = {
  base64: { type: 'boolean', help: 'decode key and name arguments from base64' },
};

/** Decodes a key, name or prefix argument according to `--base64`. */
export function parseKey(parsed: Arguments, text: string): string | Uint8Array {
  if (!parsed.flag('base64')) return text;
  const bytes = Buffer.from(text, 'base64');
  // Node.js ignores characters that are not base64.
  if (bytes.toString('base64') === text) return new Uint8Array(bytes);
  throw new UsageError(`--base64: ${JSON.stringify(text)} must be base64 with padding`);
}

/** Returns the JSON fields that echo a name argument in its original encoding. */
export function jsonArgument(
  parsed: Arguments,
  name: string,
): { readonly name: string; readonly nameEncoding?: 'base64' } {
  return parsed.flag('base64') ? { name, nameEncoding: 'base64' } : { name };
}
