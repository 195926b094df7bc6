import type { OpenSocket, Socket, SocketEvents } from '@conclave/client/internal';

const maxHandshakesPerUrl = 16;
const refusalMs = 1_000;

/** Opens the socket. */
type Handshake = () => void;

interface Queue {
  readonly waiting: Set<Handshake>;
  readonly running: Set<Handshake>;
}

/**
 * Limits how many sockets to one URL are opening at a time.
 *
 * A TLS handshake takes milliseconds of CPU time. If thousands of clients in one process ran theirs at once, every one
 * of them would take as long as all together.
 */
export function limitHandshakes(open: OpenSocket): OpenSocket {
  const queues = new Map<string, Queue>();
  const advance = ({ running, waiting }: Queue): void => {
    for (const handshake of waiting) {
      if (running.size >= maxHandshakesPerUrl) return;
      waiting.delete(handshake);
      running.add(handshake);
      handshake();
    }
  };
  return (url, events, trust) => {
    const queue = queues.getOrInsertComputed(url, () => ({ waiting: new Set(), running: new Set() }));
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
        leave();
        events.closed(reason, isPermanent);
      },
    };
    const handshake: Handshake = () => void (socket = open(url, observed, trust));
    queue.waiting.add(handshake);
    advance(queue);
    return {
      get isProgressing() {
        return socket?.isProgressing ?? true;
      },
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
