import type { Socket } from 'node:net';
import { clientIdentity } from '@conclave/member';
import type { WebSocket } from 'ws';
import { bounds } from './bounds.ts';
import { RequestSlots } from './request-slots.ts';
import type { Reading } from './socket-reader.ts';

/** Head and mask of a control frame from a client (RFC 6455 §5.2). */
const controlHeadBytes = 6;

/**
 * Limits the memory for large messages that have arrived in part, or that the member has not handled yet.
 *
 * A message that is larger than `smallMessageBytes` needs one of `maxLargeMessages` slots. Its connection is paused
 * until a slot is free. It has `messageTimeoutMs` to get the slot, and the same time again to arrive.
 */
export class LargeMessages {
  readonly #slots = new RequestSlots(bounds.maxLargeMessages);

  /**
   * Observes the messages of `socket`, which runs over `transport`, until it closes. The member pauses the socket
   * through the returned object while messages wait, and a large message keeps its slot for that time.
   */
  watch(socket: WebSocket, transport: Socket, reading: Reading): Reading {
    const client = clientIdentity(transport.remoteAddress);
    let receivedBytes = 0;
    let isBacklogged = false;
    /** Aborting it frees the slot. */
    let slot: AbortController | null = null;
    let timeout: NodeJS.Timeout | undefined;
    const restartTimeout = (): void => {
      clearTimeout(timeout);
      timeout = setTimeout(() => socket.terminate(), bounds.messageTimeoutMs);
    };
    const free = (): void => {
      clearTimeout(timeout);
      slot?.abort();
      slot = null;
    };
    const completed = (): void => {
      receivedBytes = 0;
      clearTimeout(timeout);
      if (!isBacklogged) free();
    };
    const subtract = (data: Buffer): void => {
      receivedBytes = Math.max(0, receivedBytes - data.length - controlHeadBytes);
    };
    // Runs before ws takes the data, which can complete the message.
    transport.prependListener('data', (data: Buffer) => {
      receivedBytes += data.length;
      if (receivedBytes <= bounds.smallMessageBytes || slot !== null) return;
      slot = new AbortController();
      const { signal } = slot;
      restartTimeout();
      reading.pause();
      void this.#slots.take(client, signal).then(() => {
        if (!signal.aborted && !isBacklogged) restartTimeout();
        reading.resume();
      });
    });
    socket.on('message', completed).on('close', free).on('ping', subtract).on('pong', subtract);
    return {
      pause: () => {
        isBacklogged = true;
        reading.pause();
      },
      resume: () => {
        isBacklogged = false;
        free();
        reading.resume();
      },
    };
  }
}
