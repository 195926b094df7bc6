import type { IncomingMessage } from 'node:http';
import { setTimeout } from 'node:timers';
import { isConfidential } from '@conclave/formats';
import { type SessionMetadata, subprotocol, wireLimits } from '@conclave/protocol';
import { labelSession } from '#process';
import { loadWs } from '#ws';
import type { OpenSocket, Socket, SocketEvents, Trust } from './environment.ts';
import { explainTlsError, openTransport, unixScheme } from './transport.node.ts';

/** Uses `ws`, because the global WebSocket takes neither a certificate authority nor a Unix socket. */
export const openSocket: OpenSocket = (url, events, trust = {}, metadata = {}) => {
  try {
    return open(url, events, trust, metadata);
  } catch (error) {
    const reason = error instanceof Error ? error.message : `${url} is not a valid URL`;
    queueMicrotask(() => events.closed(reason, true));
    return { send: () => {}, close: () => {} };
  }
};

function open(url: string, events: SocketEvents, trust: Trust, metadata: SessionMetadata): Socket {
  const { WebSocket } = loadWs();
  let isProgressing = true;
  const socket = new WebSocket(url.startsWith(unixScheme) ? 'ws://localhost' : url, subprotocol, {
    createConnection: () => {
      const transport = openTransport(url, trust);
      // A slow lookup counts as progress. A TCP handshake without an answer does not.
      isProgressing = !/^wss?:\/\/(?:[\d.]+|\[.*\])(?:[:/]|$)/i.test(url);
      return transport.on('lookup', () => (isProgressing = false)).on('connect', () => (isProgressing = true));
    },
    // A client that only reads has no session to carry its labels.
    headers: { 'conclave-labels': new URLSearchParams(labelSession?.(metadata)).toString() },
    perMessageDeflate: false,
    maxPayload: wireLimits.maxMemberFrameBytes,
    // Masks protect proxies that intercept plain text on the network (RFC 6455 §10.3). Where there can be none, a zero
    // mask saves both sides a pass over every byte.
    ...(isConfidential(url) && { generateMask: (mask: Buffer) => mask.fill(0) }),
  });
  socket.binaryType = 'nodebuffer';
  let closed = false;
  const end = (reason: string, isPermanent = false): void => {
    if (closed) return;
    closed = true;
    events.closed(reason, isPermanent);
  };
  socket.on('open', () => {
    if (!closed) events.opened();
  });
  socket.on('message', (data, isBinary) => {
    if (closed) return;
    if (!isBinary) return end('received a text frame');
    events.received(data as Buffer);
  });
  socket.on('unexpected-response', (_, response) => {
    void readReason(response).then((reason) => {
      end(reason, permanentStatuses.has(response.statusCode ?? 0));
      socket.terminate();
    });
  });
  socket.on('error', (error) => {
    // If a host name has several addresses, Node.js reports an AggregateError without a message.
    const { message }: Error = (error as Partial<AggregateError>).errors?.[0] ?? error;
    const explanation = explainTlsError(error);
    end(explanation ?? message, explanation !== null);
    socket.terminate();
  });
  socket.on('close', (code) => end(`closed with code ${code}`));
  return {
    get isProgressing() {
      return isProgressing;
    },
    send: (frame) => {
      if (!closed) socket.send(frame);
    },
    close: () => {
      closed = true;
      if (socket.readyState !== WebSocket.OPEN) return socket.terminate();
      socket.close();
      // A member that never completes the closing handshake must not keep this process alive.
      setTimeout(() => socket.terminate(), terminateAfterMs).unref();
    },
  };
}

const terminateAfterMs = 500;

/** HTTP statuses from a member or proxy that a retry will not change. */
const permanentStatuses: ReadonlySet<number> = new Set([400, 401, 403]);
const maxReasonCharacters = 300;
const reasonTimeoutMs = 500;

/** Returns the status, and the first line of the body if that is text. Members write the reason there. */
async function readReason(response: IncomingMessage): Promise<string> {
  const status = `HTTP ${response.statusCode} ${response.statusMessage ?? ''}`.trim();
  if (response.headers['content-type']?.startsWith('text/plain') !== true) return status;
  const line = await new Promise<string>((resolve) => {
    let text = '';
    const finish = (): void => resolve(text.split('\n', 1)[0]?.slice(0, maxReasonCharacters) ?? '');
    response.setEncoding('utf8');
    response.on('data', (part: string) => {
      text += part;
      if (text.includes('\n') || text.length >= maxReasonCharacters) finish();
    });
    for (const event of ['end', 'error', 'close']) response.once(event, finish);
    setTimeout(finish, reasonTimeoutMs).unref();
  });
  return line === '' ? status : `${status}: ${line}`;
}
