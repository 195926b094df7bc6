import { messageOf } from '@conclave/formats';

export type View = 'json' | 'text' | 'hex';

const strict = new TextDecoder('utf-8', { fatal: true });
const lenient = new TextDecoder('utf-8');
const bytesPerLine = 16;
/** The indentation grows with the square of the depth, so a small value could otherwise take gigabytes. */
const maxJsonDepth = 64;

/** Picks JSON for objects and arrays, text for other printable values, and hex for the rest. */
export function detectView(value: Uint8Array): View {
  if (prettyJson(value) !== null && /^\s*[[{]/.test(lenient.decode(value.subarray(0, 64)))) return 'json';
  return decodeText(value) === null ? 'hex' : 'text';
}

export function formatValue(value: Uint8Array, view: View): string {
  if (view === 'hex') return hexDump(value);
  return (view === 'json' ? prettyJson(value) : null) ?? lenient.decode(value);
}

/**
 * Indents JSON without changing any token, so long numbers keep their digits. Returns `null` if the JSON is invalid or
 * nested more deeply than `maxJsonDepth`.
 */
export function prettyJson(value: Uint8Array): string | null {
  let text: string;
  try {
    text = strict.decode(value);
    JSON.parse(text);
  } catch {
    return null;
  }
  // The text is valid, so every character that is not whitespace belongs to a token.
  const tokens = text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{},:]|[^\s[\]{},:"]+/g) ?? [];
  const parts: string[] = [];
  let line = '\n';
  for (const [i, token] of tokens.entries()) {
    const followsOpening = /^[[{]$/.test(tokens[i - 1] ?? '');
    if (token === ']' || token === '}') {
      line = line.slice(0, -2);
      parts.push(followsOpening ? '' : line, token);
    } else {
      if (followsOpening) parts.push(line);
      parts.push(token);
      if (token === '{' || token === '[') line += '  ';
      else if (token === ',') parts.push(line);
      else if (token === ':') parts.push(' ');
      if (line.length > 1 + 2 * maxJsonDepth) return null;
    }
  }
  return parts.join('');
}

/** Returns null if the value is not UTF-8 or has control characters. A byte order mark is not part of the text. */
export function decodeText(value: Uint8Array): string | null {
  try {
    const text = strict.decode(value);
    return /[^\P{Cc}\s]/u.test(text) ? null : text;
  } catch {
    return null;
  }
}

/** Formats bytes like `hexdump -C`. */
function hexDump(value: Uint8Array): string {
  const lines: string[] = [];
  for (let offset = 0; offset < value.length; offset += bytesPerLine) {
    const bytes = value.subarray(offset, offset + bytesPerLine);
    const characters = Array.from(bytes, (byte) =>
      byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.',
    ).join('');
    lines.push(`${offset.toString(16).padStart(6, '0')}  ${toHex(bytes).padEnd(3 * bytesPerLine - 1)}  ${characters}`);
  }
  return lines.join('\n');
}

export function toHex(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join(' ');
}

/** Returns the parse error, or `null` for valid JSON. */
export function validateJson(value: Uint8Array): string | null {
  try {
    JSON.parse(strict.decode(value));
    return null;
  } catch (error) {
    return messageOf(error);
  }
}
