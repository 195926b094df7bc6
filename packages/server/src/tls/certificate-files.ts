import { dirname, join } from 'node:path';
import { asError } from '@conclave/member';
import type { Logger } from 'pino';
import { bounds } from '../bounds.ts';
import { OptionError, parseEndpoint } from '../config/options.ts';
import { CertificateChain } from './certificate-chain.ts';
import { readClientCa } from './client-certificate.ts';
import { protocolChoice } from './protocol-choice.ts';
import { TlsAcceptor } from './tls-acceptor.ts';

export interface CertificateOptions {
  readonly tlsCert: string;
  readonly tlsKey: string;
  readonly plaintext: boolean;
  readonly etcdClientCa?: string | undefined;
}

/**
 * Keeps the client port's certificate and client CAs in step with their files. A bad file never replaces a working one
 * and never stops the member, whose vote the cluster may need.
 */
export class CertificateFiles {
  /** Fails every handshake until a certificate has been loaded. */
  readonly acceptor: TlsAcceptor;
  readonly #options: CertificateOptions;
  readonly #clientUrl: () => string;
  readonly #log: Pick<Logger, 'info' | 'warn'>;
  #current: { readonly chain: CertificateChain; readonly cert: string } | null = null;
  /** The anchor of the latest chain that was loaded without objection. Clients are assumed to trust it. */
  #anchor: string | null = null;
  #clientCa: string | null = null;
  #alarm: string | null = null;
  #reloading: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  /** `clientUrl` returns the URL that the cluster advertises for this member. */
  constructor(
    options: CertificateOptions,
    clientUrl: () => string,
    log: Pick<Logger, 'info' | 'warn'>,
    servesGrpc = false,
  ) {
    this.acceptor = new TlsAcceptor(protocolChoice(servesGrpc), options);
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
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.reload(), this.#nextReloadMs()).unref();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /** An ignored renewal must take over as soon as the current certificate expires. */
  #nextReloadMs(): number {
    const leftMs = (this.#current?.chain.expiresAtMs ?? 0) - Date.now();
    return leftMs < 0 ? bounds.certificateReloadMs : Math.min(bounds.certificateReloadMs, leftMs + 1);
  }

  async #check(): Promise<void> {
    const clientCaProblem = await this.#loadClientCa().catch((error) => asError(error).message);
    const problem = (await this.#load().catch((error) => asError(error).message)) ?? clientCaProblem;
    if (problem !== null && problem !== this.#alarm) this.#log.warn({ problem }, 'the TLS certificate needs attention');
    this.#alarm = problem;
  }

  async #load(): Promise<string | null> {
    const chain = await CertificateChain.read(this.#options.tlsCert, this.#options.tlsKey);
    const url = this.#clientUrl();
    const { host } = parseEndpoint(url);
    const problem = await chain.findProblem(host);
    const objection = problem ?? (this.#anchor === null ? null : await chain.findMissingIssuer(this.#anchor));
    if (objection !== null && chain.served.cert !== this.#current?.cert && (await this.#isWorking(host))) {
      return `the new certificate is ignored because it ${objection}`;
    }
    this.#serve(chain);
    if (objection !== null) return `the certificate ${objection}`;
    this.#anchor = chain.anchor;
    if (!this.#options.plaintext && url.startsWith('ws:')) return `the port requires TLS, but its client URL is ${url}`;
    // cert-manager leaves the root out of tls.crt, and puts it into this file.
    const caFile = join(dirname(this.#options.tlsCert), 'ca.crt');
    const warning = (await chain.findMissingIssuer(null)) ?? (await chain.findExpiryWarning(caFile));
    return warning === null ? null : `the certificate ${warning}`;
  }

  async #loadClientCa(): Promise<null> {
    const { etcdClientCa: file } = this.#options;
    const ca = file === undefined ? null : await readClientCa(file);
    if (ca === null || ca === this.#clientCa) return null;
    this.acceptor.setClientCa(ca);
    this.#clientCa = ca;
    this.#log.info({ file }, 'loaded the CAs for client certificates');
    return null;
  }

  /** Whether clients can use the current certificate. */
  async #isWorking(host: string): Promise<boolean> {
    return this.#current !== null && (await this.#current.chain.findProblem(host)) === null;
  }

  #serve(chain: CertificateChain): void {
    const { anchor, leaf, served } = chain;
    if (served.cert !== this.#current?.cert) {
      this.acceptor.setCertificate(served);
      this.#log.info({ serial: leaf.serialNumber, expires: leaf.validTo, ca: anchor }, 'loaded a TLS certificate');
    }
    this.#current = { chain, cert: served.cert };
  }
}

/** Rejects with OptionError unless the files hold a certificate that clients can use at `clientUrl`. */
export async function checkCertificateFiles(options: CertificateOptions, clientUrl: string): Promise<void> {
  const { etcdClientCa, tlsCert, tlsKey } = options;
  if (etcdClientCa !== undefined) await readClientCa(etcdClientCa);
  const chain = await CertificateChain.read(tlsCert, tlsKey);
  const problem = await chain.findProblem(parseEndpoint(clientUrl).host);
  if (problem !== null) throw new OptionError(`the certificate in ${tlsCert} ${problem}`);
}
