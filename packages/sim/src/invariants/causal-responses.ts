import type { MemberId, Message } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';

/** Exceeds every member ID, so that a term and two IDs fit in one map key. */
const maxMembers = 100;

/** Everything that one member has told another in one term. */
interface Responses {
  match: number;
  readSequence: number;
  readonly readRequests: Set<number>;
}

/**
 * A member relies only on responses to its own requests of the current term.
 *
 * - A leader credits a peer with no more entries or rounds of heartbeats than the peer has acknowledged in this term.
 * - No response that could confirm a read was sent before the read began. The network may deliver any message again at
 *   any time, so it does not matter whether this one is still in flight.
 */
export class CausalResponses implements Observer {
  readonly name = 'responses follow requests';
  readonly #responses = new Map<number, Responses>();
  /** The batches of reads that followers have forwarded. A retry may follow a response. */
  readonly #forwarded = new WeakSet<object>();

  onSend(host: Driver, message: Message): void {
    const { from, term, to } = message;
    if (message.type === 'appendAccepted') {
      const sent = this.#between(from, to, term);
      sent.match = Math.max(sent.match, message.match);
    } else if (message.type === 'heartbeatResponse') {
      const sent = this.#between(from, to, term);
      sent.readSequence = Math.max(sent.readSequence, message.readSequence);
    } else if (message.type === 'readIndexResponse') {
      this.#between(from, to, term).readRequests.add(message.request);
    } else if (message.type === 'heartbeat') {
      this.#checkUnanswered(message, message.readSequence <= this.#between(to, from, term).readSequence);
    } else if (message.type === 'readIndexRequest') {
      const reads = host.node?.state.reads.inFlight.get(message.request);
      if (reads === undefined || this.#forwarded.has(reads)) return;
      this.#forwarded.add(reads);
      this.#checkUnanswered(message, this.#between(to, from, term).readRequests.has(message.request));
    }
  }

  #checkUnanswered(request: Message, isAnswered: boolean): void {
    assertInvariant(!isAnswered, this.name, () => `an earlier response matches ${JSON.stringify(request)}`);
  }

  onOutput({ id, node }: Driver): void {
    if (node === null) return;
    const { progress, term } = node.state;
    for (const [peer, { match, readSequence }] of progress) {
      const sent = this.#between(peer, id, term);
      assertInvariant(
        match <= sent.match && readSequence <= sent.readSequence,
        this.name,
        () =>
          `${id} credits ${peer} with entry ${match} and round ${readSequence} in term ${term}, ` +
          `but it acknowledged entry ${sent.match} and round ${sent.readSequence}`,
      );
    }
  }

  #between(from: MemberId, to: MemberId, term: number): Responses {
    const key = (term * maxMembers + from) * maxMembers + to;
    return this.#responses.getOrInsertComputed(key, () => ({ match: 0, readSequence: 0, readRequests: new Set() }));
  }
}
