import type { Difference } from '@conclave/config';
import { abbreviateSecrets, describeChanges, isEncrypted, reveal, revealDifference } from '@conclave/config/internal';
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

export function printDifferences(differences: readonly Difference[], indent: string): void {
  printLines(differences.map(revealDifference).flatMap(formatDifference), indent);
}

export function printChanges(before: string | null, after: string | null, indent = ''): void {
  printLines(formatChanges(before, after), indent);
}

function printLines(lines: readonly string[], indent: string): void {
  for (const line of lines.length > 0 ? lines : ['no changes in content']) printLine(indent + line);
}

/** Returns the lines that describe every change by its path. */
export function formatChanges(before: string | null, after: string | null): string[] {
  return describeChanges(before, after).flatMap(formatDifference);
}

/** Returns the lines that describe one result of `describeChanges`. */
export function formatDifference(difference: Difference): string[] {
  const path = difference.path === '' ? '(all)' : difference.path;
  // Print the stored text, because JavaScript rounds long numbers.
  if (difference.op === 'add') return [`+ ${path}  ${abbreviateSecrets(difference.valueText)}`];
  if (difference.op === 'remove') return [`- ${path}  ${abbreviateSecrets(difference.previousText)}`];
  const { previous, value } = difference;
  if (isEncrypted(value)) return [`~ ${path}  (secret changed)`];
  if (isMultiline(previous) && isMultiline(value) && previous !== value) return formatTextChange(path, previous, value);
  return [`~ ${path}  ${abbreviateSecrets(difference.previousText)} → ${abbreviateSecrets(difference.valueText)}`];
}

function isMultiline(value: unknown): value is string {
  return typeof value === 'string' && value.trimEnd().includes('\n');
}

/** Shows both texts from the first changed line to the last. The quotes make changes in white space visible. */
function formatTextChange(path: string, previous: string, value: string): string[] {
  const before = previous.split('\n');
  const after = value.split('\n');
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) head++;
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const quote = (line: string): string => {
    // Indentation stays readable. More spaces could wrap the line, and so forge another.
    const [indent = ''] = /^ {0,16}/.exec(line) ?? [];
    return `"${indent}${reveal(JSON.stringify(line.slice(indent.length))).slice(1)}`;
  };
  const changed = (sign: string, lines: readonly string[]): string[] =>
    lines.slice(head, lines.length - tail).map((line) => `  ${sign} ${quote(line)}`);
  return [`~ ${path}  at line ${head + 1}`, ...changed('-', before), ...changed('+', after)];
}
