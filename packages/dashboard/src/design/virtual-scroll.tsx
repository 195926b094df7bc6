import type { JSX, RefObject } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Sort, SortHeader } from './sortable.tsx';

/** Called with the first and last rendered row whenever they change. */
export type OnViewportChange = (first: number, last: number) => void;

export interface Viewport {
  /** The scroll container. */
  readonly element: RefObject<HTMLDivElement | null>;
  /** The inclusive range of rows to render. */
  readonly first: number;
  readonly last: number;
  readonly measure: () => void;
}

/** Extra rows rendered on each side, so that scrolling does not reveal a gap. */
const overscanRows = 12;

/** Tracks which rows of a fixed-row-height list are visible. */
function useViewport(count: number, rowHeight: number, onViewportChange: OnViewportChange | undefined): Viewport {
  const element = useRef<HTMLDivElement>(null);
  const [viewport, setViewport] = useState({ first: 0, last: 60 });
  const measure = (): void => {
    const { clientHeight = 0, scrollTop = 0 } = element.current ?? {};
    const first = Math.max(0, Math.floor(scrollTop / rowHeight) - overscanRows);
    const last = Math.ceil((scrollTop + clientHeight) / rowHeight) + overscanRows;
    if (first !== viewport.first || last !== viewport.last) setViewport({ first, last });
  };
  useLayoutEffect(measure, []);
  useLayoutEffect(
    () => onViewportChange?.(viewport.first, viewport.last),
    [viewport.first, viewport.last, onViewportChange],
  );
  return { element, first: Math.min(viewport.first, count), last: Math.min(viewport.last, count - 1), measure };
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

export interface VirtualListProps<T> {
  readonly label: string;
  readonly items: readonly T[];
  readonly rowHeight: number;
  readonly row: (item: T, index: number) => JSX.Element;
  readonly onViewportChange: OnViewportChange | undefined;
}

/** A list that renders only its visible rows. */
export function VirtualList<T>({ items, label, onViewportChange, row, rowHeight }: VirtualListProps<T>): JSX.Element {
  const count = items.length;
  const { element, first, last, measure } = useViewport(count, rowHeight, onViewportChange);
  const rows = items.slice(first, last + 1).map((item, offset) => row(item, first + offset));
  return (
    <div
      ref={element}
      role="presentation"
      class="virtual-list"
      style={{ '--rows': `${count}` }}
      onScroll={measure}
      onKeyDown={moveFocus}
    >
      <ul aria-label={label} style={{ height: `${count * rowHeight}px`, paddingTop: `${first * rowHeight}px` }}>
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

export interface VirtualTableProps<T> {
  readonly label: string;
  readonly columns: readonly Column[];
  /** Lets the user sort by each column, under its name. */
  readonly sort?: Sort<string>;
  readonly items: readonly T[];
  /** Renders a `tr` with `aria-rowindex={index + 2}`. ARIA counts from 1 and includes the header. */
  readonly row: (item: T, index: number) => JSX.Element;
  readonly onViewportChange: OnViewportChange | undefined;
}

/** These heights must match components.css. */
const rowHeight = 33;
const headerHeight = 30;

/** A table that renders only its visible rows. */
export function VirtualTable<T>(props: VirtualTableProps<T>): JSX.Element {
  const { columns, items, label, onViewportChange, row, sort } = props;
  const count = items.length;
  const { element, first, last, measure } = useViewport(count, rowHeight, onViewportChange);
  const rows = items.slice(first, last + 1).map((item, offset) => row(item, first + offset));
  const height = headerHeight + count * rowHeight;
  return (
    <div
      ref={element}
      role="presentation"
      class="virtual-table"
      style={{ '--height': `${height}px` }}
      onScroll={measure}
      onKeyDown={moveFocus}
    >
      <div style={{ height: `${height}px`, paddingTop: `${first * rowHeight}px` }}>
        <table class="table" aria-label={label} aria-rowcount={count + 1}>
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
