// Shows a change to people. A reviewer approves what is on the screen, so two values that differ must never look the
// same, and no value may pass for the structure around it. The dashboard, the command line and notifications therefore
// show differences as JSON in printable ASCII.

import { type Difference, differences } from './difference.ts';

/** Compares two versions of a document, where `null` is a missing one. Paths and texts are safe to show. */
export function describeChanges(before: string | null, after: string | null): Difference[] {
  return differences(before, after, 'by-item').map(revealDifference);
}

/** Makes the path and the texts of a difference safe to show. */
export function revealDifference(difference: Difference): Difference {
  const { path } = difference;
  return {
    ...difference,
    // Without the quotes, a name with a space could imitate the value or the change that follows it.
    path: /^[!-~]*$/.test(path) ? path : reveal(JSON.stringify(path)),
    ...(difference.op !== 'add' && { previousText: revealValue(difference.previous, difference.previousText) }),
    ...(difference.op !== 'remove' && { valueText: revealValue(difference.value, difference.valueText) }),
  };
}

function revealValue(value: unknown, text: string): string {
  if (value === text) return reveal(`(not JSON) ${JSON.stringify(text)}`);
  // An author who escapes ordinary letters too could hide a look-alike among them.
  return reveal(
    text.replace(/\\\\|\\u00[2-7][\da-f]/gi, (sequence) => JSON.stringify(JSON.parse(`"${sequence}"`)).slice(1, -1)),
  );
}

/**
 * Writes repeated spaces and all characters outside printable ASCII as the escapes of JSON. No shorter list would be
 * complete: characters can be invisible, imitate letters or quotes, or reverse the order of their neighbors.
 */
export function reveal(text: string): string {
  return text.replace(/[^ -~]|(?<= ) /g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const maxSummarized = 5;
const maxPhraseLength = 150;
const verbs = { add: 'added', remove: 'removed', replace: 'changed' } as const;

/**
 * Names the paths of `describeChanges` in one line, or returns `null` if there are none to name. The line quotes no
 * value, so it may go to people who cannot read the document.
 */
export function summarizeChanges(changes: readonly Difference[]): string | null {
  const phrases = changes.filter(({ path }) => path !== '').map(({ op, path }) => `${path} ${verbs[op]}`);
  const shown = phrases
    .slice(0, maxSummarized)
    .map((phrase) => (phrase.length > maxPhraseLength ? `${phrase.slice(0, maxPhraseLength)}…` : phrase));
  if (phrases.length > shown.length) shown.push(`and ${phrases.length - shown.length} more`);
  return shown.join('; ') || null;
}
