import type { IncomingMessage, ServerResponse } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { createAdmission, type DamagedMember, memoryBudgets } from '@conclave/member';
import type { Logger } from 'pino';
import type { WebSocket } from 'ws';
import { bounds } from '../bounds.ts';
import { certificateOptions } from '../config/exposure.ts';
import { listenAddresses, type MemberOptions, type ServerUrls } from '../config/options.ts';
import { portAdmission } from '../net/flow.ts';
import { HttpPort, type PortEvents } from '../net/http-port.ts';
import { describeNetworkError } from '../net/network-error.ts';
import { closeWebSocket, createWebSocketServer, policyViolation } from '../net/web-socket.ts';
import { repairSubprotocol } from '../peers/peer-listener.ts';
import { describeConnection, listenerOptions } from '../peers/peer-tls.ts';
import { clock, timers } from '../system-time.ts';
import { CertificateFiles } from '../tls/certificate-files.ts';
import type { KeyedCertificate } from '../tls/certificates.ts';
import { TlsAcceptor } from '../tls/tls-acceptor.ts';

const waiting = 'this member is waiting for its repair';

/**
 * The ports of a damaged member. On the peer port, it asks each peer that connects for a repair. The client port only
 * tells a supervisor that the process is alive. Holding them also keeps a second process from repairing the directory.
 */
export class RepairPorts implements AsyncDisposable {
  readonly #member: DamagedMember;
  readonly #log: Logger;
  readonly #endpoints: ReturnType<typeof listenAddresses>;
  readonly #certificate: CertificateFiles | null;
  readonly #peers: HttpPort;
  readonly #clients: HttpPort;

  constructor(member: DamagedMember, key: KeyedCertificate, own: ServerUrls, options: MemberOptions, log: Logger) {
    const files = certificateOptions(options);
    this.#member = member;
    this.#log = log;
    this.#endpoints = listenAddresses(options, own);
    this.#certificate = files === null ? null : new CertificateFiles(files, () => own.clientUrl, log);
    const admission = createAdmission({ clock, timers }, memoryBudgets.min);
    const createPort = (name: 'clients' | 'peers', tls: TlsAcceptor | null): HttpPort => {
      const sockets = createWebSocketServer({
        maxPayload: bounds.maxRepairAnswerBytes,
        handleProtocols: () => repairSubprotocol,
      });
      const events: PortEvents = {
        request: async (request, response) => respondToProbe(request, response),
        upgrade: (request, transport, head) => {
          if (name === 'clients') return port.refuseUpgrade(transport, 503, waiting);
          sockets.handleUpgrade(request, transport, head, (socket) => this.#ask(socket, transport as TLSSocket));
        },
      };
      const port = new HttpPort(portAdmission(admission, name), bounds.maxPeerConnections, sockets, log, events, tls);
      return port;
    };
    this.#peers = createPort('peers', new TlsAcceptor(listenerOptions(key)));
    this.#clients = createPort('clients', this.#certificate?.acceptor ?? null);
  }

  /** Rejects if an address is in use. */
  async listen(): Promise<void> {
    await this.#certificate?.reload();
    await this.#peers.listen(this.#endpoints.peers);
    await this.#clients.listen(this.#endpoints.clients);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#certificate?.close();
    await Promise.all([this.#peers.close(), this.#clients.close()]);
  }

  #ask(socket: WebSocket, transport: TLSSocket): void {
    const { remoteAddress: address } = transport;
    const refuseOnError = (step: () => void): void => {
      try {
        step();
      } catch (error) {
        closeWebSocket(socket, policyViolation, describeNetworkError(error));
      }
    };
    const timer = setTimeout(() => socket.terminate(), bounds.peerSilenceMs);
    // Every error is followed by `close`.
    socket.on('error', () => {});
    socket.on('close', (code, reason) => {
      clearTimeout(timer);
      if (code === policyViolation) this.#log.warn({ address, reason: reason.toString() }, 'a repair was refused');
    });
    refuseOnError(() => {
      const connection = describeConnection(transport);
      socket.send(this.#member.request(connection));
      socket.once('message', (answer: Buffer) => refuseOnError(() => this.#member.receive(answer, connection)));
    });
  }
}

/** A restart does not help a damaged member, so it counts as alive. */
function respondToProbe({ url }: IncomingMessage, response: ServerResponse): void {
  const status = url?.replace(/\?.*$/, '') === '/livez' ? 200 : 503;
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', connection: 'close' }).end(`${waiting}\n`);
}
