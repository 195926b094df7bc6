import { ClientFrameReader } from '../src/frame.ts';
import type { ClientMessage } from '../src/messages/message.ts';

/** Collects all messages of a frame from the reader that members use. */
export function decodeClientFrame(frame: Uint8Array): readonly ClientMessage[] {
  const reader = new ClientFrameReader(frame);
  const messages: ClientMessage[] = [];
  for (let message = reader.next(); message !== null; message = reader.next()) messages.push(message);
  return messages;
}
