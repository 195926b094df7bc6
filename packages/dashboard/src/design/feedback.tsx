import { signal } from '@preact/signals';
import type { ComponentChildren, JSX } from 'preact';
import { formatError } from './format.ts';
import { Icon, type IconName } from './icon.tsx';

export type Tone = 'good' | 'warn' | 'bad' | 'plain';

const icons: Readonly<Record<Tone, IconName>> = { good: 'done', warn: 'alarms', bad: 'alarms', plain: 'events' };

/** A highlighted message. Screen readers announce the `bad` tone as an alert. */
export function Callout({
  children,
  tone,
}: {
  readonly tone: Tone;
  readonly children: ComponentChildren;
}): JSX.Element {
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
export function Empty({
  children,
  title,
}: {
  readonly title: string;
  readonly children?: ComponentChildren;
}): JSX.Element {
  return (
    <div class="empty">
      <strong>{title}</strong>
      {children === undefined ? null : <p>{children}</p>}
    </div>
  );
}

interface Notice {
  readonly id: number;
  readonly text: string;
}

const notices = signal<readonly Notice[]>([]);
const durationMs = 6_000;
const maxNotices = 4;
let lastId = 0;

/** Shows a brief success message. Errors belong next to the failed action, where they stay visible. */
export function notify(text: string): void {
  const id = ++lastId;
  notices.value = [...notices.value, { id, text }].slice(-maxNotices);
  setTimeout(() => {
    notices.value = notices.value.filter((notice) => notice.id !== id);
  }, durationMs);
}

export function Notices(): JSX.Element {
  return (
    <div class="notices" aria-live="polite">
      {notices.value.map(({ id, text }) => (
        <Callout key={id} tone="good">
          {text}
        </Callout>
      ))}
    </div>
  );
}
