// Sends frames, closes WebSockets and rejects upgrades, for both clients and peers.
import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { type ServerOptions, type WebSocket, WebSocketServer } from 'ws';
import { bounds } from '../bounds.ts';

/** Up to this size, copying the payload is cheaper than a second write. */
const maxCopiedBytes = 16_384;
const finalBinary = 0x82;
const masked = 0x80;
const maskBytes = 4;
/** Lengths from this value on need two more header bytes (RFC 6455 §5.2). */
const longLength = 126;

/**
 * Sends a binary frame with a single write to `transport`, the TCP socket under `socket`.
 *
 * ws writes header and payload separately, which is a third of the cost of a small frame. Bypassing it is safe because
 * it also writes only whole frames. The side that opened the connection must mask its frames: with `isClient`, they get
 * an all-zero mask.
 */
export function sendFrame(socket: WebSocket, transport: Socket, payload: Uint8Array, isClient = false): void {
  const { length } = payload;
  if (length > maxCopiedBytes) return socket.send(payload);
  // Like ws, drop frames once closing has started.
  if (socket.readyState !== socket.OPEN) return;
  const mask = isClient ? masked : 0;
  const headerBytes = (length < longLength ? 2 : 4) + (isClient ? maskBytes : 0);
  // A frame that has to wait would keep the whole slab of Node's buffer pool in memory, which is 8 KiB.
  const size = headerBytes + length;
  const frame = transport.writableLength > 0 ? Buffer.allocUnsafeSlow(size) : Buffer.allocUnsafe(size);
  frame[0] = finalBinary;
  if (length < longLength) frame[1] = mask + length;
  else {
    frame[1] = mask + longLength;
    frame.writeUInt16BE(length, 2);
  }
  if (isClient) frame.fill(0, headerBytes - maskBytes, headerBytes);
  frame.set(payload, headerBytes);
  transport.write(frame);
}

/** Creates a server without a port of its own. Its caller passes it each upgrade. */
export function createWebSocketServer(options: ServerOptions): WebSocketServer {
  // The type definitions of ws lack `closeTimeout`, the time for a closing handshake, and `maxFragments`.
  const limits = { closeTimeout: bounds.closeTimeoutMs, maxFragments: bounds.maxMessageFragments };
  return new WebSocketServer({ ...limits, noServer: true, perMessageDeflate: false, ...options });
}

/** RFC 6455 §7.4.1: a policy forbids the connection. */
export const policyViolation = 1008;

/** The payload limit of a control frame (RFC 6455 §5.5), minus two bytes for the close code. */
const maxReasonBytes = 123;

/** Closes a WebSocket with as much of `reason` as fits in a close frame. */
export function closeWebSocket(socket: WebSocket, code: number, reason: string): void {
  // ws throws if the reason has too many bytes. It can contain remote input, so reduce it to ASCII before truncating.
  socket.close(code, reason.replaceAll(/[^\x20-\x7e]/g, '?').slice(0, maxReasonBytes));
  // ws only sees the peer's close frame while it is reading.
  socket.resume();
}

/** Terminates a WebSocket after giving the reason to its `error` listener, as ws does for a protocol violation. */
export function failWebSocket(socket: WebSocket, reason: string): void {
  socket.emit('error', new Error(reason));
  socket.terminate();
}

/**
 * Responds to an upgrade request with an HTTP error and destroys the socket. Node's HTTP server no longer times out
 * such a socket, so a client that never closed its side would hold it forever.
 */
export function rejectUpgrade(socket: Socket, status: number, reason: string): void {
  const body = `${reason}\n`;
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    'Connection: close',
    'Content-Type: text/plain; charset=utf-8',
    `Content-Length: ${Buffer.byteLength(body)}`,
  ];
  socket.once('finish', () => socket.destroy());
  // `finish` never fires if the client does not read.
  socket.setTimeout(bounds.closeTimeoutMs, () => socket.destroy());
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`);
}
