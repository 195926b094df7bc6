import type { HostConnections, Member } from '@conclave/member';
import type { Logger } from 'pino';
import { bounds } from '../bounds.ts';
import { certificateOptions } from '../config/exposure.ts';
import type { MemberIdentity } from '../config/identity.ts';
import type { Endpoint, MemberOptions } from '../config/options.ts';
import { OriginPolicy } from '../config/origin-policy.ts';
import { CertificateFiles } from '../tls/certificate-files.ts';
import { listenOnAdminSocket } from './admin-socket.ts';
import { ClientListener, type ClientListenerOptions } from './client-listener.ts';

/** The two ways in for clients: the TCP port with its certificate, and the admin socket. */
export class ClientPorts {
  /** `null` if the port has no TLS. */
  readonly certificate: CertificateFiles | null;
  readonly #network: ClientListener;
  readonly #admin: ClientListener;
  readonly #directory: string;
  readonly #log: Logger;

  constructor(
    member: Member,
    identity: MemberIdentity,
    options: MemberOptions,
    log: Logger,
    network: ClientListenerOptions,
  ) {
    const addresses = () => [...member.members, ...identity.members];
    const ownUrl = (): string => addresses().find(({ id }) => id === identity.id)?.clientUrl ?? '';
    const policy = new OriginPolicy(() => addresses().flatMap(({ clientUrl }) => clientUrl || []), options);
    const files = certificateOptions(options);
    this.certificate = files === null ? null : new CertificateFiles(files, ownUrl, log, options.etcd);
    this.#network = new ClientListener(member, policy, log, { ...network, tls: this.certificate?.acceptor ?? null });
    // It has its own connection limit, so that a flood on the network cannot lock out the host's administrator.
    this.#admin = new ClientListener(member, policy, log, {
      isHostAdmin: true,
      maxConnections: bounds.maxAdminConnections,
    });
    this.#directory = options.directory;
    this.#log = log;
  }

  /** Rejects if the address is in use. Resolves to the TCP port, which the system chooses if it is 0. */
  async listen(endpoint: Endpoint): Promise<number> {
    await this.certificate?.reload();
    await listenOnAdminSocket(this.#admin, this.#directory, this.#log);
    return this.#network.listen(endpoint);
  }

  /** Leaves out the admin socket, which a shortage of memory never closes. */
  get connections(): Required<HostConnections> {
    return this.#network.connections;
  }

  async close(): Promise<void> {
    this.certificate?.close();
    await Promise.all([this.#network.close(), this.#admin.close()]);
  }
}
