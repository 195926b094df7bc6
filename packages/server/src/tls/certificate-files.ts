import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFile, stat } from 'node:fs/promises';
import { isIP } from 'node:net';
import { createSecureContext } from 'node:tls';
import type { Logger } from 'pino';
import { bounds } from '../bounds.ts';
import { OptionError, parseEndpoint } from '../config/options.ts';
import type { KeyedCertificate } from './certificates.ts';
import { TlsAcceptor } from './tls-acceptor.ts';

export interface CertificateOptions {
  readonly tlsCert: string;
  readonly tlsKey: string;
  readonly plaintext: boolean;
}

interface LoadedCertificate extends KeyedCertificate {
  readonly leaf: X509Certificate;
}

/**
 * Keeps the client port's certificate in step with its files. A bad file never replaces a working certificate and
 * never stops the member, whose vote the cluster may need.
 */
export class CertificateFiles {
  /** Fails every handshake until a certificate has been loaded. */
  readonly acceptor: TlsAcceptor;
  readonly #options: CertificateOptions;
  readonly #clientUrl: () => string;
  readonly #log: Pick<Logger, 'info' | 'warn'>;
  #current: LoadedCertificate | null = null;
  #alarm: string | null = null;
  #reloading: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `clientUrl` returns the URL that the cluster advertises for this member. */
  constructor(options: CertificateOptions, clientUrl: () => string, log: Pick<Logger, 'info' | 'warn'>) {
    this.acceptor = new TlsAcceptor({}, options);
    this.#options = options;
    this.#clientUrl = clientUrl;
    this.#log = log;
  }

  /** The problem that the latest reload found, or `null`. */
  get alarm(): string | null {
    return this.#alarm;
  }

  /** Reads the files now, and then every `certificateReloadMs` until `close`. Never rejects. */
  async reload(): Promise<void> {
    this.#reloading = this.#reloading.then(async () => this.#check());
    await this.#reloading;
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.reload(), bounds.certificateReloadMs).unref();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async #check(): Promise<void> {
    const problem = await this.#load().catch(messageOf);
    if (problem !== null && problem !== this.#alarm) this.#log.warn({ problem }, 'the TLS certificate needs attention');
    this.#alarm = problem;
  }

  async #load(): Promise<string | null> {
    const loaded = await readCertificate(this.#options);
    const url = this.#clientUrl();
    const problem = findProblem(loaded.leaf, url);
    const isWorking = this.#current !== null && findProblem(this.#current.leaf, url) === null;
    if (problem !== null && isWorking) return `the new certificate is ignored because it ${problem}`;
    if (loaded.cert !== this.#current?.cert) {
      this.acceptor.setCertificate(loaded);
      this.#current = loaded;
      this.#log.info({ serial: loaded.leaf.serialNumber, expires: loaded.leaf.validTo }, 'loaded a TLS certificate');
    }
    if (problem !== null) return `the certificate ${problem}`;
    if (!this.#options.plaintext && url.startsWith('ws:')) return `the port requires TLS, but its client URL is ${url}`;
    return expiresSoon(loaded.leaf) ? `the certificate expires on ${loaded.leaf.validTo}` : null;
  }
}

/** Rejects with OptionError unless the files hold a certificate that clients can use at `clientUrl`. */
export async function checkCertificateFiles(options: CertificateOptions, clientUrl: string): Promise<void> {
  const problem = findProblem((await readCertificate(options)).leaf, clientUrl);
  if (problem !== null) throw new OptionError(`the certificate in ${options.tlsCert} ${problem}`);
}

async function readCertificate({ tlsCert, tlsKey }: CertificateOptions): Promise<LoadedCertificate> {
  const [cert, leaf] = await readPem(tlsCert, 'a certificate', (text) => {
    // This also parses the rest of the chain, which is incomplete in a half-written file.
    createSecureContext({ cert: text });
    return new X509Certificate(text);
  });
  const [key, privateKey] = await readPem(tlsKey, 'an unencrypted private key', createPrivateKey);
  if (!leaf.checkPrivateKey(privateKey)) throw new OptionError(`${tlsKey} is not the key of ${tlsCert}`);
  return { cert, key, leaf };
}

async function readPem<T>(path: string, content: string, parse: (text: string) => T): Promise<[string, T]> {
  try {
    // Reading a pipe would block one of the threads that write the log.
    const file = await stat(path);
    if (!file.isFile() || file.size > bounds.maxCertificateFileBytes) {
      throw new Error(`expected a regular file of at most ${bounds.maxCertificateFileBytes} bytes`);
    }
    const text = await readFile(path, 'utf8');
    return [text, parse(text)];
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code ?? messageOf(error);
    throw new OptionError(`cannot read ${content} in PEM format from ${path}: ${reason}`, { cause: error });
  }
}

function findProblem(leaf: X509Certificate, clientUrl: string): string | null {
  if (Date.now() > Date.parse(leaf.validTo)) return `expired on ${leaf.validTo}`;
  if (Date.now() < Date.parse(leaf.validFrom)) return `is not valid before ${leaf.validFrom}`;
  const { host } = parseEndpoint(clientUrl);
  const match = isIP(host) === 0 ? leaf.checkHost(host.replace(/\.$/, '')) : leaf.checkIP(host);
  if (match !== undefined) return null;
  return `does not cover ${host}, the host of the client URL. It covers ${leaf.subjectAltName ?? leaf.subject}`;
}

/** Automatic renewal usually starts with a third of the lifetime left, so the alarm waits for the last quarter. */
function expiresSoon({ validFrom, validTo }: X509Certificate): boolean {
  const lifetimeMs = Date.parse(validTo) - Date.parse(validFrom);
  return Date.parse(validTo) - Date.now() < Math.min(bounds.certificateWarningMs, lifetimeMs / 4);
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
