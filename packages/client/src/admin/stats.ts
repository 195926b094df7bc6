import { ConclaveError } from '@conclave/formats';
import {
  asConclaveError,
  type ClusterHealth,
  decodeStatsResult,
  decodeStatsUpdate,
  encodeStatsQuery,
  type MemberDetails,
  type MemberSample,
  type SnapshotDelivery,
  type StatsQuery,
  type StatsResult,
  type StatsSpan,
  type StatsUpdate,
} from '@conclave/protocol';
import { statsBounds } from '../bounds.ts';
import { type CallOptions, Condition, toDeadline } from '../call/call.ts';
import { clientClosedError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { LinkListener } from '../link/link.ts';
import { whoami } from './whoami.ts';

interface MemberOptions extends CallOptions {
  /** The member's ID. Default: the member that the client is connected to. */
  readonly member?: number;
}

/**
 * Returns a member's metric samples, oldest first. The interval between samples depends on `span`: one second for
 * `minutes` (the default), 15 seconds for `hours` and two minutes for `day`.
 */
export async function memberStats(
  client: Client,
  options: MemberOptions & { readonly span?: StatsSpan } = {},
): Promise<readonly MemberSample[]> {
  const { member = null, span = 'minutes', ...call } = options;
  const { samples } = await queryStats(client, { about: 'samples', member, span }, call);
  return samples;
}

/** Returns a member's version, start time, connections and alarms. */
export async function inspectMember(client: Client, options: MemberOptions = {}): Promise<MemberDetails> {
  const { member = null, ...call } = options;
  const { details } = await queryStats(client, { about: 'member', member }, call);
  return details;
}

/** Returns the active alarms, oldest first, as far as the connected member knows them. */
export async function clusterHealth(client: Client, options: CallOptions = {}): Promise<ClusterHealth> {
  const { alarms } = (await queryStats(client, { about: 'health' }, options)).health;
  return { alarms: alarms.toSorted((a, b) => a.sinceMs - b.sinceMs) };
}

/** Returns the progress of the snapshots that the leader is sending to new or lagging members. */
export async function snapshotDeliveries(
  client: Client,
  options: CallOptions = {},
): Promise<readonly SnapshotDelivery[]> {
  const { deliveries } = await queryStats(client, { about: 'snapshots' }, options);
  return deliveries;
}

/**
 * Yields the latest statistics, then an update every second. Samples may repeat after a reconnect: compare `atMs`. If
 * the consumer falls two minutes behind, the oldest updates are dropped.
 * @throws `PERMISSION_DENIED` if the client lacks `cluster read`, or a few seconds after it loses that permission.
 * @throws `UNAUTHENTICATED` if the cluster refuses the client's credentials.
 * @throws `CANCELLED` when `signal` aborts.
 */
export async function* watchStats(
  client: Client,
  options: Pick<CallOptions, 'signal'> = {},
): AsyncGenerator<StatsUpdate, void, void> {
  const core = getCore(client);
  const { environment, events, link } = core;
  const updates: Uint8Array[] = [];
  const changed = new Condition(environment, 'stats.watch');
  const subscribe = (): void => link.send({ type: 'statsSubscribe', on: true });
  // A member silently ignores or ends a subscription that is not permitted.
  const subscribeOrThrow = async (): Promise<void> => {
    subscribe();
    const { allows } = await whoami(client, { ...options, timeoutMs: Number.POSITIVE_INFINITY });
    if (allows('cluster read')) return;
    const details = { permission: 'cluster read' };
    throw new ConclaveError('PERMISSION_DENIED', 'watchStats requires the permission cluster read', { details });
  };
  const listener: LinkListener = {
    connected: subscribe,
    // A move would repeat samples.
    canMove: () => false,
    handleMessage: (message) => {
      if (message.type === 'statsUpdate') {
        if (updates.push(message.update) > statsBounds.maxStatsUpdates) updates.shift();
        changed.notify();
      }
      // Other subscribers need the same message.
      return false;
    },
  };
  const stopListening = events.on('state', () => changed.notify());
  link.addListener(listener);
  core.statsSubscribers++;
  try {
    await subscribeOrThrow();
    for (;;) {
      try {
        const deadline = toDeadline(environment, options, statsBounds.statsSilenceMs);
        await changed.until(() => updates.length > 0 || core.isClosed, deadline);
      } catch (error) {
        if (!ConclaveError.is(error, 'DEADLINE_EXCEEDED')) throw error;
        await subscribeOrThrow();
        continue;
      }
      const update = updates.shift();
      if (update === undefined) throw clientClosedError();
      yield decodeWith(decodeStatsUpdate, update);
    }
  } finally {
    stopListening();
    link.removeListener(listener);
    if (--core.statsSubscribers === 0) link.send({ type: 'statsSubscribe', on: false });
  }
}

export async function queryStats<Q extends StatsQuery>(
  client: Client,
  query: Q,
  options: CallOptions,
): Promise<Extract<StatsResult, { readonly about: Q['about'] }>> {
  const label = `stats.${query.about}`;
  const response = await getCore(client).control(label, 'statsRequest', { query: encodeStatsQuery(query) }, options);
  const result = decodeWith(decodeStatsResult, response.result);
  if (result.about === query.about) return result as Extract<StatsResult, { readonly about: Q['about'] }>;
  throw new ConclaveError('PROTOCOL', `${label}: unexpected result type ${result.about}`);
}

function decodeWith<T>(decode: (bytes: Uint8Array) => T, bytes: Uint8Array): T {
  try {
    return decode(bytes);
  } catch (error) {
    throw asConclaveError(error);
  }
}
