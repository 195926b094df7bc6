import { connect as openSocket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type ClusterStatus, ConclaveError, connect } from '@conclave/client';
import { connectedMember, snapshotDeliveries } from '@conclave/client/internal';
import { originalClusterId, type SnapshotDelivery } from '@conclave/protocol';
import { isAccessError, type Target } from './client.ts';

/** How long to wait for the other members after the first response. A frozen member never responds. */
const graceMs = 2_000;

/** The cluster status as reported by one member. */
export interface MemberView {
  readonly url: string;
  readonly member: number;
  readonly status: ClusterStatus;
}

export interface UnreachableEndpoint {
  readonly url: string;
  readonly reason: string;
}

export interface Survey extends AsyncDisposable {
  /** The view that most members share. */
  readonly status: ClusterStatus;
  /** A client connected to the member that reported `status`. */
  readonly client: Client;
  /** One view per member that responded. */
  readonly views: readonly MemberView[];
  readonly unreachable: readonly UnreachableEndpoint[];
}

/**
 * Queries every endpoint and every member they advertise, because a single member may be partitioned or still starting.
 * Rejects if no member responds within `timeoutMs`.
 */
export async function surveyCluster(target: Target, timeoutMs: number): Promise<Survey> {
  const { endpoints } = target;
  const queried = new Set<string>();
  const clients = new Map<MemberView, Client>();
  const unreachable: UnreachableEndpoint[] = [];
  const errors: ConclaveError[] = [];
  const { promise: firstResponse, resolve: onResponse } = Promise.withResolvers<void>();

  const queryAll = async (urls: readonly string[]): Promise<void> => {
    const newUrls = [...new Set(urls)].filter((url) => !queried.has(url));
    for (const url of newUrls) queried.add(url);
    await Promise.all(newUrls.map(query));
  };
  const query = async (url: string): Promise<void> => {
    // An advertised loopback address would deliver the token to this machine instead of the member's.
    if (
      target.credentials !== undefined &&
      url.startsWith('ws:') &&
      endpoints.every((given) => given.startsWith('wss:'))
    ) {
      unreachable.push({ url, reason: 'credentials are not sent without TLS' });
      return;
    }
    const controller = new AbortController();
    // Until the first response, the cluster may still be starting, so let connect() keep retrying.
    void firstResponse.then(async () => {
      const reason = await Promise.race([waitForConnectError(url), delay(graceMs, 'no response', { ref: false })]);
      controller.abort(reason);
    });
    const { signal } = controller;
    try {
      const client = await connect({
        ...target,
        endpoints: [url],
        namespace: '',
        identity: 'idempotency-key',
        timeoutMs,
        signal,
      });
      const status = await client.status({ timeoutMs, signal }).catch(async (error: unknown) => {
        await client.close();
        throw error;
      });
      clients.set({ url, status, member: connectedMember(client) ?? 0 }, client);
      onResponse();
      // The admin socket gives no access to other members.
      if (url.startsWith('unix:')) return;
      await queryAll(status.members.map(({ clientUrl }) => clientUrl).filter((advertised) => advertised !== ''));
    } catch (error) {
      if (!ConclaveError.is(error)) throw error;
      errors.push(error);
      if (isAccessError(error)) onResponse();
      unreachable.push({ url, reason: signal.aborted ? String(signal.reason) : error.message });
    }
  };
  await queryAll(endpoints);

  const close = async (): Promise<void> => {
    await Promise.all([...clients.values()].map(async (client) => client.close()));
  };
  const views = deduplicate([...clients.keys()]);
  // Behind a tunnel, advertised addresses can lead to another cluster. Count only the clusters of the given endpoints.
  const direct = [...clients.keys()].filter(({ url }) => endpoints.includes(url));
  const clusterIds = new Set(direct.map(({ status }) => status.clusterId));
  const best = pickMajorityView(views.filter(({ status }) => clusterIds.has(status.clusterId)));
  const client = best === null ? undefined : clients.get(best);
  if (best === null || client === undefined) {
    await close();
    // One member's TLS may be broken while the others are starting.
    const error = errors.find(isAccessError) ?? errors.find((each) => !isRefusal(each)) ?? errors[0];
    throw error ?? new ConclaveError('UNAVAILABLE', 'no member responded');
  }
  return { status: best.status, client, views, unreachable, [Symbol.asyncDispose]: close };
}

/** Returns true for wrong credentials or TLS settings, which waiting cannot fix. */
export function isRefusal(error: ConclaveError): boolean {
  return isAccessError(error) || error.code === 'INVALID_ARGUMENT';
}

