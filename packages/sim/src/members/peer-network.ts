import type { MemberId } from '@conclave/core';
import {
  type Channel,
  channels,
  decodeHello,
  type Member,
  type PeerConnection,
  PeerRefusedError,
  type PeerRoute,
  type PeerTransport,
  type Verdict,
} from '@conclave/member';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { repeat } from '../repeat.ts';
import type { Trace } from '../trace.ts';
import { Violation } from '../violation.ts';
import type { MemberHost } from './host.ts';
import type { Microtasks } from './microtasks.ts';
import type { MemberRunSettings } from './settings.ts';

/** Maximum time for a member to notice a broken connection. */
const maxNoticeMs = 300;
/** Maximum time to notice a connection that was actively reset. */
const maxResetMs = 10;
const maxReconnectMs = 80;
/** Mean time that a connection hangs on a cut link before it breaks. */
const meanHangMs = 1_500;
/** Maximum stall of the bulk channel. Heartbeats and renewals still pass, but entries do not. */
const maxBulkStallMs = 4_000;
/** Exceeds every member ID, so that a pair of IDs fits in one map key. */
const maxMembers = 1_000;

interface Direction {
  readonly from: MemberHost;
  readonly to: MemberHost;
  /** Whether the sender considers the connection open. */
  open: boolean;
  /** Counts the opens, so that a late close event for an old connection does not close a newer one. */
  opened: number;
  readonly arrivesAt: Record<Channel, number>;
  /** Frames stuck on a cut link. They are delivered if it heals before the connection breaks. */
  held: (() => void)[];
}

interface NetworkPath {
  /** Identifies the current connection. Frames sent on an earlier one are lost. */
  connection: number;
  isConnecting: boolean;
  readonly sides: readonly [Direction, Direction];
}

export interface PeerWorld {
  readonly scheduler: VirtualScheduler;
  readonly microtasks: Microtasks;
  readonly random: Random;
  readonly trace: Trace;
  readonly settings: MemberRunSettings;
  readonly fail: (error: unknown) => void;
}

/** TCP-like connections between members. Each channel is ordered, and a break loses the frames in flight. */
export class PeerNetwork {
  readonly counts = { frames: 0, broken: 0, dropped: 0, admitted: 0, rejected: 0, clogged: 0 };
  /** When the last stall of a bulk channel ends, which can be seconds after the faults have stopped. */
  stalledUntilMs = 0;
  readonly #world: PeerWorld;
  readonly #links: NetworkPath[] = [];
  /** Keyed by `from * maxMembers + to`. */
  readonly #directions = new Map<number, { readonly link: NetworkPath; readonly side: Direction }>();
  readonly #cut = new Set<string>();
  readonly #routes = new Map<MemberId, readonly PeerRoute[]>();
  #isReliable = false;

  constructor(world: PeerWorld) {
    this.#world = world;
  }

  /** Creates a link between each pair of hosts. */
  connect(hosts: readonly MemberHost[]): void {
    for (const [i, host] of hosts.entries()) this.join(host, hosts.slice(0, i));
  }

  /** Links a new host to the existing ones. */
  join(host: MemberHost, others: readonly MemberHost[]): void {
    for (const other of others) {
      const link: NetworkPath = {
        connection: 0,
        isConnecting: false,
        sides: [createDirection(other, host), createDirection(host, other)],
      };
      this.#links.push(link);
      for (const side of link.sides) this.#directions.set(side.from.id * maxMembers + side.to.id, { link, side });
      this.#scheduleFaults(link);
    }
  }

  transport(from: MemberId): PeerTransport {
    return {
      send: (to, channel, frame) => this.#send(from, to, channel, frame),
      bufferedBytes: () => 0,
      setPeers: (routes) => this.#setPeers(from, routes),
    };
  }

