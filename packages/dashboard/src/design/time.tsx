import { type ReadonlySignal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { formatDuration } from './format.ts';

const now = signal(Date.now());
setInterval(() => {
  if (!document.hidden) now.value = Date.now();
}, 1_000);

/** The browser's wall-clock time, updated every second. */
export const nowMs: ReadonlySignal<number> = now;

/** Absorbs small clock differences between the browser and the cluster. */
const justNowMs = 2_000;

/** Shows a relative time, such as "3 min ago". */
export function Ago({ at }: { readonly at: number }): JSX.Element {
  const elapsedMs = nowMs.value - at;
  return (
    <time dateTime={new Date(at).toISOString()} title={formatDateTime(at)}>
      {elapsedMs < justNowMs ? 'just now' : `${formatDuration(elapsedMs)} ago`}
    </time>
  );
}

/** Shows the time elapsed since `at`, such as "3 min". */
export function Since({ at }: { readonly at: number }): JSX.Element {
  return (
    <time dateTime={new Date(at).toISOString()} title={`since ${formatDateTime(at)}`}>
      {formatDuration(nowMs.value - at)}
    </time>
  );
}

/** Shows the time of day, with the date in a tooltip. */
export function Clock({ at }: { readonly at: number }): JSX.Element {
  return (
    <time class="mono" dateTime={new Date(at).toISOString()} title={formatDateTime(at)}>
      {formatTime(at)}
    </time>
  );
}

export function formatTime(at: number): string {
  return new Date(at).toLocaleTimeString('en-GB');
}

function formatDateTime(at: number): string {
  return new Date(at).toLocaleString('en-GB', { dateStyle: 'medium', timeStyle: 'medium' });
}
