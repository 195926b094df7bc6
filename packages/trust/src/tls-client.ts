// How the SDK verifies a member, and how a member verifies an identity provider.
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import tls, { type PeerCertificate } from 'node:tls';
import { parsePemCertificates } from './pem.ts';

/**
 * Returns the options of `node:tls` that trust the CAs in a PEM file. Like curl and Go, they trust an intermediate CA
 * without its root. Throws if the file has no certificate or a damaged one.
 */
export function trustOptions(text: string): { readonly ca: string[]; readonly allowPartialTrustChain: true } {
  const all = parsePemCertificates(text, (pem) => {
    const { issuer, subject, validTo } = new X509Certificate(pem);
    return { pem, isStale: issuer !== subject && Date.parse(validTo) < Date.now() };
  });
  // OpenSSL would prefer an expired intermediate to the renewed copy that the server sends.
  const usable = all.filter(({ isStale }) => !isStale);
  return { ca: (usable.length > 0 ? usable : all).map(({ pem }) => pem), allowPartialTrustChain: true };
}

/** Replaces the check of Node.js, which matches no IPv6 address in 26.4 (nodejs/node#64144). */
export function checkServerIdentity(host: string, certificate: PeerCertificate): Error | undefined {
  if (isIP(host) === 6 && new X509Certificate(certificate.raw).checkIP(host) !== undefined) return undefined;
  return tls.checkServerIdentity(host, certificate);
}
