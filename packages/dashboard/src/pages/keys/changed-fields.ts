import { type ChangedLine, describeChanges, summarizeChanges } from '@conclave/config/internal';
import { validateJson } from './value.ts';

/** One line of a diff. */
export interface Row {
  readonly kind: ChangedLine['kind'] | 'gap';
  readonly line: string;
}

/** The lines of one flag, or those of all other fields. */
export interface Group {
  readonly flag: { readonly name: string; readonly action: string } | null;
  readonly rows: readonly Row[];
}

const decoder = new TextDecoder();
/** More rows or characters would freeze the page. */
const maxRows = 5_000;
const maxCharacters = 262_144;

/**
 * Describes each changed flag, and lists the other changes by path. Returns `null` if a value is not JSON, if it was
 * replaced as a whole, or if the list would be too long to show in full.
 */
export function changedFields(before: Uint8Array | null, after: Uint8Array | null): Group[] | null {
  if (before === null || after === null || validateJson(before) !== null || validateJson(after) !== null) return null;
  const { flags, others } = describeChanges(decoder.decode(before), decoder.decode(after));
  if (others[0]?.path === '') return null;
  const rows = others.flatMap((change): Row[] => [
    ...(change.op === 'add' ? [] : [{ kind: 'removed', line: `${change.path}: ${change.previousText}` } as const]),
    ...(change.op === 'remove' ? [] : [{ kind: 'added', line: `${change.path}: ${change.valueText}` } as const]),
  ]);
  const groups: Group[] = [
    ...flags.map((flag) => ({ flag, rows: flag.lines })),
    ...(rows.length > 0 ? [{ flag: null, rows }] : []),
  ];
  const all = groups.flatMap((group) => group.rows);
  return all.length > maxRows || all.reduce((sum, { line }) => sum + line.length, 0) > maxCharacters ? null : groups;
}

/** A list compares many values, so it leaves out larger ones. */
const maxSummarizedBytes = 524_288;

/** Names the changed flags and paths in one line, or returns `null` if there are none to name. */
export function summarize(before: Uint8Array | undefined, after: Uint8Array | undefined): string | null {
  if (before === undefined || after === undefined || before.length + after.length > maxSummarizedBytes) return null;
  return summarizeChanges(describeChanges(decoder.decode(before), decoder.decode(after)));
}
