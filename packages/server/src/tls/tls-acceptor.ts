import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, type TLSSocket, type TlsOptions } from 'node:tls';
import type { Account, Task } from '@conclave/member';
import { bounds } from '../bounds.ts';
import { flowOf, type PortAdmission, shareFlow } from '../net/flow.ts';
import { describeNetworkError } from '../net/network-error.ts';
import { rejectUpgrade } from '../net/web-socket.ts';
import { BoundedTlsSocket } from './bounded-tls-socket.ts';
import type { KeyedCertificate } from './certificates.ts';
import { HandshakeScreen, noCertificateCompression, recordEnd } from './handshake-screen.ts';
import { RecordStream } from './record-stream.ts';

/** The first byte of a TLS connection (RFC 8446 §5.1). */
export const handshakeRecord = 0x16;
const tlsRequired = 'this port requires TLS: use wss:// or https://';

interface AcceptorOptions {
  /** Also accepts connections that do not start with a TLS handshake. */
  readonly plaintext?: boolean;
}

/**
 * Runs the TLS handshakes of one port within a share of the event loop, which also has to send heartbeats.
 *
 * A handshake starts only after its first record has arrived, so an idle connection costs no TLS state. Starts take
 * turns with the records of running handshakes, so the more time those take, the fewer start.
 * A connection has `handshakeTimeoutMs` to finish, not counting the wait for its turn.
 */
export class TlsAcceptor {
  #options: TlsOptions;
  readonly #allowsPlaintext: boolean;
  readonly #records = new WeakMap<Socket, RecordStream>();
  #secureContext: SecureContext;

