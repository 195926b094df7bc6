import { type Client, type ClientState, connect } from '@conclave/client';
import { getCore } from '@conclave/client/internal';
import { type ReadonlySignal, signal } from '@preact/signals';
import { credentials } from '../auth/token.ts';

export interface Connection {
  readonly state: ClientState;
  /** ID of the connected member, or `null` while disconnected. */
  readonly member: number | null;
  readonly sinceMs: number;
}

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

const { link } = getCore(client);
const current = signal(readConnection());
link.addListener({ connected: update });
client.on('state', update);

/** Unlike `client.state`, this is `ready` without a quorum, when the pages still have much to show. */
function readConnection(): Connection {
  const member = link.welcome?.memberId ?? null;
  return { state: member === null ? link.state : 'ready', member, sinceMs: Date.now() };
}

function update(): void {
  const [next, { member, state }] = [readConnection(), current.peek()];
  if (next.member !== member || next.state !== state) current.value = next;
}

export const connection: ReadonlySignal<Connection> = current;

const quorumCheckMs = 1_000;
const pingTimeoutMs = 5_000;
const isWithoutQuorum = signal(false);
setInterval(() => void checkQuorum(), quorumCheckMs);

/** The client checks for a quorum only while it waits, and a page with only local reads never does. */
async function checkQuorum(): Promise<void> {
  const core = getCore(client);
  // A client that is already looking for a quorum has no event for the loss of its member.
  update();
  const pong = link.isAnswering
    ? await core.control('ping', 'ping', {}, { timeoutMs: pingTimeoutMs }, { retry: false }).catch(() => null)
    : null;
  isWithoutQuorum.value = link.lacksQuorum || pong?.hasQuorum === false;
}

/** Needs no permission, and stays true while the client looks for a member that has a quorum. */
export const lacksQuorum: ReadonlySignal<boolean> = isWithoutQuorum;
