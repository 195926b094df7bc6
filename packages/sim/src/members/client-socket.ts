import type { Socket, SocketEvents } from '@conclave/client/internal';
import type { ClientConnection, ClientSocket, Member } from '@conclave/member';
import type { Random, VirtualProcess, VirtualScheduler } from '@conclave/member/in-memory';
import type { Trace } from '../trace.ts';
import { assertInvariant } from '../violation.ts';
import { tap, type WireObserver } from './access/wiretap.ts';
import type { MemberHost } from './host.ts';
import type { OpenConnection } from './process-memory.ts';

export interface SocketWorld {
  readonly scheduler: VirtualScheduler;
  readonly random: Random;
  readonly trace: Trace;
  readonly minDelayMs: number;
  readonly meanDelayMs: number;
  /** Receive the messages at the member's end. */
  readonly observers?: readonly WireObserver[] | undefined;
  /** Whether connections stand in for the Unix socket in the data directory. */
  readonly isHostAdmin?: boolean;
}

/** Serves a new connection in a member. */
export type Accept = (member: Member, socket: ClientSocket) => Pick<ClientConnection, 'receive' | 'closed'>;

/** A member notices a lost connection within this time. */
const maxNoticeMs = 600;
/** Probability that a client sees a reset. Otherwise it must detect the loss itself. */
const resetProbability = 0.6;

/** An ordered connection between a client and a member, which the network can stall or lose. */
export class SimulatedSocket implements Socket {
  readonly #host: MemberHost;
  readonly #process: VirtualProcess;
  readonly #world: SocketWorld;
  readonly #events: SocketEvents;
  readonly #incarnation: number;
  #connection: ReturnType<Accept> | null = null;
  #reportFrame: ((frame: Uint8Array) => void) | null = null;
  #listing: OpenConnection | null = null;
  #isClientClosed = false;
  /** Set once the network drops all traffic on this connection. */
  #isLost = false;
  #isMemberClosed = false;
  #isMemberReading = true;
  #toMemberAt = 0;
  #toClientAt = 0;
  /** Deliveries queued while the member has paused reading. */
  #unread: (() => void)[] = [];
  #bufferedBytes = 0;

