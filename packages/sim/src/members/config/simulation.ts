import type { Random, VirtualProcess, VirtualScheduler } from '@conclave/member/in-memory';
import { AccessHistory } from '../access/history.ts';
import { root } from '../access/rules-admin.ts';
import type { ClientAccess, ClientProcess } from '../client-process.ts';
import type { SocketWorld } from '../client-socket.ts';
import type { MemberHost } from '../host.ts';
import type { MemberObserver } from '../observer.ts';
import type { ConfigSettings } from '../settings.ts';
import { Application } from './application.ts';
import { ConfigCounts } from './counts.ts';
import { ConfigHistory } from './history.ts';
import { Approvals } from './invariants/approvals.ts';
import { AtomicReleases } from './invariants/atomic-releases.ts';
import { EarnedSteps } from './invariants/earned-steps.ts';
import { EndingRollouts } from './invariants/ending-rollouts.ts';
import { ReportedTrials } from './invariants/reported-trials.ts';
import { RequiredReleases } from './invariants/required-releases.ts';
import { ReviewedWrites } from './invariants/reviewed-writes.ts';
import { StableReaders } from './invariants/stable-readers.ts';
import { ValidDocuments } from './invariants/valid-documents.ts';
import { Neighbors } from './neighbors.ts';
import type { ConfigObserver } from './observer.ts';
import { People } from './people.ts';
import { application, createPrincipals, editors } from './principals.ts';
import { Values } from './values.ts';

interface World {
  readonly scheduler: VirtualScheduler;
  readonly process: VirtualProcess;
  readonly sockets: SocketWorld;
  readonly hosts: readonly MemberHost[];
  readonly observers: MemberObserver[];
  readonly createClient: (name: string, random: Random, access: ClientAccess | null) => ClientProcess;
}

/** Adds managed documents, the people who change them, applications and their invariants to a whole-member run. */
export class ConfigSimulation {
  readonly counts: Readonly<Record<string, number>>;
  readonly endingRollouts: EndingRollouts;
  readonly #world: World;
  readonly #random: Random;
  readonly #access = new AccessHistory({ exposure: 'open' });
  readonly #clients: ClientProcess[] = [];
  readonly #people: People;
  readonly #neighbors: Neighbors | null = null;
  readonly #applications: readonly Application[];
  #areFaultsStopped = false;

  constructor(settings: ConfigSettings, random: Random, world: World) {
    const { documents, harmfulShare, instances, isEnforced } = settings;
    const { scheduler } = world;
    this.#world = world;
    this.#random = random;
    const observers: ConfigObserver[] = [];
    const history = new ConfigHistory(documents, (revision) => {
      for (const observer of observers) observer.onRevision?.(revision);
    });
    const counter = new ConfigCounts(history);
    const { counts } = counter;
    this.counts = counts;
    observers.push(new ReviewedWrites());
    observers.push(new ValidDocuments(), new RequiredReleases(), new Approvals(this.#access));
    observers.push(new AtomicReleases(history), new ReportedTrials(history), new EarnedSteps(documents, history));
    observers.push(new StableReaders(history), counter);
    // These come first, so that a failure names the more specific invariant.
    world.observers.unshift(this.#access, history, ...observers);
    createPrincipals(isEnforced, { ...world, random: random.fork('principals'), access: this.#access });

    const shared = { settings, observers, values: new Values(random.fork('values'), harmfulShare) };
    const editorClients = editors.map((name) => this.#connect(name, name));
    if (!isEnforced) editorClients.push(this.#connect(editors[0], null));
    const people = { ...shared, history, random: random.fork('people') };
    this.#people = new People(this.#connect(root, root), editorClients, people);
    world.observers.push(this.#people);
    const connect = (name: string): ClientProcess => this.#connect(name, application);
    // The last application is a plain reader.
    this.#applications = Array.from(
      { length: instances + 1 },
      (_, i) => new Application(i, random.fork('application'), { ...shared, scheduler, counts, connect }),
    );
    if (settings.hasNeighbors) {
      this.#neighbors = new Neighbors(this.#connect('neighbors', root), counts);
      world.observers.push(this.#neighbors);
    }
    this.endingRollouts = new EndingRollouts(documents, history, this.#applications);
  }

  accessOf(principal: string): ClientAccess {
    return { isRestricted: false, token: () => (this.#access.current.principals.has(principal) ? principal : null) };
  }

  #connect(name: string, principal: string | null): ClientProcess {
    const access = principal === null ? null : this.accessOf(principal);
    const client = this.#world.createClient(name, this.#random.fork(name), access);
    if (this.#areFaultsStopped) client.becomeReliable();
    this.#clients.push(client);
    return client;
  }

  onHostCrash(host: MemberHost): void {
    for (const client of this.#clients) client.onHostCrash(host);
  }

  stopFaults(): void {
    this.#areFaultsStopped = true;
    this.#people.stop();
    this.#neighbors?.stop();
    for (const item of this.#applications) item.stopFaults();
    for (const client of this.#clients) client.becomeReliable();
  }

  get isSettled(): boolean {
    return this.#people.pending === 0 && this.endingRollouts.unfinished.length === 0;
  }

  /** Kills all people and applications. */
  stop(): void {
    for (const item of this.#applications) item.stop();
    for (const client of this.#clients.splice(0)) if (client.process.isAlive) client.kill();
  }
}
