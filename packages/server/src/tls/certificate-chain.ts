import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { isIP } from 'node:net';
import { duplexPair } from 'node:stream';
import { connect, createSecureContext, createServer } from 'node:tls';
import { parsePemCertificates } from '@conclave/files/certificates';
import { pemFile, readRegularFile } from '@conclave/files/input';
import { bounds } from '../bounds.ts';
import { OptionError } from '../config/options.ts';
import type { KeyedCertificate } from './certificates.ts';

/**
 * A private key, its certificate, and the certificates of the CAs above it.
 *
 * Problems are phrased to follow the words "the certificate".
 */
export class CertificateChain {
  /** The certificate of the key. */
  readonly leaf: X509Certificate;
  /** PEM text. */
  readonly key: string;
  /** The leaf, its issuer, and so on, as far as the file has them. */
  readonly path: readonly X509Certificate[];
  /** The other certificates of the file. Some clients may need them, such as a cross-signed root. */
  readonly #others: readonly X509Certificate[];

  /** Accepts the certificates in any order. Rejects with OptionError unless one of them belongs to the key. */
  static async read(certFile: string, keyFile: string): Promise<CertificateChain> {
    const certificates = await readPem(certFile, 'a certificate', parseCertificates);
    const key = await readPem(keyFile, 'a private key', parseKey);
    const leaf = pickBest(certificates.filter((certificate) => certificate.checkPrivateKey(key)));
    if (leaf === undefined) throw new OptionError(`${keyFile} is not the key of ${certFile}`);
    return new CertificateChain(leaf, key, certificates);
  }

  /** Parses a key and a chain that starts with its certificate. */
  static parse({ cert, key }: KeyedCertificate): CertificateChain {
    return new CertificateChain(new X509Certificate(cert), parseKey(key), parseCertificates(cert));
  }

  private constructor(leaf: X509Certificate, key: KeyObject, certificates: readonly X509Certificate[]) {
    const unused = new Map(certificates.map((each) => [each.fingerprint256, each]));
    const path: X509Certificate[] = [];
    let next: X509Certificate | undefined = leaf;
    while (next !== undefined) {
      path.push(next);
      unused.delete(next.fingerprint256);
      next = findIssuer(next, [...unused.values()]);
    }
    this.leaf = leaf;
    this.key = key.export({ type: 'pkcs8', format: 'pem' });
    this.path = path;
    this.#others = [...unused.values()];
  }

  /** The key, and the certificates to send. Roots are left out, because a client trusts only its own copy. */
  get served(): KeyedCertificate {
    const authorities = [...this.path.slice(1), ...this.#others.filter(isCurrent)].filter((each) => !isRoot(each));
    return { cert: [this.leaf, ...authorities].join(''), key: this.key };
  }

  /** The distinguished name of the CA at which the path ends. Clients must trust this CA or one below it. */
  get anchor(): string {
    return this.#top.issuer;
  }

  /** Wall-clock time at which the first certificate of the path expires. */
  get expiresAtMs(): number {
    return Math.min(...this.path.map(expiryMs));
  }

  get #top(): X509Certificate {
    return this.path.at(-1) ?? this.leaf;
  }

