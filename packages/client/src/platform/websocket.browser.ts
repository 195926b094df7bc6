import { subprotocol } from '@conclave/protocol';
import type { OpenSocket, Socket, SocketEvents } from './environment.ts';

export const openSocket: OpenSocket = (url, events) => openStandardSocket(WebSocket, url, events);

/** The close code that members use for a disallowed origin (RFC 6455 §7.4.1). */
const policyViolation = 1008;

/** Adapts a WHATWG WebSocket. */
export function openStandardSocket(Implementation: typeof WebSocket, url: string, events: SocketEvents): Socket {
  let closed = false;
  // Browsers do not tell a page why a connection failed.
  let hint = /^wss:/i.test(url) ? ': the member is unreachable, or this browser does not trust its certificate' : '';
  const end = (reason: string, isPermanent = false): void => {
    if (closed) return;
    closed = true;
    events.closed(reason, isPermanent);
  };
  let socket: WebSocket;
  try {
    socket = new Implementation(url, subprotocol);
  } catch (error) {
    queueMicrotask(() => end(error instanceof Error ? error.message : `${url} is not a valid URL`, true));
    return { send: () => {}, close: () => (closed = true) };
  }
  socket.binaryType = 'arraybuffer';
  socket.addEventListener('open', () => {
    hint = '';
    if (!closed) events.opened();
  });
  socket.addEventListener('message', ({ data }: MessageEvent<ArrayBuffer | string>) => {
    if (closed) return;
    if (typeof data === 'string') return end('received a text frame');
    events.received(new Uint8Array(data));
  });
  // Error events carry no detail. The close event that follows has the reason.
  socket.addEventListener('error', () => {});
  socket.addEventListener('close', ({ code, reason }) => {
    end(reason === '' ? `closed with code ${code}${hint}` : reason, code === policyViolation);
  });
  return {
    // The runtime does not say, and has its own time limit.
    isProgressing: true,
    send: (frame) => {
      if (!closed && socket.readyState === Implementation.OPEN) socket.send(new Uint8Array(frame));
    },
    close: () => {
      closed = true;
      socket.close();
    },
  };
}
