// Every second, the page asks the leader to confirm that what the member serves is current.
import { getCore } from '@conclave/client/internal';
import { type ReadonlySignal, signal } from '@preact/signals';
import { client } from './connection.ts';

export interface Outage {
  readonly kind: 'disconnected' | 'no leader';
  /** The last confirmation, or `null` if the page has never had one. */
  readonly sinceMs: number | null;
  /** The time at which the counters stand still. */
  readonly stoppedMs: number;
  /** Why the last attempt at each address failed, for example because that member was removed. */
  readonly reason: string;
}

const periodMs = 1_000;
/** An election or a change of members is normally over sooner. */
const staleAfterMs = 3_000;

const core = getCore(client);
const [current, member, recovered] = [signal<Outage | null>(null), signal<number | null>(null), signal(0)];
const loadedMs = Date.now();
let confirmedMs: number | null = null;
let isAsking = false;

/** Why the cluster cannot confirm the page's data, or `null` if it can. */
export const outage: ReadonlySignal<Outage | null> = current;
/** The ID of the member that answers the page, if any. */
export const connectedTo: ReadonlySignal<number | null> = member;
/** When the last outage ended. Data that arrived earlier is still old. */
export const recoveredMs: ReadonlySignal<number> = recovered;

/** Resolves once a leader with a majority has answered. An empty transaction needs no permission. */
export async function confirmLeader(stopped: AbortSignal): Promise<void> {
  await core.query('confirm the leader', { type: 'txn', compares: [], then: [], else: [] }, { signal: stopped });
  confirmedMs = Date.now();
  update();
}

function update(): void {
  const { isAnswering, lacksQuorum, lastError, welcome } = core.link;
  member.value = welcome?.memberId ?? null;
  const stoppedMs = confirmedMs ?? loadedMs;
  const kind =
    Date.now() - stoppedMs < staleAfterMs ? undefined : isAnswering || lacksQuorum ? 'no leader' : 'disconnected';
  const reason = lastError?.message ?? 'no member answers';
  if (kind === current.peek()?.kind && (kind === undefined || reason === current.peek()?.reason)) return;
  if (kind === undefined) recovered.value = stoppedMs;
  current.value = kind === undefined ? null : { kind, sinceMs: confirmedMs, stoppedMs, reason };
}

function check(): void {
  update();
  if (isAsking) return;
  isAsking = true;
  // A new request finds the end of an outage sooner than one whose retries have backed off.
  void confirmLeader(AbortSignal.timeout(staleAfterMs))
    .catch(() => {})
    .finally(() => (isAsking = false));
}

check();
setInterval(check, periodMs);
document.addEventListener('visibilitychange', check);
