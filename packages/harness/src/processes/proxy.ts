// A TCP proxy that injects network faults, separately for each direction. As with real TCP, bytes can be delayed or
// lost together with their connection, but are never reordered or dropped mid-stream.
import { connect, createServer, type Server, type Socket } from 'node:net';

/** `forward` is from the caller, which opened the connection, to the target. */
export type Direction = 'forward' | 'backward';

export interface Impairment {
  readonly delayMs?: number;
  /** Upper bound of a random additional delay. */
  readonly jitterMs?: number;
  readonly bytesPerSecond?: number;
  /** Holds back all data and the end of the stream until the network heals, like an unplugged cable. */
  readonly cut?: boolean;
}

export interface ProxyOptions {
  readonly targetPort: number;
  readonly targetHost?: string;
  /** Source of jitter. Returns a number in [0, 1). */
  readonly random?: () => number;
  /**
   * Identifies the caller from the bytes that it has sent so far, or returns null if it needs more. The caller's
   * impairments already apply to the chunk that identifies it.
   */
  readonly identifyCaller?: (sent: Buffer) => string | null;
}

/** A direction stops reading at this limit, so the sender gets backpressure as on a dead network. */
const maxHeldBytes = 4 * 1024 * 1024;
const chunkBytes = 16 * 1024;
/** A caller that is not identified within this many bytes stays anonymous. */
const maxSniffedBytes = 16 * 1024;

export type Side = 'caller' | 'target';

export class Proxy implements AsyncDisposable {
  readonly #server: Server;
  readonly #options: ProxyOptions;
  readonly #connections = new Set<Connection>();
  readonly #impairment: Record<Direction, Impairment> = { forward: {}, backward: {} };
  readonly #impairmentByCaller = new Map<string, Readonly<Record<Direction, Impairment>>>();
  #refusing = false;
  #accepted = 0;

  private constructor(options: ProxyOptions, server: Server) {
    this.#options = options;
    this.#server = server;
    server.on('connection', (socket) => this.#accept(socket));
  }

  /** Listens on a free port of 127.0.0.1. */
  static async start(options: ProxyOptions): Promise<Proxy> {
    const server = createServer({ allowHalfOpen: true });
    const proxy = new Proxy(options, server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(0, '127.0.0.1', resolve);
    });
    return proxy;
  }

  get port(): number {
    const address = this.#server.address();
    if (address === null || typeof address === 'string') throw new Error('the proxy is closed');
    return address.port;
  }

  get connections(): number {
    return this.#connections.size;
  }

  /** Total number of incoming connections, including refused ones. */
  get accepted(): number {
    return this.#accepted;
  }

