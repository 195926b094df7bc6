import { bounds, handshakeBounds } from '../bounds.ts';
import type { OpenSocket, Socket, SocketEvents, Trust } from '../environment.ts';

interface Handshake {
  readonly deadlineMs: number;
  /** Shared by the parallel attempts of one client. */
  readonly client: { busyUntilMs: number };
  start(): void;
  refuse(reason: string): void;
}

/**
 * Limits how many sockets to one URL are opening at a time. The others wait for their turn.
 *
 * A TLS handshake takes milliseconds of CPU time. If thousands of clients in one process ran theirs at once, every one
 * of them would time out, and so would every retry.
 */
export function limitHandshakes(open: OpenSocket): OpenSocket {
  const queues = new Map<string, HandshakeQueue>();
  const clients = new WeakMap<Trust, Handshake['client']>();
  return (url, events, trust = {}, deadlineMs = Number.POSITIVE_INFINITY) => {
    const client = clients.get(trust) ?? { busyUntilMs: 0 };
    clients.set(trust, client);
    const queue = queues.get(url) ?? new HandshakeQueue(() => queues.delete(url));
    queues.set(url, queue);
    const createdMs = performance.now();
    let startedMs: number | null = null;
    let socket: Socket | null = null;
    const observed: SocketEvents = {
      opened: () => {
        queue.remove(handshake);
        events.opened();
      },
      received: (frame) => events.received(frame),
      closed: (reason, isPermanent) => {
        client.busyUntilMs = 0;
        if (reason.startsWith('connect ECONNREFUSED')) queue.refuseWaiting(reason);
        queue.remove(handshake);
        events.closed(reason, isPermanent);
      },
    };
    const handshake: Handshake = {
      deadlineMs,
      client,
      start: () => {
        startedMs = performance.now();
        client.busyUntilMs = startedMs + bounds.silentAttemptMs;
        socket = open(url, observed, trust);
      },
      refuse: (reason) => events.closed(reason, false),
    };
    queue.add(handshake);
    return {
      send: (frame) => socket?.send(frame),
      queuedMs: () => (startedMs ?? performance.now()) - createdMs,
      close: () => {
        queue.remove(handshake);
        socket?.close();
      },
    };
  };
}

/** The handshakes with one URL. */
class HandshakeQueue {
  /** Sorted by deadline, then by age. Each client has at most `maxConnectionAttempts` entries. */
  readonly #waiting: Handshake[] = [];
  readonly #running = new Set<Handshake>();
  readonly #onEmpty: () => void;
  /** After a refusal, one handshake finds out whether the member is back. */
  #limit: number = handshakeBounds.maxHandshakesPerUrl;
  /** No handshake starts while this is set. */
  #pause: ReturnType<typeof setTimeout> | undefined;

  constructor(onEmpty: () => void) {
    this.#onEmpty = onEmpty;
  }

  add(handshake: Handshake): void {
    let low = 0;
    for (let high = this.#waiting.length; low < high; ) {
      const middle = (low + high) >> 1;
      if ((this.#waiting[middle] as Handshake).deadlineMs <= handshake.deadlineMs) low = middle + 1;
      else high = middle;
    }
    this.#waiting.splice(low, 0, handshake);
    this.#advance();
  }

  remove(handshake: Handshake): void {
    if (this.#running.delete(handshake)) {
      if (this.#pause === undefined) this.#limit = handshakeBounds.maxHandshakesPerUrl;
      if (this.#waiting.length === 0) this.#advance();
      // Attempts that time out together must not start each other.
      else if (this.#pause === undefined) this.#pauseFor(0);
      return;
    }
    const position = this.#waiting.indexOf(handshake);
    if (position >= 0) this.#waiting.splice(position, 1);
  }

  /** Shares one refusal with all waiting sockets. Retries at a dead member would take the time that handshakes need. */
  refuseWaiting(reason: string): void {
    if (this.#waiting.length === 0) return;
    this.#pauseFor(handshakeBounds.refusedPauseMs);
    this.#limit = 1;
    // A listener may close other sockets, which must then receive no event.
    for (let left = this.#waiting.length; left > 0; left--) this.#waiting.pop()?.refuse(reason);
  }

  #pauseFor(durationMs: number): void {
    clearTimeout(this.#pause);
    this.#pause = setTimeout(() => {
      this.#pause = undefined;
      this.#advance();
    }, durationMs);
  }

  /**
   * Takes the earliest deadline that can still be met. A client that is busy with another handshake comes last,
   * because it will use only one of them.
   */
  #takeNext(): Handshake | undefined {
    const nowMs = performance.now();
    const position = this.#waiting.findIndex(
      ({ client, deadlineMs }) => deadlineMs >= nowMs + handshakeBounds.minResumeMs && client.busyUntilMs <= nowMs,
    );
    return this.#waiting.splice(Math.max(0, position), 1)[0];
  }

  #advance(): void {
    if (this.#pause !== undefined) return;
    while (this.#running.size < this.#limit) {
      const handshake = this.#takeNext();
      if (handshake === undefined) break;
      this.#running.add(handshake);
      handshake.start();
    }
    if (this.#running.size === 0) this.#onEmpty();
  }
}
