// Describes a change to a document for people. The dashboard, the command line and notifications all use these words.

import { type Difference, differences } from './difference.ts';
import { describeFlagChanges, type FlagChange } from './flags/flag-changes.ts';
import { reveal } from './flags/words.ts';
import { pointer } from './json-text.ts';

/** Together, the two lists cover every difference. Names, paths and texts have escapes for invisible characters. */
export interface Changes {
  readonly flags: readonly FlagChange[];
  /** The differences that no entry of `flags` describes. */
  readonly others: readonly Difference[];
}

/** Compares two versions of a document, where `null` is a missing one. Flags are recognized by their shape. */
export function describeChanges(before: string | null, after: string | null): Changes {
  const flags = describeFlagChanges(before, after);
  const all = differences(before, after, 'by-item');
  const described = new Set(flags.map(({ name }) => pointer('/flags', name)));
  return {
    flags: flags.map((flag) => ({ ...flag, name: reveal(flag.name), action: reveal(flag.action) })),
    others: all.filter(({ path }) => !described.has(path.split('/', 3).join('/'))).map(revealDifference),
  };
}

function revealDifference(difference: Difference): Difference {
  return {
    ...difference,
    path: reveal(difference.path),
    ...(difference.op !== 'add' && { previousText: reveal(difference.previousText) }),
    ...(difference.op !== 'remove' && { valueText: reveal(difference.valueText) }),
  };
}

const maxSummarized = 5;
const maxPhraseLength = 150;
const verbs = { add: 'added', remove: 'removed', replace: 'changed' } as const;

/**
 * Names the changed flags and paths in one line, or returns `null` if there are none to name. The line quotes no value
 * and no condition of a rule, so it may go to people who cannot read the document.
 */
export function summarizeChanges({ flags, others }: Changes): string | null {
  const phrases = [
    ...flags.map(({ action, name }) => `${name} ${action}`),
    ...others.filter(({ path }) => path !== '').map(({ op, path }) => `${path} ${verbs[op]}`),
  ];
  const shown = phrases
    .slice(0, maxSummarized)
    .map((phrase) => (phrase.length > maxPhraseLength ? `${phrase.slice(0, maxPhraseLength)}…` : phrase));
  if (phrases.length > shown.length) shown.push(`and ${phrases.length - shown.length} more`);
  return shown.join('; ') || null;
}
