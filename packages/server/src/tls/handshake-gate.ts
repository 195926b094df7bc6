import { bounds } from '../bounds.ts';

const intervalMs = 1_000 / bounds.handshakesPerSecond;

interface ClientHandshakes {
  /** Start callbacks, oldest first. */
  readonly waiting: Set<() => void>;
  running: number;
}

/**
 * Paces the TLS handshakes of one port, because they run on the thread that sends heartbeats.
 *
 * Clients take turns, so a flood only delays its sender. The port's connection limit bounds the queue.
 */
export class HandshakeGate {
  readonly #clients = new Map<string, ClientHandshakes>();
  /** Clients that may start a handshake, in the order of their turns. */
  readonly #turns = new Set<ClientHandshakes>();
  readonly #nowMs: () => number;
  #nextStartMs = Number.NEGATIVE_INFINITY;
  #isScheduled = false;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  /**
   * Calls `start` when it is this handshake's turn, but never during this call. Returns a function that must be called
   * once, when the handshake has ended or its connection has closed.
   */
  enter(client: string, start: () => void): () => void {
    const handshakes = this.#clients.get(client) ?? { waiting: new Set(), running: 0 };
    this.#clients.set(client, handshakes);
    handshakes.waiting.add(start);
    this.#update(handshakes);
    return () => {
      if (!handshakes.waiting.delete(start)) handshakes.running--;
      if (handshakes.waiting.size + handshakes.running === 0) this.#clients.delete(client);
      this.#update(handshakes);
    };
  }

  #update(handshakes: ClientHandshakes): void {
    if (handshakes.waiting.size > 0 && handshakes.running < bounds.maxHandshakesPerClient) this.#turns.add(handshakes);
    else this.#turns.delete(handshakes);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || this.#turns.size === 0) return;
    this.#isScheduled = true;
    setTimeout(() => this.#startDue(), Math.max(1, this.#nextStartMs - this.#nowMs()));
  }

  #startDue(): void {
    const nowMs = this.#nowMs();
    this.#nextStartMs = Math.max(this.#nextStartMs, nowMs - (bounds.handshakeBurst - 1) * intervalMs);
    for (const handshakes of this.#turns) {
      const [start] = handshakes.waiting;
      if (this.#nextStartMs > nowMs || start === undefined) break;
      this.#nextStartMs += intervalMs;
      handshakes.waiting.delete(start);
      handshakes.running++;
      this.#turns.delete(handshakes);
      this.#update(handshakes);
      start();
    }
    this.#isScheduled = false;
    this.#schedule();
  }
}
