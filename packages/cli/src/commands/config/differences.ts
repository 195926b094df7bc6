import type { Difference } from '@conclave/config';
import {
  abbreviateSecrets,
  describeChanges,
  describeDifferences,
  hasRightToLeft,
  type ShownChange,
} from '@conclave/config/internal';
import { stringifyJson } from '@conclave/formats';
import { printLine } from '../../output.ts';

/** Leaves out the parsed values if they are nested too deeply for `JSON.stringify`. The Text fields remain. */
export function jsonDifference(difference: Difference): object {
  try {
    stringifyJson({ differences: [difference] });
    return difference;
  } catch {
    return { ...difference, previous: undefined, value: undefined };
  }
}

export function printDifferences(differences: readonly Difference[], indent: string): void {
  printLines(describeDifferences(differences).flatMap(formatChange), indent);
}

export function printChanges(before: string | null, after: string | null, indent = ''): void {
  printLines(formatChanges(before, after), indent);
}

function printLines(lines: readonly string[], indent: string): void {
  for (const line of lines.length > 0 ? lines : ['no changes in content']) printLine(indent + line);
}

/** Returns the lines that describe every change by its path. */
export function formatChanges(before: string | null, after: string | null): string[] {
  return describeChanges(before, after).flatMap(formatChange);
}

/** Returns the lines that describe one result of `describeChanges`. */
export function formatChange({ after, before, hunks, isSecret, op, path: pointer }: ShownChange): string[] {
  const path = pointer === '' ? '(all)' : pointer;
  const [old, current] = [abbreviateSecrets(before ?? ''), abbreviateSecrets(after ?? '')];
  if (op !== 'replace') return [op === 'add' ? `+ ${path}  ${current}` : `- ${path}  ${old}`];
  if (isSecret) return [`~ ${path}  (secret changed)`];
  const signed = (removed: readonly string[], added: readonly string[]): string[] => [
    ...removed.map((line) => `  - ${line}`),
    ...added.map((line) => `  + ${line}`),
  ];
  if (hunks.length > 0)
    return hunks.flatMap(({ added, line, removed }) => [`~ ${path}  at line ${line}`, ...signed(removed, added)]);
  // A terminal would swap two right-to-left values that shared a line.
  return hasRightToLeft(path + old + current)
    ? [`~ ${path}`, ...signed([old], [current])]
    : [`~ ${path}  ${old} → ${current}`];
}
