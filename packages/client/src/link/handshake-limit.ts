import { bounds } from '../bounds.ts';
import type { OpenSocket, Socket, SocketEvents } from '../environment.ts';

interface Handshake {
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
  return (url, events, trust) => {
    const queue = queues.get(url) ?? new HandshakeQueue(() => queues.delete(url));
    queues.set(url, queue);
    let socket: Socket | null = null;
    const observed: SocketEvents = {
      opened: () => {
        queue.remove(handshake);
        events.opened();
      },
      received: (frame) => events.received(frame),
      closed: (reason, isPermanent) => {
        if (reason.startsWith('connect ECONNREFUSED')) queue.refuseWaiting(reason);
        queue.remove(handshake);
        events.closed(reason, isPermanent);
      },
    };
    const handshake: Handshake = {
      start: () => void (socket = open(url, observed, trust)),
      refuse: (reason) => events.closed(reason, false),
    };
    queue.add(handshake);
    return {
      send: (frame) => socket?.send(frame),
      close: () => {
        queue.remove(handshake);
        socket?.close();
      },
    };
  };
}

/** The handshakes with one URL. */
class HandshakeQueue {
  /** Oldest first. Each client has at most `maxConnectionAttempts` entries. */
  readonly #waiting: Handshake[] = [];
  readonly #running = new Set<Handshake>();
  readonly #onEmpty: () => void;
  /** No handshake starts while this is set. */
  #pause: ReturnType<typeof setTimeout> | undefined;

  constructor(onEmpty: () => void) {
    this.#onEmpty = onEmpty;
  }

  add(handshake: Handshake): void {
    this.#waiting.push(handshake);
    this.#advance();
  }

  remove(handshake: Handshake): void {
    if (this.#running.delete(handshake)) {
      if (this.#waiting.length === 0) this.#advance();
      // Attempts that time out together must not start each other.
      else if (this.#pause === undefined) this.#pauseFor(0);
      return;
    }
    const position = this.#waiting.lastIndexOf(handshake);
    if (position >= 0) this.#waiting.splice(position, 1);
  }

  /** Shares one refusal with all waiting sockets. Retries at a dead member would take the time that handshakes need. */
  refuseWaiting(reason: string): void {
    if (this.#waiting.length === 0) return;
    this.#pauseFor(bounds.refusedPauseMs);
    // A listener may close other sockets, which must then receive no event.
    for (let left = this.#waiting.length; left > 0; left--) this.#waiting.shift()?.refuse(reason);
  }

  #pauseFor(durationMs: number): void {
    clearTimeout(this.#pause);
    this.#pause = setTimeout(() => {
      this.#pause = undefined;
      this.#advance();
    }, durationMs);
  }

  /** Starts the newest first. In a long queue, the oldest would time out in the middle of its handshake. */
  #advance(): void {
    if (this.#pause !== undefined) return;
    while (this.#running.size < bounds.maxHandshakesPerUrl) {
      const handshake = this.#waiting.pop();
      if (handshake === undefined) break;
      this.#running.add(handshake);
      handshake.start();
    }
    if (this.#running.size === 0) this.#onEmpty();
  }
}
