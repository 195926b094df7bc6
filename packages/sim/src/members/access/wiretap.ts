import type { ClientConnection, Member } from '@conclave/member';
import { ClientFrameReader, type ClientMessage, encodeResult, type MemberMessage } from '@conclave/protocol';
import type { MemberObserver } from '../observer.ts';

/** A member's end of a client connection. */
export interface TappedConnection {
  readonly member: Member;
  readonly connection: ClientConnection;
  /** The credentials in the hello. */
  token: string | null;
}

/** Hooks for the messages between clients and members. `index` is the member's applied index at that moment. */
export interface WireObserver extends MemberObserver {
  onReceived?(from: TappedConnection, message: ClientMessage, index: number): void;
  onSent?(to: TappedConnection, message: MemberMessage, index: number): void;
  /** Called between simulated events, when no member is in the middle of a step. */
  afterEvent?(): void;
}

/**
 * Reports a connection's messages to `observers`. Returns the function to call with each frame from the client.
 *
 * Outgoing messages are captured as they enter the outbox. The member may apply more entries before it writes the frame
 * at the end of its turn, so the socket does not show the index that a message belongs to.
 */
export function tap(
  member: Member,
  connection: ClientConnection,
  observers: readonly WireObserver[],
): (frame: Uint8Array) => void {
  const tapped: TappedConnection = { member, connection, token: null };
  const { outbox } = connection;
  const add = outbox.add.bind(outbox);
  outbox.add = (message) => {
    const sent = message.type === 'result' ? { ...message, result: encodeResult(message.result) } : message;
    if (!outbox.isClosed) for (const observer of observers) observer.onSent?.(tapped, sent, member.applied);
    add(message);
  };
  return (frame) => {
    const reader = new ClientFrameReader(frame);
    for (let message = reader.next(); message !== null; message = reader.next()) {
      if (message.type === 'hello') tapped.token = message.credentials;
      for (const observer of observers) observer.onReceived?.(tapped, message, member.applied);
    }
  };
}
