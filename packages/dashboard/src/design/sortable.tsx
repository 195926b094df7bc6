import type { ComponentChildren, JSX } from 'preact';
import { route, setParameter } from '../router.ts';

type Direction = 'ascending' | 'descending';

/** The value by which a column sorts a row. `null` sorts last in both directions. */
type SortValue = string | number | null;

export type SortColumns<T, K extends string> = Readonly<Record<K, (row: T) => SortValue>>;

/** The order of a table whose columns are named by `K`. */
export interface Sort<K extends string> {
  /** `null` while the rows have their given order. */
  readonly by: K | null;
  readonly direction: Direction;
  /** Sorts by a column, or reverses the order if the table is already sorted by it. */
  choose(by: K): void;
}

const collator = new Intl.Collator('en', { numeric: true });

/**
 * Keeps the order that the user has chosen in a `SortHeader`, in a parameter of the URL that is unique on the page.
 * Text starts with A, and numbers with the largest.
 */
export function useSortOrder<K extends string>(
  names: readonly K[],
  isText: (by: K) => boolean,
  initial: K | null = null,
  parameter = 'sort',
): Sort<K> {
  const given = route.value.query[parameter] ?? '';
  const isReversed = given.startsWith('-');
  const by = names.find((name) => name === given.replace(/^-/, '')) ?? initial;
  return {
    by,
    direction: by !== null && isText(by) === isReversed ? 'descending' : 'ascending',
    choose: (next) => setParameter(parameter, next === by && !isReversed ? `-${next}` : next),
  };
}

/** Sorts a table whose rows are all loaded. */
export function useSort<T, K extends string>(
  rows: readonly T[],
  columns: SortColumns<T, K>,
  initial: NoInfer<K> | null = null,
  parameter?: string,
): Sort<K> & { readonly rows: readonly T[] } {
  const isText = (by: K): boolean => rows.some((row) => typeof columns[by](row) === 'string');
  const sort = useSortOrder(Object.keys(columns) as K[], isText, initial, parameter);
  return { ...sort, rows: sortRows(rows, columns, sort) };
}

/** Returns the rows in the chosen order. Equal rows keep theirs. */
export function sortRows<T, K extends string>(
  rows: readonly T[],
  columns: SortColumns<T, K>,
  { by, direction }: Sort<K>,
): readonly T[] {
  return by === null ? rows : rows.toSorted((a, b) => compare(columns[by](a), columns[by](b), direction));
}

function compare(a: SortValue, b: SortValue, direction: Direction): number {
  if (a === null || b === null) return Number(a === null) - Number(b === null);
  const order = typeof a === 'number' && typeof b === 'number' ? a - b : collator.compare(`${a}`, `${b}`);
  return direction === 'ascending' ? order : -order;
}

interface SortHeaderProps<K extends string> {
  readonly sort: Sort<K>;
  readonly by: NoInfer<K>;
  readonly class?: string | undefined;
  /** CSS width. */
  readonly width?: string | undefined;
  /** The label. Default: `by`. */
  readonly children?: ComponentChildren;
}

/** A `th` with a button that sorts the table by its column. */
export function SortHeader<K extends string>(props: SortHeaderProps<K>): JSX.Element {
  const { by, children = by, class: className, sort, width } = props;
  return (
    <th class={className} style={{ width }} aria-sort={sort.by === by ? sort.direction : undefined}>
      <button type="button" class="sort" onClick={() => sort.choose(by)}>
        {children}
      </button>
    </th>
  );
}
