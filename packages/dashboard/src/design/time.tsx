import { type ReadonlySignal, signal } from '@preact/signals';
import { type Context, createContext, type JSX } from 'preact';
import { useContext } from 'preact/hooks';
import { formatAge, formatDuration } from './format.ts';

const now = signal(Date.now());
setInterval(() => {
  if (!document.hidden) now.value = Date.now();
}, 1_000);

/** The browser's wall-clock time, updated every second. */
export const nowMs: ReadonlySignal<number> = now;

/** The time at which the counters below have stopped, because their data is old. `null` while they run. */
export const StoppedAt: Context<number | null> = createContext<number | null>(null);

/** Returns the time with which to compare the cluster's data. The component renders again as it advances. */
export function useNow(): number {
  return useContext(StoppedAt) ?? exactNowMs();
}

/** Subscribes to `nowMs`, which can be a second old, but returns the exact time. */
const exactNowMs = (): number => Math.max(nowMs.value, Date.now());

/** Absorbs small clock differences between the browser and the cluster. */
const justNowMs = 2_000;

/** Shows a relative time, such as "3 min ago". */
export function Ago({ timeMs }: { readonly timeMs: number }): JSX.Element {
  const elapsedMs = useNow() - timeMs;
  return (
    <time dateTime={new Date(timeMs).toISOString()} title={formatDateTime(timeMs)}>
      {elapsedMs < justNowMs ? 'just now' : `${formatAge(elapsedMs)} ago`}
    </time>
  );
}

/** Shows the time elapsed since `timeMs`, such as "200 ms" or "3 min". */
export function Since({ timeMs }: { readonly timeMs: number }): JSX.Element {
  const elapsedMs = Math.max(0, useNow() - timeMs);
  return (
    <time dateTime={new Date(timeMs).toISOString()} title={`since ${formatDateTime(timeMs)}`}>
      {elapsedMs < 1_000 ? formatDuration(elapsedMs) : formatAge(elapsedMs)}
    </time>
  );
}

/** Shows a time that is expected to be in the future, such as "in 3 min". */
export function Until({ timeMs }: { readonly timeMs: number }): JSX.Element {
  const remainingMs = timeMs - useNow();
  if (remainingMs < -justNowMs) return <Ago timeMs={timeMs} />;
  return (
    <time dateTime={new Date(timeMs).toISOString()} title={formatDateTime(timeMs)}>
      {remainingMs < 1_000 ? 'now' : `in ${formatAge(remainingMs)}`}
    </time>
  );
}

/** Shows the date and time in the browser's time zone. */
export function DateTime({ timeMs }: { readonly timeMs: number }): JSX.Element {
  return <time dateTime={new Date(timeMs).toISOString()}>{formatDateTime(timeMs)}</time>;
}

/** Shows the time of day, with the date in a tooltip. */
export function Clock({ timeMs }: { readonly timeMs: number }): JSX.Element {
  return (
    <time class="mono" dateTime={new Date(timeMs).toISOString()} title={formatDateTime(timeMs)}>
      {formatTime(timeMs)}
    </time>
  );
}

export function formatTime(timeMs: number): string {
  return new Date(timeMs).toLocaleTimeString('en-GB');
}

function formatDateTime(timeMs: number): string {
  return new Date(timeMs).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
}
