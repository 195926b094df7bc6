// Shows a change to people. A reviewer approves what is on the screen, so two values that differ must never look the
// same, and no value may pass for the structure around it. The dashboard, the command line and notifications therefore
// show the same changes, as JSON that `reveal` has made safe.

import { isEncrypted } from '@conclave/formats';
import { Aligner } from './alignment.ts';
import { type Difference, differences } from './difference.ts';
import { revealTogether } from './reveal.ts';

/** Consecutive lines that have changed. */
export interface Hunk {
  /** The position of the first line in the new text, from 1. */
  readonly line: number;
  readonly removed: readonly string[];
  readonly added: readonly string[];
}

/** A difference whose path and texts are safe to show. */
export interface ShownChange {
  readonly op: Difference['op'];
  readonly path: string;
  /** The old and the new JSON. Each is `null` if that value does not exist, or if `hunks` has the change. */
  readonly before: string | null;
  readonly after: string | null;
  /** The changes in a text of several lines. Each line is a JSON string. */
  readonly hunks: readonly Hunk[];
  /** Whether the new value is the ciphertext of a secret field. */
  readonly isSecret: boolean;
}

/** Compares two versions of a document, where `null` is a missing one. */
export function describeChanges(before: string | null, after: string | null): ShownChange[] {
  return describeDifferences(differences(before, after));
}

export function describeDifferences(all: readonly Difference[]): ShownChange[] {
  const aligner = new Aligner();
  const changes = all.map((difference): ShownChange => {
    const { op } = difference;
    // Without the quotes, a name with a space could imitate the value or the change that follows it.
    const path = /[\s"\\\p{C}]/u.test(difference.path) ? JSON.stringify(difference.path) : difference.path;
    const hunks = op === 'replace' ? findHunks(difference, aligner) : [];
    const before = op === 'add' || hunks.length > 0 ? null : toJson(difference.previous, difference.previousText);
    const after = op === 'remove' || hunks.length > 0 ? null : toJson(difference.value, difference.valueText);
    return { op, path, before, after, hunks, isSecret: op !== 'remove' && isEncrypted(difference.value) };
  });
  const texts: string[] = [];
  for (const change of changes) mapTexts(change, (text) => String(texts.push(text)));
  const shown = revealTogether(texts).values();
  return changes.map((change) => mapTexts(change, () => shown.next().value!));
}

function mapTexts(change: ShownChange, map: (text: string) => string): ShownChange {
  const { after, before, hunks, path } = change;
  return {
    ...change,
    path: map(path),
    before: before && map(before),
    after: after && map(after),
    hunks: hunks.map((hunk) => ({ ...hunk, removed: hunk.removed.map(map), added: hunk.added.map(map) })),
  };
}

function toJson(value: unknown, text: string): string {
  return value === text ? `(not JSON) ${JSON.stringify(text)}` : withoutNeedlessEscapes(text);
}

/** Some tools escape every letter outside ASCII, and an author could hide a look-alike among such escapes. */
export function withoutNeedlessEscapes(json: string): string {
  return json.replace(/\\\\|(?:\\u[\da-f]{4}){1,256}/gi, (escapes) =>
    JSON.stringify(JSON.parse(`"${escapes}"`)).slice(1, -1),
  );
}

/** More lines than this are shown as one value. */
const maxChangedLines = 50_000;

function findHunks(change: Extract<Difference, { op: 'replace' }>, aligner: Aligner): Hunk[] {
  const { previous, previousText, value, valueText } = change;
  if (typeof previous !== 'string' || typeof value !== 'string') return [];
  // Lines would not show that a JSON string has replaced a text that is not JSON.
  if ((previous === previousText) !== (value === valueText)) return [];
  if (!previous.trimEnd().includes('\n') && !value.trimEnd().includes('\n')) return [];
  const hunks = compareLines(previous.split('\n'), value.split('\n'), aligner);
  if (hunks.reduce((sum, { added, removed }) => sum + added.length + removed.length, 0) > maxChangedLines) return [];
  const quote = (line: string): string => JSON.stringify(line);
  return hunks.map((hunk) => ({ ...hunk, removed: hunk.removed.map(quote), added: hunk.added.map(quote) }));
}

/** Returns the lines as they are, so they are not safe to show yet. */
export function compareLines(
  before: readonly string[],
  after: readonly string[],
  aligner: Aligner = new Aligner(),
): Hunk[] {
  return aligner.findGaps(before, after).map(({ end, oldEnd, oldStart, start }) => ({
    line: start + 1,
    removed: before.slice(oldStart, oldEnd),
    added: after.slice(start, end),
  }));
}

const maxSummarized = 5;
const maxPhraseLength = 150;
const verbs = { add: 'added', remove: 'removed', replace: 'changed' } as const;

/**
 * Names the changed paths in one line, or returns `null` if there are none to name. The line quotes no value, so it may
 * go to people who cannot read the document.
 */
export function summarizeChanges(changes: readonly ShownChange[]): string | null {
  const phrases = changes.filter(({ path }) => path !== '').map(({ op, path }) => `${path} ${verbs[op]}`);
  const shown = phrases
    .slice(0, maxSummarized)
    .map((phrase) => (phrase.length > maxPhraseLength ? `${phrase.slice(0, maxPhraseLength)}…` : phrase));
  if (phrases.length > shown.length) shown.push(`and ${phrases.length - shown.length} more`);
  return shown.join('; ') || null;
}
