const encoder = new TextEncoder();
const strict = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

const hexPrefix = '0x';

/**
 * Matches invisible or confusable text: control, format, private-use and unassigned characters, unusual whitespace, and
 * leading, trailing or repeated spaces.
 */
const ambiguous = /[\p{C}\p{Zl}\p{Zp}\p{Default_Ignorable_Code_Point}]|(?! )\p{Zs}|^ | $| {2}/u;

/** Returns an unambiguous name for display and URLs. `parseKey` is the inverse. */
export function formatKey(key: Uint8Array): string {
  const text = readableText(key);
  if (text !== null && !text.startsWith(hexPrefix)) return text;
  return hexPrefix + Array.from(key, (byte) => byte.toString(16).padStart(2, '0')).join('');
}

export function parseKey(name: string): Uint8Array {
  if (!/^0x(?:[\da-f]{2})*$/.test(name)) return encoder.encode(name);
  const digits = name.slice(hexPrefix.length).match(/../g) ?? [];
  return Uint8Array.from(digits, (pair) => Number.parseInt(pair, 16));
}

/** Returns `null` if the bytes are not UTF-8 or could be mistaken for another key. */
function readableText(bytes: Uint8Array): string | null {
  try {
    const text = strict.decode(bytes);
    return ambiguous.test(text) || text.normalize() !== text ? null : text;
  } catch {
    return null;
  }
}
