import { toExactText, toText } from '@conclave/formats';

const encoder = new TextEncoder();
const hexPrefix = '0x';
/** A name in hexadecimal, within any number of quotes. Text that looks like this is shown with one more pair. */
const hexName = /^("*)0x(?:[\da-f]{2})*\1$/;

/**
 * Matches invisible or confusable text: control, format, private-use and unassigned characters, unusual whitespace, and
 * leading, trailing or repeated spaces. The full-width space U+3000 is ordinary in Japanese and Chinese.
 */
const ambiguous = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]|(?![ \u3000])\p{Zs}|^\s|\s$|\s{2}/u;

/** Returns an unambiguous name for display and URLs. `parseKey` is the inverse. */
export function formatKey(key: Uint8Array): string {
  const text = readableText(key);
  if (text !== null) return hexName.test(text) ? `"${text}"` : text;
  return hexPrefix + key.toHex();
}

/** Returns the name of the key that consists of this text. */
export function nameOfText(text: string): string {
  return formatKey(encoder.encode(text));
}

/** Returns the key with this name as text. Invalid UTF-8 becomes U+FFFD. */
export function textOfName(name: string): string {
  return toText(parseKey(name));
}

export function parseKey(name: string): Uint8Array {
  if (!hexName.test(name)) return encoder.encode(name);
  if (name.startsWith('"')) return encoder.encode(name.slice(1, -1));
  return Uint8Array.fromHex(name.slice(hexPrefix.length));
}

/** Returns `null` if the bytes are not UTF-8 or could be mistaken for another key. */
function readableText(bytes: Uint8Array): string | null {
  const text = toExactText(bytes);
  return text === null || ambiguous.test(text) || text.normalize() !== text ? null : text;
}
