import { realEnvironment } from '@conclave/client/internal';
import type { MemberId, Role } from '@conclave/core';
import { clientUrls, decodePeerFrame, MemberCluster, type Packet, VirtualTime } from '@conclave/member/in-memory';
import { TestProcessHandle } from '@conclave/testing/src/test-process-handle.ts';
import { DemoApplication } from './application.ts';
import type { Control } from './control.ts';
import { type Caption, describeEntry, describeMessage, describeRole } from './wording.ts';

/** The network is slow compared with the timeouts, so that one speed suits both messages and elections. */
const latencyMs = 60;
const heartbeatMs = 200;
const electionMs = 600;

/** Members are observed after each `advance`. A role lasts for a round trip, so steps of this size miss none. */
export const maxAdvanceMs = 100;
export const shownEntries = 8;
export const maxEvents = 50;

export type MemberPair = readonly [number, number];
export const links: readonly MemberPair[] = [
  [1, 2],
  [1, 3],
  [2, 3],
];

export interface MemberState {
  readonly id: number;
  readonly role: Role | 'down';
  readonly term: number;
  readonly leader: number | null;
  readonly commit: number;
  /** Time left on the election timer, as a fraction of the longest timeout. */
  readonly timer: number;
  /** The end of the log on disk. */
  readonly log: readonly { readonly index: number; readonly term: number; readonly text: string }[];
}

/** A message in flight. Its ends are member IDs or application names. */
export interface Flight extends Caption, Pick<Packet, 'sentMs' | 'arrivesMs'> {
  readonly from: number | string;
  readonly to: number | string;
}

