import { connect, type TLSSocket } from 'node:tls';
import type { HistoryRandom } from '../history/testing/random.ts';
import type { FuzzedCluster, FuzzedMember } from './cluster.ts';
import type { Journal, SentRequest } from './journal.ts';
import { FuzzValues } from './values.ts';

const minPatienceMs = 100;

export interface Run {
  readonly cluster: FuzzedCluster;
  readonly journal: Journal;
  /** Aborts when the run has failed or ended. */
  readonly signal: AbortSignal;
  readonly fail: (problem: string, suspects?: readonly SentRequest[]) => void;
}

/** A series of requests by one principal to one member. Later requests use the state that earlier ones created. */
export class Visit implements Disposable {
  readonly values: FuzzValues;
  readonly cluster: FuzzedCluster;
  readonly member: FuzzedMember;
  /** `null` without credentials. */
  readonly token: string | null;
  readonly #run: Run;
  readonly #sender: string;
  readonly #sockets: TLSSocket[] = [];
  readonly #maxTotal: number;
  #requestsLeft: number;

  /** The visit ends after `requests`, or once the run has sent `maxTotal`. */
  constructor(run: Run, random: HistoryRandom, principal: string | null, requests: number, maxTotal: number) {
    this.values = new FuzzValues(random, principal);
    this.cluster = run.cluster;
    this.member = random.pick(run.cluster.members);
    this.token = principal === null ? null : run.cluster.tokenOf(principal);
    this.#run = run;
    this.#sender = `from ${principal ?? 'a client without credentials'} to member ${this.member.id}`;
    this.#requestsLeft = requests;
    this.#maxTotal = maxTotal;
  }

  /** Begins the next request. Returns `false` if the visit is over. */
  next(): boolean {
    this.values.beginRequest();
    return this.#requestsLeft-- > 0 && this.#run.journal.total < this.#maxTotal && !this.#run.signal.aborted;
  }

  /** Opens a connection that lasts at most as long as the visit. */
  connect(protocol: 'http/1.1' | 'h2'): TLSSocket {
    // A member delays an address that reconnects often.
    const localAddress = `127.0.1.${this.values.random.integer(1, 254)}`;
    const address = { host: '127.0.0.1', port: this.member.port, localAddress };
    const socket = connect({ ...address, secureContext: this.cluster.trust, ALPNProtocols: [protocol] });
    this.#sockets.push(socket);
    return socket.setNoDelay().on('error', () => {});
  }

  /** Returns the value of the header `authorization`, or `null` for none. */
  authorization(): string | null {
    if (this.values.breaks('other credentials')) return `Bearer ${this.values.text('credentials')}`;
    return this.token === null ? null : `Bearer ${this.token}`;
  }

  /** Records the request that was just generated. */
  record(operation: string): SentRequest {
    const request = { operation, sender: this.#sender, extremes: this.values.extremes, outcome: null };
    this.#run.journal.add(request);
    return request;
  }

  settle(request: SentRequest, isAccepted: boolean): void {
    this.#run.journal.settle(request, isAccepted ? 'accepted' : 'refused');
  }

  /** Ends the run because of a response. */
  fail(response: string, request?: SentRequest): void {
    this.#run.fail(`member ${this.member.id} responded with ${response}`, request && [request]);
  }

  /**
   * Waits until `start` calls its argument. Many requests wait by design, such as for a lock, so the fuzzer gives up
   * after a few times the usual latency and returns `false`. Canceling a request is a test too.
   */
  async wait(requests: Iterable<SentRequest>, start: (done: () => void) => void): Promise<boolean> {
    const { journal } = this.#run;
    const startedMs = performance.now();
    const isDone = await within(minPatienceMs + 4 * journal.latencyMs, start);
    if (isDone) journal.latencyMs += (performance.now() - startedMs - journal.latencyMs) / 100;
    else for (const request of requests) if (request.outcome === null) journal.settle(request, 'abandoned');
    return isDone;
  }

  [Symbol.dispose](): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}

/** Returns whether `start` calls its argument in time. */
export async function within(timeoutMs: number, start: (done: () => void) => void): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), timeoutMs);
    start(() => {
      clearTimeout(timer);
      resolve(true);
    });
  });
}
