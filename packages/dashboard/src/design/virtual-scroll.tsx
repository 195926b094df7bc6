import type { JSX } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Sort, SortHeader } from './sortable.tsx';

/** Called with the first and last rendered row whenever they change. */
export type OnViewportChange = (first: number, last: number) => void;

interface VirtualRowsProps<T> {
  readonly label: string;
  readonly items: readonly T[];
  /** A table row needs `aria-rowindex={index + 2}`. ARIA counts from 1 and includes the header. */
  readonly row: (item: T, index: number) => JSX.Element;
  readonly onViewportChange: OnViewportChange | undefined;
}

interface Viewport {
  /** The props of the scroll container. */
  readonly container: JSX.IntrinsicElements['div'];
  readonly rows: readonly JSX.Element[];
  /** The CSS length that stands in for the rows above them. */
  readonly paddingTop: string;
}

/** Extra rows rendered on each side, so that scrolling does not reveal a gap. */
const overscanRows = 12;

/** Renders the visible rows of a list whose rows have a fixed height. */
function useViewport<T>({ items, onViewportChange, row }: VirtualRowsProps<T>, rowHeight: number): Viewport {
  const element = useRef<HTMLDivElement>(null);
  const [viewport, setViewport] = useState({ first: 0, last: 60 });
  const measure = (): void => {
    const { clientHeight = 0, scrollTop = 0 } = element.current ?? {};
    const first = Math.max(0, Math.floor(scrollTop / rowHeight) - overscanRows);
    const last = Math.ceil((scrollTop + clientHeight) / rowHeight) + overscanRows;
    if (first !== viewport.first || last !== viewport.last) setViewport({ first, last });
  };
  // The height of a short list depends on its length.
  useLayoutEffect(measure, [items.length]);
  useLayoutEffect(() => onViewportChange?.(viewport.first, viewport.last), [viewport, onViewportChange]);
  const first = Math.min(viewport.first, items.length);
  return {
    container: { ref: element, role: 'presentation', onScroll: measure, onKeyDown: moveFocus },
    rows: items.slice(first, viewport.last + 1).map((item, offset) => row(item, first + offset)),
    paddingTop: `${first * rowHeight}px`,
  };
}

/** Moves focus between row links with the arrow keys. */
function moveFocus(event: KeyboardEvent): void {
  const { key, target } = event;
  if ((key !== 'ArrowDown' && key !== 'ArrowUp') || !(target instanceof Element)) return;
  const row = target.closest('li, tr');
  const next = key === 'ArrowDown' ? row?.nextElementSibling : row?.previousElementSibling;
  const link = next?.querySelector('a');
  if (link === null || link === undefined) return;
  event.preventDefault();
  link.focus();
}

/** A list that renders only its visible rows. */
export function VirtualList<T>(props: VirtualRowsProps<T> & { readonly rowHeight: number }): JSX.Element {
  const { items, label, rowHeight } = props;
  const { container, paddingTop, rows } = useViewport(props, rowHeight);
  return (
    <div {...container} class="virtual-list" style={{ '--rows': `${items.length}` }}>
      <ul aria-label={label} style={{ height: `${items.length * rowHeight}px`, paddingTop }}>
        {rows}
      </ul>
    </div>
  );
}

export interface Column {
  readonly name: string;
  /** CSS width. Defaults to the remaining space. */
  readonly width?: string;
  /** Class of the header cell. The row renderer should apply it to the body cells too. */
  readonly class?: string;
}

export interface VirtualTableProps<T> extends VirtualRowsProps<T> {
  readonly columns: readonly Column[];
  /** Lets the user sort by each column, under its name. */
  readonly sort?: Sort<string>;
}

/** These heights must match components.css. */
const rowHeight = 33;
const headerHeight = 30;

/** A table that renders only its visible rows. */
export function VirtualTable<T>(props: VirtualTableProps<T>): JSX.Element {
  const { columns, items, label, sort } = props;
  const { container, paddingTop, rows } = useViewport(props, rowHeight);
  const height = `${headerHeight + items.length * rowHeight}px`;
  return (
    <div {...container} class="virtual-table" style={{ '--height': height }}>
      <div style={{ height, paddingTop }}>
        <table class="table" aria-label={label} aria-rowcount={items.length + 1}>
          <thead>
            <tr aria-rowindex={1}>
              {columns.map(({ class: className = '', name, width }) =>
                sort !== undefined ? (
                  <SortHeader key={name} sort={sort} by={name} class={className} width={width} />
                ) : (
                  <th key={name} class={className} style={{ width }}>
                    {name}
                  </th>
                ),
              )}
            </tr>
          </thead>
          <tbody>{rows}</tbody>
        </table>
      </div>
    </div>
  );
}
