import type { WebSocket } from 'ws';
import { bounds } from './bounds.ts';

const secondMs = 1_000;

/**
 * Answers the pings of a client. Control frames pass none of the limits for requests, so a connection that floods the
 * member with pings or pongs is terminated, and `exceeded` is called.
 */
export function answerPings(socket: WebSocket, exceeded: () => void): void {
  let sinceMs = Number.NEGATIVE_INFINITY;
  let frames = 0;
  const answer = (data: Buffer): void => socket.pong(data);
  const count = (): void => {
    const nowMs = performance.now();
    if (nowMs - sinceMs >= secondMs) [sinceMs, frames] = [nowMs, 0];
    if (++frames <= bounds.maxControlFramesPerSecond) return;
    socket.off('ping', answer).off('ping', count).off('pong', count).terminate();
    exceeded();
  };
  socket.on('ping', answer).on('ping', count).on('pong', count);
}