  /** Returns why a client that trusts the end of the path would reject the chain, or `null`. */
  async findProblem(host?: string): Promise<string | null> {
    const dateProblem = this.#findDateProblem();
    // A client that trusts a public root ignores an expired cross-signature above it.
    if (dateProblem !== null && !(await this.#isPubliclyTrusted())) return dateProblem;
    if (host !== undefined && !covers(this.leaf, host)) {
      const { subject, subjectAltName = subject } = this.leaf;
      return `does not cover ${host}, the host of the client URL. It covers ${subjectAltName}`;
    }
    return dateProblem === null ? tryHandshake(this.served, this.#top.toString()) : null;
  }

  #findDateProblem(): string | null {
    const invalid = this.path.find((each) => !isCurrent(each));
    if (invalid === undefined) return null;
    const { validFrom, validTo } = invalid;
    const isExpired = Date.now() > expiryMs(invalid);
    return this.#about(invalid, isExpired ? `expired on ${validTo}` : `is not valid before ${validFrom}`);
  }

  /**
   * Returns a problem if the path seems to stop short of the CA that clients trust, or `null`. The member does not know
   * that CA, so it goes by the anchor of an earlier chain, if there was one.
   */
  async findMissingIssuer(knownAnchor: string | null): Promise<string | null> {
    if (isRoot(this.#top)) return null;
    const isSuspect =
      knownAnchor === null
        ? this.#others.some((other) => this.path.length === 1 || isRoot(other))
        : this.path.every(({ issuer }) => issuer !== knownAnchor);
    if (!isSuspect || (await this.#isPubliclyTrusted())) return null;
    const remedy = 'Append the missing intermediate. If the CA has changed, append its root or restart the member';
    return `depends on the CA ${shortName(this.anchor)}, which is not in the file. ${remedy}`;
  }

  /**
   * Returns a warning if the path, or a CA above it in `caFile`, expires soon or has expired. That file need not exist,
   * and its certificates count only if they have signed the path.
   */
  async findExpiryWarning(caFile: string): Promise<string | null> {
    const parse = (text: string): X509Certificate[] => parsePemCertificates(text, (pem) => new X509Certificate(pem));
    const authorities = await readPem(caFile, 'a certificate', parse).catch(() => []);
    const whole = new CertificateChain(this.leaf, parseKey(this.key), [...this.path, ...authorities]);
    const dateProblem = whole.#findDateProblem();
    return dateProblem === null || (await this.#isPubliclyTrusted()) ? whole.#findNextExpiry() : dateProblem;
  }

  /**
   * Automatic renewal usually starts with a third of the lifetime left, so the warning waits for the last quarter. A
   * CA with a shorter lifetime than the leaf gets the leaf's notice, because it expires before the next renewal.
   */
  #findNextExpiry(): string | null {
    const [first] = this.path
      .filter((each) => {
        const warningMs = Math.max(lifetimeMs(each), lifetimeMs(this.leaf)) / 4;
        return isCurrent(each) && expiryMs(each) - Date.now() < Math.min(bounds.certificateWarningMs, warningMs);
      })
      .toSorted((a, b) => expiryMs(a) - expiryMs(b));
    return first === undefined ? null : this.#about(first, `expires on ${first.validTo}`);
  }

  async #isPubliclyTrusted(): Promise<boolean> {
    return (await tryHandshake(this.served)) === null;
  }

  #about(certificate: X509Certificate, fact: string): string {
    return certificate === this.leaf ? fact : `depends on the CA ${shortName(certificate.subject)}, which ${fact}`;
  }
}

/** Only puts the certificates in order. OpenSSL decides in a handshake whether the issuer was allowed to sign. */
function findIssuer(certificate: X509Certificate, candidates: X509Certificate[]): X509Certificate | undefined {
  if (isRoot(certificate)) return undefined;
  return pickBest(candidates.filter(({ publicKey }) => certificate.verify(publicKey)));
}

/** Chooses among certificates for the same key: a valid one, then a root, then the one that lasts longest. */
function pickBest(candidates: readonly X509Certificate[]): X509Certificate | undefined {
  return candidates.toSorted(
    (a, b) =>
      Number(isCurrent(b)) - Number(isCurrent(a)) || Number(isRoot(b)) - Number(isRoot(a)) || expiryMs(b) - expiryMs(a),
  )[0];
}

function covers(leaf: X509Certificate, host: string): boolean {
  return (isIP(host) === 0 ? leaf.checkHost(host.replace(/\.$/, '')) : leaf.checkIP(host)) !== undefined;
}

function isRoot(certificate: X509Certificate): boolean {
  return certificate.subject === certificate.issuer && certificate.verify(certificate.publicKey);
}

function isCurrent(certificate: X509Certificate): boolean {
  return Date.parse(certificate.validFrom) <= Date.now() && Date.now() <= expiryMs(certificate);
}

function expiryMs({ validTo }: X509Certificate): number {
  return Date.parse(validTo);
}

function lifetimeMs({ validFrom, validTo }: X509Certificate): number {
  return Date.parse(validTo) - Date.parse(validFrom);
}

/** Prefers the common name, because the detail of an alarm is short. Node.js gives no string for an empty name. */
function shortName(distinguishedName = ''): string {
  return `"${/^CN=(.*)/m.exec(distinguishedName)?.[1] ?? distinguishedName.replaceAll('\n', ', ')}"`;
}

function parseCertificates(text: string): X509Certificate[] {
  const count = parsePemCertificates(text, String).length;
  if (count > bounds.maxChainCertificates) {
    throw new Error(`it has ${count} certificates, and a chain may have at most ${bounds.maxChainCertificates}`);
  }
  return parsePemCertificates(text, (pem) => new X509Certificate(pem));
}

function parseKey(text: string): KeyObject {
  const start = text.search(/-----BEGIN [A-Z ]*PRIVATE KEY-----/);
  if (start === -1) throw new Error('it has no PEM key. Convert a DER or PKCS #12 file with openssl');
  if (/BEGIN ENCRYPTED|Proc-Type: 4,ENCRYPTED/.test(text)) {
    throw new Error('it is encrypted. Remove the passphrase with openssl pkey');
  }
  try {
    return createPrivateKey(text.slice(start));
  } catch (cause) {
    throw new Error('it is incomplete or damaged', { cause });
  }
}

/** Rejects with OptionError, which names the file and the expected `content`. */
export async function readPem<T>(path: string, content: string, parse: (text: string) => T): Promise<T> {
  try {
    return parse(await readRegularFile(path, pemFile));
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new OptionError(`cannot read ${content} from ${path}: ${code ?? message}`, { cause: error });
  }
}

/** The default of Node.js 26 and of most Linux distributions. It rejects RSA keys below 2048 bits, and SHA-1. */
const ciphers = 'DEFAULT:@SECLEVEL=2';

/**
 * Returns why a client rejects the certificate, or `null`. The client trusts `ca`, which need not be a root, or else
 * the CAs of Node.js. It accepts any host name. OpenSSL judges the chain, in a handshake in memory.
 */
export async function tryHandshake(served: KeyedCertificate, ca?: string): Promise<string | null> {
  const [near, far] = duplexPair();
  try {
    const server = createServer({ ...served, ciphers });
    const secureContext = createSecureContext({ ca, ciphers, allowPartialTrustChain: ca !== undefined });
    // The explicit `rejectUnauthorized` overrides $NODE_TLS_REJECT_UNAUTHORIZED.
    const options = { secureContext, rejectUnauthorized: true, checkServerIdentity: () => undefined };
    const client = connect({ ...options, socket: near });
    // Closing one end of the pair does not close the other. The server's errors include its handshake timeout.
    server.on('tlsClientError', (error) => client.destroy(error)).emit('connection', far);
    await once(
      client.on('error', () => {}),
      'secureConnect',
    );
    return null;
  } catch (error) {
    const { code, message, reason = message } = error as NodeJS.ErrnoException & { readonly reason?: string };
    const hint = code === 'INVALID_PURPOSE' ? '. The key usages of the whole chain must allow serverAuth' : '';
    return `is rejected in a TLS handshake: ${reason}${hint}`;
  } finally {
    near.destroy();
    far.destroy();
  }
}
