// TLS between members. Certificates only carry keys: `Member` checks the key, and nothing checks names or dates.
import { constants } from 'node:crypto';
import { type ConnectionOptions, createSecureContext, type TLSSocket, type TlsOptions } from 'node:tls';
import { type MemberId, type PeerConnection, PeerRefusedError } from '@conclave/member';
import type { KeyedCertificate } from '../tls/certificates.ts';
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
    secureContext: createSecureContext({ ...certificate, minVersion }),
    rejectUnauthorized: false,
    // The second name is never selected. It labels the connection for packet captures and fault-injecting proxies.
    ALPNProtocols: ['http/1.1', `conclave-member(${self})`],
  };
}

/** Describes an open connection. Throws `PeerRefusedError` if the other end has no key that a member could have. */
export function describeConnection(socket: TLSSocket): PeerConnection {
  const key = encodePublicKey(presentedCertificate(socket));
  if (key === null) throw new PeerRefusedError('the peer presented no certificate with a P-256 key');
  return { key, binding: socket.exportKeyingMaterial(bindingBytes, bindingLabel, Buffer.alloc(0)) };
}
