import { compactText, locateJson } from '@conclave/config/internal';
import { diffArrays } from 'diff';
import { decodeText, prettyJson, toHex, validateJson } from './value.ts';

export type Notation = 'text' | 'hex';

/** A value prepared for editing as text. */
export interface Editable {
  readonly notation: Notation;
  readonly text: string;
  /** The bytes that `text` was decoded from. */
  readonly original: Uint8Array;
  /** Set if `original` is JSON on one line, and `text` is indented only for the editor. */
  readonly isIndented?: boolean;
}

const encoder = new TextEncoder();
const bytesPerLine = 16;
const byteOrderMark = [0xef, 0xbb, 0xbf] as const;
/** Bounds the diff that preserves mixed line endings. */
const maxChangedLines = 2_000;

/** Uses text notation if possible, and hexadecimal otherwise. */
export function toEditable(original: Uint8Array): Editable {
  return toEditableAs(original, 'text') ?? { notation: 'hex', original, text: hexLines(original) };
}

/**
 * Like `toEditable`, but indents JSON that is on one line. `toBytes` puts it on one line again, because indentation can
 * multiply its size. JSON with several lines keeps the layout that its author chose.
 */
export function toIndented(original: Uint8Array): Editable {
  const editable = toEditable(original);
  const pretty = editable.text.trim().includes('\n') ? null : prettyJson(original);
  return pretty?.includes('\n') === true ? { notation: 'text', original, text: pretty, isIndented: true } : editable;
}

/** Returns null if the value cannot be edited in this notation. */
export function toEditableAs(original: Uint8Array, notation: Notation): Editable | null {
  if (notation === 'hex') return { notation, original, text: hexLines(original) };
  const text = decodeText(original);
  // The editor turns every line ending into a line feed.
  return text === null ? null : { notation, original, text: text.replaceAll(/\r\n?/g, '\n') };
}

function hexLines(value: Uint8Array): string {
  const lines: string[] = [];
  for (let offset = 0; offset < value.length; offset += bytesPerLine)
    lines.push(toHex(value.subarray(offset, offset + bytesPerLine)));
  return lines.join('\n');
}

/**
 * Returns the bytes to store, restoring the original byte order mark and line endings that the editor drops.
 * @throws A user-facing error for invalid hexadecimal input.
 */
export function toBytes({ isIndented = false, notation, original, text }: Editable): Uint8Array<ArrayBuffer> {
  if (notation === 'hex') return fromHex(text);
  const body = encoder.encode((isIndented ? onOneLine : withEndings)(text, decodeText(original) ?? ''));
  if (!byteOrderMark.every((byte, i) => original[i] === byte)) return body;
  return Uint8Array.from([...byteOrderMark, ...body]);
}

function fromHex(text: string): Uint8Array<ArrayBuffer> {
  const digits = text.replaceAll(/\s/g, '');
  const invalid = /[^\da-f]/i.exec(digits);
  if (invalid !== null) throw new Error(`"${invalid[0]}" is not a hexadecimal digit.`);
  if (digits.length % 2 !== 0) throw new Error('Enter an even number of hexadecimal digits.');
  return Uint8Array.fromHex(digits);
}

/** Leaves invalid JSON as it is, so that an error names the line that the user sees. */
function onOneLine(text: string, original: string): string {
  if (validateJson(encoder.encode(text)) !== null) return text;
  return original.replace(original.trim(), () => compactText(locateJson(text.trim())));
}

/** Unchanged lines keep their original endings. Other lines get the ending of the original's first line. */
function withEndings(text: string, original: string): string {
  const endings = original.match(/\r\n?|\n/g) ?? [];
  const [defaultEnding = '\n'] = endings;
  if (endings.every((ending) => ending === defaultEnding)) return text.replaceAll('\n', defaultEnding);
  const lines = text.split('\n');
  const changes = diffArrays(original.split(/\r\n?|\n/), lines, { maxEditLength: maxChangedLines }) ?? [];
  const newEndings = lines.map(() => defaultEnding);
  let [before, after] = [0, 0];
  for (const { added, count, removed } of changes) {
    const unchanged = added || removed ? 0 : count;
    for (let i = 0; i < unchanged; i++) newEndings[after + i] = endings[before + i] ?? defaultEnding;
    if (!added) before += count;
    if (!removed) after += count;
  }
  return lines.map((line, i) => (i === lines.length - 1 ? line : `${line}${newEndings[i]}`)).join('');
}
