import { type ReadonlySignal, signal } from '@preact/signals';
import type { ComponentChildren, JSX, RenderableProps } from 'preact';
import { formatAtLeast, formatCount, formatError } from './format.ts';
import { Icon, type IconName } from './icon.tsx';

export type Tone = 'good' | 'warn' | 'bad' | 'plain';

const icons: Readonly<Record<Tone, IconName>> = { good: 'done', warn: 'alarms', bad: 'alarms', plain: 'events' };

/** A highlighted message. Screen readers announce the `bad` tone as an alert. */
export function Callout({ children, tone }: RenderableProps<{ readonly tone: Tone }>): JSX.Element {
  return (
    <div class={`callout ${tone}`} role={tone === 'bad' ? 'alert' : undefined}>
      <Icon name={icons[tone]} />
      <div>{children}</div>
    </div>
  );
}

/** Shows an error, or nothing if it is `null`. */
export function Failure({ error }: { readonly error: unknown }): JSX.Element | null {
  return error === null ? null : <Callout tone="bad">{formatError(error)}</Callout>;
}

/** Placeholder for a list that is empty or still loading. */
export function Empty({ children, title }: RenderableProps<{ readonly title: string }>): JSX.Element {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children === undefined ? null : <p>{children}</p>}
    </div>
  );
}

export interface CutProps {
  readonly shown: number;
  /** How many rows are known. */
  readonly total: number;
  /** Set if there may be more than `total`. */
  readonly more?: boolean;
  /** How to see the others. */
  readonly children?: ComponentChildren;
}

/** Ends every list that can be cut short, and says "100 of 500" if it is. */
export function Cut({ children, more = false, shown, total }: CutProps): JSX.Element | null {
  if (shown >= total && !more) return null;
  return (
    <footer class="list-footer muted">
      Showing {formatCount(shown)} of {formatAtLeast(total, more)}. {children}
    </footer>
  );
}

export interface Message {
  readonly tone: Tone;
  readonly text: string;
}

/** It is hidden while it is `null`. */
type Notice = ReadonlySignal<Message | null>;

const notices = signal<readonly Notice[]>([]);
const durationMs = 6_000;

/** Shows a brief success message. Errors belong next to the failed action, where they stay visible. */
export function notify(text: string): void {
  const notice = signal<Message>({ tone: 'good', text });
  keepNotice(notice);
  setTimeout(() => dismiss(notice), durationMs);
}

/** Shows a message, which may change, on every page until the user dismisses it. */
export function keepNotice(notice: Notice): void {
  notices.value = [...notices.value, notice];
}

function dismiss(notice: Notice): void {
  notices.value = notices.value.filter((other) => other !== notice);
}

export function Notices(): JSX.Element {
  return (
    <div class="notices" aria-live="polite">
      {notices.value.map(
        (notice) =>
          notice.value && (
            <Callout key={notice} tone={notice.value.tone}>
              {notice.value.text}{' '}
              {notice.value.tone === 'good' ? null : (
                <button type="button" class="button" onClick={() => dismiss(notice)}>
                  Dismiss
                </button>
              )}
            </Callout>
          ),
      )}
    </div>
  );
}
