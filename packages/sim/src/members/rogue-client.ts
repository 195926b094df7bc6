import type { Random, VirtualProcess } from '@conclave/member/in-memory';
import {
  type ClientMessage,
  type ClientMutation,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeMetadata,
  encodeOperation,
  type LockName,
  type MemberMessage,
  wireLimits,
} from '@conclave/protocol';
import { repeat } from '../repeat.ts';
import { assertInvariant } from '../violation.ts';
import { hello } from './access/wire-client.ts';
import { SimulatedSocket, type SocketWorld } from './client-socket.ts';
import type { MemberHost } from './host.ts';
import type { MemberObserver } from './observer.ts';
import type { RogueSettings } from './settings.ts';

export interface RogueCounts {
  moves: number;
  /** Requests sent on a superseded connection. */
  late: number;
  /** Requests sent on a connection that never presented the session's secret. */
  unauthenticated: number;
  resent: number;
  acknowledged: number;
}

interface World {
  readonly settings: RogueSettings;
  readonly random: Random;
  readonly hosts: readonly MemberHost[];
  readonly sockets: SocketWorld;
  readonly observers: readonly MemberObserver[];
  readonly counts: RogueCounts;
  readonly credentials: string | null;
  /** Returns a value that no other request writes. */
  readonly nextValue: () => string;
}

/** A mutation, kept so that it can be resent unchanged. */
interface SentMutation {
  readonly sequence: number;
  readonly operation: ClientMutation;
  readonly encoded: Uint8Array;
  isComplete: boolean;
}

interface Connection {
  readonly socket: SimulatedSocket;
  readonly epoch: number;
  /** Set if the connection never presented the session's secret. */
  readonly isUnauthenticated: boolean;
  isReady: boolean;
  isClosed: boolean;
  /** Keyed by request ID. */
  readonly inFlight: Map<number, SentMutation>;
}

/** Maximum number of open connections, including superseded ones. */
const maxConnections = 4;
/** Maximum number of mutations retained for resending. */
const maxRetained = 24;
const keys = 3;
/** Time for the requests before a nap to renew the session. */
const napSettleMs = 300;
const napJitterMs = 10;
/** Fraction of connections that use the session without presenting its secret. */
const unauthenticatedShare = 0.1;

/**
 * A misbehaving client that speaks the wire protocol directly. It keeps moving its session between members, sends on
 * superseded connections, duplicates requests, and replays old releases and cancels. None of this may harm other
 * clients, and each acknowledged write must be applied exactly once.
 */
export class RogueClient {
  readonly #name: string;
  readonly #process: VirtualProcess;
  readonly #world: World;
  #secret: Uint8Array = new Uint8Array();
  #session: number | null = null;
  #epoch = 0;
  /** The highest epoch that a member has confirmed. */
  #confirmedEpoch = 0;
  #connections: Connection[] = [];
  #sent: SentMutation[] = [];
  /** Every hold granted immediately in this session, including released ones. */
  #holds: { readonly sequence: number; readonly fence: number }[] = [];
  #sequence = 1;
  #acknowledgedBelow = 1;
  #nextId = 1;
  #isStopped = false;

