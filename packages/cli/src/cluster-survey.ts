import { connect as openSocket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, type ClusterStatus, ConclaveError, connect } from '@conclave/client';
import { connectedMember } from '@conclave/client/admin';

/** How long other members may take after the first one has answered. A frozen member never answers. */
const graceMs = 2_000;

/** What one member says about the cluster. */
export interface Answer {
  readonly url: string;
  readonly member: number;
  readonly status: ClusterStatus;
}

export interface Unanswered {
  readonly url: string;
  readonly reason: string;
}

export interface Survey extends AsyncDisposable {
  /** The view that most members share. */
  readonly status: ClusterStatus;
  /** A client of the member whose view that is. */
  readonly client: Client;
  /** One for each member that answered. */
  readonly answers: readonly Answer[];
  readonly unanswered: readonly Unanswered[];
}

/**
 * Asks every endpoint, and every member that one of them names. A single member can be cut off or just starting, and
 * then knows less than the others. Rejects if no member answers within `timeoutMs`.
 */
export async function surveyCluster(endpoints: readonly string[], timeoutMs: number): Promise<Survey> {
  const asked = new Set<string>();
  const clients = new Map<Answer, Client>();
  const unanswered: Unanswered[] = [];
  const errors: ConclaveError[] = [];
  let noteAnswer = (): void => {};
  const hasAnswer = new Promise<void>((resolve) => (noteAnswer = resolve));

  const askEach = async (urls: readonly string[]): Promise<void> => {
    const fresh = [...new Set(urls)].filter((url) => !asked.has(url));
    for (const url of fresh) asked.add(url);
    await Promise.all(fresh.map(ask));
  };
  const ask = async (url: string): Promise<void> => {
    const patience = new AbortController();
    // The cluster may still be starting if no member has answered. connect() tries again in that case.
    void hasAnswer.then(async () => {
      const reason = await Promise.race([refusal(url), delay(graceMs, 'no answer', { ref: false })]);
      patience.abort(reason);
    });
    const { signal } = patience;
    try {
      const client = await connect({ endpoints: [url], identity: 'idempotency-key', timeoutMs, signal });
      const status = await client.status({ timeoutMs, signal }).catch(async (error: unknown) => {
        await client.close();
        throw error;
      });
      clients.set({ url, status, member: connectedMember(client) ?? 0 }, client);
      noteAnswer();
      await askEach(status.members.map(({ clientUrl }) => clientUrl).filter((known) => known !== ''));
    } catch (error) {
      if (!ConclaveError.is(error)) throw error;
      errors.push(error);
      unanswered.push({ url, reason: signal.aborted ? String(signal.reason) : error.message });
    }
  };
  await askEach(endpoints);

  const close = async (): Promise<void> => {
    await Promise.all([...clients.values()].map(async (client) => client.close()));
  };
  const answers = onePerMember([...clients.keys()]);
  // Behind a tunnel, advertised addresses can lead to another cluster. Its members must not outvote the endpoints.
  const direct = [...clients.keys()].filter(({ url }) => endpoints.includes(url));
  const clusterIds = new Set(direct.map(({ status }) => status.clusterId));
  const best = mostShared(answers.filter(({ status }) => clusterIds.has(status.clusterId)));
  const client = best === null ? undefined : clients.get(best);
  if (best === null || client === undefined) {
    await close();
    throw errors[0] ?? new ConclaveError('UNAVAILABLE', 'no member answered');
  }
  return { status: best.status, client, answers, unanswered, [Symbol.asyncDispose]: close };
}

/** Resolves with the reason if nothing listens at the address. Otherwise it never resolves. */
async function refusal(url: string): Promise<string> {
  const { hostname, port, protocol } = new URL(url);
  const host = hostname.replaceAll(/^\[|\]$/g, '');
  return new Promise((resolve) => {
    const socket = openSocket({ host, port: Number(port) || (protocol === 'wss:' ? 443 : 80) });
    socket.setTimeout(graceMs, () => socket.destroy());
    socket.once('connect', () => socket.destroy());
    socket.once('error', ({ message }) => resolve(message));
  });
}

/** A member may have answered at the address of a tunnel, and at its own. */
function onePerMember(answers: readonly Answer[]): Answer[] {
  const found = new Map<string, Answer>();
  for (const answer of answers) {
    const id = `${answer.member} ${answer.status.clusterId}`;
    if (!found.has(id)) found.set(id, answer);
  }
  return [...found.values()].toSorted((a, b) => a.member - b.member);
}

/** Whether two members see the same cluster, and the same leader or none. */
export function agree(a: ClusterStatus, b: ClusterStatus): boolean {
  return a.clusterId === b.clusterId && a.leader === b.leader;
}

/**
 * Returns the answer that most members share. If as many say otherwise, those that know a leader are right: it must
 * have heard from a majority. Among equal answers, the leader's own is the best informed.
 */
export function mostShared(answers: readonly Answer[]): Answer | null {
  const rank = ({ member, status }: Answer): readonly number[] => [
    answers.filter((other) => agree(other.status, status)).length,
    status.leader === null ? 0 : 1,
    status.term,
    status.leader === member ? 1 : 0,
    status.revision,
    -member,
  ];
  const byRank = (a: Answer, b: Answer): number => {
    const [ranks, others] = [rank(a), rank(b)];
    const at = ranks.findIndex((value, index) => value !== others[index]);
    return at === -1 ? 0 : (others[at] ?? 0) - (ranks[at] ?? 0);
  };
  return answers.toSorted(byRank)[0] ?? null;
}

/** Describes how a member's view differs from the one that most share. */
export function differenceOf({ member, status, url }: Answer, shared: ClusterStatus): string {
  const who = `member ${member} (${url})`;
  if (status.clusterId !== shared.clusterId) return `${who} belongs to another cluster, ${status.clusterId}`;
  if (status.leader === null) return `${who} knows no leader: it is cut off from the others, or has just started`;
  return `${who} follows member ${status.leader} in term ${status.term}`;
}
