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
import type { TaskQueue } from '../net/task-queue.ts';

export interface LoopbackOptions {
  readonly consistency: 'linearizable' | 'local';
  readonly identity: Identity;
  readonly author: string | null;
  /** Aborts when the client disconnects. */
  readonly signal: AbortSignal;
  readonly tasks: TaskQueue;
  /** Remote address of the HTTP client. */
  readonly address: string | undefined;
}

const requestId = 1;

/**
 * Sends one request to the local member over an in-memory client connection, so that the usual client limits apply.
 * Rejects with ProtocolError.
 */
export async function requestFromMember(
  member: Member,
  operation: ClientOperation,
  { address, author, consistency, identity, signal, tasks }: LoopbackOptions,
): Promise<Result> {
  const request = { id: requestId, deadlineMs: null, operation: encodeOperation(operation) };
  // Encode up front, so that an oversized field throws here and not inside a queued task.
  const frame = encodeClientFrame([
    isReadOnly(operation)
      ? { type: 'query', consistency, minRevision: 0, ...request }
      : { type: 'mutate', identity, reason: null, ...request },
  ]);
  if (signal.aborted) throw new ProtocolError('UNAVAILABLE', 'the client disconnected');
  return new Promise((resolve, reject) => {
    const onMessage = (message: MemberMessage): void => {
      if (message.type === 'welcome') connection.receive(frame);
      else if (message.type === 'result') end(() => resolve(decodeResult(message.result)));
      else if (message.type === 'error' || message.type === 'goodbye') end(() => reject(fromErrorBody(message.error)));
    };
    let ended = false;
    const end = (settle: () => void): void => {
      if (ended) return;
      ended = true;
      // Deferred, because this may run inside a call from the connection.
      setImmediate(() => connection.closed());
      settle();
    };
    const connection = member.connectClient({
      send: (response) => {
        // Decoding a large response takes milliseconds.
        tasks
          .run(clientIdentity(address), () => {
            if (!ended) decodeMemberFrame(response).forEach(onMessage);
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
    signal.addEventListener('abort', () =>
      end(() => reject(new ProtocolError('UNAVAILABLE', 'the client disconnected'))),
    );
    connection.receive(
      encodeClientFrame([
        {
          type: 'hello',
          minVersion: minProtocolVersion,
          maxVersion: protocolVersion,
          author,
          clusterId: null,
          credentials: null,
          sessions: [],
        },
      ]),
    );
  });
}
