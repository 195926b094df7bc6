import { describeChanges, summarizeChanges } from '@conclave/config/internal';
import { validateJson } from './value.ts';

/** One line of a diff. */
export interface Row {
  readonly kind: 'added' | 'removed' | 'same' | 'gap';
  readonly line: string;
}

const decoder = new TextDecoder();
/** More rows or characters would freeze the page. */
const maxRows = 5_000;
const maxCharacters = 262_144;

/**
 * Lists the changes by path. Returns `null` if a value is not JSON, if it was replaced as a whole, or if the list
 * would be too long to show in full.
 */
export function changedFields(before: Uint8Array | null, after: Uint8Array | null): Row[] | null {
  if (before === null || after === null || validateJson(before) !== null || validateJson(after) !== null) return null;
  const changes = describeChanges(decoder.decode(before), decoder.decode(after));
  if (changes[0]?.path === '') return null;
  const rows = changes.flatMap((change): Row[] => [
    ...(change.op === 'add' ? [] : [{ kind: 'removed', line: `${change.path}: ${change.previousText}` } as const]),
    ...(change.op === 'remove' ? [] : [{ kind: 'added', line: `${change.path}: ${change.valueText}` } as const]),
  ]);
  return rows.length > maxRows || rows.reduce((sum, { line }) => sum + line.length, 0) > maxCharacters ? null : rows;
}

/** A list compares many values, so it leaves out larger ones. */
const maxSummarizedBytes = 524_288;

/** Names the changed paths in one line, or returns `null` if there are none to name. */
export function summarize(before: Uint8Array | undefined, after: Uint8Array | undefined): string | null {
  if (before === undefined || after === undefined || before.length + after.length > maxSummarizedBytes) return null;
  return summarizeChanges(describeChanges(decoder.decode(before), decoder.decode(after)));
}
