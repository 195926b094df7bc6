import { type Configuration, configurationOf, emptyConfiguration, type MemberId } from '@conclave/core';
import type { EnrollmentMethod, MemberAddress } from '@conclave/member';
import { Random, VirtualProcess, VirtualScheduler } from '@conclave/member/in-memory';
import { Clock } from '../clock.ts';
import { sumCounts } from '../counts.ts';
import { Nemesis } from '../nemesis.ts';
import { Trace } from '../trace.ts';
import { root } from './access/rules-admin.ts';
import { AccessSimulation } from './access/simulation.ts';
import { AdapterSimulation } from './adapters/simulation.ts';
import { Calls } from './calls.ts';
import { Checkers } from './checkers.ts';
import { type ClientAccess, ClientProcess } from './client-process.ts';
import type { SocketWorld } from './client-socket.ts';
import { ConfigSimulation } from './config/simulation.ts';
import { Delays } from './delays.ts';
import { DivergencePhase } from './divergence.ts';
import { Holders } from './holders.ts';
import { MemberHost } from './host.ts';
import { CoveredClaims } from './invariants/covered-claims.ts';
import { QuietSessions } from './invariants/quiet-sessions.ts';
import { ReversibleUpgrades } from './invariants/reversible-upgrades.ts';
import { WaysOut } from './invariants/ways-out.ts';
import { type Joiner, joinSettings } from './joiner.ts';
import { surviveLastingFaults } from './lasting/phase.ts';
import { runLateJob } from './late-job.ts';
import { LockAdmin } from './lock-admin.ts';
import { Microtasks } from './microtasks.ts';
import type { MemberObserver } from './observer.ts';
import { MemberOperator } from './operator.ts';
import { Oracle } from './oracle.ts';
import { PeerNetwork } from './peer-network.ts';
import { RareStates } from './rare-states.ts';
import { type Reader, startReaders } from './readers.ts';
import { RepairSimulation } from './repair/simulation.ts';
import type { MemberRunReport } from './report.ts';
import { RogueClient, type RogueCounts } from './rogue-client.ts';
import { type MemberRunSettings, settingsOfEachMember } from './settings.ts';
import { closeClients, runUntilSettled } from './settling.ts';
import { Shards } from './shards.ts';
import { StaleLeader } from './stale-leader.ts';
import { Tasks } from './tasks.ts';
import { Upgrades } from './upgrades.ts';
import { Workload } from './workload.ts';

const clusterId = 'sim';

/** The members, clients, faults and invariants of one seed. `simulateMembers` takes it through its phases. */
export class MemberRun {
  readonly #settings: MemberRunSettings;
  readonly #scheduler = new VirtualScheduler();
  readonly #microtasks = new Microtasks();
  readonly #trace: Trace;
  readonly #oracle: Oracle;
  readonly #network: PeerNetwork;
  readonly #delays: Delays;
  readonly #rareStates: RareStates;
  readonly #waysOut = new WaysOut();
  readonly #quietSessions = new QuietSessions();
  readonly #hosts: MemberHost[] = [];
  readonly #hostRandom: Random;
  readonly #print: ((line: string) => void) | null;
  /** The clients that have not been killed. */
  readonly #clients: ClientProcess[] = [];
  readonly #readers: Reader[] = [];
  readonly #observers: MemberObserver[] = [];
  readonly #checkers: Checkers;
  readonly #calls: Calls;
  readonly #holders: Holders;
  readonly #tasks: Tasks;
  readonly #shards: Shards;
  readonly #lockAdmin: LockAdmin;
  readonly #adapters: AdapterSimulation;
  readonly #workload: Workload;
  readonly #nemesis: Nemesis;
  readonly #staleLeader: StaleLeader;
  readonly #operator: MemberOperator;
  readonly #divergence: DivergencePhase;
  readonly #upgrades: Upgrades;
  readonly #reversibility: ReversibleUpgrades;
  readonly #clientRandom: Random;
  readonly #access: AccessSimulation | undefined;
  readonly #config: ConfigSimulation | undefined;
  readonly #repair: RepairSimulation | undefined;
  #clientCount = 0;
  #areFaultsStopped = false;
  readonly #rogues: RogueClient[] = [];
  readonly #rogueCounts: RogueCounts = { moves: 0, late: 0, unauthenticated: 0, resent: 0, acknowledged: 0 };
  #rogueValues = 0;
  readonly #endedClients: ClientProcess[] = [];
  #lastingCounts: Record<string, number> = {};
  #failure: unknown = null;

