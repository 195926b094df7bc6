// A cluster with TLS and enforced access rules. Its members use real sockets and disks, but run in the test's process.
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { type RequestOptions, request } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type Client, connect } from '@conclave/client';
import { createToken, setRole } from '@conclave/client/admin';
import {
  adminSocketPath,
  createAuthority,
  type FoundingOptions,
  issueCertificate,
  type KeyedCertificate,
  type RunningMember,
  startMember,
} from '@conclave/server';
import { waitTimeoutMs } from './process-cluster.ts';
import { stablePorts } from './stable-ports.ts';
import { type TemporaryDirectory, temporaryDirectory } from './temporary-directory.ts';

export interface SecureClusterOptions {
  /** Default: 1. */
  readonly members?: number;
  /** Overrides for every member, such as `dashboard`. */
  readonly member?: Partial<FoundingOptions>;
}

export interface HttpResponse {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

const host = '127.0.0.1';

export class SecureCluster implements AsyncDisposable {
  readonly directory: TemporaryDirectory = temporaryDirectory();
  readonly authority: KeyedCertificate;
  /** Log lines of all members. */
  readonly log: string[] = [];
  readonly #urls: FoundingOptions['members'];
  readonly #overrides: Partial<FoundingOptions>;
  readonly #running = new Map<number, RunningMember>();
  readonly #clients: Client[] = [];

  private constructor(
    authority: KeyedCertificate,
    urls: FoundingOptions['members'],
    overrides: Partial<FoundingOptions>,
  ) {
    this.authority = authority;
    this.#urls = urls;
    this.#overrides = overrides;
  }

  /** Starts all members, and creates a token for the admin `root`. */
  static async start({ member = {}, members = 1 }: SecureClusterOptions = {}): Promise<SecureCluster> {
    const ports = await stablePorts(2 * members);
    const urls = Array.from({ length: members }, (_, i) => ({
      id: i + 1,
      clientUrl: `wss://${host}:${ports[2 * i]}`,
      peerUrl: `wss://${host}:${ports[2 * i + 1]}`,
    }));
    const cluster = new SecureCluster(await createAuthority('test', 365), urls, member);
    try {
      await cluster.#found();
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  async #found(): Promise<void> {
    writeFileSync(this.#path('ca.crt'), this.ca);
    this.writeCertificate(await issueCertificate(this.authority, [host], 365));
    for (const { id } of this.#urls) await this.run(id);
    await using local = await connect({ endpoints: [`unix:${adminSocketPath(this.optionsOf(1).directory)}`] });
    const { token } = await createToken(local, 'root', { roles: ['admin'], timeoutMs: waitTimeoutMs });
    writeFileSync(this.#path('admin.token'), token, { mode: 0o600 });
    await this.connect(token);
  }

  get endpoints(): string[] {
    return this.#urls.map(({ clientUrl }) => clientUrl);
  }

  /** The CA's certificate as PEM text. */
  get ca(): string {
    return this.authority.cert;
  }

  get admin(): Client {
    return this.#clients[0] as Client;
  }

  get adminToken(): string {
    return readFileSync(this.#path('admin.token'), 'utf8');
  }

  /** Environment that makes the CLI an admin of this cluster. */
  get environment(): Readonly<Record<'CONCLAVE_ENDPOINTS' | 'CONCLAVE_CA' | 'CONCLAVE_TOKEN_FILE', string>> {
    return {
      CONCLAVE_ENDPOINTS: this.endpoints.join(','),
      CONCLAVE_CA: this.#path('ca.crt'),
      CONCLAVE_TOKEN_FILE: this.#path('admin.token'),
    };
  }

  /** Creates a role and a principal of this name, and returns a token. */
  async tokenFor(name: string, ...grants: readonly string[]): Promise<string> {
    await setRole(this.admin, name, grants);
    return (await createToken(this.admin, name, { roles: [name] })).token;
  }

  /** Returns a client that closes with the cluster. */
  async connect(credentials: string): Promise<Client> {
    const client = await connect({ endpoints: this.endpoints, ca: this.ca, credentials, timeoutMs: waitTimeoutMs });
    this.#clients.push(client);
    return client;
  }

  /** Sends an HTTPS request to member 1. */
  async request(
    path: string,
    { json, token, ...options }: RequestOptions & { readonly token?: string; readonly json?: unknown } = {},
  ): Promise<HttpResponse> {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      const port = this.member(1).clientPort;
      const sent = request({ host, port, path, ca: this.ca, agent: false, ...options }, resolve).on('error', reject);
      if (token !== undefined) sent.setHeader('authorization', `Bearer ${token}`);
      if (json !== undefined) sent.setHeader('content-type', 'application/json');
      sent.end(JSON.stringify(json));
    });
    return { status: response.statusCode, headers: response.headers, body: await text(response) };
  }

  writeCertificate({ cert, key }: KeyedCertificate): void {
    writeFileSync(this.#path('tls.crt'), cert);
    writeFileSync(this.#path('tls.key'), key);
  }

  optionsOf(id: number): FoundingOptions {
    return {
      id,
      cluster: 'secure',
      members: this.#urls,
      directory: this.#path(`member-${id}`),
      tlsCert: this.#path('tls.crt'),
      tlsKey: this.#path('tls.key'),
      enforceAccess: true,
      ...this.#overrides,
    };
  }

  /** Starts a member that is stopped. */
  async run(id: number): Promise<void> {
    this.#running.set(id, await startMember({ log: { write: (line) => this.log.push(line) }, ...this.optionsOf(id) }));
  }

  member(id: number): RunningMember {
    const running = this.#running.get(id);
    if (running === undefined) throw new Error(`there is no member ${id}`);
    return running;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#clients.map(async (client) => client.close()));
    await Promise.allSettled([...this.#running.values()].map(async (running) => running.stop()));
    this.directory[Symbol.dispose]();
  }

  #path(name: string): string {
    return join(this.directory.path, name);
  }
}
