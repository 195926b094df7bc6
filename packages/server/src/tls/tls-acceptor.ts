import { constants } from 'node:crypto';
import type { Socket } from 'node:net';
import { createServer, type Server, type TLSSocket, type TlsOptions } from 'node:tls';
import { clientIdentity } from '@conclave/member';
import { bounds } from '../bounds.ts';
import { rejectUpgrade } from '../net/web-socket.ts';
import type { KeyedCertificate } from './certificates.ts';
import { HandshakeGate } from './handshake-gate.ts';

/** A TLS record starts with its type, two version bytes and two length bytes (RFC 8446 §5.1). */
const recordHeaderBytes = 5;
const handshakeRecord = 0x16;

/**
 * Runs the TLS handshakes of one port.
 *
 * A connection takes a turn at the gate only after its first record has arrived, so an idle one costs no TLS state.
 * It has `handshakeTimeoutMs` to finish, not counting the wait for its turn.
 */
export class TlsAcceptor {
  readonly #options: TlsOptions;
  readonly #allowsPlaintext: boolean;
  /** It does not listen: `accept` gives it connections. */
  readonly #server: Server;
  readonly #gate = new HandshakeGate();
  /** Callbacks of running handshakes by address, because Node.js does not reveal which socket a TLSSocket wraps. */
  readonly #running = new Map<string, (transport: TLSSocket) => void>();

  /** With `plaintext`, connections that do not start with a TLS handshake are accepted too. */
  constructor(options: TlsOptions, { plaintext = false }: { readonly plaintext?: boolean } = {}) {
    // Renegotiation would let a TLS 1.2 client run handshakes that bypass the gate.
    const secureOptions = (options.secureOptions ?? 0) | constants.SSL_OP_NO_RENEGOTIATION;
    this.#options = { minVersion: 'TLSv1.2', ALPNProtocols: ['http/1.1'], ...options, secureOptions };
    this.#allowsPlaintext = plaintext;
    this.#server = createServer(this.#options, (transport) => {
      // Node.js leaves the socket open after an invalid record.
      transport.on('error', () => transport.destroy());
      const finish = this.#running.get(addressesOf(transport));
      if (finish === undefined) transport.destroy();
      else finish(transport);
    });
  }

  /** Uses another certificate for new connections. Open connections are not affected. */
  setCertificate({ cert, key }: KeyedCertificate): void {
    this.#server.setSecureContext({ ...this.#options, cert, key });
  }

  /** Calls `onReady` with the socket that carries the connection's plain text, or closes the connection. */
  accept(socket: Socket, onReady: (transport: Socket) => void): void {
    const deadlineMs = performance.now() + bounds.handshakeTimeoutMs;
    const addresses = addressesOf(socket);
    const close = (): void => void socket.destroy();
    let timeout = setTimeout(close, bounds.handshakeTimeoutMs);
    let received = Buffer.alloc(0);
    let leaveGate: (() => void) | null = null;
    const cleanUp = (): void => {
      socket.off('close', cleanUp);
      clearTimeout(timeout);
      if (this.#running.get(addresses) === finish) this.#running.delete(addresses);
      leaveGate?.();
    };
    const finish = (transport: Socket): void => {
      cleanUp();
      transport.allowHalfOpen = true;
      onReady(transport);
      transport.resume();
    };
    const stopReading = (): void => socket.off('data', onData).off('end', close).pause().unshift(received);
    const startHandshake = (remainingMs: number): void => {
      if (socket.destroyed) return;
      stopReading();
      timeout = setTimeout(close, remainingMs);
      socket.allowHalfOpen = false;
      this.#running.set(addresses, finish);
      this.#server.emit('connection', socket);
    };
    const onData = (chunk: Buffer): void => {
      received = Buffer.concat([received, chunk]);
      if (received[0] !== handshakeRecord) {
        stopReading();
        if (this.#allowsPlaintext) finish(socket);
        else rejectUpgrade(socket, 400, 'this port requires TLS: use wss:// or https://');
      } else if (received.length > bounds.maxClientHelloBytes) close();
      else if (leaveGate === null && hasWholeRecord(received)) {
        clearTimeout(timeout);
        const remainingMs = Math.max(1, deadlineMs - performance.now());
        leaveGate = this.#gate.enter(clientIdentity(socket.remoteAddress), () => startHandshake(remainingMs));
      }
    };
    // Reading continues at the gate, so that a client that gave up does not use a turn.
    socket.on('data', onData).on('end', close).on('close', cleanUp);
  }
}

function hasWholeRecord(bytes: Buffer): boolean {
  return bytes.length >= recordHeaderBytes && bytes.length >= recordHeaderBytes + bytes.readUInt16BE(3);
}

function addressesOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}