/** Three members and two applications on a virtual network. Time passes only in `advance`. */
export class DemoCluster {
  members: readonly MemberState[] = [];
  readonly applications: DemoApplication[] = [];
  flights: Flight[] = [];
  /** Past events, newest first. */
  events: readonly { readonly id: number; readonly atMs: number; readonly text: string }[] = [];
  readonly #virtualTime = new VirtualTime({
    host: realEnvironment,
    seed: 1,
    time: 'manual',
    latencyMs,
    onSend: (packet) => this.#track(packet),
    tick: null,
    limitMs: Number.POSITIVE_INFINITY,
    wallMs: 0,
    fail: () => {},
  });
  readonly #hosts = new MemberCluster(this.#virtualTime.world(), { urls: clientUrls(3), heartbeatMs, electionMs });
  /** Members that are in the middle of stopping or starting. */
  readonly #switching = new Set<number>();

  static async start(): Promise<DemoCluster> {
    const cluster = new DemoCluster();
    await cluster.#hosts.start();
    for (const name of ['Alice', 'Bob']) {
      const process = new TestProcessHandle(cluster.#virtualTime, cluster.#hosts, () => false);
      cluster.applications.push(await DemoApplication.start(name, process, (text) => cluster.#tell(text)));
    }
    await cluster.#observe();
    return cluster;
  }

  get nowMs(): number {
    return this.#virtualTime.nowMs;
  }

  /** The leader of the highest term. A leader that is cut off takes a moment to step down, so there can be two. */
  get leader(): MemberState | undefined {
    return this.members.filter(({ role }) => role === 'leader').toSorted((a, b) => b.term - a.term)[0];
  }

  /** Whether two running members can reach each other. */
  get hasMajority(): boolean {
    return links.some((link) => !this.isCut(link) && link.every((id) => this.members[id - 1]?.role !== 'down'));
  }

  get controls(): Control[] {
    return [
      ...this.members.map(({ id }) => this.power(id)),
      ...links.map((link) => this.link(link)),
      ...this.applications.flatMap(({ lock, pause, write }) => [lock, write, pause]),
    ];
  }

  isCut(link: MemberPair): boolean {
    return this.#hosts.isCut(...link);
  }

  /** Returns the control that kills or restarts a member. */
  power(id: number): Control {
    const isUp = this.#hosts.member(id) !== undefined;
    const label = isUp ? 'Kill' : 'Restart';
    const run = (): void => {
      this.#switching.add(id);
      this.#tell(isUp ? `Member ${id} is killed. Only its disk survives.` : `Member ${id} restarts from its disk.`);
      if (isUp) for (const { process } of this.applications) process.resetConnections(id);
      void (isUp ? this.#hosts.kill(id) : this.#hosts.restart(id)).finally(() => this.#switching.delete(id));
    };
    return { label, name: `${label} member ${id}`, isEnabled: !this.#switching.has(id), run };
  }

  /** Returns the control that cuts or repairs a link. */
  link(link: MemberPair): Control {
    const isCut = this.isCut(link);
    const label = isCut ? 'Repair' : 'Cut';
    const run = (): void => {
      this.#tell(`The link between members ${link.join(' and ')} is ${isCut ? 'repaired' : 'cut'}.`);
      if (isCut) this.#hosts.repair(...link);
      else this.#hosts.cut(...link);
    };
    return { label, name: `${label} link ${link.join('–')}`, isEnabled: true, run };
  }

  async advance(ms: number): Promise<void> {
    const untilMs = this.nowMs + ms;
    // Each event gets its own event loop turn, so that promises settle between events.
    do await new Promise<void>((resolve) => realEnvironment.timers.soon(resolve));
    while (this.#virtualTime.scheduler.step(untilMs));
    await this.#observe();
    this.flights = this.flights.filter((flight) => flight.arrivesMs > this.nowMs && !this.#isDropped(flight));
    // The test cluster keeps every warning of its members.
    this.#hosts.logs.length = 0;
  }

  #isDropped({ from, to }: Flight): boolean {
    return typeof from === 'number' && typeof to === 'number' && this.isCut([from, to]);
  }

  async #observe(): Promise<void> {
    const committed = Math.max(0, ...this.members.map(({ commit }) => commit));
    this.members = await Promise.all(this.#hosts.ids.map((id) => this.#observeMember(id)));
    for (const { index, text } of this.leader?.log ?? []) {
      if (index <= committed || index > (this.leader?.commit ?? 0)) continue;
      this.#tell(`Entry ${index} (${text}) is on a majority of disks, so it is committed.`);
    }
  }

  async #observeMember(id: number): Promise<MemberState> {
    const before = this.members[id - 1];
    const raft = this.#hosts.member(id)?.raft;
    if (raft === undefined) return { ...(before as MemberState), role: 'down', timer: 0 };
    const { committed, electionDeadline, leader, role, term } = raft;
    const wasUp = before !== undefined && before.role !== 'down';
    if (wasUp && (role !== before.role || (leader !== null && leader !== before.leader)))
      this.#tell(describeRole(raft));
    const timer = role === 'leader' ? 0 : Math.max(0, electionDeadline - this.nowMs) / (2 * electionMs);
    const entries = await this.#hosts.lastEntries(id, shownEntries);
    const log = entries.map((entry) => ({ index: entry.index, term: entry.term, text: describeEntry(entry) }));
    return { id, role, term, leader, commit: committed, timer, log };
  }

  #track(packet: Packet): void {
    const caption = captionOf(packet);
    const [from, to] = [packet.from, packet.to].map((end) =>
      typeof end === 'number' ? end : this.applications.find(({ process }) => process.virtual === end)?.name,
    );
    if (caption === null || from === undefined || to === undefined) return;
    this.flights.push({ ...caption, from, to, sentMs: packet.sentMs, arrivesMs: packet.arrivesMs });
  }

  #tell(text: string): void {
    const id = (this.events[0]?.id ?? 0) + 1;
    this.events = [{ id, atMs: this.nowMs, text }, ...this.events.slice(0, maxEvents - 1)];
  }
}

/** Returns the caption of the most interesting message in a frame, or `null` if it has none to show. */
function captionOf({ frame, from, to }: Packet): Caption | null {
  if (typeof from !== 'number' || typeof to !== 'number') return { kind: 'client', text: '' };
  const captions = decodePeerFrame(frame, from as MemberId, to as MemberId).flatMap((message): Caption[] | Caption => {
    if (message.type === 'forward') return { kind: 'client', text: 'forward' };
    return (message.type === 'raft' ? describeMessage(message.message) : null) ?? [];
  });
  return captions.find(({ text }) => text !== '') ?? captions[0] ?? null;
}
