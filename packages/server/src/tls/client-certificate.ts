// Client certificates, which identify clients of the etcd API. See docs/etcd.md.
import { X509Certificate } from 'node:crypto';
import type { Socket } from 'node:net';
import { TLSSocket } from 'node:tls';
import { parsePemCertificates } from '@conclave/files/certificates';
import { type ClientCertificate, type Logger, quote } from '@conclave/member';
import { readPem } from './certificate-chain.ts';
import { presentedCertificate } from './presented-certificate.ts';

interface Presented {
  readonly hasCertificate: boolean;
  /** `undefined` unless the certificate is valid. */
  readonly certificate: ClientCertificate | undefined;
}

/** Node.js sets `authorized` only on the sockets of a `tls.Server`, which uses this internal method. */
interface Verifiable {
  readonly ssl: { verifyError(): Error | null };
}

/**
 * Returns the PEM text of the CAs in a file. Rejects with OptionError if there is none, because Node.js would then
 * trust the public CAs.
 */
export async function readClientCa(file: string): Promise<string> {
  const parse = (text: string): string => parsePemCertificates(text, (pem) => new X509Certificate(pem)).join('');
  return readPem(file, 'the CAs for client certificates', parse);
}

/** Each JSON request asks again, and parsing a certificate takes time and memory outside V8. */
const known = new WeakMap<Socket, Presented>();

/** Returns what the client of an open connection has presented. Logs why a certificate identifies nobody. */
export function readClientCertificate(transport: Socket, log: Pick<Logger, 'warn'>): Presented {
  return known.getOrInsertComputed(transport, () => identify(transport, log));
}

function identify(transport: Socket, log: Pick<Logger, 'warn'>): Presented {
  const presented = transport instanceof TLSSocket ? presentedCertificate(transport) : null;
  // `verifyError` cannot tell this: it reports success for a resumed TLS 1.3 session without a certificate.
  if (presented === null) return { hasCertificate: false, certificate: undefined };
  const error = (transport as unknown as Verifiable).ssl.verifyError();
  const commonName: unknown = error === null ? presented.toLegacyObject().subject?.CN : undefined;
  if (typeof commonName === 'string')
    return { hasCertificate: true, certificate: { commonName, expiresAtMs: Date.parse(presented.validTo) } };
  const reason = error?.message ?? 'it must have exactly one common name';
  const fields = { address: transport.remoteAddress, reason, subject: quote(presented.subject) };
  log.warn(fields, 'ignored a client certificate');
  return { hasCertificate: true, certificate: undefined };
}
