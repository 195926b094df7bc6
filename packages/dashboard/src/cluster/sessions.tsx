import type { LeaseInfo } from '@conclave/client/admin';
import { describeLease } from '@conclave/client/internal';
import { type Signal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { may } from '../auth/user.ts';
import { Callout } from '../design/feedback.tsx';
import { chosenNamespace, hrefTo } from '../router.ts';
import { client } from './connection.ts';

/** Each session is fetched once. `undefined` while loading, `null` if the session ended. */
const cache = new Map<number, Signal<LeaseInfo | null | undefined>>();
const maxCached = 20_000;

/** Returns `undefined` while the session is loading, or if the user may not inspect sessions. */
function loadSession(id: number): LeaseInfo | null | undefined {
  if (!may.value.readSessions) return undefined;
  const cached = cache.get(id);
  if (cached !== undefined) return cached.value;
  const session = signal<LeaseInfo | null | undefined>(undefined);
  if (cache.size >= maxCached) cache.clear();
  cache.set(id, session);
  describeLease(client, id).then(
    (info) => {
      session.value = info;
    },
    // Retry on the next render.
    () => cache.delete(id),
  );
  return session.value;
}

/** Replaces the characters with which a client could reorder or hide the text around its labels. */
export function sanitizeLabel(text: string): string {
  return text.replaceAll(/[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, '\ufffd');
}

/** Formats the labels that a client chose, as in `web-1 · pid 42 · billing/index.js`. */
export function formatLabels(metadata: LeaseInfo['metadata'] = {}): string {
  const labels = Object.entries(metadata).map(([name, value]) => (name === 'pid' ? `pid ${value}` : value));
  return sanitizeLabel(labels.join(' · '));
}

/** The start of a long word such as a pod name, without the last characters, which tell its replicas apart. */
const stemPattern = /([\w-]{14,})(?=[\w-]{6})/;

/** Shows a name that a client chose. Where a line is cut, each long word gives up its middle and keeps its end. */
export function ProcessName({ name }: { readonly name: string }): JSX.Element {
  return (
    <bdi title={name}>
      {name.split(stemPattern).map((part, index) =>
        index % 2 === 0 ? (
          part
        ) : (
          <span key={index} class="stem">
            {part}
          </span>
        ),
      )}
    </bdi>
  );
}

/** Shows the verified principal as a badge, which no label can imitate, followed by the labels. */
export function SessionClient({ metadata, owner }: Partial<Pick<LeaseInfo, 'metadata' | 'owner'>>): JSX.Element {
  const labels = formatLabels(metadata);
  return (
    <>
      {owner ? (
        <span class="badge accent" title="Verified principal">
          {owner}
        </span>
      ) : null}{' '}
      <ProcessName name={labels} />
    </>
  );
}

export const aboutSessions =
  'A client keeps a session alive while it runs. When the session ends, its locks and attached keys are released.';

/** Returns the attributes of a link to a session. They are empty if the user may not inspect it. */
export function linkToSession(id: number): { readonly href?: string } {
  return may.value.readSessions ? { href: hrefTo('locks', { show: 'sessions', session: `${id}` }) } : {};
}

/** A link to a session, showing its principal, labels and ID. Passing `info` saves a request. */
export function SessionLink({ id, info }: { readonly id: number; readonly info?: LeaseInfo }): JSX.Element {
  const session = info ?? loadSession(id);
  return (
    <a class="session" {...linkToSession(id)}>
      <SessionClient {...session} />{' '}
      <span class="muted" title={aboutSessions}>
        {session?.isSession === false ? 'lease' : 'session'}&nbsp;{id}
        {session === null ? ', ended' : null}
      </span>
    </a>
  );
}

/** Says that a list ignores the chosen namespace, if there is one. */
export function WholeClusterNote({ noun }: { readonly noun: string }): JSX.Element | null {
  if (chosenNamespace.value === '') return null;
  return <Callout tone="plain">{noun} belong to no namespace, so this list covers the whole cluster.</Callout>;
}

/** Returns a session's labels as plain text, or an empty string if they are not available. */
export function sessionText(id: number): string {
  return formatLabels(loadSession(id)?.metadata);
}
