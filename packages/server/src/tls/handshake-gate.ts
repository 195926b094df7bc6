import { bounds } from '../bounds.ts';
import { eventLoop } from '../net/event-loop.ts';
import type { TaskQueue } from '../net/task-queue.ts';

/** The gate's name in the task queue, where all other names are addresses. */
const gateClient = 'gate';

interface ClientHandshakes {
  readonly client: string;
  /** Start callbacks, oldest first. */
  readonly waiting: Set<() => void>;
  running: number;
}

/**
 * Decides when the TLS handshakes of one port start.
 *
 * The gate starts a small batch per round of the queue that processes their records. The more time the running
 * handshakes take, the fewer start. Clients take turns, and the port's connection limit bounds how many wait.
 */
export class HandshakeGate {
  readonly #clients = new Map<string, ClientHandshakes>();
  /** Clients that may start a handshake, in the order of their turns. */
  readonly #turns = new Set<ClientHandshakes>();
  readonly #tasks: TaskQueue;
  #isScheduled = false;

  constructor(tasks: TaskQueue) {
    this.#tasks = tasks;
  }

  /**
   * Calls `start` when it is this handshake's turn, but never during this call. Returns a function that must be called
   * once, when the handshake has ended or its connection has closed.
   */
  enter(client: string, start: () => void): () => void {
    const handshakes = this.#clients.get(client) ?? { client, waiting: new Set(), running: 0 };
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
    // A new TLS socket queues its first record asynchronously. Further starts must not run ahead of that record.
    eventLoop.soon(() => this.#tasks.add(gateClient, () => this.#startBatch()));
  }

  #startBatch(): void {
    for (let i = 0; i < bounds.handshakeBatch; i++) this.#startNext();
    this.#isScheduled = false;
    this.#schedule();
  }

  #startNext(): void {
    const [handshakes] = this.#turns;
    const [start] = handshakes?.waiting ?? [];
    if (handshakes === undefined || start === undefined) return;
    if (this.#tasks.backlog(handshakes.client) < bounds.maxHandshakeBacklog) {
      handshakes.waiting.delete(start);
      handshakes.running++;
      start();
    }
    this.#turns.delete(handshakes);
    this.#update(handshakes);
  }
}
