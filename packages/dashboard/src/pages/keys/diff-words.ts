// Marks the words that differ between a removed line and the line that replaces it, and folds what is far from them.
import { diffWordsWithSpace } from 'diff';
import type { Row } from './diff-rows.ts';

export interface Piece {
  /** `words` have changed within a line, and `line` is part of a line that has changed as a whole. */
  readonly kind: 'same' | 'folded' | 'words' | 'line';
  readonly text: string;
}

/** Unchanged characters that stay beside a change. A longer word is marked only in part. */
const contextLength = 40;
/** A changed piece must fit on a small screen, so that it can be in view as a whole. */
const pieces = /.{1,80}/gsu;
const maxEditLength = 200;
/** How far ahead the successor of a line is looked for. */
const maxSkippedLines = 50;
/** Longer differences are marked as one. */
const maxComparedLength = 20_000;

/** Returns the pieces of each row. */
export function markWords(rows: readonly Row[]): Piece[][] {
  const marked = rows.map(({ kind, line }) => cut(kind === 'added' || kind === 'removed' ? 'line' : 'same', line));
  const kinds = rows.map(({ change, kind }, index) =>
    change === rows[index - 1]?.change ? kind[0] : kind[0]!.toUpperCase(),
  );
  for (const { 1: removed = '', 2: added = '', index } of kinds.join('').matchAll(/([rR]r*)(a+)/g)) {
    const [middle, end] = [index + removed.length, index + removed.length + added.length];
    for (const [old, current] of pairUp(rows.slice(index, middle), rows.slice(middle, end))) {
      const [before, after] = [rows[index + old]!, rows[middle + current]!];
      if (before.line !== after.line) [marked[index + old], marked[middle + current]] = compare(before, after);
    }
  }
  return marked;
}

/** Returns the positions of each removed line and of its successor, in order. That has most of its words. */
function pairUp(removed: readonly Row[], added: readonly Row[]): [number, number][] {
  if (removed.length === 1 && added.length === 1) return [[0, 0]];
  const wordsOf = ({ line }: Row): Set<string> => new Set(line.match(/[^\s"]{1,8}/gu));
  const candidates = added.map(wordsOf);
  const pairs: [number, number][] = [];
  for (const [position, words] of removed.map(wordsOf).entries()) {
    const start = (pairs.at(-1)?.[1] ?? -1) + 1;
    const shares = candidates
      .slice(start, start + maxSkippedLines)
      .map((other) => words.intersection(other).size / Math.max(1, words.size, other.size));
    const best = Math.max(0, ...shares);
    if (best >= 0.5) pairs.push([position, start + shares.indexOf(best)]);
  }
  return pairs;
}

function cut(kind: Piece['kind'], text: string): Piece[] {
  return (text.match(pieces) ?? ['']).map((part) => ({ kind, text: part }));
}

function compare(before: Row, after: Row): [Piece[], Piece[]] {
  const [old, current] = [Array.from(before.line), Array.from(after.line)];
  const shortest = Math.min(old.length, current.length);
  let [head, tail] = [0, 0];
  while (head < shortest && old[head] === current[head]) head++;
  while (head + tail < shortest && old.at(-1 - tail) === current.at(-1 - tail)) tail++;
  head -= wordLength(old.slice(Math.max(0, head - contextLength), head).toReversed());
  tail -= wordLength(old.slice(old.length - tail).slice(0, contextLength));
  const [removed = '', added = ''] = [old, current].map((line) => line.slice(head, line.length - tail).join(''));
  const words =
    removed.length + added.length > maxComparedLength
      ? undefined
      : diffWordsWithSpace(removed, added, { maxEditLength });
  const parts = words ?? [
    { value: removed, added: false, removed: true },
    { value: added, added: true, removed: false },
  ];
  const start = fold(old.slice(0, head), before.path.length + contextLength);
  const end = fold(old.slice(old.length - tail), contextLength);
  const side = (other: 'added' | 'removed'): Piece[] => [
    ...start,
    ...parts
      .filter((part) => !part[other] && part.value !== '')
      .flatMap((part) =>
        part.added || part.removed ? cut('words', part.value) : fold(Array.from(part.value), contextLength),
      ),
    ...end,
  ];
  return [side('added'), side('removed')];
}

/** Returns how many characters at the start belong to one word, or 0 if they all do. */
function wordLength(characters: readonly string[]): number {
  const length = characters.findIndex((character) => !/[\p{L}\p{M}\p{N}\\]/u.test(character));
  return length === -1 && characters.length < contextLength ? characters.length : Math.max(0, length);
}

function fold(characters: readonly string[], leading: number): Piece[] {
  const hidden = characters.length - leading - contextLength;
  if (hidden < contextLength) return [{ kind: 'same', text: characters.join('') }];
  return [
    { kind: 'same', text: characters.slice(0, leading).join('') },
    { kind: 'folded', text: `${hidden.toLocaleString('en-US')} unchanged characters` },
    { kind: 'same', text: characters.slice(-contextLength).join('') },
  ];
}
