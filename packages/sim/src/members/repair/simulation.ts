import type { MemberId } from '@conclave/core';
import { PeerRefusedError } from '@conclave/member';
import { decodeRepairAnswer, type Random } from '@conclave/member/in-memory';
import { repeat } from '../../repeat.ts';
import type { MemberHost } from '../host.ts';
import type { Joiner } from '../joiner.ts';
import type { MemberObserver } from '../observer.ts';
import type { MemberOperator } from '../operator.ts';
import type { Oracle } from '../oracle.ts';
import type { PeerNetwork } from '../peer-network.ts';
import { type RepairSettings, rejoinSecret } from '../settings.ts';
import { DamagedServer, type Directory, type ServerWorld } from './damaged-server.ts';
import { hasQuorum, RepairInvariants } from './invariants.ts';

interface World extends Pick<ServerWorld, 'fail' | 'microtasks' | 'print' | 'scheduler'> {
  readonly hosts: readonly MemberHost[];
  readonly network: PeerNetwork;
  readonly oracle: Oracle;
  readonly observers: MemberObserver[];
  readonly join: (joiner: Joiner) => void;
  readonly operator: Pick<MemberOperator, 'addVoter' | 'removeIfDestroyed'>;
}

/** Mean interval at which each member dials a damaged one. */
const dialEveryMs = 300;
const maxDelayMs = 20;
/** Mean interval at which an operator looks for repairs that cannot happen. */
const reviewEveryMs = 2_000;
const impostorLifeMs = 6_000;
const maxRepairs = 12;
/** Longer than a member must be silent for, so that some disks recover during their repair. */
const maxDiskFaultMs = 8_000;
const rereadEveryMs = 500;

/**
 * Damages, wipes and copies disks, and kills the repairs at each step. An operator steps in only if a member cannot be
 * repaired, by putting its intact disk back, adding the voter that it needs, or removing a successor whose machine is
 * gone. Disks also fail for a while, and then no operator helps.
 */
export class RepairSimulation {
  readonly counts = {
    damaged: 0,
    diverged: 0,
    wiped: 0,
    copied: 0,
    wrongKeys: 0,
    wrongSecrets: 0,
    refused: 0,
    repaired: 0,
    restored: 0,
    diskFaults: 0,
    failedStarts: 0,
    unreadable: 0,
    recovered: 0,
    saveMarkerCrashes: 0,
    saveRosterCrashes: 0,
    keepDamagedFilesCrashes: 0,
    removeMarkerCrashes: 0,
    leadersKilled: 0,
  };
  readonly #settings: RepairSettings;
  readonly #random: Random;
  readonly #world: World;
  readonly #invariants: RepairInvariants;
  /** The servers whose member is down because of damage. */
  readonly #damaged: DamagedServer[] = [];
  /** The servers among them whose disk is intact, but failed at their start. */
  readonly #unreadable = new Set<DamagedServer>();
  readonly #copied = new Set<MemberHost>();
  #connections = 0;
  #isStopped = false;

