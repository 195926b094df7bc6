import type { Random } from '@conclave/member/in-memory';
import type { VirtualCluster } from '@conclave/member/testing/cluster.ts';
import {
  type ClientMessage,
  decodeMemberFrame,
  type ErrorBody,
  encodeClientFrame,
  encodeMemberFrame,
  type MemberMessage,
} from '@conclave/protocol';
import { decodeClientFrame } from '@conclave/protocol/testing/frames.ts';
import type { Environment, ExitListener, Socket, SocketEvents } from '../src/platform/environment.ts';

/** One client's connection, as the test sees it. */
export interface TestConnection {
  readonly url: string;
  readonly memberId: number;
  readonly isOpen: boolean;
  /** Whether it has named a session, and carried nothing but pings since. */
  readonly isStandby: boolean;
  /** Closes the connection and notifies both sides. */
  cut(): void;
  /** Drops all traffic in a direction without notifying either side. */
  silence(direction?: 'to-member' | 'to-client' | 'both'): void;
}

interface Filters {
  /** Returning false drops the message's frame and cuts the connection. */
  toMember?: (message: ClientMessage, connection: TestConnection) => boolean;
  toClient?: (message: MemberMessage, connection: TestConnection) => boolean;
  /** Returning an error sends it to the client and keeps the message from the member. */
  reject?: (message: ClientMessage) => ErrorBody | null;
  /** Rewrites messages to the client. */
  replace?: (message: MemberMessage, connection: TestConnection) => MemberMessage | MemberMessage[];
  /** Returns the milliseconds by which a message's frame is late. Later frames overtake it. */
  delay?: (message: MemberMessage, connection: TestConnection) => number;
}

/** Sockets to the members of a cluster in this process. Frames travel in later turns of the event loop, in order. */
export class TestNetwork {
  readonly #cluster: VirtualCluster;
  readonly #random: Random;
  readonly connections: TestConnection[] = [];
  readonly errors: unknown[] = [];
  readonly warnings: string[] = [];
  readonly exitListeners: Set<ExitListener> = new Set();
  /** Members that refuse connections. */
  readonly down: Set<number> = new Set();
  /** The decoded frames that the client has sent, in order. */
  readonly framesSent: (readonly ClientMessage[])[] = [];
  filters: Filters = {};
  /** Overrides the incarnation in each member's welcome, to simulate a restore. */
  readonly incarnations: Map<number, number> = new Map();
  #heldBack: (() => void)[] | null = null;
  /** Added to both clocks, to simulate a process pause. */
  skippedMs = 0;
  wallSkippedMs = 0;
  timersRunning = 0;
  /** Delays the opening of a socket and every frame to the client. */
  roundTripMs = 0;
  /** How long a new socket waits in the member's backlog, as during a flood of connections. */
  acceptMs = 0;
  /** Returns how long a frame to the client occupies its connection. Later frames wait behind it. */
  transferMs: (frame: Uint8Array) => number = () => 0;

  constructor(cluster: VirtualCluster) {
    this.#cluster = cluster;
    this.#random = cluster.virtualTime.random.fork('client');
  }

  get current(): TestConnection | undefined {
    // A connection counts as a standby until its first request has arrived.
    return this.used.findLast(({ isOpen }) => isOpen) ?? this.connections.findLast(({ isOpen }) => isOpen);
  }

  /** The connections that the client has used, or opened without a session. */
  get used(): TestConnection[] {
    return this.connections.filter(({ isStandby }) => !isStandby);
  }

