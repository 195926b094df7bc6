import { inspectLease } from '@conclave/client/admin';
import { type Signal, signal } from '@preact/signals';
import type { JSX } from 'preact';
import { hrefTo } from '../router.ts';
import { client } from './connection.ts';

type Metadata = Readonly<Record<string, string>>;

/** Session metadata is immutable, so it is fetched once. `undefined` while loading, `null` if the session ended. */
const cache = new Map<number, Signal<Metadata | null | undefined>>();
const maxCached = 20_000;

function loadMetadata(session: number): Signal<Metadata | null | undefined> {
  const cached = cache.get(session);
  if (cached !== undefined) return cached;
  const metadata = signal<Metadata | null | undefined>(undefined);
  if (cache.size >= maxCached) cache.clear();
  cache.set(session, metadata);
  inspectLease(client, session).then(
    (info) => {
      metadata.value = info?.metadata ?? null;
    },
    // Retry on the next render.
    () => cache.delete(session),
  );
  return metadata;
}

export function formatMetadata(metadata: Metadata): string {
  return Object.values(metadata).join(' · ');
}

/** A link to a session, showing its ID and metadata. */
export function SessionLink({ id }: { readonly id: number }): JSX.Element {
  const metadata = loadMetadata(id).value;
  const label = metadata === null ? 'ended' : formatMetadata(metadata ?? {});
  return (
    <a class="session" href={hrefTo('locks', { show: 'sessions', session: `${id}` })} title={label}>
      {id}
      {label === '' ? null : <span class="muted"> {label}</span>}
    </a>
  );
}

/** Returns a session's metadata as plain text, or an empty string if it is not available. */
export function sessionText(id: number): string {
  const metadata = loadMetadata(id).value;
  return metadata === null || metadata === undefined ? '' : formatMetadata(metadata);
}