  constructor(settings: RepairSettings, random: Random, world: World) {
    this.#settings = settings;
    this.#random = random;
    this.#world = world;
    this.#invariants = new RepairInvariants(world.hosts, world.oracle);
    world.observers.push(this.#invariants);
    const { scheduler } = world;
    const timing = { scheduler, random, isOver: () => this.#isStopped };
    repeat(timing, settings.damageEveryMs, () => this.#injectFault());
    repeat(timing, settings.diskFaultEveryMs, () => this.#failDisks());
    repeat({ scheduler, random, isOver: () => false }, reviewEveryMs, () => this.#review());
  }

  stopFaults(): void {
    this.#isStopped = true;
  }

  /** Describes each repair that has not ended. */
  get unfinished(): string[] {
    const { openRepair } = this.#invariants;
    const waiting = [
      ...this.#waiting.map(({ host }) => `${host.id} is damaged`),
      ...this.#world.hosts.filter(({ isDiskFailing }) => isDiskFailing).map(({ id }) => `the disk of ${id} fails`),
    ];
    return openRepair === null ? waiting : [...waiting, `the repair of ${openRepair} is open`];
  }

  get #waiting(): DamagedServer[] {
    return this.#damaged.filter(({ isEnded }) => !isEnded);
  }

  #injectFault(): void {
    const { hosts } = this.#world;
    const random = this.#random;
    const candidates = hosts.filter(({ isPresent, roster }) => isPresent && roster !== null);
    const isBusy = this.#waiting.length >= 2 || this.#damaged.length >= maxRepairs;
    if (isBusy || candidates.length === 0 || hosts.some(({ isFounding }) => isFounding)) return;
    const host = random.pick(candidates);
    const { roster } = host;
    if (roster === null) return;
    const kind = random.pick(['damaged', 'damaged', 'diverged', 'wiped', 'wiped', 'copied'] as const);
    // The rejoin secret names only an address, so an empty disk could rightly replace the successor of a copy.
    if (kind === 'wiped' && this.#copied.has(host)) return;
    if (kind === 'copied') this.#copied.add(host);
    const damage = { problem: kind, isDiverged: kind === 'diverged' };
    const own: Directory = { damage, key: host.key, credentials: { roster } };
    const empty: Directory = { damage, key: 'key of an empty disk', credentials: { rejoinSecret } };
    const server = this.#startServer(host, kind === 'wiped' ? empty : own);
    this.counts[kind]++;
    this.#invariants.entitle(server);
    // The original keeps running, and the copy takes some of its connections.
    if (kind === 'copied') return this.#endUnlessCommitted(server);
    this.#damaged.push(server);
    host.lose();
    if (!random.chance(this.#settings.impostorShare)) return;
    const isKey = random.chance(0.5);
    this.counts[isKey ? 'wrongKeys' : 'wrongSecrets']++;
    const otherKey = random.pick(hosts.filter((other) => other !== host)).key;
    const impostor = isKey ? { ...own, key: otherKey } : { ...empty, credentials: { rejoinSecret: Uint8Array.of(1) } };
    this.#endUnlessCommitted(this.#startServer(host, impostor));
  }

  /** Hits a majority or all members as often as one, like a fault of shared storage. */
  #failDisks(): void {
    const { hosts, scheduler } = this.#world;
    const random = this.#random;
    if (hosts.some(({ isFounding }) => isFounding)) return;
    const share = random.pick([0.3, 0.7, 1]);
    for (const host of hosts.filter(({ isPresent }) => isPresent && random.chance(share))) {
      this.counts.diskFaults++;
      const untilMs = scheduler.now + random.between(0, maxDiskFaultMs);
      host.diskFault = { untilMs, onFailedStart: () => this.#onFailedStart(host) };
    }
  }

  /** Like `startOrRepair`, the server exits, or finds a file unreadable and waits for a repair or for the disk. */
  #onFailedStart(host: MemberHost): void {
    const { roster } = host;
    const random = this.#random;
    this.counts.failedStarts++;
    if (roster === null || random.chance(0.5)) return;
    this.counts.unreadable++;
    const damage = { problem: 'unreadable', isDiverged: false };
    const server = this.#startServer(host, { damage, key: host.key, credentials: { roster } });
    this.#invariants.entitle(server);
    this.#damaged.push(server);
    this.#unreadable.add(server);
    host.lose();
    repeat({ scheduler: this.#world.scheduler, random, isOver: () => server.isEnded }, rereadEveryMs, () => {
      if (host.isDiskFailing || server.process?.withdraw() !== true) return;
      this.#invariants.onWithdrawn(server);
      this.counts.recovered++;
      server.end();
      host.recover();
    });
  }

  #endUnlessCommitted(server: DamagedServer): void {
    this.#world.scheduler.after(impostorLifeMs, () => {
      if (server.joinSecrets.length === 0) server.end();
    });
  }

  #startServer(host: MemberHost, directory: Directory): DamagedServer {
    const { hosts, scheduler } = this.#world;
    const random = this.#random;
    const server = new DamagedServer(host, directory, {
      ...this.#world,
      random,
      crashesAt: (step) => {
        const isFatal = this.#isCrashDue();
        if (isFatal) this.counts[`${step}Crashes`]++;
        else this.#killLeaderSometimes();
        return isFatal;
      },
      onFilesMoved: () => this.#invariants.onFilesMoved(server),
      startSuccessor: (_, { member, members }, joinSecret) => {
        this.counts.repaired++;
        this.#invariants.onEmptyDisk(member);
        this.#world.join({ id: member, clientUrl: host.clientUrl, peerUrl: host.peerUrl, joinSecret, members });
      },
    });
    server.start();
    repeat({ scheduler, random, isOver: () => server.isEnded }, dialEveryMs / hosts.length, () =>
      this.#dial(random.pick(hosts), server),
    );
    return server;
  }

  #isCrashDue(): boolean {
    return this.#random.chance(this.#settings.crashShare / (this.#isStopped ? 2 : 1));
  }

  #killLeaderSometimes(): void {
    const leader = this.#world.hosts.find(({ isLeader }) => isLeader);
    if (this.#isStopped || leader === undefined || !this.#isCrashDue()) return;
    this.counts.leadersKilled++;
    leader.crash();
  }