  /** A link needs no route, but breaks when it loses one. A removed member then learns why from the next handshake. */
  #setPeers(from: MemberId, routes: readonly PeerRoute[]): void {
    const dropped = this.routesOf(from).filter((old) => routes.every(({ id }) => id !== old.id));
    this.#routes.set(from, routes);
    for (const { id } of dropped) {
      const link = this.#direction(from, id)?.link;
      if (link !== undefined) this.#break(link, maxResetMs);
    }
  }

  routesOf(member: MemberId): readonly PeerRoute[] {
    return this.#routes.get(member) ?? [];
  }

  canReach(a: MemberId, b: MemberId): boolean {
    return !this.#isCut(a, b) && !this.#isCut(b, a);
  }

  onStartOrCrash(host: MemberHost): void {
    for (const link of this.#links) {
      if (!link.sides.some(({ from }) => from === host)) continue;
      if (host.isUp) this.#reconnectSoon(link);
      else this.#break(link);
    }
  }

  /** Cuts both directions and resets the connection, so that both sides notice quickly. */
  sever(from: number, to: number): void {
    this.#cut.add(`${from}>${to}`);
    this.#cut.add(`${to}>${from}`);
    const link = this.#direction(from, to)?.link;
    if (link !== undefined) this.#break(link, maxResetMs);
  }

  cut(from: number, to: number): void {
    this.#cut.add(`${from}>${to}`);
    const link = this.#direction(from, to)?.link;
    if (link === undefined) return;
    const { connection } = link;
    this.#world.scheduler.after(this.#world.random.exponential(meanHangMs), () => {
      if (link.connection === connection && this.#isCut(from, to)) this.#break(link);
    });
  }

  get isPartitioned(): boolean {
    return this.#cut.size > 0;
  }

  heal(): void {
    this.#cut.clear();
    for (const { sides } of this.#links) {
      for (const side of sides) for (const arrive of side.held.splice(0)) arrive();
    }
  }

  becomeReliable(): void {
    this.#isReliable = true;
    this.heal();
    for (const link of this.#links) this.#reconnectSoon(link);
  }

  #isCut(from: number, to: number): boolean {
    return this.#cut.size > 0 && this.#cut.has(`${from}>${to}`);
  }

  #scheduleFaults(link: NetworkPath): void {
    const { random, scheduler, settings } = this.#world;
    const timing = { scheduler, random, isOver: () => this.#isReliable || isDead(link) };
    repeat(timing, settings.linkBreakEveryMs, () => this.#break(link));
    repeat(timing, settings.bulkStallEveryMs, () => {
      this.counts.clogged++;
      const { arrivesAt } = random.pick(link.sides);
      arrivesAt.bulk = Math.max(arrivesAt.bulk, scheduler.now + random.between(0, maxBulkStallMs));
      this.stalledUntilMs = Math.max(this.stalledUntilMs, arrivesAt.bulk);
    });
  }

  #send(from: MemberId, to: MemberId, channel: Channel, frame: Uint8Array): boolean {
    const { random, settings } = this.#world;
    const direction = this.#direction(from, to);
    if (direction === null || !direction.side.open) return false;
    if (!this.#isReliable && random.chance(settings.dropRate)) {
      this.counts.dropped++;
      return false;
    }
    this.counts.frames++;
    const { link, side } = direction;
    if (this.#isCut(from, to)) this.#hold(link, side, channel, frame);
    else this.#transmit(link, side, channel, frame);
    return true;
  }

  #hold(link: NetworkPath, side: Direction, channel: Channel, frame: Uint8Array): void {
    const { connection } = link;
    side.held.push(() => {
      if (link.connection === connection) this.#transmit(link, side, channel, frame);
    });
  }

  #transmit(link: NetworkPath, side: Direction, channel: Channel, frame: Uint8Array): void {
    const { random, scheduler, settings, trace } = this.#world;
    const { connection } = link;
    const { from, to } = side;
    const lagMs = channel === 'bulk' && from.isLeader ? to.slowness.entriesMs : 0;
    const slowMs = from.slowness.peersMs + to.slowness.peersMs + lagMs;
    const delay = slowMs + settings.distanceMs + settings.minDelayMs + random.exponential(settings.meanDelayMs);
    side.arrivesAt[channel] = Math.max(side.arrivesAt[channel], scheduler.now + delay);
    scheduler.at(side.arrivesAt[channel], () => {
      if (link.connection !== connection) return;
      if (this.#isCut(from.id, to.id)) return this.#hold(link, side, channel, frame);
      to.enter('arrivals', () => {
        if (link.connection !== connection) return;
        trace.record(
          scheduler.now,
          channels.indexOf(channel),
          from.id,
          to.id,
          frame.length,
          () => `${from.id} -> ${to.id} ${channel} ${frame.length} bytes`,
        );
        to.member?.receivePeer(from.id, frame);
      });
    });
  }

  #direction(from: number, to: number): { link: NetworkPath; side: Direction } | null {
    return this.#directions.get(from * maxMembers + to) ?? null;
  }

  #break(link: NetworkPath, noticeMs: number = maxNoticeMs): void {
    const { random, scheduler } = this.#world;
    const wasOpen = link.sides.some(({ open }) => open);
    link.connection++;
    link.isConnecting = false;
    if (wasOpen) this.counts.broken++;
    for (const side of link.sides) {
      side.held = [];
      if (!side.open) continue;
      const { from, to } = side;
      const { incarnation } = from;
      const { opened } = side;
      scheduler.after(random.between(0, noticeMs), () => {
        if (from.incarnation !== incarnation) {
          if (side.opened === opened) side.open = false;
          return this.#reconnectSoon(link);
        }
        from.enter('arrivals', () => {
          if (side.opened !== opened || !side.open) return;
          side.open = false;
          for (const channel of channels) from.member?.peerLost(to.id, channel);
          this.#reconnectSoon(link);
        });
      });
      if (!from.isUp) side.open = false;
    }
    this.#reconnectSoon(link);
  }

  #reconnectSoon(link: NetworkPath): void {
    const { random, scheduler } = this.#world;
    if (link.isConnecting || isDead(link)) return;
    link.isConnecting = true;
    const { connection } = link;
    scheduler.after(random.between(1, maxReconnectMs), () => {
      if (link.connection !== connection) return;
      link.isConnecting = false;
      const [a, b] = link.sides;
      if (a.from.member === null || b.from.member === null || (a.open && b.open)) return;
      if (a.open || b.open || !this.canReach(a.from.id, b.from.id)) return this.#reconnectSoon(link);
      link.isConnecting = true;
      this.#handshake(link);
    });
  }

  /** Exchanges hellos and opens the link once each side has admitted the other. */
  #handshake(link: NetworkPath): void {
    const { microtasks, random, scheduler, settings } = this.#world;
    const connection = ++link.connection;
    let count = 0;
    const onAdmission = (isAdmitted: boolean): void => {
      if (!isAdmitted || link.connection !== connection) return;
      count++;
      if (count === link.sides.length) this.#open(link);
    };
    for (const { from, to } of link.sides) {
      from.enter('arrivals', () => {
        const hello = helloOf(from, to, connection);
        if (hello === null) return;
        const mustAdmit = (from.isFounder && to.isFounder) || (hasOwnKey(from) && hasOwnKey(to));
        scheduler.after(settings.minDelayMs + random.exponential(settings.meanDelayMs), () => {
          if (link.connection !== connection) return;
          to.enter('arrivals', () => {
            if (link.connection !== connection || to.member === null) return;
            microtasks.touch();
            void this.#admit(to.member, { from, to }, connection, hello, mustAdmit).then((isAdmitted) =>
              onAdmission(isAdmitted),
            );
          });
        });
      });
    }
    // Start over if a pause or a rejection keeps the handshake from completing.
    scheduler.after(maxNoticeMs, () => {
      if (link.connection === connection && !link.sides.every(({ open }) => open)) this.#break(link);
    });
  }

  async #admit(
    member: Member,
    { from, to }: Pick<Direction, 'from' | 'to'>,
    connection: number,
    hello: Uint8Array,
    mustAdmit: boolean,
  ): Promise<boolean> {
    try {
      await member.admit(decodeHello(hello), connectionTo(from, connection));
      return true;
    } catch (error) {
      if (!(error instanceof PeerRefusedError)) return false;
      this.counts.rejected++;
      const { scheduler, trace } = this.#world;
      trace.record(scheduler.now, 20, from.id, 0, 0, () => `${from.id} is rejected: ${error.message}`);
      // Simulated disks never lose synced data, so a proven member is rejected only if it is removed or too old.
      const { verdict } = error;
      const isTooOld = decodeHello(hello).maxLevel < member.status.level;
      if (verdict === 'lost' || (verdict === null && mustAdmit && !isTooOld))
        this.#world.fail(new Violation('members are admitted', error.message));
      if (verdict !== null) this.#sendRejection(from, to, connection, verdict);
      return false;
    }
  }

  #sendRejection(host: MemberHost, by: MemberHost, connection: number, verdict: Verdict): void {
    const { random, scheduler, settings } = this.#world;
    scheduler.after(settings.minDelayMs + random.exponential(settings.meanDelayMs), () =>
      host.enter('arrivals', () => host.member?.rejectedBy(by.id, verdict, connectionTo(by, connection))),
    );
  }

  #open(link: NetworkPath): void {
    this.counts.admitted++;
    link.isConnecting = false;
    for (const side of link.sides) {
      side.from.member?.acceptedBy(side.to.id);
      side.open = true;
      side.opened++;
      for (const channel of channels) side.arrivesAt[channel] = 0;
    }
  }
}

/** Stands in for TLS, which proves the key of the other end. */
function connectionTo({ key }: MemberHost, connection: number): PeerConnection {
  return { key, binding: new Uint8Array(Uint32Array.of(connection).buffer) };
}

/** Returns `null` if the sender is down or does not know the receiver's key yet. */
function helloOf(from: MemberHost, to: MemberHost, connection: number): Uint8Array | null {
  try {
    return from.member?.hello(to.id, connectionTo(to, connection)) ?? null;
  } catch (error) {
    if (error instanceof PeerRefusedError && !/different key/.test(error.message)) return null;
    throw error;
  }
}

/** Returns whether the member has applied its own enrollment. Any two such members must admit each other. */
function hasOwnKey({ id, member }: MemberHost): boolean {
  return member?.keys.has(id) === true;
}

/** Returns whether either end is lost or removed. */
function isDead({ sides }: NetworkPath): boolean {
  return sides.some(({ from }) => !from.isPresent);
}

function createDirection(from: MemberHost, to: MemberHost): Direction {
  return { from, to, open: false, opened: 0, arrivesAt: { control: 0, bulk: 0, snapshot: 0 }, held: [] };
}
