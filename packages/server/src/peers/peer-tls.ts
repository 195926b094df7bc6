// TLS between members. Certificates only carry keys: `Member` checks the key, and nothing checks names or dates.
import { constants } from 'node:crypto';
import { connect, isIP, type LookupFunction, type Socket } from 'node:net';
import { type ConnectionOptions, createSecureContext, type TLSSocket, type TlsOptions } from 'node:tls';
import { type MemberId, type PeerConnection, PeerRefusedError } from '@conclave/member';
import { bounds } from '../bounds.ts';
import type { KeyedCertificate } from '../tls/certificates.ts';
import { connectScreened, screenedOptions } from '../tls/connect-screened.ts';
import { presentedCertificate } from '../tls/presented-certificate.ts';
import { encodePublicKey } from './member-key.ts';

const minVersion = 'TLSv1.3';
/** The channel binding of RFC 9266. */
const bindingLabel = 'EXPORTER-Channel-Binding';
const bindingBytes = 32;

export function listenerOptions(certificate: KeyedCertificate): TlsOptions {
  return {
    ...certificate,
    minVersion,
    requestCert: true,
    rejectUnauthorized: false,
    // A resumed session would skip the proof that the peer holds its private key.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

export type DialerOptions = Pick<ConnectionOptions, 'secureContext' | 'rejectUnauthorized' | 'ALPNProtocols'>;

export function dialerOptions(certificate: KeyedCertificate, self: MemberId): DialerOptions {
  return {
    secureContext: createSecureContext({ ...certificate, minVersion, secureOptions: screenedOptions }),
    rejectUnauthorized: false,
    // The second name is never selected. It labels the connection for packet captures and fault-injecting proxies.
    ALPNProtocols: ['http/1.1', `conclave-member(${self})`],
  };
}

/** Room for the handshakes of TLS and WebSocket, and for a hello. */
const maxStrangerBytes = 2 * bounds.maxPeerHelloBytes;

/** Opens a TCP connection to the address of a peer. Its errors also reach the socket that `secure` returns. */
export function dial(host: string, port: number, lookup: LookupFunction): Socket {
  return connect({ host, port, lookup, noDelay: true }).on('error', () => {});
}

/** Starts TLS. Anyone may have answered, so input is screened and limited until the other end `isAdmitted`. */
export function secure(socket: Socket, host: string, options: DialerOptions, isAdmitted: () => boolean): TLSSocket {
  let receivedBytes = 0;
  const limit = (bytes: number): void => {
    if (!isAdmitted() && (receivedBytes += bytes) > maxStrangerBytes)
      throw new Error(`received more than ${maxStrangerBytes} bytes before the hello was accepted`);
  };
  const transport = connectScreened(socket, { ...options, host, ...(isIP(host) === 0 && { servername: host }) }, limit);
  transport.once('close', () => socket.destroy());
  return Object.defineProperty(transport, 'remoteAddress', { get: () => socket.remoteAddress });
}

/** Describes an open connection. Throws `PeerRefusedError` if the other end has no key that a member could have. */
export function describeConnection(socket: TLSSocket): PeerConnection {
  const key = encodePublicKey(presentedCertificate(socket));
  if (key === null) throw new PeerRefusedError('the peer presented no certificate with a P-256 key');
  return { key, binding: socket.exportKeyingMaterial(bindingBytes, bindingLabel, Buffer.alloc(0)) };
}
