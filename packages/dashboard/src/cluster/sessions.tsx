import { inspectLease, type LeaseInfo } from '@conclave/client/admin';
import { type Signal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { may } from '../auth/user.ts';
import { hrefTo } from '../router.ts';
import { client } from './connection.ts';

/** Each session's label is fetched once. `undefined` while loading, `null` if the session ended. */
const cache = new Map<number, Signal<string | null | undefined>>();
const maxCached = 20_000;

function loadLabel(session: number): Signal<string | null | undefined> {
  const cached = cache.get(session);
  if (cached !== undefined) return cached;
  const label = signal<string | null | undefined>(undefined);
  if (cache.size >= maxCached) cache.clear();
  cache.set(session, label);
  inspectLease(client, session).then(
    (info) => {
      label.value = info === null ? null : describeSession(info);
    },
    // Retry on the next render.
    () => cache.delete(session),
  );
  return label;
}

/** Lists the verified owner first, then the labels that the client chose. */
export function describeSession({ metadata, owner }: LeaseInfo): string {
  return [...new Set([...(owner === null ? [] : [owner]), ...Object.values(metadata)])].join(' · ');
}

interface SessionLinkProps {
  readonly id: number;
  /** Shown instead of the label if the user may not inspect sessions. */
  readonly owner?: string | null;
}

/** A link to a session, showing its ID and label. */
export function SessionLink({ id, owner }: SessionLinkProps): JSX.Element {
  if (!may.value.readSessions) {
    return (
      <span class="session">
        {id} <span class="muted">{owner}</span>
      </span>
    );
  }
  const { value = '' } = loadLabel(id);
  const label = value ?? 'ended';
  return (
    <a class="session" href={hrefTo('locks', { show: 'sessions', session: `${id}` })} title={label}>
      {id}
      {label === '' ? null : <span class="muted"> {label}</span>}
    </a>
  );
}

/** Returns a session's label as plain text, or an empty string if it is not available. */
export function sessionText(id: number): string {
  if (!may.value.readSessions) return '';
  return loadLabel(id).value ?? '';
}