  constructor(options: TlsOptions, { plaintext = false }: AcceptorOptions = {}) {
    // Renegotiation would let a TLS 1.2 client run handshakes that count as ordinary input.
    const secureOptions = (options.secureOptions ?? 0) | constants.SSL_OP_NO_RENEGOTIATION;
    this.#options = {
      minVersion: 'TLSv1.2',
      ALPNProtocols: ['http/1.1'],
      ...options,
      secureOptions,
    };
    this.#allowsPlaintext = plaintext;
    this.#secureContext = createContext(this.#options);
  }

  /** Uses another certificate for new connections. Open connections are not affected. */
  setCertificate({ cert, key }: KeyedCertificate): void {
    this.#update({ cert, key });
  }

  /** Asks new clients for a certificate from one of these CAs, without requiring one. See `readClientCertificate`. */
  setClientCa(ca: string): void {
    // A resumed session would skip the verification of a certificate that may have expired since.
    const secureOptions = (this.#options.secureOptions ?? 0) | constants.SSL_OP_NO_TICKET;
    // As in etcd, an intermediate CA can be trusted without its root, and so without its siblings.
    this.#update({ ca, allowPartialTrustChain: true, requestCert: true, rejectUnauthorized: false, secureOptions });
  }

  #update(changes: TlsOptions): void {
    const options = { ...this.#options, ...changes };
    this.#secureContext = createContext(options);
    this.#options = options;
  }

  /**
   * Calls `onReady` with the socket that carries the connection's plain text, or closes the connection and calls
   * `onFailed`. A connection that sends nothing, such as a TCP health check, is closed without a call.
   */
  accept(
    socket: Socket,
    admission: PortAdmission,
    onReady: (transport: Socket) => void,
    onFailed: (reason: string) => void,
  ): void {
    const deadlineMs = performance.now() + bounds.handshakeTimeoutMs;
    let received = Buffer.alloc(0);
    let isSettled = false;
    const fail = (reason: string): void => {
      if (!isSettled && received.length > 0) onFailed(reason);
      isSettled = true;
      socket.destroy();
    };
    const onEnd = (): void => fail('the other end left during the TLS handshake: does it trust the certificate?');
    const onTimeout = (): void => fail(`no TLS handshake within ${bounds.handshakeTimeoutMs} ms`);
    let timeout = setTimeout(onTimeout, bounds.handshakeTimeoutMs);
    let turn: Account | null = null;
    let start: Task | null = null;
    const cleanUp = (): void => {
      socket.off('close', cleanUp).off('error', onEnd);
      clearTimeout(timeout);
      turn?.close();
      start?.cancel();
    };
    const finish = (transport: Socket): void => {
      isSettled = true;
      // The error listeners keep this variable alive for as long as the connection lasts.
      received = Buffer.alloc(0);
      cleanUp();
      onReady(transport);
      transport.resume();
    };
    const stopReading = (): Socket => socket.off('data', onData).off('end', onEnd).pause();
    const startHandshake = (remainingMs: number): false => {
      turn?.close();
      if (socket.destroyed) return false;
      stopReading();
      timeout = setTimeout(onTimeout, remainingMs);
      const transport = this.#wrap(socket, admission, received).on('end', onEnd);
      // Without a tls.Server, Node.js reports an invalid record only as `_tlsError`, and leaves the socket open.
      for (const event of ['error', '_tlsError']) {
        transport.on(event, (error) => {
          fail(describeNetworkError(error));
          transport.destroy();
        });
      }
      transport.once('secure', () => finish(transport.off('end', onEnd)));
      return false;
    };
    const onData = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      if (received[0] !== handshakeRecord) {
        stopReading().unshift(received);
        if (this.#allowsPlaintext) return finish(socket);
        isSettled = true;
        onFailed(tlsRequired);
        rejectUpgrade(socket, 400, tlsRequired);
      } else if (received.length > bounds.maxClientHelloBytes) fail('the TLS handshake is too large');
      else if (turn === null && recordEnd(received, 0) !== null) {
        if (helloBytes(received) > bounds.maxClientHelloBytes) return fail('the TLS handshake is too large');
        clearTimeout(timeout);
        const remainingMs = Math.max(1, deadlineMs - performance.now());
        start = admission.scheduler.task(flowOf(socket), admission.connectKind, () => startHandshake(remainingMs));
        turn = admission.handshakes.open(start.flow);
        void turn.acquire(1).then(() => start?.wake());
      }
    };
    // Reading continues during the wait, so that a client that gave up does not use a turn.
    socket.on('data', onData).on('end', onEnd).on('error', onEnd).on('close', cleanUp);
  }

  /** Stops pacing the input of a connection, once its other end has proved that it is a member. */
  trust(transport: Socket): void {
    this.#records.get(transport)?.trust();
  }

  #wrap(socket: Socket, admission: PortAdmission, received: Buffer): TLSSocket {
    const highWaterMark = socket.writableHighWaterMark;
    const options = { ...this.#options, isServer: true, secureContext: this.#secureContext, highWaterMark };
    const maxHandshakeBytes = Math.min(helloBytes(received), recordEnd(received, 0) ?? 0) + maxRestBytes(options);
    const records = new RecordStream(socket, admission, received, maxHandshakeBytes);
    const buffers = admission.pools.tlsBuffers.open(flowOf(socket));
    const transport = new BoundedTlsSocket(records, options, buffers).once('secure', () => records.secured());
    records.reader = transport;
    if (options.requestCert === true) records.screen = new HandshakeScreen(transport, 'CLIENT');
    this.#records.set(transport, records);
    shareFlow(socket, transport);
    return Object.defineProperties(transport, {
      remoteAddress: { value: socket.remoteAddress },
      remotePort: { value: socket.remotePort },
    });
  }
}

/** Node.js would apply `honorCipherOrder` with `|`, which drops the options above 32 bits. */
function createContext(options: TlsOptions): SecureContext {
  const ordinary = (options.secureOptions ?? 0) | constants.SSL_OP_CIPHER_SERVER_PREFERENCE;
  return createSecureContext({ ...options, secureOptions: ordinary + noCertificateCompression });
}

/**
 * Returns the size that the ClientHello announces, with its headers. OpenSSL may allocate that much at once. In
 * TLS 1.2, certificates can follow in the same record.
 */
function helloBytes(received: Buffer): number {
  // The header of the message follows that of the record, and ends with its length.
  const [lengthAt, lengthBytes] = [6, 3];
  const bodyAt = lengthAt + lengthBytes;
  const isSplit = (recordEnd(received, 0) ?? 0) < bodyAt;
  return isSplit ? Number.POSITIVE_INFINITY : bodyAt + received.readUIntBE(lengthAt, lengthBytes);
}

/**
 * Returns the input that a handshake may take after its ClientHello. OpenSSL verifies every signature in a client's
 * chain, even an untrusted one. A long chain takes 350 ms.
 */
function maxRestBytes({ ca, requestCert }: TlsOptions): number {
  if (requestCert !== true) return bounds.maxClientHelloBytes;
  return ca === undefined ? bounds.maxPeerHandshakeBytes : bounds.maxCertificateHandshakeBytes;
}