  /** Runs one exchange, like the dialer of a real member. Either process can die between request and answer. */
  #dial(from: MemberHost, server: DamagedServer): void {
    const { microtasks, network, scheduler } = this.#world;
    const { host, process } = server;
    const { incarnation, member } = from;
    const routes = network.routesOf(from.id).filter(({ urls }) => urls.includes(host.peerUrl));
    if (member === null || process === null || routes.length === 0 || !network.canReach(from.id, host.id)) return;
    const peer = this.#random.pick(routes).id;
    const binding = new Uint8Array(Uint32Array.of(++this.#connections).buffer);
    const later = (action: () => void): void => void scheduler.after(this.#random.between(0, maxDelayMs), action);
    const request = this.#unlessRefused(() => process.request({ key: from.key, binding }));
    if (request === null) return;
    const answerRequest = (): void => {
      if (from.incarnation !== incarnation) return;
      const call = { key: server.directory.key, binding, peer, url: host.peerUrl };
      const answer = this.#unlessRefused(() => member.answerRepair(request, call));
      if (answer === null) return;
      if (decodeRepairAnswer(answer).outcome === 'offered') this.#onOffer(from, server, peer);
      later(() => {
        microtasks.touch();
        if (server.process === process) this.#unlessRefused(() => process.receive(answer, { key: from.key, binding }));
      });
    };
    later(() => from.enter('arrivals', answerRequest));
  }

  #onOffer({ member }: MemberHost, server: DamagedServer, peer: MemberId): void {
    if (member !== null) this.#invariants.onOffer(member, server, peer);
    // The leader may just have proposed the repair, and the server will not know.
    if (server.joinSecrets.length === 0 || !this.#isCrashDue()) return;
    if (this.#random.chance(0.5)) server.crash();
    else this.#world.scheduler.after(this.#random.between(0, maxDelayMs), () => this.#killLeaderSometimes());
  }

  #unlessRefused<Result>(step: () => Result): Result | null {
    try {
      return step();
    } catch (error) {
      if (!(error instanceof PeerRefusedError)) throw error;
      this.counts.refused++;
      return null;
    }
  }

  #review(): void {
    const { openRepair } = this.#invariants;
    if (openRepair !== null) this.#world.operator.removeIfDestroyed(openRepair);
    this.#restoreOne();
  }

  #restoreOne(): void {
    for (const server of this.#waiting) {
      const id = this.#invariants.successors.get(server) ?? server.host.id;
      const isRemoved = !this.#world.oracle.members.some(({ member, role }) => member === id && role !== 'removed');
      // A member still votes until its removal has taken effect, so the cluster may need its disk back.
      if (isRemoved && this.#hasQuorum) server.end();
    }
    // A server that has stored a join secret has given up its ID.
    const server = this.#waiting.findLast(
      (other) => other.joinSecrets.length === 0 && !this.#unreadable.has(other) && !this.#isRepairable(other),
    );
    if (server === undefined) return this.#relieveLastVoter();
    this.counts.restored++;
    server.end();
    server.host.recover();
  }

  /** The operator may remove all other voters just after a server has given up its ID. The leader then says so. */
  #relieveLastVoter(): void {
    const voters = this.#world.oracle.members.filter(({ role }) => role === 'voter');
    const isLast = ({ host, joinSecrets }: DamagedServer): boolean =>
      joinSecrets.length > 0 && voters.every(({ member }) => member === host.id);
    if (this.#waiting.some(isLast)) this.#world.operator.addVoter();
  }

  #isRepairable({ directory: { damage }, host }: DamagedServer): boolean {
    const { hosts, oracle } = this.#world;
    const ids = new Set<number>(hosts.filter(({ isPresent }) => isPresent).map(({ id }) => id));
    const others = oracle.members.filter(({ member, role }) => member !== host.id && role === 'voter');
    if (!others.some(({ key, member }) => key !== null && ids.has(member))) return false;
    if (damage.isDiverged && others.some(({ member }) => !ids.has(member))) return false;
    return this.#hasQuorum;
  }

  get #hasQuorum(): boolean {
    const present = this.#world.hosts.filter(({ isPresent }) => isPresent);
    const ids: number[] = present.map(({ id }) => id);
    const configurations = present.flatMap(({ member }) => member?.raft.configuration ?? []);
    // A member that has just joined has no configuration yet.
    const actual = configurations.filter(({ voters }) => voters.length > 0);
    return actual.length > 0 && actual.every((configuration) => hasQuorum(configuration, ids));
  }
}
