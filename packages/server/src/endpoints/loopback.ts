import { clientIdentity, type Member } from '@conclave/member';
import {
  type ClientOperation,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeOperation,
  fromErrorBody,
  type Identity,
  isReadOnly,
  type MemberMessage,
  minProtocolVersion,
  ProtocolError,
  protocolVersion,
  type Result,
} from '@conclave/protocol';
import type { TaskQueue } from '../port/task-queue.ts';

export interface LoopbackOptions {
  readonly consistency: 'linearizable' | 'local';
  readonly identity: Identity;
  readonly author: string | null;
  /** Aborts when the client has left. */
  readonly signal: AbortSignal;
  readonly tasks: TaskQueue;
  /** Remote address of the HTTP client. */
  readonly address: string | undefined;
}

const requestId = 1;

/**
 * One request to the member in this process, over a connection of its own that has no socket: what holds for clients, limits and refusals, holds
 * here. Rejects with ProtocolError.
 */
export async function askMember(
  member: Member,
  operation: ClientOperation,
  { address, author, consistency, identity, signal, tasks }: LoopbackOptions,
): Promise<Result> {
  const request = { id: requestId, deadlineMs: null, operation: encodeOperation(operation) };
  // Encoded first, because it throws if a field exceeds its limit, and nothing catches what a task throws.
  const frame = encodeClientFrame([
    isReadOnly(operation)
      ? { type: 'query', consistency, minRevision: 0, ...request }
      : { type: 'mutate', identity, reason: null, ...request },
  ]);
  if (signal.aborted) throw new ProtocolError('UNAVAILABLE', 'the client has left');
  return new Promise((resolve, reject) => {
    const answered = (message: MemberMessage): void => {
      if (message.type === 'welcome') connection.receive(frame);
      else if (message.type === 'result') end(() => resolve(decodeResult(message.result)));
      else if (message.type === 'error' || message.type === 'goodbye') end(() => reject(fromErrorBody(message.error)));
    };
    let ended = false;
    const end = (settle: () => void): void => {
      if (ended) return;
      ended = true;
      // Not from within its own call.
      setImmediate(() => connection.closed());
      settle();
    };
    const connection = member.connectClient({
      send: (answer) => {
        // Decoding a large answer takes milliseconds.
        tasks
          .run(clientIdentity(address), () => {
            if (!ended) decodeMemberFrame(answer).forEach(answered);
          })
          .catch((error: unknown) => end(() => reject(error)));
      },
      bufferedBytes: 0,
      address,
      // All requests of one HTTP client count as one connection.
      port: 0,
      pause: () => {},
      resume: () => {},
      close: () => end(() => reject(new ProtocolError('UNAVAILABLE', 'the member closed the connection', 'unknown'))),
    });
    signal.addEventListener('abort', () => end(() => reject(new ProtocolError('UNAVAILABLE', 'the client has left'))));
    connection.receive(
      encodeClientFrame([
        {
          type: 'hello',
          minVersion: minProtocolVersion,
          maxVersion: protocolVersion,
          author,
          clusterId: null,
          sessions: [],
        },
      ]),
    );
  });
}
