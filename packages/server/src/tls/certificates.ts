// Creates X.509 certificates. All new keys are P-256, whose handshakes are the cheapest that every browser supports.
// oxlint-disable-next-line import/no-unassigned-import -- @peculiar/x509 needs this polyfill to be loaded first
import 'reflect-metadata';
import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, webcrypto } from 'node:crypto';
import { isIP } from 'node:net';
import { parsePemCertificates } from '@conclave/files/certificates';
import { dayMs } from '@conclave/formats';
import * as x509 from '@peculiar/x509';

/** A certificate and its private key as PEM text, named like the options of `node:tls`. */
export interface KeyedCertificate {
  readonly cert: string;
  readonly key: string;
}

/** Web Crypto's signature algorithm for each curve or key type that a CA may have. */
const algorithms: Readonly<Record<string, { name: string; namedCurve?: string; hash?: string }>> = {
  prime256v1: { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' },
  secp384r1: { name: 'ECDSA', namedCurve: 'P-384', hash: 'SHA-384' },
  secp521r1: { name: 'ECDSA', namedCurve: 'P-521', hash: 'SHA-512' },
  rsa: { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' },
  ed25519: { name: 'Ed25519' },
};
/** Certificates are backdated, so that a machine whose clock is behind accepts them at once. */
const backdateMs = 3_600_000;
const selfSignedDays = 36_500;
/** RFC 5280, ub-common-name. */
const maxNameLength = 64;

/** Returns a new private key as PEM text. */
export function generateKey(): string {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return privateKey.export({ type: 'pkcs8', format: 'pem' });
}

/** Creates a certificate that only carries a key, for a peer that pins this key. */
export async function createSelfSigned(name: string, key: string = generateKey()): Promise<KeyedCertificate> {
  return sign({ name, key, days: selfSignedDays, authority: null, extensions: [] });
}

/** Creates a certificate authority (CA) that can sign certificates for servers, but not for other CAs. */
export async function createAuthority(name: string, days: number): Promise<KeyedCertificate> {
  const extensions = [
    new x509.BasicConstraintsExtension(true, 0, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign, true),
  ];
  return sign({ name, key: generateKey(), days, authority: null, extensions });
}

/**
 * Creates a server certificate for DNS names and IP addresses, followed by the certificates of `authority`, which must
 * start with the signing one. It outlives none of them.
 */
export async function issueCertificate(
  authority: KeyedCertificate,
  hosts: readonly string[],
  days: number,
): Promise<KeyedCertificate> {
  const extensions = [
    new x509.BasicConstraintsExtension(false, undefined, true),
    new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
    new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
    new x509.SubjectAlternativeNameExtension(hosts.map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }))),
  ];
  // OpenSSL would check a bare IP address in the common name against a CA's constraints on DNS names.
  const name = `Conclave ${hosts[0]}`;
  const { cert, key } = await sign({ name, key: generateKey(), days, authority, extensions });
  return { cert: cert + authority.cert, key };
}

interface SigningRequest {
  readonly name: string;
  readonly key: string;
  readonly days: number;
  /** `null` for a self-signed certificate. */
  readonly authority: KeyedCertificate | null;
  readonly extensions: readonly x509.Extension[];
}

async function sign({ authority, days, extensions, key, name }: SigningRequest): Promise<KeyedCertificate> {
  const issuers =
    authority === null ? [] : parsePemCertificates(authority.cert, (pem) => new x509.X509Certificate(pem));
  const [issuer] = issuers;
  const subject = [{ CN: [name.slice(0, maxNameLength)] }];
  const publicKey = new x509.PublicKey(createPublicKey(key).export({ type: 'spki', format: 'pem' }));
  const signingKey = createPrivateKey(authority?.key ?? key);
  const algorithm = algorithmOf(signingKey);
  const pkcs8 = signingKey.export({ type: 'pkcs8', format: 'der' });
  // Clients compare this with the CA's own identifier, which CAs compute in different ways.
  const issuerKeyId = issuer?.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
  const certificate = await x509.X509CertificateGenerator.create({
    subject,
    issuer: issuer?.subjectName ?? subject,
    notBefore: new Date(Date.now() - backdateMs),
    notAfter: new Date(Math.min(Date.now() + days * dayMs, ...issuers.map(({ notAfter }) => notAfter.getTime()))),
    publicKey,
    signingKey: await webcrypto.subtle.importKey('pkcs8', pkcs8, algorithm, false, ['sign']),
    signingAlgorithm: algorithm,
    // The key identifiers distinguish two CAs of the same name while a bundle holds both.
    extensions: [
      ...extensions,
      await x509.SubjectKeyIdentifierExtension.create(publicKey),
      ...(issuerKeyId === undefined ? [] : [new x509.AuthorityKeyIdentifierExtension(issuerKeyId)]),
    ],
  });
  return { cert: `${certificate.toString('pem').trimEnd()}\n`, key };
}

function algorithmOf({ asymmetricKeyDetails, asymmetricKeyType }: KeyObject): (typeof algorithms)[string] {
  const type = asymmetricKeyDetails?.namedCurve ?? asymmetricKeyType ?? '';
  const algorithm = algorithms[type];
  if (algorithm === undefined) throw new Error(`its key must be RSA, P-256, P-384, P-521 or Ed25519, got ${type}`);
  return algorithm;
}