  /** Without `accept`, the connection speaks the client protocol. */
  constructor(host: MemberHost, process: VirtualProcess, world: SocketWorld, events: SocketEvents, accept?: Accept) {
    this.#host = host;
    this.#process = process;
    this.#world = world;
    this.#events = events;
    this.#incarnation = host.incarnation;
    this.#toMember(() => {
      const { member } = host;
      if (member === null) return this.#scheduleReset();
      this.#connection = accept?.(member, this.#memberSide()) ?? this.#connectClient(member);
      this.#toClient(() => this.#events.opened());
    });
  }

  #connectClient(member: Member): ClientConnection {
    const connection = member.connectClient(this.#memberSide());
    if (this.#world.observers !== undefined) this.#reportFrame = tap(member, connection, this.#world.observers);
    this.#listing = { flow: connection.client.flow, close: () => this.#shed() };
    if (this.#world.isHostAdmin !== true) this.#host.connections.add(this.#listing);
    return connection;
  }

  /** The member resets the connection for lack of memory. */
  #shed(): void {
    this.#host.counts.shed++;
    this.#closedByClient();
    this.lose(true);
  }

  #closeMemberSide(): void {
    this.#isMemberClosed = true;
    if (this.#listing !== null) this.#host.connections.delete(this.#listing);
  }

  get isOpen(): boolean {
    return !this.#isClientClosed && !this.#isLost;
  }

  send(frame: Uint8Array): void {
    if (!this.#isClientClosed) this.#toMember(() => this.#receive(frame));
  }

  close(): void {
    this.#isClientClosed = true;
    this.#toMember(() => this.#closedByClient());
  }

  #closedByClient(): void {
    if (this.#isMemberClosed) return;
    this.#closeMemberSide();
    this.#connection?.closed();
  }

  /** Drops all further traffic. The member notices after a delay, and the client may never notice. */
  lose(isReset: boolean = this.#world.random.chance(resetProbability)): void {
    const { random, scheduler } = this.#world;
    this.#isLost = true;
    if (isReset) this.#scheduleReset();
    scheduler.after(random.between(0, maxNoticeMs), () => this.#runInMember(() => this.#closedByClient()));
  }

  /** Delays all traffic, as TCP retransmissions would. */
  stall(durationMs: number): void {
    const until = this.#world.scheduler.now + durationMs;
    this.#toMemberAt = Math.max(this.#toMemberAt, until);
    this.#toClientAt = Math.max(this.#toClientAt, until);
  }

  /** Handles a member's crash, which either resets the connection or leaves it silent. */
  onHostCrash(host: MemberHost): void {
    if (this.#host !== host || !this.isOpen || host.incarnation === this.#incarnation) return;
    if (this.#world.random.chance(resetProbability)) this.#scheduleReset();
    else this.#isLost = true;
  }

  #toMember(action: () => void): void {
    this.#toMemberAt = Math.max(this.#toMemberAt, this.#arrivalMs());
    this.#world.scheduler.at(this.#toMemberAt, () => {
      if (this.#isLost) return;
      if (this.#host.incarnation !== this.#incarnation || !this.#host.isUp) return this.#scheduleReset();
      this.#runInMember(() => {
        if (this.#isMemberReading) action();
        else this.#unread.push(action);
      });
    });
  }

  #arrivalMs(): number {
    const { meanDelayMs, minDelayMs, random, scheduler } = this.#world;
    return scheduler.now + this.#host.slowness.clientsMs + minDelayMs + random.exponential(meanDelayMs);
  }

  #runInMember(action: () => void): void {
    if (this.#host.incarnation === this.#incarnation) this.#host.enter('arrivals', action);
  }

  #receive(frame: Uint8Array): void {
    if (this.#isMemberClosed) return;
    const { scheduler, trace } = this.#world;
    const { id } = this.#host;
    trace.record(scheduler.now, 10, id, 0, frame.length, () => `client -> ${id} ${frame.length} bytes`);
    this.#reportFrame?.(frame);
    this.#connection?.receive(frame);
  }

  #toClient(action: () => void): void {
    this.#toClientAt = Math.max(this.#toClientAt, this.#arrivalMs());
    this.#world.scheduler.at(this.#toClientAt, () => {
      if (this.#isLost) return;
      this.#process.enter('arrivals', () => {
        if (!this.#isClientClosed) action();
      });
    });
  }

  #scheduleReset(): void {
    const { meanDelayMs, random, scheduler } = this.#world;
    scheduler.after(random.exponential(meanDelayMs) + 1, () =>
      this.#process.enter('arrivals', () => this.#end('reset')),
    );
  }

  #end(reason: string): void {
    if (this.#isClientClosed) return;
    this.#isClientClosed = true;
    this.#events.closed(reason);
  }

  #memberSide(): ClientSocket {
    const assertOpen = (operation: string): void =>
      assertInvariant(
        !this.#isMemberClosed,
        'no use of closed sockets',
        () => `member ${this.#host.id}: ${operation} on a closed socket`,
      );
    const buffered = (): number => this.#bufferedBytes;
    return {
      isHostAdmin: this.#world.isHostAdmin === true,
      get bufferedBytes() {
        return buffered();
      },
      send: (frame) => {
        assertOpen('send');
        this.#bufferedBytes += frame.length;
        this.#toClient(() => {
          const { scheduler, trace } = this.#world;
          const { id } = this.#host;
          trace.record(scheduler.now, 11, id, 0, frame.length, () => `client <- ${id} ${frame.length} bytes`);
          this.#bufferedBytes -= frame.length;
          this.#events.received(frame);
        });
      },
      pause: () => {
        assertOpen('pause');
        this.#isMemberReading = false;
      },
      resume: () => {
        assertOpen('resume');
        this.#isMemberReading = true;
        this.#world.scheduler.after(0, () =>
          this.#runInMember(() => {
            while (this.#isMemberReading) {
              const action = this.#unread.shift();
              if (action === undefined) return;
              action();
            }
          }),
        );
      },
      close: () => {
        this.#closeMemberSide();
        this.#toClient(() => this.#end('closed by the member'));
      },
    };
  }
}
