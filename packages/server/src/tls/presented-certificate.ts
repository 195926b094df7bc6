import { X509Certificate } from 'node:crypto';
import type { PeerCertificate, TLSSocket } from 'node:tls';

/** Returns the certificate of the other end, which may be unverified, or `null` if it has none. */
export function presentedCertificate(socket: TLSSocket): X509Certificate | null {
  // In Node.js 26, `getPeerX509Certificate` leaks the rest of the chain.
  const certificate = socket.getPeerCertificate() as Partial<PeerCertificate> | null;
  return certificate?.raw === undefined ? null : new X509Certificate(certificate.raw);
}