  readonly environment: Environment = {
    clock: {
      nowMs: () => this.#cluster.world.clock.nowMs() + this.skippedMs,
      wallMs: () => this.#cluster.world.clock.wallMs() + this.skippedMs + this.wallSkippedMs,
    },
    timers: {
      after: (delayMs, run) => {
        this.timersRunning++;
        let running = true;
        const stop = (): void => {
          if (running) this.timersRunning--;
          running = false;
        };
        const cancel = this.#cluster.world.timers.after(delayMs, () => {
          stop();
          run();
        });
        return () => {
          stop();
          cancel();
        };
      },
      soon: (run) => this.#soon(run),
    },
    // Use a tenth of the normal backoff, because tests cut connections far more often than networks do.
    random: { fraction: () => this.#random.next() / 10, bytes: (length) => this.#random.source().bytes(length) },
    openSocket: (url, events) => (this.acceptMs > 0 ? this.#openLater(url, events) : this.#open(url, events)),
    onExit: (listener) => {
      this.exitListeners.add(listener);
      return () => this.exitListeners.delete(listener);
    },
    report: (error) => this.errors.push(error),
    warn: (message) => this.warnings.push(message),
  };

  /** Buffers incoming frames. The returned function delivers all of them synchronously. */
  holdBack(): () => void {
    const heldBack: (() => void)[] = [];
    this.#heldBack = heldBack;
    return () => {
      this.#heldBack = null;
      for (const deliver of heldBack) deliver();
    };
  }

  /** Silently partitions this client from all members. */
  cutOff(): void {
    for (const id of this.#cluster.ids) this.down.add(id);
    for (const connection of this.connections) connection.silence();
  }

  /** Runs the exit listeners. The connections stay open until `endProcess`. */
  beginExit(code: number): void {
    for (const listener of this.exitListeners) listener(code)?.();
  }

  /** Closes the connections for good, after the frames that were sent have arrived. */
  endProcess(): void {
    for (const id of this.#cluster.ids) this.down.add(id);
    for (const connection of this.connections) this.#soon(() => connection.cut());
  }

  async kill(id: number): Promise<void> {
    this.down.add(id);
    for (const connection of this.connections) if (connection.memberId === id) connection.cut();
    await this.#cluster.kill(id);
  }

  async restart(id: number): Promise<void> {
    await this.#cluster.restart(id);
    this.down.delete(id);
  }

  #soon(run: () => void): void {
    this.#cluster.world.timers.soon(run);
  }

  #openLater(url: string, events: SocketEvents): Socket {
    let socket: Socket | null = null;
    const cancel = this.#cluster.world.timers.after(this.acceptMs, () => (socket = this.#open(url, events)));
    const close = (): void => (socket === null ? cancel() : socket.close());
    return { isProgressing: true, send: (frame) => socket?.send(frame), close };
  }

  #open(url: string, events: SocketEvents): Socket {
    const memberId = Number(/^wss?:\/\/m(\d+)/.exec(url)?.[1]);
    const member = this.#cluster.at(url);
    if (member === undefined || this.down.has(memberId)) {
      this.#soon(() => events.closed('refused'));
      return { send: () => {}, close: () => {} };
    }
    let open = true;
    let isClientClosed = false;
    let busyUntilMs = 0;
    const { clock, timers } = this.#cluster.world;
    const inTransit: (() => void)[] = [];
    const silenced = { toMember: false, toClient: false };
    const notifyClosed = (reason: string): void => {
      if (isClientClosed) return;
      isClientClosed = true;
      this.#soon(() => events.closed(reason));
    };
    const toClient = (sent: Uint8Array): void => {
      if (!open || silenced.toClient) return;
      const { delay, replace, toClient: passes } = this.filters;
      const frame =
        replace === undefined
          ? sent
          : encodeMemberFrame(decodeMemberFrame(sent).flatMap((message) => replace(message, connection)));
      if (passes !== undefined && !decodeMemberFrame(frame).every((message) => passes(message, connection))) {
        return connection.cut();
      }
      const deliver = (): void => {
        if (!isClientClosed && !silenced.toClient) events.received(this.#asRestored(memberId, frame));
      };
      const delayMs =
        delay === undefined ? 0 : Math.max(...decodeMemberFrame(frame).map((message) => delay(message, connection)));
      busyUntilMs = Math.max(busyUntilMs, clock.nowMs()) + this.transferMs(frame);
      const transitMs = busyUntilMs - clock.nowMs() + this.roundTripMs;
      if (delayMs > 0) timers.after(delayMs, deliver);
      else if (transitMs > 0) {
        inTransit.push(deliver);
        timers.after(transitMs, () => inTransit.shift()?.());
      } else if (this.#heldBack === null) this.#soon(deliver);
      else this.#heldBack.push(deliver);
    };
    const accepted = member.connectClient({
      send: toClient,
      bufferedBytes: 0,
      pause: () => {},
      resume: () => {},
      close: () => {
        this.#soon(() => {
          open = false;
          if (!silenced.toClient) notifyClosed('closed by the member');
        });
      },
    });
    const connection: TestConnection = {
      url,
      memberId,
      get isOpen() {
        return open;
      },
      get isStandby() {
        return accepted.client.isStandby;
      },
      cut: () => {
        if (!open) return;
        open = false;
        this.#soon(() => accepted.closed());
        notifyClosed('cut');
      },
      silence: (direction = 'both') => {
        if (direction !== 'to-client') silenced.toMember = true;
        if (direction !== 'to-member') silenced.toClient = true;
      },
    };
    this.connections.push(connection);
    const notifyOpened = (): void => {
      if (!isClientClosed) events.opened();
    };
    if (this.roundTripMs > 0) timers.after(this.roundTripMs, notifyOpened);
    else this.#soon(notifyOpened);
    return {
      send: (frame) => {
        if (!open || silenced.toMember) return;
        const messages = decodeClientFrame(frame);
        this.framesSent.push(messages);
        const { reject, toMember: passes } = this.filters;
        if (passes !== undefined && !messages.every((message) => passes(message, connection))) return connection.cut();
        const forwarded = messages.filter((message) => {
          const error = reject?.(message) ?? null;
          if (error !== null && 'id' in message)
            toClient(encodeMemberFrame([{ type: 'error', id: message.id, error }]));
          return error === null;
        });
        if (forwarded.length === 0) return;
        const received = forwarded.length === messages.length ? frame : encodeClientFrame(forwarded);
        this.#soon(() => {
          if (open && !silenced.toMember) accepted.receive(received);
        });
      },
      close: () => {
        if (!open) return;
        isClientClosed = true;
        open = false;
        // Let the frames that were already sent arrive first.
        this.#soon(() => this.#soon(() => accepted.closed()));
      },
    };
  }

  #asRestored(memberId: number, frame: Uint8Array): Uint8Array {
    const incarnation = this.incarnations.get(memberId);
    if (incarnation === undefined) return frame;
    const messages = decodeMemberFrame(frame);
    return encodeMemberFrame(
      messages.map((message) => (message.type === 'welcome' ? { ...message, incarnation } : message)),
    );
  }
}