  constructor(name: string, process: VirtualProcess, world: World) {
    this.#name = name;
    this.#process = process;
    this.#world = world;
    this.#resetSession();
    const { moveEveryMs, sendEveryMs, ttlMs } = world.settings;
    const timing = { scheduler: process, random: world.random, isOver: () => this.#isStopped };
    repeat(timing, moveEveryMs, () => this.#move());
    repeat(timing, sendEveryMs, () => this.#sendRandomRequest());
    if (world.settings.awakeMs < Number.POSITIVE_INFINITY) process.spawn(async () => this.#takeNaps());
    repeat(timing, ttlMs / 4, () => this.#keepAlive(world.settings.oldShare));
  }

  /** Closes the current connection but keeps sending keepalives on superseded ones. The session must still expire. */
  stop(): void {
    this.#isStopped = true;
    const isSuperseded = (connection: Connection): boolean =>
      connection.isUnauthenticated || connection.epoch < this.#confirmedEpoch;
    for (const connection of this.#connections) if (!isSuperseded(connection)) connection.socket.close();
    this.#connections = this.#connections.filter(isSuperseded);
    this.#sendStaleKeepalives();
  }

  /** Falls silent until about the leader's deadline, so that the next requests race with the expiry of the session. */
  async #takeNaps(): Promise<void> {
    const { hosts, random, settings, sockets } = this.#world;
    for (;;) {
      await this.#process.sleep(settings.awakeMs);
      if (this.#isStopped) return;
      this.#process.pause(napSettleMs);
      sockets.scheduler.after(napSettleMs - 1, () => {
        const leftMs = hosts.find(({ isLeader }) => isLeader)?.leaseLeftMs(this.#session ?? 0) ?? 0;
        this.#process.pause(leftMs + random.between(-napJitterMs, 2 * napJitterMs));
      });
      await this.#process.sleep(0);
    }
  }

  #sendStaleKeepalives(): void {
    this.#keepAlive(1);
    this.#process.after(this.#world.settings.ttlMs / 4, () => this.#sendStaleKeepalives());
  }

  get #current(): Connection | undefined {
    return this.#connections.findLast(
      ({ isClosed, isUnauthenticated, isReady }) => isReady && !isClosed && !isUnauthenticated,
    );
  }

  /** Abandons the current session and prepares to open a new one. */
  #resetSession(): void {
    const { random } = this.#world;
    this.#secret = Uint8Array.from({ length: wireLimits.sessionSecretBytes }, () => random.integer(0, 256));
    this.#session = null;
    this.#epoch = 0;
    this.#confirmedEpoch = 0;
    this.#sent = [];
    this.#holds = [];
    this.#sequence = 1;
    this.#acknowledgedBelow = 1;
    for (const { socket } of this.#connections.splice(0)) socket.close();
  }

  #move(): void {
    const { counts, credentials, hosts, random, sockets } = this.#world;
    const reachable = hosts.filter(({ isPresent, isUp }) => isPresent && isUp);
    if (reachable.length === 0) return;
    const isUnauthenticated = this.#session !== null && random.chance(unauthenticatedShare);
    if (this.#session !== null && !isUnauthenticated) {
      counts.moves++;
      this.#epoch++;
    }
    const claims =
      this.#session === null || isUnauthenticated
        ? []
        : [{ session: this.#session, secret: this.#secret, epoch: this.#epoch }];
    const socket: SimulatedSocket = new SimulatedSocket(random.pick(reachable), this.#process, sockets, {
      opened: () => this.#sendMessage(connection, hello({ author: this.#name, credentials }, claims)),
      received: (frame) => {
        for (const message of decodeMemberFrame(frame)) this.#handleMessage(connection, message);
      },
      closed: () => {
        connection.isClosed = true;
      },
    });
    const connection: Connection = {
      socket,
      epoch: this.#epoch,
      isUnauthenticated,
      isReady: false,
      isClosed: false,
      inFlight: new Map(),
    };
    this.#connections = [...this.#connections.filter(({ isClosed }) => !isClosed), connection];
    if (this.#connections.length > maxConnections) this.#connections.shift()?.socket.close();
  }

  #handleMessage(connection: Connection, message: MemberMessage): void {
    if (this.#isStopped) return;
    if (message.type === 'welcome') {
      connection.isReady = true;
      const [status] = message.sessions;
      if (status?.session === this.#session && status.ttlMs !== null)
        this.#confirmedEpoch = Math.max(this.#confirmedEpoch, connection.epoch);
      // Start over if the session has ended. On an older connection, a null TTL may only mean that it has moved.
      if (status?.session === this.#session && status.ttlMs === null && connection.epoch === this.#epoch)
        this.#resetSession();
      else if (this.#session === null && connection.epoch === 0) this.#open(connection);
    }
    if (message.type === 'sessionEnded' && message.session === this.#session && message.cause !== 'fenced')
      this.#resetSession();
    if (message.type === 'result') this.#handleResult(connection, message.id, message.result);
    if (message.type === 'error') connection.inFlight.delete(message.id);
  }

  #open(connection: Connection): void {
    const { ttlMs } = this.#world.settings;
    this.#sendMessage(connection, {
      type: 'sessionOpen',
      id: this.#nextId++,
      ttlMs,
      secret: this.#secret,
      metadata: encodeMetadata({}),
    });
  }

  #handleResult(connection: Connection, id: number, encoded: Uint8Array): void {
    const result = decodeResult(encoded);
    if (result.type === 'sessionOpen') {
      // Retries share a secret, so they all return the same session.
      if (this.#session === null && this.#connections.includes(connection)) this.#session = result.session;
      return;
    }
    const sent = connection.inFlight.get(id);
    connection.inFlight.delete(id);
    if (sent === undefined) return;
    assertInvariant(
      !connection.isUnauthenticated,
      'sessions require their secret',
      () => `${this.#name} used session ${this.#session} without presenting its secret`,
    );
    sent.isComplete = true;
    const { operation, sequence } = sent;
    if (result.type === 'lockAcquire' && result.state === 'held') this.#holds.push({ sequence, fence: result.fence });
    // A put gets a different result if its sequence number was canceled before it arrived.
    if (operation.type !== 'put' || result.type !== 'put') return;
    this.#world.counts.acknowledged++;
    const value = Buffer.from(operation.value).toString('latin1');
    for (const observer of this.#world.observers) observer.onAcknowledged?.(this.#name, value);
  }

  #sendRandomRequest(): void {
    const { counts, random, settings } = this.#world;
    const newest = this.#current;
    if (newest === undefined || this.#session === null) return;
    const superseded = this.#connections.filter(
      (connection) => connection !== newest && connection.isReady && !connection.isClosed,
    );
    const connection = superseded.length > 0 && random.chance(settings.oldShare) ? random.pick(superseded) : newest;
    if (connection.isUnauthenticated) counts.unauthenticated++;
    else if (connection !== newest) counts.late++;
    if (this.#sent.length > 0 && random.chance(0.3)) {
      counts.resent++;
      return this.#sendMutation(connection, random.pick(this.#sent));
    }
    const sent = this.#createMutation(this.#randomOperation());
    // Let a cancel overtake its acquire, as can happen across two connections.
    if ('claims' in sent.operation && random.chance(0.2))
      this.#sendMutation(newest, this.#createMutation({ type: 'lockCancel', sequence: sent.sequence, loss: null }));
    this.#sendMutation(connection, sent);
    // Send the same request on two connections at once.
    if (connection !== newest && random.chance(0.5)) this.#sendMutation(newest, sent);
  }

  #createMutation(operation: ClientMutation): SentMutation {
    const encoded = encodeOperation(operation);
    const sent: SentMutation = { sequence: this.#sequence++, operation, encoded, isComplete: false };
    this.#sent.push(sent);
    if (this.#sent.length > maxRetained) this.#acknowledge();
    return sent;
  }

  /** Acknowledges the oldest completed mutations, up to half of those retained. */
  #acknowledge(): void {
    const firstPending = this.#sent.findIndex(({ isComplete }) => !isComplete);
    const count = Math.min(maxRetained / 2, firstPending === -1 ? this.#sent.length : firstPending);
    // Always drop at least one, even without a response. The cluster must reject it if it arrives later.
    this.#sent.splice(0, Math.max(1, count));
    this.#acknowledgedBelow = this.#sent[0]?.sequence ?? this.#sequence;
  }

  #sendMutation(connection: Connection, sent: SentMutation): void {
    const id = this.#nextId++;
    connection.inFlight.set(id, sent);
    const identity = {
      by: 'session',
      session: this.#session ?? 0,
      sequence: sent.sequence,
      acknowledgedBelow: this.#acknowledgedBelow,
      epoch: connection.isUnauthenticated ? this.#epoch : connection.epoch,
    } as const;
    this.#sendMessage(connection, {
      type: 'mutate',
      id,
      identity,
      reason: null,
      emergency: null,
      deadlineMs: null,
      operation: sent.encoded,
    });
  }

  #randomOperation(): ClientMutation {
    const { random } = this.#world;
    const roll = random.next();
    if (roll < 0.5) return this.#put();
    if (roll < 0.75) return this.#acquire();
    // The target may be finished, waiting, or still in flight.
    const sequence = Math.max(1, this.#sequence - random.integer(0, 12));
    if (roll < 0.85 && sequence !== this.#sequence) return { type: 'lockCancel', sequence, loss: null };
    const hold = this.#holds.length === 0 ? null : random.pick(this.#holds);
    if (hold === null) return this.#put();
    return { type: 'lockRelease', sequence: hold.sequence, fence: hold.fence, successor: null };
  }

  #put(): ClientMutation {
    const { nextValue, random } = this.#world;
    const key = Buffer.from(`r${random.integer(0, keys)}`);
    return { type: 'put', key, value: Buffer.from(nextValue(), 'latin1'), lease: null, returnPrevious: false };
  }

  #acquire(): ClientMutation {
    const { random, settings } = this.#world;
    const name: LockName = { kind: 'lock', name: Buffer.from(`l${random.integer(0, settings.locks)}`) };
    const claim = random.chance(0.5) ? ({ mode: 'exclusive', name } as const) : ({ mode: 'shared', name } as const);
    const priority = random.chance(0.1) ? 7 : 0;
    return {
      type: 'lockAcquire',
      priority,
      claims: [claim],
      wait: random.chance(0.5),
      value: null,
      lockDelayMs: random.pick([0, 200]),
      heldLocks: [],
    };
  }

  /** Sends a keepalive on the current connection, and on each other one with probability `oldShare`. */
  #keepAlive(oldShare: number): void {
    const { random } = this.#world;
    if (this.#session === null) {
      const connection = this.#current;
      if (connection !== undefined && !this.#isStopped) this.#open(connection);
      return;
    }
    const message = { type: 'keepalive', leases: [this.#session], holds: [] } as const;
    const newest = this.#isStopped ? undefined : this.#current;
    for (const connection of this.#connections) {
      if (!connection.isReady || connection.isClosed || (connection !== newest && !random.chance(oldShare))) continue;
      this.#sendMessage(connection, { ...message, id: this.#nextId++ });
    }
  }

  #sendMessage({ socket }: Connection, message: ClientMessage): void {
    socket.send(encodeClientFrame([message]));
  }
}
