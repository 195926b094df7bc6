import type { Difference } from '@conclave/client/history';
import { printLine } from '../../output.ts';

/** Leaves out the parsed values if they are nested too deeply for `JSON.stringify`. The Text fields remain. */
export function jsonDifference(difference: Difference): object {
  try {
    JSON.stringify({ differences: [difference] });
    return difference;
  } catch {
    return { ...difference, previous: undefined, value: undefined };
  }
}

export function printDifferences(differences: readonly Difference[], indent = ''): void {
  for (const difference of differences) printLine(indent + formatDifference(difference));
  if (differences.length === 0) printLine(`${indent}no changes in content`);
}

export function formatDifference(difference: Difference): string {
  const path = difference.path === '' ? '(all)' : difference.path;
  // Print the stored text, because JavaScript rounds long numbers.
  if (difference.op === 'add') return `+ ${path}  ${difference.valueText}`;
  if (difference.op === 'remove') return `- ${path}  ${difference.previousText}`;
  return `~ ${path}  ${difference.previousText} → ${difference.valueText}`;
}
