import type { Random, VirtualProcess, VirtualScheduler } from '@conclave/member/in-memory';
import { type Counts, sumCounts } from '../../counts.ts';
import type { ClientAccess, ClientProcess } from '../client-process.ts';
import type { SocketWorld } from '../client-socket.ts';
import type { Delays } from '../delays.ts';
import type { MemberHost } from '../host.ts';
import { AuthorizedGrants } from '../invariants/authorized-grants.ts';
import { AuthorizedReads } from '../invariants/authorized-reads.ts';
import { AuthorizedWrites } from '../invariants/authorized-writes.ts';
import { BlockedPrincipals } from '../invariants/blocked-principals.ts';
import { StableOwners } from '../invariants/stable-owners.ts';
import { TimelyExpiry } from '../invariants/timely-expiry.ts';
import type { LockHistory } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';
import type { Oracle } from '../oracle.ts';
import type { PeerNetwork } from '../peer-network.ts';
import type { AccessSettings } from '../settings.ts';
import { AccessHistory } from './history.ts';
import { Intruder, intruderTtlMs } from './intruder.ts';
import { tokensOf } from './naive-rules.ts';
import { applications, RulesAdmin, root } from './rules-admin.ts';
import type { WireObserver } from './wiretap.ts';

interface World {
  readonly scheduler: VirtualScheduler;
  readonly process: VirtualProcess;
  readonly sockets: SocketWorld;
  readonly hosts: readonly MemberHost[];
  readonly clients: readonly ClientProcess[];
  readonly network: PeerNetwork;
  readonly delays: Delays;
  readonly oracle: Oracle;
  readonly locks: LockHistory;
  readonly observers: MemberObserver[];
}

/** Adds changing access rules, an intruder and the access invariants to a whole-member run. */
export class AccessSimulation {
  readonly observers: readonly (WireObserver & { readonly counts: Counts })[];
  readonly #clients: readonly ClientProcess[];
  readonly #random: Random;
  readonly #history: AccessHistory;
  readonly #expiry: TimelyExpiry;
  readonly #admin: RulesAdmin;
  readonly #intruder: Intruder;

  constructor(settings: AccessSettings, random: Random, world: World) {
    const { hosts, process, sockets } = world;
    const history = new AccessHistory(settings);
    this.#clients = world.clients;
    this.#random = random;
    this.#history = history;
    this.#expiry = new TimelyExpiry(history, world);
    // The history comes first, because the invariants read it.
    this.observers = [
      history,
      new AuthorizedWrites(history, world.locks),
      new AuthorizedGrants(history, world.oracle),
      new AuthorizedReads(history),
      new BlockedPrincipals(history, hosts),
      new StableOwners(history, world.oracle),
      this.#expiry,
    ];
    world.observers.push(...this.observers);
    const shared = { settings, process, hosts, history };
    this.#admin = new RulesAdmin({ ...shared, random: random.fork('admin'), sockets });
    const tapped = { ...sockets, observers: this.observers };
    this.#intruder = new Intruder({ ...shared, random: random.fork('intruder'), sockets: tapped });
  }

  get counts(): Counts {
    return sumCounts(this.observers);
  }

  /** Picks the principal of a new SDK client. At least one client is always unrestricted. */
  nextClient(): ClientAccess {
    const isRestricted = this.#clients.some((client) => !client.isRestricted) && this.#random.chance(0.6);
    const principal = isRestricted ? this.#random.pick(applications) : root;
    return { isRestricted, token: () => tokensOf(this.#history.current, principal).at(-1) ?? null };
  }

  afterEvent(): void {
    for (const observer of this.observers) observer.afterEvent?.();
  }

  stopFaults(): void {
    this.#intruder.stop();
    this.#admin.restore();
  }

  /** Stops writing and returns true once the final rules are in force and the intruder's leases have expired. */
  tryFinish(): boolean {
    const isDone = this.#admin.isRestored && !this.#expiry.hasLeaseWithTtl(intruderTtlMs);
    if (isDone) this.#admin.stop();
    return isDone;
  }
}
