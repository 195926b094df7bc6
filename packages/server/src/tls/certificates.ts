// Creates X.509 certificates. All keys are P-256, whose handshakes are the cheapest that every browser supports.
import { createPrivateKey, createPublicKey, generateKeyPairSync, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import type * as X509 from '@peculiar/x509';

/** A certificate and its private key as PEM text, named like the options of `node:tls`. */
export interface KeyedCertificate {
  readonly cert: string;
  readonly key: string;
}

const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const dayMs = 86_400_000;
/** Certificates are backdated, so that a machine whose clock is behind accepts them at once. */
const backdateMs = 3_600_000;
const selfSignedDays = 36_500;
/** RFC 5280, ub-common-name. */
const maxNameLength = 64;

/** Returns a new private key as PEM text. */
export function generateKey(): string {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: algorithm.namedCurve });
  return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
}

/** Creates a certificate that only carries a key, for a peer that pins this key. */
export async function createSelfSigned(name: string, key: string = generateKey()): Promise<KeyedCertificate> {
  return sign({ name, key, days: selfSignedDays, authority: null, extensions: [] });
}

/** Creates a certificate authority (CA) that can sign certificates for servers, but not for other CAs. */
export async function createAuthority(name: string, days: number): Promise<KeyedCertificate> {
  const { BasicConstraintsExtension, KeyUsageFlags, KeyUsagesExtension } = await loadLibrary();
  const extensions = [
    new BasicConstraintsExtension(true, 0, true),
    new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
  ];
  return sign({ name, key: generateKey(), days, authority: null, extensions });
}

/** Creates a server certificate for DNS names and IP addresses. It never outlives `authority`. */
export async function issueCertificate(
  authority: KeyedCertificate,
  hosts: readonly string[],
  days: number,
): Promise<KeyedCertificate> {
  const x509 = await loadLibrary();
  const extensions = [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
    new x509.SubjectAlternativeNameExtension(hosts.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }))),
  ];
  return sign({ name: hosts[0] ?? '', key: generateKey(), days, authority, extensions });
}

interface SigningRequest {
  readonly name: string;
  readonly key: string;
  readonly days: number;
  /** `null` for a self-signed certificate. */
  readonly authority: KeyedCertificate | null;
  readonly extensions: readonly X509.Extension[];
}

async function sign({ authority, days, extensions, key, name }: SigningRequest): Promise<KeyedCertificate> {
  const x509 = await loadLibrary();
  const issuer = authority === null ? null : new x509.X509Certificate(authority.cert);
  const subject = [{ CN: [name.slice(0, maxNameLength)] }];
  const publicKey = new x509.PublicKey(createPublicKey(key).export({ type: 'spki', format: 'pem' }).toString());
  const signingKey = createPrivateKey(authority?.key ?? key).export({ type: 'pkcs8', format: 'der' });
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.subjectName ?? subject,
    notBefore: new Date(Date.now() - backdateMs),
    notAfter: new Date(Math.min(Date.now() + days * dayMs, issuer?.notAfter.getTime() ?? Number.POSITIVE_INFINITY)),
    publicKey,
    signingKey: await webcrypto.subtle.importKey('pkcs8', signingKey, algorithm, false, ['sign']),
    signingAlgorithm: algorithm,
    // The key identifiers distinguish two CAs of the same name while a bundle holds both.
    extensions: [
      ...extensions,
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer?.publicKey ?? publicKey),
    ],
  });
  return { cert: `${certificate.toString('pem').trimEnd()}\n`, key };
}

/** Loads the library on first use, because it is large and most processes never create a certificate. */
async function loadLibrary(): Promise<typeof X509> {
  // The library requires this polyfill to be loaded first.
  await import('reflect-metadata');
  return import('@peculiar/x509');
}
