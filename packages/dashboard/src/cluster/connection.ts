import { type Client, type ClientState, connect } from '@conclave/client';
import { connectedMember } from '@conclave/client/admin';
import { type ReadonlySignal, signal } from '@preact/signals';

export interface Connection {
  readonly state: ClientState;
  /** ID of the connected member, or `null` while disconnected. */
  readonly member: number | null;
  readonly sinceMs: number;
}

const authorStorageKey = 'conclave.author';

/** The unverified name recorded with changes made from this browser. */
export const author: string = localStorage.getItem(authorStorageKey) ?? 'dashboard';

/** Reloads the page, because a client's author is fixed when it connects. */
export function setAuthor(name: string): void {
  localStorage.setItem(authorStorageKey, name);
  location.reload();
}

/**
 * Returns the member that served the page. The client discovers the others from it. `?member=` overrides this for the
 * Vite dev server.
 */
function firstEndpoint(): string {
  const override = new URLSearchParams(location.search).get('member');
  return override ?? `${location.protocol === 'https:' ? 'wss' : 'ws'}://${location.host}${location.pathname}`;
}

/** Uses idempotency keys, so that the dashboard does not add its own sessions to the list it shows. */
export const client: Client = await connect({
  endpoints: [firstEndpoint()],
  author,
  identity: 'idempotency-key',
  waitForReady: false,
});

const current = signal<Connection>({ state: client.state, member: null, sinceMs: Date.now() });
client.on('state', (state) => {
  current.value = { state, member: connectedMember(client), sinceMs: Date.now() };
});

export const connection: ReadonlySignal<Connection> = current;
