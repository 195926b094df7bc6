// Checker results, and the formatting of records in violation messages.
import type { Problem } from '@conclave/sim/history/problem';
import type { HistoryRecord, Json } from './record.ts';

export type Violation = Problem;

export interface Verdict {
  readonly checker: string;
  /** Number of records checked, so that callers can detect a vacuous pass. */
  readonly checked: number;
  readonly violations: readonly Violation[];
  /** Checks that ran out of budget or lacked the necessary records. */
  readonly undecided: readonly string[];
}

const maxShownRecords = 16;

/** Formats one record per line, sorted by call time. */
export function formatRecords(records: readonly HistoryRecord[]): string {
  const ordered = records.toSorted((a, b) => callNs(a) - callNs(b));
  const shown = ordered.slice(0, maxShownRecords).map((record) => `  ${formatRecord(record)}`);
  if (ordered.length > maxShownRecords) shown.push(`  … and ${ordered.length - maxShownRecords} more`);
  return shown.join('\n');
}

export function formatRecord(record: HistoryRecord): string {
  const parts: string[] = [];
  if ('client' in record && record.client !== undefined) parts.push(record.client);
  if ('watch' in record) parts.push(record.watch);
  parts.push(record.op);
  if ('key' in record && record.key !== null && record.key !== undefined) parts.push(record.key);
  if ('in' in record) parts.push(compact(record.in));
  if ('out' in record) parts.push('→', compact(record.out));
  if ('status' in record && record.status !== 'ok') parts.push(record.status ?? 'unknown');
  for (const field of ['rev', 'type', 'value', 'batch', 'start_rev', 'compact_rev', 'caught_up_rev'] as const) {
    const value = (record as Partial<Record<typeof field, Json>>)[field];
    if (value !== undefined) parts.push(`${field} ${JSON.stringify(value)}`);
  }
  if ('call_ns' in record) {
    const end = 'return_ns' in record && 'out' in record ? record.return_ns : undefined;
    parts.push(end === undefined ? `[${record.call_ns} …]` : `[${record.call_ns} … ${end}]`);
  }
  return parts.join(' ');
}

function compact(value: object): string {
  return JSON.stringify(value).replaceAll('"', '');
}

function callNs(record: HistoryRecord): number {
  return 'call_ns' in record ? record.call_ns : 0;
}