  /** Replaces the impairment of the given directions (default: both) for current and future connections. */
  set(impairment: Impairment, ...directions: readonly Direction[]): void {
    for (const direction of directions.length > 0 ? directions : (['forward', 'backward'] as const)) {
      this.#impairment[direction] = impairment;
    }
    for (const connection of this.#connections) connection.flush();
  }

  /** Overrides `set` for the current and future connections of one caller. */
  setFor(caller: string, impairment: Readonly<Record<Direction, Impairment>>): void {
    this.#impairmentByCaller.set(caller, impairment);
    for (const connection of this.#connections) connection.flush();
  }

  /** Cuts the given directions (default: both). Connections stay open but silent. */
  cut(...directions: readonly Direction[]): void {
    this.set({ cut: true }, ...directions);
  }

  /** Resets all connections, or those of one caller. `refuse` also resets new ones, as if the target were down. */
  drop(options: { readonly refuse?: boolean; readonly caller?: string } = {}): void {
    this.#refusing = options.refuse ?? this.#refusing;
    for (const connection of this.#connections) {
      if (options.caller === undefined || connection.caller === options.caller) connection.reset();
    }
  }

  /**
   * Resets one side of all connections, or those of one caller. The other side stays open and silent, as if its peer
   * had lost power.
   */
  halfOpen(side: Side, caller?: string): void {
    for (const connection of this.#connections)
      if (caller === undefined || connection.caller === caller) connection.halfOpen(side);
  }

  /** Removes all impairments and delivers the data that was held back. */
  heal(): void {
    this.#refusing = false;
    this.#impairmentByCaller.clear();
    this.set({});
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#refusing = true;
    for (const connection of this.#connections) connection.reset();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }

  #accept(client: Socket): void {
    this.#accepted++;
    if (this.#refusing) {
      client.on('error', ignore);
      client.resetAndDestroy();
      return;
    }
    const { identifyCaller, targetPort, targetHost = '127.0.0.1', random = Math.random } = this.#options;
    const target = connect({ port: targetPort, host: targetHost, allowHalfOpen: true, noDelay: true });
    client.setNoDelay(true);
    const sniffer = new CallerSniffer(identifyCaller ?? null);
    const impairment = (direction: Direction): Impairment => this.#impairmentFor(sniffer.caller)[direction];
    const pipes: [Pipe, Pipe] = [
      new Pipe(
        client,
        target,
        () => impairment('forward'),
        random,
        (bytes) => sniffer.push(bytes),
      ),
      new Pipe(target, client, () => impairment('backward'), random),
    ];
    const connection = new Connection([client, target], pipes, sniffer, () => this.#connections.delete(connection));
    this.#connections.add(connection);
  }

  #impairmentFor(caller: string | null): Readonly<Record<Direction, Impairment>> {
    return (caller === null ? undefined : this.#impairmentByCaller.get(caller)) ?? this.#impairment;
  }
}

/** Buffers the first bytes of a connection until they identify the caller. */
class CallerSniffer {
  readonly #identifyCaller: ((sent: Buffer) => string | null) | null;
  #buffered: Buffer = Buffer.alloc(0);
  #caller: string | null = null;

  constructor(identifyCaller: ((sent: Buffer) => string | null) | null) {
    this.#identifyCaller = identifyCaller;
  }

  get caller(): string | null {
    return this.#caller;
  }

  push(bytes: Buffer): void {
    if (this.#identifyCaller === null || this.#caller !== null || this.#buffered.length > maxSniffedBytes) return;
    this.#buffered = Buffer.concat([this.#buffered, bytes]);
    this.#caller = this.#identifyCaller(this.#buffered);
  }
}

/** One connection through the proxy. */
class Connection {
  readonly #sockets: readonly [client: Socket, target: Socket];
  readonly #pipes: readonly [forward: Pipe, backward: Pipe];
  readonly #sniffer: CallerSniffer;

  constructor(
    sockets: readonly [Socket, Socket],
    pipes: readonly [Pipe, Pipe],
    sniffer: CallerSniffer,
    onClosed: () => void,
  ) {
    this.#sockets = sockets;
    this.#pipes = pipes;
    this.#sniffer = sniffer;
    for (const [index, socket] of sockets.entries()) {
      socket.on('error', () => pipes[index]?.fail());
      socket.once('close', () => {
        if (sockets.every(({ destroyed }) => destroyed)) onClosed();
      });
    }
  }

  get caller(): string | null {
    return this.#sniffer.caller;
  }

  flush(): void {
    for (const pipe of this.#pipes) pipe.flush();
  }

  halfOpen(side: Side): void {
    for (const pipe of this.#pipes) pipe.blackhole();
    const [client, target] = this.#sockets;
    (side === 'caller' ? client : target).resetAndDestroy();
  }

  reset(): void {
    for (const pipe of this.#pipes) pipe.stop();
    for (const socket of this.#sockets) socket.resetAndDestroy();
  }
}

interface HeldChunk {
  readonly bytes: Buffer;
  readonly dueMs: number;
}

type Ending = 'end' | 'close';

/** One direction of a connection. It queues chunks until they are due. */
class Pipe {
  readonly #from: Socket;
  readonly #to: Socket;
  readonly #impairment: () => Impairment;
  readonly #random: () => number;
  readonly #held: HeldChunk[] = [];
  #heldBytes = 0;
  #ending: Ending | undefined;
  #forwardedEnding: Ending | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Earliest time at which the bandwidth limit allows the next chunk. */
  #nextSendMs = 0;
  #isBlackholed = false;

  constructor(
    from: Socket,
    to: Socket,
    impairment: () => Impairment,
    random: () => number,
    onData: (bytes: Buffer) => void = ignore,
  ) {
    this.#from = from;
    this.#to = to;
    this.#impairment = impairment;
    this.#random = random;
    from.on('data', (bytes: Buffer) => {
      onData(bytes);
      this.#enqueue(bytes);
    });
    from.once('end', () => this.#close('end'));
    from.once('close', () => this.#close('close'));
    to.on('drain', () => this.flush());
  }

  /** Handles an error of the source: the destination closes once the queued data is delivered. */
  fail(): void {
    this.#close('close');
  }

  /** Discards all further data and hides the end of the stream from the destination. */
  blackhole(): void {
    this.#isBlackholed = true;
    this.stop();
    this.#from.resume();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#held.length = 0;
  }

  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const { cut = false, bytesPerSecond } = this.#impairment();
    if (cut || this.#isBlackholed) return;
    while (this.#held.length > 0) {
      const now = performance.now();
      const { bytes, dueMs } = this.#held[0] as HeldChunk;
      const startMs = bytesPerSecond === undefined ? dueMs : Math.max(dueMs, this.#nextSendMs);
      if (startMs > now) {
        this.#timer = setTimeout(() => this.flush(), startMs - now);
        return;
      }
      if (this.#to.writableNeedDrain) return;
      this.#held.shift();
      this.#heldBytes -= bytes.length;
      if (bytesPerSecond !== undefined) this.#nextSendMs = now + (bytes.length / bytesPerSecond) * 1000;
      if (!this.#to.destroyed) this.#to.write(bytes);
    }
    if (this.#heldBytes < maxHeldBytes) this.#from.resume();
    this.#forwardEnding();
  }

  #forwardEnding(): void {
    // Every call of `destroySoon` adds a listener.
    if (this.#to.destroyed || this.#forwardedEnding === this.#ending) return;
    this.#forwardedEnding = this.#ending;
    if (this.#ending === 'end') this.#to.end();
    else this.#to.destroySoon();
  }

  #enqueue(bytes: Buffer): void {
    if (this.#isBlackholed) return;
    const { delayMs = 0, jitterMs = 0 } = this.#impairment();
    const dueMs = Math.max(this.#held.at(-1)?.dueMs ?? 0, performance.now() + delayMs + jitterMs * this.#random());
    for (let offset = 0; offset < bytes.length; offset += chunkBytes) {
      this.#held.push({ bytes: bytes.subarray(offset, offset + chunkBytes), dueMs });
    }
    this.#heldBytes += bytes.length;
    if (this.#heldBytes >= maxHeldBytes) this.#from.pause();
    if (this.#timer === undefined) this.flush();
  }

  #close(ending: Ending): void {
    if (this.#isBlackholed) this.#from.destroy();
    if (this.#ending === 'close') return;
    this.#ending = ending;
    if (this.#timer === undefined) this.flush();
  }
}

function ignore(): void {}