  constructor(seed: number, settings: MemberRunSettings, print: ((line: string) => void) | null) {
    const random = new Random(seed);
    const scheduler = this.#scheduler;
    this.#settings = settings;
    this.#trace = new Trace(print);
    this.#oracle = new Oracle((applied) => {
      for (const observer of this.#observers) observer.onApply?.(applied);
      this.#checkers.history.publish();
    });
    const microtasks = this.#microtasks;
    const trace = this.#trace;
    const fail = (error: unknown): void => this.fail(error);
    this.#print = print;
    this.#network = new PeerNetwork({ scheduler, microtasks, random: random.fork('network'), trace, settings, fail });
    this.#delays = new Delays(settings.delays, scheduler, random.fork('delays'));
    this.#divergence = new DivergencePhase(random.fork('divergence'));
    this.#hostRandom = random.fork('hosts');
    this.#reversibility = new ReversibleUpgrades(this.#oracle, settings.members);
    this.#createInitialMembers();
    this.#network.connect(this.#hosts);
    for (const host of this.#hosts) host.start();
    const clients = this.#clients;
    this.#clientRandom = random.fork('clients');
    this.#checkers = new Checkers(this.#observers, clients, this.#oracle, settings.clients.locks);
    const { history, keys, watches } = this.#checkers;
    this.#rareStates = new RareStates(this.#hosts, settings.tuning.maxProposalsPerTurn);
    this.#observers.push(new CoveredClaims(scheduler, this.#hosts, history), this.#rareStates, this.#quietSessions);
    this.#calls = new Calls(this.#observers, random.fork('calls'), () => this.#oracle.index);
    this.#holders = new Holders({
      settings: settings.clients,
      random: random.fork('holders'),
      calls: this.#calls,
      observers: this.#observers,
    });
    this.#tasks = new Tasks(random.fork('task steps'), this.#observers);
    this.#shards = new Shards({ settings, random: random.fork('shard owners'), scheduler, history, fail });
    this.#lockAdmin = new LockAdmin({ clients, random: random.fork('admin'), calls: this.#calls, history });
    this.#adapters = new AdapterSimulation(random.fork('adapters'), {
      clusterId,
      settings: settings.clients,
      hosts: this.#hosts,
      calls: this.#calls,
      keys,
      watches,
      observers: this.#observers,
      fail,
    });
    this.#workload = new Workload({
      clients,
      settings: settings.clients,
      scheduler,
      random: random.fork('workload'),
      oracle: this.#oracle,
      keys,
      calls: this.#calls,
      adapters: this.#adapters,
      holders: this.#holders,
      tasks: this.#tasks,
      shards: this.#shards,
      lockAdmin: this.#lockAdmin,
      replace: (client) => this.#replace(client),
    });
    this.#observers.push(this.#workload, this.#shards);
    const cluster = {
      hosts: this.#hosts,
      network: this.#network,
      delays: this.#delays,
      sessions: history.sessions,
      clients,
    };
    this.#operator = new MemberOperator({
      ...cluster,
      settings: settings.operator,
      electionMs: settings.electionMs,
      scheduler,
      random: random.fork('operator'),
      oracle: this.#oracle,
      start: (joiner) => this.#join(joiner),
    });
    this.#upgrades = new Upgrades({
      everyMs: settings.upgradeEveryMs,
      scheduler,
      random: random.fork('upgrade steps'),
      hosts: this.#hosts,
      finalize: (level) => this.#operator.finalizeUpgrade(level),
    });
    this.#observers.push(this.#operator, this.#upgrades, this.#reversibility);
    if (settings.access !== undefined) {
      const access = random.fork('access');
      const io = { scheduler, process: this.#createProcess(access), sockets: this.#socketWorld(access) };
      const world = { ...cluster, ...io, oracle: this.#oracle, locks: history, observers: this.#observers };
      this.#access = new AccessSimulation(settings.access, access, world);
    }
    if (settings.config !== undefined) {
      const config = random.fork('config');
      const io = { scheduler, process: this.#createProcess(config), sockets: this.#socketWorld(config) };
      const world = { ...io, hosts: this.#hosts, observers: this.#observers, createClient: this.#createClient };
      this.#config = new ConfigSimulation(settings.config, config, world);
    }
    if (settings.repair !== undefined) {
      const io = { scheduler, microtasks, fail, print, join: (joiner: Joiner) => this.#join(joiner) };
      const world = { ...cluster, ...io, oracle: this.#oracle, observers: this.#observers, operator: this.#operator };
      this.#repair = new RepairSimulation(settings.repair, random.fork('repair'), world);
    }
    for (let count = 0; count < settings.clients.count; count++) this.#addClient();
    for (let id = 1; id <= settings.rogues.count; id++) this.#addRogue(id, random.fork(`rogue ${id}`));
    this.#nemesis = new Nemesis(cluster, scheduler, random.fork('nemesis'), settings.faults);
    const timing = { everyMs: settings.staleLeaderEveryMs, electionMs: settings.electionMs };
    this.#staleLeader = new StaleLeader(cluster, scheduler, random.fork('stale'), timing);
  }

  /** Fails the run from asynchronous code, where a thrown error would not propagate. The first error wins. */
  fail(error: unknown): void {
    this.#failure ??= error;
  }

  #createInitialMembers(): void {
    const ids = Array.from({ length: this.#settings.members }, (_, i) => (i + 1) as MemberId);
    const addresses = ids.map((id) => ({ id, name: `m${id}`, clientUrl: `wss://m${id}:1`, peerUrl: `ws://p${id}:1` }));
    const enrollment = { by: 'secret', secret: new Uint8Array(32).fill(1) } as const;
    for (const id of ids) this.#hosts.push(this.#createHost(id, addresses, configurationOf(ids), enrollment));
  }

  /** Starts a new member, which knows its peers' addresses but has no configuration. */
  #join(joiner: Joiner): void {
    const { enrollment, members } = joinSettings(joiner, this.#hosts, this.#oracle);
    const host = this.#createHost(joiner.id, members, emptyConfiguration, enrollment);
    this.#network.join(host, this.#hosts);
    this.#hosts.push(host);
    // A member added during the fault phase may start after it.
    if (this.#areFaultsStopped) host.becomeReliable();
    this.#upgrades.prepare(host);
    host.start();
  }

  #createHost(
    id: MemberId,
    members: readonly MemberAddress[],
    configuration: Configuration,
    enrollment: EnrollmentMethod,
  ): MemberHost {
    const { faults } = this.#settings;
    const random = this.#hostRandom.fork(`host ${id}`);
    const settings = { ...settingsOfEachMember(this.#settings), id, clusterId, members, key: `key-${id}`, enrollment };
    return new MemberHost(settings, configuration, this.#createClock(random, faults.clockDrift), random, {
      scheduler: this.#scheduler,
      microtasks: this.#microtasks,
      trace: this.#trace,
      settings: this.#settings,
      oracle: this.#oracle,
      delays: this.#delays,
      reversibility: this.#reversibility,
      onTooOld: (host) => this.#upgrades.onTooOld(host),
      transport: (from) => this.#network.transport(from),
      onStartOrCrash: (host) => this.#onStartOrCrash(host),
      fail: (error) => this.fail(error),
      print: this.#print,
    });
  }

  #onStartOrCrash(host: MemberHost): void {
    this.#network.onStartOrCrash(host);
    if (host.isUp) return;
    if (host.isFounder && !this.#hosts.some(({ isFounding }) => isFounding)) host.dropFoundingSecret();
    for (const client of this.#clients) client.onHostCrash(host);
    this.#config?.onHostCrash(host);
    // Restart a process that exited, as a supervisor would.
    const { incarnation } = host;
    this.#scheduler.after(this.#settings.faults.maxDownMs, () => {
      if (host.incarnation === incarnation && !host.isUp) host.start();
    });
  }

  #createClock(random: Random, drift: number): Clock {
    return new Clock(this.#scheduler, random.between(1 - drift, 1 + drift), random.between(0, 1e6));
  }

  readonly #createClient = (
    name: string,
    random: Random,
    access: ClientAccess | null,
    ttlMs?: number,
  ): ClientProcess => {
    const { clients, clientBreakEveryMs, faults } = this.#settings;
    const clock = this.#createClock(random, faults.clockDrift);
    return new ClientProcess(name, ttlMs ?? random.pick(clients.ttlsMs), clock, random, {
      scheduler: this.#scheduler,
      microtasks: this.#microtasks,
      sockets: this.#socketWorld(random, this.#settings.fullAtBytes === null ? undefined : [this.#waysOut]),
      hosts: this.#hosts,
      access,
      breakEveryMs: clientBreakEveryMs,
      delays: this.#delays,
      observers: this.#observers,
      targetedPauses: clients.targetedPauses,
      usesDefaultTtl: clients.defaultTtlShare > 0 && random.fork('default TTL').chance(clients.defaultTtlShare),
      fail: (error) => this.fail(error),
    });
  };

  #addClient(): void {
    const { clients } = this.#settings;
    const name = `c${++this.#clientCount}`;
    const random = this.#clientRandom.fork(name);
    const client = this.#createClient(name, random, this.#access?.nextClient() ?? this.#config?.accessOf(root) ?? null);
    this.#clients.push(client);
    const { revision } = this.#oracle;
    const readers = client.isRestricted
      ? []
      : startReaders(client, random, clients.watchBufferBytes, revision, this.#checkers.watches, this.#observers);
    this.#readers.push(...readers);
    this.#workload.begin(client);
  }

  readonly #addReliableClient = (name: string, random: Random, ttlMs?: number): ClientProcess => {
    const client = this.#createClient(name, random, null, ttlMs);
    client.becomeReliable();
    this.#clients.push(client);
    return client;
  };

  #socketWorld(random: Random, observers: SocketWorld['observers'] = this.#access?.observers): SocketWorld {
    const { meanDelayMs, minDelayMs } = this.#settings;
    const shared = { scheduler: this.#scheduler, trace: this.#trace, observers };
    return { ...shared, random: random.fork('socket'), minDelayMs, meanDelayMs };
  }

  #createProcess(random: Random): VirtualProcess {
    const clock = this.#createClock(random, this.#settings.faults.clockDrift);
    const fail = (error: unknown): void => this.fail(error);
    return new VirtualProcess(this.#scheduler, () => this.#microtasks.touch(), clock, fail);
  }

  #addRogue(id: number, random: Random): void {
    const rogue = new RogueClient(`rogue ${id}`, this.#createProcess(random), {
      settings: this.#settings.rogues,
      credentials: this.#access === undefined ? null : root,
      random: random.fork('work'),
      hosts: this.#hosts,
      sockets: this.#socketWorld(random),
      observers: this.#observers,
      counts: this.#rogueCounts,
      nextValue: () => `v${id}-${++this.#rogueValues}`,
    });
    this.#rogues.push(rogue);
  }

  #replace(client: ClientProcess): void {
    client.kill();
    this.#clients.splice(this.#clients.indexOf(client), 1);
    this.#endedClients.push(client);
    this.#addClient();
  }

  readonly runUntil = (timeMs: number): void => {
    const microtasks = this.#microtasks;
    microtasks.settle();
    while (this.#scheduler.step(timeMs)) {
      microtasks.settle();
      if (this.#failure !== null) throw this.#failure;
      this.#access?.afterEvent();
    }
  };

  /** Stops the faults and the workload. */
  stopFaults(): void {
    this.#areFaultsStopped = true;
    this.#workload.stop();
    this.#operator.stop();
    this.#upgrades.stop();
    this.#nemesis.stop();
    this.#delays.stop();
    this.#staleLeader.stop();
    this.#access?.stopFaults();
    this.#config?.stopFaults();
    this.#repair?.stopFaults();
    for (const client of this.#clients) client.becomeReliable();
    for (const reader of this.#readers) reader.finish();
    for (const rogue of this.#rogues) rogue.stop();
  }

  /** Checks liveness: every client can write and read, all locks drain, and all watchers and members catch up. */
  heal(): void {
    this.#shards.finish(this.runUntil, this.#network.stalledUntilMs);
    const repair = this.#repair;
    if (repair !== undefined) {
      const unfinished = (): string[] => repair.unfinished;
      this.#runUntilSettled('damaged members return', unfinished, () => unfinished().length === 0);
    }
    this.#runOnAllClients(async (client) => this.#workload.writeAndRead(client));
    // The sessions of dead clients can block the locks until now, so this step gets its own time limit.
    this.#runOnAllClients(async (client) => this.#adapters.writeAndLock(client));
    const quiet = this.#clients.find(({ identity, isRestricted }) => identity === 'session' && !isRestricted);
    this.#runOnAllClients(async (client) => {
      if (client === quiet) await this.#quietSessions.check(client, async () => this.#workload.writeAndRead(client));
    });
    const config = this.#config;
    if (config !== undefined)
      this.#runUntilSettled(
        config.endingRollouts.name,
        () => config.endingRollouts.unfinished,
        () => config.isSettled,
      );
    config?.stop();
    for (const observer of this.#observers) observer.onEnd?.();
  }

  #runOnAllClients(work: (client: ClientProcess) => Promise<void>): void {
    const waiting = new Set(this.#clients);
    for (const client of waiting)
      client.process.spawn(async () => work(client).then(() => void waiting.delete(client)));
    const isDone = (): boolean => (this.#access?.tryFinish() ?? true) && waiting.size === 0;
    this.#runUntilSettled('liveness', () => [], isDone);
  }

  runLateJob(random: Random): void {
    // Its client has no credentials.
    if (this.#settings.clients.taskShare === 0 || (this.#access ?? this.#config) !== undefined) return;
    const world = { scheduler: this.#scheduler, hosts: this.#hosts, observers: this.#observers };
    runLateJob(random, { ...world, addClient: this.#addReliableClient, runUntil: this.runUntil });
  }

  surviveLastingFaults(random: Random): void {
    const { electionMs, lasting } = this.#settings;
    if (lasting === null) return;
    this.#lastingCounts = surviveLastingFaults(lasting, random, {
      scheduler: this.#scheduler,
      hosts: this.#hosts,
      network: this.#network,
      electionMs,
      addClient: this.#addReliableClient,
      writeAndRead: async (client) => this.#workload.writeAndRead(client),
      runUntil: this.runUntil,
    });
  }

  /** Checks durability: after all members crash at once, each must recover the whole history. */
  loseAllPower(): void {
    for (const host of this.#hosts) host.crash();
    for (const host of this.#hosts) host.start();
    const committed = this.#oracle.index;
    this.#runUntilSettled(
      'durability',
      () => [`recovering ${committed} entries`],
      () => this.#oracle.index > committed,
    );
  }

  /** This phase comes last, because it can leave the cluster waiting for an operator. */
  mutateState(): void {
    const { electionMs, mutatesState } = this.#settings;
    if (!mutatesState) return;
    const client = this.#addReliableClient('writer', this.#clientRandom.fork('writer'));
    const time = { scheduler: this.#scheduler, electionMs, runUntil: this.runUntil };
    this.#divergence.run({ ...time, hosts: this.#hosts, client });
  }

  #runUntilSettled(invariant: string, context: () => readonly string[], isDone: () => boolean): void {
    const cluster = { hosts: this.#hosts, clients: this.#clients, oracle: this.#oracle, checkers: this.#checkers };
    const time = { scheduler: this.#scheduler, electionMs: this.#settings.electionMs, runUntil: this.runUntil };
    runUntilSettled({ ...cluster, ...time }, invariant, context, isDone);
  }

  /** Closes the clients and compares the final checkpoints. */
  close(): void {
    closeClients(this.#clients, this.#scheduler, this.runUntil);
    this.#endedClients.push(...this.#clients.splice(0));
    for (const { checkpoint, divergedAt, id } of this.#hosts) {
      const { digest, position } = checkpoint ?? {};
      if (position?.index === this.#oracle.index && digest !== undefined && divergedAt === null)
        this.#oracle.checkpointed(id, position.index, digest);
    }
  }

  report(): MemberRunReport {
    return {
      hash: this.#trace.hash,
      simulatedMs: this.#scheduler.now,
      events: this.#scheduler.eventCount,
      entries: this.#oracle.index,
      terms: Math.max(...this.#hosts.map(({ member }) => member?.raft.term ?? 0)),
      faults: { ...this.#nemesis.counts, ...this.#staleLeader.counts },
      network: this.#network.counts,
      operator: { ...this.#operator.counts, ...this.#upgrades.counts },
      disk: sumCounts(this.#hosts),
      delays: this.#delays.counts,
      rare: { ...this.#rareStates.counts, ...this.#waysOut.counts },
      rogues: { ...this.#rogueCounts },
      adapters: this.#adapters.counts,
      access: this.#access?.counts ?? {},
      config: this.#config?.counts ?? {},
      repair: this.#repair?.counts ?? {},
      lasting: this.#lastingCounts,
      divergence: this.#divergence.counts,
      load: sumCounts([this.#calls, this.#holders, this.#tasks, this.#shards, this.#lockAdmin, this.#workload]),
      seen: {
        ...this.#checkers.counts,
        ...sumCounts(this.#endedClients),
        ...sumCounts(this.#readers, { snapshots: 0, compacted: 0, mirrored: 0, resynced: 0, awaited: 0 }),
        compared: this.#oracle.compared,
        sharedEntries: this.#oracle.sharedEntries,
        lingers: this.#hosts.reduce((sum, { lingers }) => sum + lingers, 0),
      },
    };
  }
}
