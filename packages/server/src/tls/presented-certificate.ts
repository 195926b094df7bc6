// Node.js has two methods that return the other end's certificate, and neither is safe before it has been verified.
// `getPeerCertificate` aborts Node.js 24 if a name in it is not text. `getPeerX509Certificate` leaks the rest of the
// chain in Node.js 20 and 24.
import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';

/** The tag of the field `peer` in OpenSSL's encoding of a session, which is a DER sequence. */
const peerTag = 0xa3;
/** A first length byte above this value gives the number of length bytes that follow (X.690 §8.1.3). */
const longForm = 0x80;

/** The public `getSession` of a client adds a header of its own in Node.js 26. */
interface WithHandle {
  readonly ssl: { getSession(): Buffer | undefined } | null;
}

/** Returns the certificate of the other end, or `null` if it has none. It may be hostile, so avoid `toLegacyObject`. */
export function presentedCertificate(socket: TLSSocket): X509Certificate | null {
  const session = (socket as unknown as WithHandle).ssl?.getSession();
  if (!session) return null;
  for (let at = contentsAt(session, 0).start; at < session.length;) {
    const { end, start } = contentsAt(session, at);
    if (session[at] === peerTag) return new X509Certificate(session.subarray(start, end));
    at = end;
  }
  return null;
}

function contentsAt(der: Buffer, at: number): { readonly start: number; readonly end: number } {
  const first = der.readUInt8(at + 1);
  const lengthBytes = Math.max(0, first - longForm);
  const start = at + 2 + lengthBytes;
  return { start, end: start + (lengthBytes === 0 ? first : der.readUIntBE(at + 2, lengthBytes)) };
}
