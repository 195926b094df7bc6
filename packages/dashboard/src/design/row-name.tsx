import type { JSX } from 'preact';

const pinnedLength = 12;
/** A row is compared with this many rows on each side. */
const reach = 30;

/** Returns the rows that can be in view together with the one at `index`. */
export function around<T>(rows: readonly T[], index: number): readonly T[] {
  return rows.slice(Math.max(0, index - reach), index + reach);
}

/** Shows a name in one line. If that cuts it, the part that tells it from the most similar of `others` stays. */
export function RowName({ name, others }: { readonly name: string; readonly others: readonly string[] }): JSX.Element {
  const characters = Array.from(name);
  const differences = others.map((other) =>
    Array.from(other).findIndex((character, at) => character !== characters[at]),
  );
  const [difference, end] = [Math.max(...differences), Math.max(0, characters.length - pinnedLength)];
  const start = difference < pinnedLength ? end : Math.min(end, difference - 4);
  return (
    <span class="row-name">
      <span class="truncate">{characters.slice(0, start).join('')}</span>
      {characters.slice(start, start + pinnedLength).join('')}
      <span class="truncate">{characters.slice(start + pinnedLength).join('')}</span>
    </span>
  );
}
