import type { ComponentChildren, JSX, RenderableProps } from 'preact';
import { outage, recoveredMs } from './cluster/freshness.ts';
import type { Reading } from './cluster/polling.ts';
import { Failure } from './design/feedback.tsx';
import { Clock, nowMs, StoppedAt } from './design/time.tsx';
import { type PageName, pages } from './router.ts';

export interface PanelProps {
  /** Names the panel. It is also the heading, unless there is a `header`. */
  readonly title: string;
  /** Replaces the heading. `null` leaves out the header. */
  readonly header?: ComponentChildren;
  /** Follows the heading. */
  readonly side?: ComponentChildren;
  readonly class?: string;
  /** The polled data that the panel shows. Data from a watch is as fresh as the connection, and needs no entry. */
  readonly data?: readonly Reading[];
  /** Set if it shows a member's own view, which stays current without a leader. */
  readonly isDirect?: boolean;
  readonly children?: ComponentChildren;
}

/** Data that is costly to read is refreshed rarely. From this age on, it is dated. */
const datedAfterMs = 15_000;

/** Holds the cluster's data. Old data is dimmed and dated, its counters stop, and its actions are off. */
export function Panel(props: PanelProps): JSX.Element {
  const { children, data = [], isDirect = false, side, title, header = <h2>{title}</h2> } = props;
  const down = isDirect && outage.value?.kind === 'no leader' ? null : outage.value;
  const error = data.find((reading) => reading.error !== null)?.error ?? null;
  const readMs = Math.min(...data.map((reading) => reading.readMs ?? Infinity));
  const isStale = down !== null || (readMs < Infinity && (error !== null || readMs < recoveredMs.value));
  const asOfMs = Math.min(readMs, down?.stoppedMs ?? Infinity);
  const isDated = isStale || (readMs < Infinity && nowMs.value - readMs > datedAfterMs);
  return (
    <section class={`panel ${props.class ?? ''} ${isStale ? 'stale' : ''}`} aria-label={title}>
      <StoppedAt.Provider value={isStale ? asOfMs : null}>
        {header === null ? null : (
          <header>
            {header}
            {side}
          </header>
        )}
        {isDated ? (
          <p class="as-of">
            {down?.sinceMs === null ? 'Not confirmed by a leader' : ['As of ', <Clock key="at" timeMs={asOfMs} />]}
          </p>
        ) : null}
        {/* The banner explains an outage. */}
        <Failure error={down === null ? error : null} />
        {children}
      </StoppedAt.Provider>
    </section>
  );
}

/** Starts a page with its title and its controls. */
export function PageHead({ children, page }: RenderableProps<{ readonly page: PageName }>): JSX.Element {
  return (
    <div class="page-head">
      <h1>{pages[page][1]}</h1>
      {children}
    </div>
  );
}
