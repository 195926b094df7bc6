import { type ClientMessage, decodeOperation, type MemberMessage } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import type { AccessHistory } from '../access/history.ts';
import { type Need, needsOf, toRead, toUseLease } from '../access/naive-rules.ts';
import type { TappedConnection, WireObserver } from '../access/wiretap.ts';

interface Request {
  readonly type: string;
  readonly needs: readonly Need[];
  readonly receivedAt: number;
}

interface Sent {
  readonly token: string | null;
  readonly request: Request;
  readonly message: MemberMessage;
  readonly index: number;
}

/** Every response and watch event was allowed by the rules at the log index at which the member sent it. */
export class AuthorizedReads implements WireObserver {
  readonly name = 'authorized reads';
  /** The `…Revoked` counters are for requests that were allowed on arrival and refused later. */
  readonly counts = {
    responsesChecked: 0,
    eventsChecked: 0,
    refusals: 0,
    readsRevoked: 0,
    watchesRevoked: 0,
    grantsAwaited: 0,
  };
  readonly #history: AccessHistory;
  /** The requests of each connection by ID. Watch IDs are negated. */
  readonly #requests = new WeakMap<TappedConnection, Map<number, Request>>();
  /** A member responds while it applies an entry, which is before the history contains that entry. */
  #unchecked: Sent[] = [];

  constructor(history: AccessHistory) {
    this.#history = history;
  }

  onReceived(from: TappedConnection, message: ClientMessage, receivedAt: number): void {
    const { type } = message;
    const record = (id: number, needs: Need[]): void =>
      void this.#requests.get(from)?.set(id, { type, needs, receivedAt });
    if (type === 'hello') this.#requests.set(from, new Map([[0, { type, needs: [], receivedAt }]]));
    else if (type === 'query' || type === 'mutate') record(message.id, needsOf(decodeOperation(message.operation)));
    else if (type === 'watchCreate') record(-message.watch, message.selectors.map(toRead));
    else if (type === 'keepalive')
      record(
        message.id,
        message.leases.map((lease) => toUseLease('revoke', lease)),
      );
    else if ('id' in message) record(message.id, []);
  }

  onSent(to: TappedConnection, message: MemberMessage, index: number): void {
    for (const id of requestIdsOf(message)) {
      const request = this.#requests.get(to)?.get(id);
      if (request !== undefined) this.#unchecked.push({ token: to.token, request, message, index });
    }
  }

  afterEvent(): void {
    if (this.#unchecked.length === 0) return;
    const unchecked = this.#unchecked;
    this.#unchecked = [];
    for (const sent of unchecked) {
      if (sent.index <= this.#history.index) this.#check(sent);
      else this.#unchecked.push(sent);
    }
  }

  #check({ index, message, request: { needs, receivedAt, type }, token }: Sent): void {
    const { counts } = this;
    const refusalAt = (at: number): string | null => this.#history.refusal(at, token, needs);
    if ('error' in message) {
      if (message.error?.code !== 'PERMISSION_DENIED') return;
      counts.refusals++;
      if (type === 'query' && refusalAt(receivedAt) === null) counts.readsRevoked++;
      if (type === 'watchCreate' && refusalAt(receivedAt) === null) counts.watchesRevoked++;
      return;
    }
    counts[type === 'watchCreate' ? 'eventsChecked' : 'responsesChecked']++;
    if (type === 'query' && receivedAt < index && refusalAt(receivedAt) !== null) counts.grantsAwaited++;
    let refusal = refusalAt(index);
    // A renewal bypasses the log. It takes effect at some point between the request and the response.
    if (type === 'keepalive') for (let at = receivedAt; at < index && refusal !== null; at++) refusal = refusalAt(at);
    assertInvariant(
      refusal === null,
      this.name,
      () => `${message.type} for a ${type} was sent at ${index}, but ${refusal}`,
    );
  }
}

function requestIdsOf(message: MemberMessage): number[] {
  if (message.type === 'welcome') return [0];
  if ('watches' in message) return message.watches.map((watch) => -watch);
  if ('watch' in message) return [-message.watch];
  return 'id' in message ? [message.id] : [];
}
