import type { OpenSocket, Socket, SocketEvents } from '@conclave/client/internal';

const maxHandshakesPerUrl = 16;
/** A client whose handshake has run for this long may be dialing a frozen member, so it gets another one. */
const silentMs = 1_000;
const refusalMs = 1_000;

interface Handshake {
  /** The SDK passes the same `trust` with all attempts of one client. */
  readonly client: object;
  start(): void;
}

interface Queue {
  readonly waiting: Set<Handshake>;
  readonly running: Set<Handshake>;
}

/**
 * Limits how many sockets to one URL are opening at a time.
 *
 * A TLS handshake takes milliseconds of CPU time. If thousands of clients in one process ran theirs at once, every one
 * of them would time out, and so would every retry. The newest goes first, because the SDK soon abandons an old one.
 */
export function limitHandshakes(open: OpenSocket): OpenSocket {
  const queues = new Map<string, Queue>();
  const busyUntilMs = new WeakMap<object, number>();
  const advance = ({ running, waiting }: Queue): void => {
    while (running.size < maxHandshakesPerUrl && waiting.size > 0) {
      const [candidates, nowMs] = [[...waiting], performance.now()];
      // A client uses only one of its parallel attempts.
      const next = candidates.findLast(({ client }) => (busyUntilMs.get(client) ?? 0) <= nowMs) ?? candidates.at(-1)!;
      waiting.delete(next);
      running.add(next);
      busyUntilMs.set(next.client, nowMs + silentMs);
      next.start();
    }
  };
  return (url, events, trust = {}) => {
    const queue = queues.get(url) ?? { waiting: new Set(), running: new Set() };
    queues.set(url, queue);
    let socket: Socket | null = null;
    const leave = (): void => {
      queue.waiting.delete(handshake);
      // Attempts that time out together must not start each other.
      if (queue.running.delete(handshake)) setImmediate(() => advance(queue));
    };
    const observed: SocketEvents = {
      opened: () => {
        leave();
        events.opened();
      },
      received: (frame) => events.received(frame),
      closed: (reason, isPermanent) => {
        busyUntilMs.delete(trust);
        leave();
        events.closed(reason, isPermanent);
      },
    };
    const handshake: Handshake = { client: trust, start: () => void (socket = open(url, observed, trust)) };
    queue.waiting.add(handshake);
    advance(queue);
    return {
      send: (frame) => socket?.send(frame),
      close: () => {
        leave();
        socket?.close();
      },
    };
  };
}

/**
 * Shares a refused connection with the attempts at that URL that follow within `refusalMs`.
 *
 * Each waiting client keeps trying the member that is down. That costs no member anything, but thousands of real
 * attempts take a third of the CPU time that this machine has for reconnects.
 */
export function shareRefusals(open: OpenSocket): OpenSocket {
  const refusals = new Map<string, { readonly reason: string; readonly untilMs: number }>();
  return (url, events, trust) => {
    const refusal = refusals.get(url);
    if (refusal !== undefined && performance.now() < refusal.untilMs) {
      const pending = setImmediate(() => events.closed(refusal.reason));
      return { send: () => {}, close: () => clearImmediate(pending) };
    }
    const closed: SocketEvents['closed'] = (reason, isPermanent) => {
      if (reason.includes('ECONNREFUSED')) refusals.set(url, { reason, untilMs: performance.now() + refusalMs });
      events.closed(reason, isPermanent);
    };
    return open(url, { ...events, closed }, trust);
  };
}