/** Resolves with the error message if a TCP connection to `url` fails. Otherwise it never resolves. */
async function waitForConnectError(url: string): Promise<string> {
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replaceAll(/^\[|\]$/g, '');
  return new Promise((resolve) => {
    const socket = openSocket({ host, port: Number(port) || (protocol === 'wss:' ? 443 : 80) });
    socket.setTimeout(graceMs, () => socket.destroy());
    socket.once('connect', () => socket.destroy());
    // If a host name has several addresses, Node.js reports an AggregateError without a message.
    socket.once('error', (error) =>
      resolve(((error instanceof AggregateError ? error.errors[0] : error) as Error).message),
    );
  });
}

/** Returns one view per member. A member can respond twice: through a tunnel and at its advertised address. */
function deduplicate(views: readonly MemberView[]): MemberView[] {
  const byMember = Map.groupBy(views, ({ member, status }) => `${member} ${status.clusterId}`);
  return [...byMember.values()].map(([first]) => first!).toSorted((a, b) => a.member - b.member);
}

/** Whether two members see the same cluster, and the same leader or none. */
export function agree(a: ClusterStatus, b: ClusterStatus): boolean {
  return a.clusterId === b.clusterId && a.leader === b.leader;
}

/** Returns whether a restore has split one cluster into these two. Clients would connect to either. */
export function areSplit(a: ClusterStatus, b: ClusterStatus): boolean {
  return a.clusterId !== b.clusterId && originalClusterId(a.clusterId) === originalClusterId(b.clusterId);
}

/**
 * Returns the most common view that no restore has superseded. A tie goes to the view with a leader, since that leader
 * was elected by a majority. Among matching views, the leader's own is the most current.
 */
export function pickMajorityView(views: readonly MemberView[]): MemberView | null {
  const rank = ({ member, status }: MemberView): readonly number[] => [
    views.some((other) => areSplit(other.status, status) && other.status.incarnation > status.incarnation) ? 0 : 1,
    views.filter((other) => agree(other.status, status)).length,
    status.leader === null ? 0 : 1,
    status.term,
    status.leader === member ? 1 : 0,
    status.revision,
    -member,
  ];
  const byRank = (a: MemberView, b: MemberView): number => {
    const [ranksA, ranksB] = [rank(a), rank(b)];
    const firstDifference = ranksA.findIndex((value, index) => value !== ranksB[index]);
    return firstDifference === -1 ? 0 : (ranksB[firstDifference] ?? 0) - (ranksA[firstDifference] ?? 0);
  };
  return views.toSorted(byRank)[0] ?? null;
}

export function describeDisagreement({ member, status, url }: MemberView, majority: ClusterStatus): string {
  const label = `member ${member} (${url})`;
  if (areSplit(status, majority))
    return `${label} belongs to incarnation ${status.incarnation} of this cluster, ${status.clusterId}`;
  if (status.clusterId !== majority.clusterId) return `${label} belongs to another cluster, ${status.clusterId}`;
  if (status.leader === null) return `${label} has no leader: it is partitioned or still starting`;
  return `${label} follows member ${status.leader} in term ${status.term}`;
}

/** A smaller lag is normal under load and is not reported. */
const minReportedLag = 1_000;
const mebibyte = 1_048_576;

/** Describes the progress of each lagging member, keyed by member ID. */
export async function describeCatchUp(
  client: Client,
  { members }: ClusterStatus,
  timeoutMs: number,
): Promise<ReadonlyMap<number, string>> {
  const committed = Math.max(...members.map(({ commit }) => commit ?? 0));
  const catchUp = new Map<number, string>();
  for (const { applied, id, role } of members) {
    const lag = committed - (applied ?? committed);
    if (role !== 'unreachable' && lag >= minReportedLag) catchUp.set(id, `${lag} entries behind`);
  }
  // Progress is only informational, and the leader may be unreachable.
  const deliveries = await snapshotDeliveries(client, { timeoutMs }).catch(ignoreFailure);
  for (const delivery of deliveries ?? []) catchUp.set(delivery.member, formatDelivery(delivery));
  return catchUp;
}

function formatDelivery({ bytes, percent }: SnapshotDelivery): string {
  if (bytes === 0) return 'waiting for a snapshot';
  const received = `${Math.floor(bytes / mebibyte)} MiB`;
  return percent === null ? `${received} of a snapshot` : `${percent}% of a snapshot (${received})`;
}

/** Turns the failure of a request into `null`. Any other error is a bug, and is thrown again. */
export function ignoreFailure(error: unknown): null {
  if (ConclaveError.is(error)) return null;
  throw error;
}
