import { bounds } from '../bounds.ts';
import type { OpenSocket, Socket, SocketEvents } from '../environment.ts';

type Start = () => void;

interface Handshakes {
  /** Oldest first. Each client has at most `maxConnectionAttempts` entries. */
  readonly waiting: Start[];
  readonly running: Set<Start>;
}

/**
 * Limits how many sockets to one URL are opening at a time. The others wait for their turn.
 *
 * A TLS handshake takes milliseconds of CPU time. If thousands of clients in one process ran theirs at once, every one
 * of them would time out, and so would every retry.
 */
export function limitHandshakes(open: OpenSocket): OpenSocket {
  const byUrl = new Map<string, Handshakes>();
  return (url, events, trust) => {
    const handshakes: Handshakes = byUrl.get(url) ?? { waiting: [], running: new Set() };
    const { running, waiting } = handshakes;
    let socket: Socket | null = null;
    const leave = (): void => {
      const position = waiting.indexOf(start);
      if (position >= 0) waiting.splice(position, 1);
      else if (!running.delete(start)) return;
      if (waiting.length + running.size === 0) byUrl.delete(url);
      // Attempts that time out together must not start each other.
      else setTimeout(() => startWaiting(handshakes), 0);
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
    const start = (): void => void (socket = open(url, observed, trust));
    byUrl.set(url, handshakes);
    waiting.push(start);
    startWaiting(handshakes);
    return {
      send: (frame) => socket?.send(frame),
      close: () => {
        leave();
        socket?.close();
      },
    };
  };
}

/** Starts the newest first. In a long queue, the oldest would time out in the middle of its handshake. */
function startWaiting({ running, waiting }: Handshakes): void {
  while (running.size < bounds.maxHandshakesPerUrl) {
    const start = waiting.pop();
    if (start === undefined) return;
    running.add(start);
    start();
  }
}
