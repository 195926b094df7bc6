import { once } from 'node:events';
import { styleText } from 'node:util';
import type { Entry } from '@conclave/client';
import { stringifyJson, toExactText, toUnicodeEscapes } from '@conclave/formats';
import { type Flag, toggle } from './command-line/flag.ts';

// Keys, names and values are bytes. They are printed as text if they are valid UTF-8, and as base64 otherwise.

/** Returns `{[field]: text}`, or `{[field]: base64, [encoding]: 'base64'}` if the bytes are not UTF-8. */
export function jsonBytes(
  field: string,
  bytes: Uint8Array,
  encoding: string = `${field}Encoding`,
): Readonly<Record<string, string>> {
  const text = toExactText(bytes);
  return text === null ? { [field]: bytes.toBase64(), [encoding]: 'base64' } : { [field]: text };
}

/** Matches a backslash that could be mistaken for the start of an escape sequence. */
const ambiguousBackslash = /\\(?=[\\ntu\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}])/gu;

/** Formats a key or name unambiguously: as text with control characters escaped, or as `base64:…`. */
export function formatKey(bytes: Uint8Array): string {
  const text = toExactText(bytes);
  if (text === null) return `base64:${bytes.toBase64()}`;
  return escapeControls(text.replace(ambiguousBackslash, String.raw`\\`)).replace(/^base64:/, String.raw`base64\u003a`);
}

export function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Formats a value as text or `base64:…`. Does not escape control characters. */
export function formatValue(bytes: Uint8Array): string {
  return toExactText(bytes) ?? `base64:${bytes.toBase64()}`;
}

export function jsonEntry({ createRevision, keyBytes, modRevision, value, version }: Entry): JsonFields {
  return { ...jsonKey(keyBytes), ...jsonValue(value), createRevision, modRevision, version };
}

type JsonFields = Readonly<Record<string, unknown>>;

export function jsonKey(key: Uint8Array): JsonFields {
  return jsonBytes('key', key);
}

export function jsonValue(value: Uint8Array): JsonFields {
  return jsonBytes('value', value, 'encoding');
}

/** Escapes control and bidirectional characters, so that untrusted text cannot manipulate the terminal. */
export function escapeControls(text: string): string {
  return text.replace(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, (character) => {
    if (character === '\n') return '\\n';
    if (character === '\t') return '\\t';
    return toUnicodeEscapes(character);
  });
}

/** Prints an escaped line to stdout. */
export function printLine(text: string): void {
  console.log(escapeControls(text));
}

/** Prints an escaped line to stderr. */
export function printError(text: string): void {
  console.error(escapeControls(text));
}

/** Waits while the reader of stdout is behind, or until `signal` aborts. It bounds the memory of endless output. */
export async function waitForReader(signal?: AbortSignal): Promise<void> {
  if (process.stdout.writableNeedDrain) await once(process.stdout, 'drain', { signal }).catch(() => {});
}

/** Like `printLine`, but skips the line while the reader of stdout is behind. For periodic work that cannot wait. */
export function printOrSkip(text: string): void {
  if (!process.stdout.writableNeedDrain) printLine(text);
}

const printedWarnings = new Set<string>();

/** Prints a warning to stderr, unless this process has already printed it. */
export function warnOnce(text: string): void {
  if (!printedWarnings.has(text)) printError(`conclave: warning: ${text}`);
  printedWarnings.add(text);
}

/** Names the items that a command has dropped from a list by replacing it. */
export function reportRemoved(kind: string, before: readonly string[], after: readonly string[]): void {
  for (const item of new Set(before)) if (!after.includes(item)) printError(`removed the ${kind} ${item}`);
}

export function printJson(value: unknown): void {
  // JSON.stringify leaves C1 controls and bidirectional characters as they are. The escapes are valid JSON.
  printLine(stringifyJson(value));
}

export const json: Flag<boolean> = toggle('print JSON');

export interface OutputFlags {
  readonly json: boolean;
}

/** Prints a result: `data` under `--json`, and otherwise a line or a table. */
export function report(flags: OutputFlags, data: object, text: string | readonly (readonly Cell[])[]): void {
  if (flags.json) printJson(data);
  else if (typeof text === 'string') printLine(text);
  else printTable(text);
}

/** Prints escaped, tab-separated cells. */
export function printCells(cells: readonly string[]): void {
  console.log(cells.map(escapeControls).join('\t'));
}

type Style = 'dim' | 'green' | 'red' | 'yellow';

/** Applies a style only if stdout is a terminal and NO_COLOR is unset (no-color.org). */
export function colorize(style: Style, text: string): string {
  const enabled = process.stdout.isTTY && (process.env['NO_COLOR'] ?? '') === '';
  return enabled ? styleText(style, text) : text;
}

export interface TableStyle {
  readonly hasHeader?: boolean;
  /** Styles keyed by cell text. */
  readonly colors?: Readonly<Record<string, Style>>;
}

/** `null` is printed as a dash, and a date in ISO 8601. */
export type Cell = string | number | Date | null;

function formatCell(cell: Cell): string {
  return cell instanceof Date ? cell.toISOString() : escapeControls(String(cell ?? '-'));
}

export function printTable(rows: readonly (readonly Cell[])[], { colors = {}, hasHeader }: TableStyle = {}): void {
  const escaped = rows.map((row) => row.map(formatCell));
  const widths: number[] = [];
  for (const row of escaped) for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, cell.length);
  const lines = escaped.map((row, i) => {
    const line = row.map((cell, column) => {
      const padded = column === row.length - 1 ? cell : cell.padEnd(widths[column] ?? 0);
      const color = Object.hasOwn(colors, cell) ? colors[cell] : undefined;
      return color === undefined ? padded : colorize(color, padded);
    });
    const text = line.join('  ').trimEnd();
    return hasHeader === true && i === 0 ? colorize('dim', text) : text;
  });
  // A write for each line would take most of the time of a long table.
  if (lines.length > 0) console.log(lines.join('\n'));
}

/** Writes the exact bytes to a pipe or file, and escaped text or base64 to a terminal. */
export function printValue(value: Uint8Array): void {
  if (!process.stdout.isTTY) {
    process.stdout.write(value);
    return;
  }
  const lines = formatValue(value).replace(/\n$/, '').split('\n');
  for (const line of lines) printCells(line.split('\t'));
}

export function quoteForShell(word: string): string {
  return /^[\w./:=,@-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
