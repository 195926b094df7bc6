// Limits on TCP connections: how many there may be, which to evict, and how fast a client may reconnect.
import { Socket } from 'node:net';
import { clientIdentity, connectionsWithin, type HostConnections } from '@conclave/member';
import { LRUCache } from 'lru-cache';
import { bounds } from '../bounds.ts';
import { OptionError } from '../config/options.ts';
import { flowOf } from './flow.ts';

export interface ConnectionLimits {
  readonly clients: number;
  readonly peers: number;
}

/**
 * Divides the file descriptors of this process between clients, peers, and files. Clients must also fit into the
 * memory budget.
 *
 * A member that cannot open a file of its log must stop, so connections may never use the descriptors that storage
 * needs. Throws OptionError if there are too few to run a member.
 */
export function connectionLimits(descriptors: number, memoryBudgetBytes: number): ConnectionLimits {
  const peers = Math.min(bounds.maxPeerConnections, Math.floor(descriptors / 8));
  // LevelDB memory-maps its first 1,000 tables. For further tables, it keeps up to a fifth of all descriptors open.
  const tables = Math.min(bounds.maxTableDescriptors, Math.floor(descriptors / 5));
  // A member opens as many peer connections as it accepts.
  const clients = Math.min(bounds.maxClientConnections, descriptors - bounds.fileDescriptors - tables - 2 * peers);
  if (clients < bounds.minClientConnections) {
    throw new OptionError(
      `this process may open ${descriptors} files, which is too few for a member: raise the limit with ulimit -n`,
    );
  }
  return { clients: Math.min(clients, connectionsWithin(memoryBudgetBytes)), peers };
}

/**
 * Returns how many file descriptors this process may have. Node.js raises its soft limit to the hard one when it
 * starts.
 */
export function descriptorLimit(): number {
  const report = process.report as typeof process.report & { excludeNetwork: boolean };
  const { excludeNetwork } = report;
  // Otherwise the report does a blocking reverse DNS lookup for every connection.
  report.excludeNetwork = true;
  const { userLimits } = report.getReport() as { readonly userLimits?: { readonly open_files?: { soft: unknown } } };
  report.excludeNetwork = excludeNetwork;
  const limit = Number(userLimits?.open_files?.soft);
  // The limit is NaN if it is reported as "unlimited" or the system has none.
  return Number.isNaN(limit) ? Number.POSITIVE_INFINITY : limit;
}

/** The connections of one client, oldest first. */
interface ClientConnections {
  /** Connections whose hello has not been accepted, including all that send only short HTTP requests. */
  readonly pending: Set<Socket>;
  readonly established: Set<Socket>;
}

/** Share of the limit reserved for pending connections, so that a full port can still respond with an error. */
const pendingShare = 1 / 16;
/** A cap leaves this share of the limit for further connections, and so do standby connections. */
const spareShare = 1 / 8;

/**
 * The TCP connections of one port.
 *
 * When the port is full, the client with the most connections loses one. A flood from one address therefore cannot lock
 * out other clients, yet a gateway with thousands of users can use the whole port. While pending connections exceed
 * their share, only they count and only they are closed, so a flood without credentials closes no established one.
 */
export class ConnectionTable implements HostConnections {
  readonly #configuredLimit: number;
  #limit: number;
  readonly #clients = new Map<string, ClientConnections>();
  readonly #tcpSockets = new WeakMap<Socket, Socket>();
  /** The client of each pending connection, oldest first. */
  readonly #pending = new Map<Socket, string>();
  #established = 0;
  #isCapped = false;

  constructor(limit: number) {
    this.#configuredLimit = limit;
    this.#limit = limit;
  }

  get limit(): number {
    return this.#limit;
  }

  /** Number of connections that can be established. */
  get establishedLimit(): number {
    return this.limit - Math.ceil(this.limit * pendingShare);
  }

  excess(): number {
    return this.#established - Math.floor(this.establishedLimit * (1 - spareShare));
  }

