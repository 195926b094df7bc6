// Reads the CA bundles of clients and the certificate files of members.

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
