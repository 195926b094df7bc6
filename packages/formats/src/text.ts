const strictDecoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns `null` if the bytes are not valid UTF-8. A leading byte order mark is preserved. */
export function toExactText(bytes: Uint8Array): string | null {
  try {
    return strictDecoder.decode(bytes);
  } catch {
    return null;
  }
}

/** Returns the UTF-8 length of `text` in bytes, or -1 if it contains a lone surrogate. */
export function utf8Length(text: string): number {
  let length = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) length += 1;
    else if (unit < 0x800) length += 2;
    else if (unit < 0xd800 || unit > 0xdfff) length += 3;
    else {
      const next = i + 1 < text.length ? text.charCodeAt(i + 1) : 0;
      if (unit > 0xdbff || next < 0xdc00 || next > 0xdfff) return -1;
      length += 4;
      i += 1;
    }
  }
  return length;
}

/**
 * Returns the longest prefix of `text` that fits in `maxBytes` of UTF-8. Lone surrogates and a leading byte order mark
 * become U+FFFD, because the protocol forbids them.
 */
export function truncateUtf8(text: string, maxBytes: number): string {
  let length = 0;
  let prefix = '';
  for (const character of text) {
    const point = character.codePointAt(0)!;
    const isAllowed = (point < 0xd800 || point > 0xdfff) && !(point === 0xfeff && prefix === '');
    const sanitized = isAllowed ? character : '\ufffd';
    length += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x1_0000 ? 3 : 4;
    if (length > maxBytes) break;
    prefix += sanitized;
  }
  return prefix;
}

const decoder: TextDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

/** Decodes UTF-8 for display. Different bytes can give the same string, so use `toLatin1` for comparisons. */
export function toText(bytes: Uint8Array): string {
  return decoder.decode(bytes);
}

/** Drops the byte order mark that many editors write. */
export function withoutByteOrderMark(text: string): string {
  return text.startsWith('\ufeff') ? text.slice(1) : text;
}

/** Writes each UTF-16 unit as `\uXXXX`. Pass it to `replace` with the characters that must not appear as they are. */
export function toUnicodeEscapes(text: string): string {
  return text.replaceAll(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
