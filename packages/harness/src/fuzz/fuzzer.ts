// Sends generated requests to a real cluster, and checks that none of them harms it.
// See packages/harness/README.md#the-fuzzer.
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { HistoryRandom } from '../history/testing/random.ts';
import { waitTimeoutMs } from '../processes/process-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';
import { FuzzedCluster, type FuzzedMember } from './cluster.ts';
import { visitGateway, visitGrpc } from './etcd.ts';
import { readApi, visitApi } from './http.ts';
import { FuzzViolation, Journal, type SentRequest } from './journal.ts';
import { visitNative } from './native.ts';
import { visitRawHttp1, visitRawHttp2 } from './raw.ts';
import { type Run, Visit } from './visit.ts';

export interface FuzzOptions {
  readonly requests: number;
  readonly seed: number;
  /** The path of another tree's `conclave.js`. */
  readonly program?: string | undefined;
  /** Receives a line of progress after each round. */
  readonly log?: (line: string) => void;
}

/** Concurrent visitors of each kind, and the requests per visit. Most requests are native, because these are cheap. */
const visitors = [
  { visit: visitNative, count: 5, requests: 1_000 },
  { visit: visitApi, count: 12, requests: 300 },
  { visit: visitGrpc, count: 3, requests: 300 },
  { visit: visitGateway, count: 6, requests: 100 },
  { visit: visitRawHttp1, count: 1, requests: 8 },
  { visit: visitRawHttp2, count: 2, requests: 24 },
].flatMap((visitor) => Array<typeof visitor>(visitor.count).fill(visitor));

/** The cluster is reset after each round, so that stored data does not count as a leak. */
const roundRequests = 25_000;
/** An admin can lock everyone out, so it comes last in a round and has no bystander. */
const adminShare = 0.15;
export const maxSeed: number = 2 ** 32 - 1;
const checkIntervalMs = 50;
const writeIntervalMs = 200;
/** Room for compiled code, the tail of the log and idempotency keys, which a member keeps by design. */
const maxGrowthMib = 64;

/** Returns the journal of a run that found nothing. Otherwise throws `FuzzViolation`. */
export async function fuzz({ log = () => {}, program, requests, seed }: FuzzOptions): Promise<Journal> {
  await using cluster = await FuzzedCluster.start(program ?? null);
  const journal = new Journal();
  const stop = new AbortController();
  const fail: Run['fail'] = (problem, suspects = journal.suspects()) => {
    const command = `npm run fuzz -- --requests ${requests} --seed ${seed}`;
    const lines = [`after ${journal.total} requests, ${problem}`, 'Suspects, oldest first:', ...suspects.map(describe)];
    stop.abort(new FuzzViolation([...lines, `To try again: ${command}`].join('\n')));
  };
  const checkMembers = (): void => {
    const problem = cluster.members.map((member) => member.findProblem()).find((found) => found !== null);
    if (problem !== undefined && !stop.signal.aborted) fail(problem);
  };
  const timer = setInterval(checkMembers, checkIntervalMs);
  const rounds = runRounds({ cluster, journal, fail, signal: stop.signal }, new HistoryRandom(seed), requests, log);
  const [result] = await Promise.allSettled([Promise.race([rounds, once(stop.signal, 'abort')])]);
  clearInterval(timer);
  // The exit of a member explains whatever else went wrong.
  checkMembers();
  if (result.status === 'rejected') stop.abort(result.reason);
  stop.signal.throwIfAborted();
  return journal;
}

async function runRounds(
  run: Run,
  random: HistoryRandom,
  requests: number,
  log: (line: string) => void,
): Promise<void> {
  const { cluster, journal, signal } = run;
  const liveMib = async (): Promise<number[]> =>
    Promise.all(cluster.members.map(async (member) => Math.round((await member.liveBytes()) / 2 ** 20)));
  const term = await cluster.reset(false);
  const api = await readApi(cluster);
  const restingMib = Math.max(...(await liveMib()));
  log(`at rest: ${restingMib} MiB live`);

  const visitUntil = async (total: number, principals: readonly (string | null)[]): Promise<void> => {
    const visitRepeatedly = async (visitor: (typeof visitors)[number]): Promise<void> => {
      const seeds = new HistoryRandom(random.integer(0, maxSeed));
      while (journal.total < total && !signal.aborted) {
        using visit = new Visit(
          run,
          new HistoryRandom(seeds.integer(0, maxSeed)),
          seeds.pick(principals),
          visitor.requests,
          total,
        );
        await visitor.visit(visit, api);
      }
    };
    await Promise.all(visitors.map(visitRepeatedly));
  };

  while (journal.total < requests && !signal.aborted) {
    const end = Math.min(requests, journal.total + roundRequests);
    const adminStart = end - adminShare * (end - journal.total);
    await withBystander(run, visitUntil(adminStart, ['user', 'user', 'user', 'peer', 'peer', 'peer', 'guest', null]));
    await visitUntil(end, ['root']);
    const newTerm = await cluster.reset(Boolean(journal.counts.get('native quotaSet')?.accepted));
    if (newTerm !== term) run.fail(`there was an election: the term went from ${term} to ${newTerm}`);
    const peaks = cluster.members.map(({ peakMib }) => peakMib).join(', ');
    log(`${journal.total} requests: ${(await liveMib()).join(', ')} MiB live, at most ${peaks} MiB resident`);
  }

  const hasReturned = async (): Promise<boolean> => Math.max(...(await liveMib())) <= restingMib + maxGrowthMib;
  const problem = `memory did not return to within ${maxGrowthMib} MiB of ${restingMib} MiB`;
  await waitFor(hasReturned, waitTimeoutMs, () => problem, 1_000).catch(() => run.fail(problem, []));
}

/** Requires that another client's writes succeed until `work` is done. A session could expire if the fuzzer stalls. */
async function withBystander({ cluster, fail }: Run, work: Promise<void>): Promise<void> {
  const headers = { authorization: `Bearer ${cluster.tokenOf('bystander')}`, 'content-type': 'application/json' };
  const write = async (port: number): Promise<boolean> => {
    const options = { method: 'PUT', ca: cluster.ca, headers, signal: AbortSignal.timeout(waitTimeoutMs) };
    const put = request(`https://127.0.0.1:${port}/v1/keys/bystander`, options).end('{"value":"a"}');
    // A member closes a connection on which the busy fuzzer was silent for too long.
    const [response] = (await once(put, 'response').catch(() => [])) as [IncomingMessage?];
    if (response !== undefined && response.resume().statusCode !== 200)
      throw new Error(`status ${response.statusCode}`);
    return response !== undefined;
  };
  const done = Promise.allSettled([work]);
  const writeRepeatedly = async ({ id, port }: FuzzedMember): Promise<void> => {
    const problem = (): string => `member ${id} does not respond`;
    do await waitFor(async () => write(port), waitTimeoutMs, problem, writeIntervalMs);
    while (!(await Promise.race([done, delay(writeIntervalMs, false)])));
  };
  const writes = Promise.all(cluster.members.map(writeRepeatedly));
  await Promise.all([work, writes.catch((error: unknown) => fail(`a bystander's write failed: ${String(error)}`))]);
}

function describe({ extremes, operation, sender }: SentRequest): string {
  return `  ${operation} ${sender}: ${[...new Set(extremes)].slice(0, 12).join(', ')}`;
}