  get sockets(): Socket[] {
    return [...this.#clients.values()].flatMap(({ established, pending }) => [...pending, ...established]);
  }

  /** Adds a connection until it closes. Returns the connection that was closed because the port is full, or `null`. */
  add(socket: Socket): Socket | null {
    const client = clientIdentity(socket.remoteAddress);
    const connections = this.#clients.getOrInsertComputed(client, () => ({
      pending: new Set(),
      established: new Set(),
    }));
    connections.pending.add(socket);
    this.#pending.set(socket, client);
    socket.once('close', () => this.#remove(client, socket));
    if (this.#isCapped) this.#resetOnDestroy(socket);
    if (this.#pending.size + this.#established <= this.limit) return null;
    // The oldest pending connection loses a tie, or enough addresses with one each would lock out every newcomer.
    const [oldestClient = client] = this.#pending.values();
    const [largest, candidates] =
      this.#established > this.establishedLimit
        ? this.#largest(client, connections, sizeOf)
        : this.#largest(oldestClient, this.#clients.get(oldestClient) ?? connections, pendingOf);
    const [oldest] = candidates.pending;
    const victim = oldest ?? newest(candidates.established) ?? socket;
    this.#close(largest, victim);
    return victim;
  }

  /**
   * The cap does not fall when connections are closed, so their clients can come back.
   *
   * While it lasts, every connection ends with a reset. After an ordinary close, the kernel keeps the unread output for
   * minutes, and charges it to the container.
   */
  setCapped(isCapped: boolean): void {
    if (isCapped === this.#isCapped) return;
    this.#isCapped = isCapped;
    const cap = this.#pending.size + this.#established + Math.ceil(this.#configuredLimit * spareShare);
    this.#limit = isCapped ? Math.min(cap, this.#configuredLimit) : this.#configuredLimit;
    if (isCapped) for (const socket of this.sockets) this.#resetOnDestroy(socket);
  }

  /** Lists pending connections first, and then the newest of the clients that have the most. */
  list(): ReturnType<HostConnections['list']> {
    const ranked = [...this.#clients].flatMap(([client, { established, pending }]) => [
      ...Array.from(established, (socket, rank) => ({ client, socket, rank })),
      ...Array.from(pending, (socket, rank) => ({ client, socket, rank: this.#configuredLimit + rank })),
    ]);
    return ranked
      .toSorted((a, b) => b.rank - a.rank)
      .map(({ client, socket }) => ({ flow: flowOf(socket), close: () => this.#close(client, socket) }));
  }

  #close(client: string, socket: Socket): void {
    this.#remove(client, socket);
    socket.destroy();
  }

  /** Node.js cannot set `SO_LINGER` ahead of time, and many layers destroy a socket. */
  #resetOnDestroy(socket: Socket): void {
    // A stream of an HTTP/2 connection has no buffer in the kernel.
    if (!(socket instanceof Socket) || socket.destroyed) return;
    socket.destroy = (error) => {
      const isReset = this.#isCapped && !error;
      // libuv refuses a reset while it sends the FIN, and Node.js would then leak the descriptor.
      const isSendingFin = socket.writableEnded && socket.writableLength === 0 && !socket.writableFinished;
      if (isReset && isSendingFin) return socket.once('finish', () => socket.destroy());
      Reflect.deleteProperty(socket, 'destroy');
      return isReset ? socket.resetAndDestroy() : socket.destroy(error);
    };
  }

  /** Lets `transport`, which wraps `socket` in TLS, stand for it in later calls. */
  alias(transport: Socket, socket: Socket): void {
    this.#tcpSockets.set(transport, socket);
  }

  /** Returns `false` if no more connections can be established and this one's client has the most. */
  hasRoomFor({ remoteAddress }: Socket): boolean {
    if (this.#established < this.establishedLimit) return true;
    const client = clientIdentity(remoteAddress);
    const connections = this.#clients.get(client);
    return connections !== undefined && this.#largest(client, connections, sizeOf)[0] !== client;
  }

  /** Marks a connection as established. Returns `false` if there is no room for it. */
  establish(transport: Socket): boolean {
    const socket = this.#tcpSockets.get(transport) ?? transport;
    const client = clientIdentity(socket.remoteAddress);
    const connections = this.#clients.get(client);
    if (connections?.established.has(socket) === true) return true;
    if (connections === undefined || !connections.pending.has(socket)) return false;
    if (!this.hasRoomFor(socket)) return false;
    connections.pending.delete(socket);
    this.#pending.delete(socket);
    connections.established.add(socket);
    this.#established++;
    return true;
  }

  /** Returns the client with the most connections. The given client wins a tie. */
  #largest(
    client: string,
    connections: ClientConnections,
    measure: typeof sizeOf,
  ): readonly [client: string, connections: ClientConnections] {
    let largest: readonly [string, ClientConnections] = [client, connections];
    for (const entry of this.#clients) if (measure(entry[1]) > measure(largest[1])) largest = entry;
    return largest;
  }

  #remove(client: string, socket: Socket): void {
    const connections = this.#clients.get(client);
    if (connections === undefined) return;
    if (connections.established.delete(socket)) this.#established--;
    else if (!connections.pending.delete(socket)) return;
    this.#pending.delete(socket);
    if (sizeOf(connections) === 0) this.#clients.delete(client);
  }
}

function sizeOf({ established, pending }: ClientConnections): number {
  return established.size + pending.size;
}

function pendingOf({ pending }: ClientConnections): number {
  return pending.size;
}

/** Returns the newest connection, which is the most likely to be part of a flood. */
function newest(sockets: ReadonlySet<Socket>): Socket | undefined {
  return [...sockets].at(-1);
}

/**
 * Slows down a client that opens and closes WebSockets in a tight loop.
 *
 * Only short-lived connections count, so thousands of clients behind one proxy can reconnect at once after a failover.
 */
export class ReconnectDelay {
  /** Monotonic time until which new connections must wait, for each client. */
  readonly #delayedUntilMs = new LRUCache<string, number>({ max: bounds.maxClientConnections });

  /** Records that a connection of `client` has closed `livedMs` after it requested an upgrade. */
  closed(client: string, livedMs: number, nowMs: number): void {
    if (livedMs >= bounds.shortConnectionMs) return;
    const earliestMs = nowMs - bounds.shortConnectionMs;
    const previousMs = Math.max(this.#delayedUntilMs.get(client) ?? earliestMs, earliestMs);
    const untilMs = Math.min(previousMs + bounds.shortConnectionIntervalMs, nowMs + bounds.maxReconnectDelayMs);
    this.#delayedUntilMs.set(client, untilMs);
  }

  /** Returns how long a new connection of `client` must wait before it is read. */
  delayMs(client: string, nowMs: number): number {
    return Math.max(0, (this.#delayedUntilMs.get(client) ?? nowMs) - nowMs);
  }
}
