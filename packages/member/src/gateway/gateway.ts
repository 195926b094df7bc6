import { type ClientDetails, ProtocolError, type Revision } from '@conclave/protocol';
import type { ClientServices } from '../client/client-services.ts';
import type { ClientSocket } from '../environment.ts';
import { ClientConnection } from './connection.ts';

/** All clients of this member. */
export class Connections {
  readonly #makeServices: () => ClientServices;
  /** One object for all connections. An object each is a hidden class each to V8, and every access to any of them a search. */
  #services: ClientServices | null = null;
  /** Whether somebody is here, whenever that changes. */
  readonly #audience: (present: boolean) => void;
  readonly #connections = new Set<ClientConnection>();
  #next = 1;
  /** Where the members are, as clients know it. */
  #told = '';

  /** `services` is called once, when somebody comes. */
  constructor(services: () => ClientServices, audience: (present: boolean) => void) {
    this.#makeServices = services;
    this.#audience = audience;
  }

  get count(): number {
    return this.#connections.size;
  }

  /** `revision`: what the state has. */
  details(revision: Revision): ClientDetails[] {
    return [...this.#connections].map((connection) => connection.details(revision));
  }

  /** `unwelcome`: why it is sent away at once. */
  connect(socket: ClientSocket, unwelcome: string | null): ClientConnection {
    if (this.#services === null) {
      this.#services = this.#makeServices();
      this.#told = JSON.stringify(this.#services.cluster().members);
    }
    const connection = new ClientConnection(this.#services, socket, this.#next++);
    if (this.#connections.add(connection).size === 1) this.#audience(true);
    if (unwelcome !== null) connection.goodbye(new ProtocolError('UNAVAILABLE', unwelcome), null);
    return connection;
  }

  closed(connection: ClientConnection): void {
    if (this.#connections.delete(connection) && this.#connections.size === 0) this.#audience(false);
  }

  /** Something of the members is different. Clients are told where they are. */
  membersChanged(): void {
    if (this.#services === null) return;
    const members = JSON.stringify(this.#services.cluster().members);
    if (members === this.#told) return;
    this.#told = members;
    for (const connection of this.#connections) connection.membersChanged();
  }

  /** They have heard where the others are. */
  sendAway(why: string): void {
    this.membersChanged();
    this.goodbye(new ProtocolError('UNAVAILABLE', why));
  }

  goodbye(why: ProtocolError): void {
    for (const connection of this.#connections) connection.goodbye(why, 0);
  }
}
