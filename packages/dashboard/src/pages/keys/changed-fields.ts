import { differences } from '@conclave/config/internal';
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
 * Lists the fields that differ, so that an approver also sees a change to a large document. Returns `null` if a value
 * is not JSON, or if the list would be too long to show in full.
 */
export function changedFields(before: Uint8Array | null, after: Uint8Array | null): Row[] | null {
  if (before === null || after === null || validateJson(before) !== null || validateJson(after) !== null) return null;
  const rows = differences(decoder.decode(before), decoder.decode(after)).flatMap((change): Row[] => {
    const label = change.path === '' ? '' : `${change.path}: `;
    return [
      ...(change.op === 'add' ? [] : [{ kind: 'removed', line: label + change.previousText } as const]),
      ...(change.op === 'remove' ? [] : [{ kind: 'added', line: label + change.valueText } as const]),
    ];
  });
  return rows.length > maxRows || rows.reduce((sum, { line }) => sum + line.length, 0) > maxCharacters ? null : rows;
}
