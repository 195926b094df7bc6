import { type Client, connect } from '@conclave/client';
import { credentials } from '../auth/token.ts';

const authorStorageKey = 'conclave.author';

/** The unverified name recorded with changes while the user is not signed in. */
export const author: string = localStorage.getItem(authorStorageKey) ?? 'dashboard';

/** Reloads the page, because a client's author is fixed when it connects. */
export function setAuthor(name: string): void {
  localStorage.setItem(authorStorageKey, name);
  location.reload();
}

/** Returns the member or proxy that served the page. The client discovers the other members from it. */
export function firstEndpoint(): string {
  // Only the Vite dev server accepts `?member=`. In a build, a link with it would send the token to any address.
  const override = import.meta.env.DEV ? new URLSearchParams(location.search).get('member') : null;
  return override ?? `${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}${location.pathname}`;
}

/** Uses idempotency keys, so that the dashboard does not add its own sessions to the list it shows. */
export const client: Client = await connect({
  endpoints: [firstEndpoint()],
  ...(credentials === null ? { author } : { credentials }),
  identity: 'idempotency-key',
  // The page shows which member it is connected to, and a browser may trust only that member's certificate.
  preferLeader: false,
  waitForReady: false,
});

/** Returns the client for a namespace, where `''` is the top level. */
export function clientIn(namespace: string): Client {
  return namespace === '' ? client : client.namespace(namespace);
}
