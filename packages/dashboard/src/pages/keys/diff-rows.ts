import {
  compareLines,
  describeChanges,
  revealTogether,
  type ShownChange,
  summarizeChanges,
  withoutNeedlessEscapes,
} from '@conclave/config/internal';
import { detectView, formatValue, prettyJson, validateJson } from './value.ts';

/** One line of a diff. It is safe to show. */
export interface Row {
  readonly kind: 'added' | 'removed' | 'same' | 'gap';
  readonly line: string;
  /** The start of `line` that names a field, if any. */
  readonly path: string;
  /** Counts the changes from 0. The rows of one change are shown together. */
  readonly change: number;
}

const decoder = new TextDecoder();
/** Unchanged lines shown around each change. */
const contextLines = 2;

function rowsOf(kind: Row['kind'], lines: readonly string[], change: number, path = ''): Row[] {
  return lines.map((line) => ({ kind, line, path, change }));
}

/** Lists the changes by path. Returns none if a value is not JSON, or if it was replaced as a whole. */
export function changedFields(before: Uint8Array | null, after: Uint8Array | null): Row[] {
  if (before === null || after === null || validateJson(before) !== null || validateJson(after) !== null) return [];
  const changes = describeChanges(decoder.decode(before), decoder.decode(after));
  return changes[0]?.path === '' && changes[0].hunks.length === 0 ? [] : toRows(changes);
}

function toRows(changes: readonly ShownChange[]): Row[] {
  let change = -1;
  return changes.flatMap(({ after, before, hunks, path }) => {
    const field = (kind: Row['kind'], text: string | null): Row[] =>
      rowsOf(kind, text === null ? [] : [`${path}: ${text}`], change, path);
    if (hunks.length === 0) change++;
    return [
      ...field('removed', before),
      ...field('added', after),
      ...hunks.flatMap(({ added, line, removed }) => [
        ...rowsOf('gap', [`${path} at line ${line}`], ++change),
        ...rowsOf('removed', removed, change),
        ...rowsOf('added', added, change),
      ]),
    ];
  });
}

/** Lists the changed lines with their neighbors. JSON is indented first, so its formatting makes no difference. */
export function changedLines(before: Uint8Array | null, after: Uint8Array | null): Row[] {
  const lines = linesOf(after);
  const hunks = compareLines(linesOf(before), lines);
  let shownUpTo = 0;
  const rows = hunks.flatMap(({ added, line, removed }, index) => {
    const start = Math.max(shownUpTo, line - 1 - contextLines);
    const gap = start > shownUpTo ? ['⋯'] : [];
    const end = line - 1 + added.length;
    shownUpTo = Math.min(end + contextLines, (hunks[index + 1]?.line ?? lines.length + 1) - 1);
    return [
      ...rowsOf('gap', gap, index),
      ...rowsOf('same', lines.slice(start, line - 1), index),
      ...rowsOf('removed', removed, index),
      ...rowsOf('added', added, index),
      ...rowsOf('same', lines.slice(end, shownUpTo), index),
    ];
  });
  if (hunks.length > 0 && shownUpTo < lines.length) rows.push(...rowsOf('gap', ['⋯'], hunks.length - 1));
  return revealRows(rows);
}

export function allLines(value: Uint8Array | null): Row[] {
  return revealRows(rowsOf('same', linesOf(value), 0));
}

function revealRows(rows: readonly Row[]): Row[] {
  // Indentation stays as it is, however deep.
  const shown = revealTogether(rows.map(({ line }) => line.replace(/^ +/, '')));
  return rows.map((row, index) => ({ ...row, line: /^ */.exec(row.line)![0] + shown[index] }));
}

function linesOf(value: Uint8Array | null): string[] {
  if (value === null || value.length === 0) return [];
  const json = prettyJson(value);
  // In plain text, backslashes are doubled so that they cannot imitate an escape.
  const text =
    json === null ? formatValue(value, detectView(value)).replaceAll('\\', '\\\\') : withoutNeedlessEscapes(json);
  return text.replace(/\n$/, '').split('\n');
}

/** A list compares many values, so it leaves out larger ones. */
const maxSummarizedBytes = 524_288;

/** Names the changed paths in one line, or returns `null` if there are none to name. */
export function summarize(before: Uint8Array | undefined, after: Uint8Array | undefined): string | null {
  if (before === undefined || after === undefined || before.length + after.length > maxSummarizedBytes) return null;
  return summarizeChanges(describeChanges(decoder.decode(before), decoder.decode(after)));
}
