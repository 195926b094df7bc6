// Reads PEM files, and decides by them how the SDK verifies a member, and a member an identity provider.
import { X509Certificate } from 'node:crypto';
import { isIP } from 'node:net';
import tls, { type PeerCertificate } from 'node:tls';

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

/** OpenSSL's `TRUSTED CERTIFICATE` is a certificate with trust settings. A block without its end matches too. */
const certificateBlock = /-----BEGIN ((?:TRUSTED )?CERTIFICATE)-----([^-]*)/g;

/**
 * Calls `parse` with each certificate of a PEM file, in canonical form. Throws if there is none, or if one is damaged.
 *
 * OpenSSL's own reader silently skips a block that is indented or follows a byte order mark, and Node.js stops reading
 * a CA bundle at the first damaged one.
 */
export function parsePemCertificates<T>(text: string, parse: (pem: string) => T): T[] {
  const blocks = [...text.matchAll(certificateBlock)];
  if (blocks.length === 0) {
    throw new Error('it has no PEM certificate. Convert a DER, PKCS #7 or PKCS #12 file with openssl');
  }
  return blocks.map(([, label, body = ''], index) => {
    const lines = body.replaceAll(/\s/g, '').replaceAll(/.{1,64}/g, '$&\n');
    try {
      return parse(`-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`);
    } catch (cause) {
      throw new Error(`certificate ${index + 1} is incomplete or damaged`, { cause });
    }
  });
}
