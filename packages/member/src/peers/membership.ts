import { type Configuration, type Index, type MemberId, membersOf, votersOf } from '@conclave/core';
import type { Membership as MemberTable } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { PeerRoute } from '../environment.ts';
import type { MemberAddress } from '../settings.ts';
import { Directory } from './directory.ts';

/** Keeps the directory and the transport's routes up to date, and detects the removal of this member. */
export class Membership {
  readonly directory: Directory;
  readonly #context: MemberContext;
  #table: MemberTable;
  #committed: Configuration;
  #routes: readonly PeerRoute[] | null = null;
  #loggedMismatches = '';
  #removed: string | null = null;

  constructor(context: MemberContext) {
    const { machine, raft, settings } = context;
    this.#context = context;
    const tokenKeys = settings.enrollment.by === 'token' ? settings.enrollment.keys : undefined;
    this.directory = new Directory(settings.id, settings.members, raft.status().configuration, tokenKeys);
    this.#table = machine.membership();
    this.#committed = this.#appliedConfiguration();
    // Peers can connect before the member starts, and must already be checked against the recorded keys.
    this.#updateDirectory();
  }

  /** An explanation if this member was removed from the cluster, otherwise `null`. */
  get removed(): string | null {
    return this.#removed;
  }

  /** The voters of the latest configuration, committed or not. */
  get voters(): readonly MemberId[] {
    return votersOf(this.#context.raft.status().configuration);
  }

  /** The voters as of the last applied entry. */
  get committedVoters(): readonly MemberId[] {
    return votersOf(this.#committed);
  }

  reload(): void {
    this.#table = this.#context.machine.membership();
    this.refresh();
  }

  /** Updates the directory and the routes from the current Raft state. */
  refresh(): void {
    this.#committed = this.#appliedConfiguration();
    this.#updateDirectory();
    if (this.directory.statusOf(this.#context.settings.id) === 'removed')
      this.#becomeRemoved('this member was removed');
    this.#updateRoutes();
    this.#logAddressMismatches();
  }

  #updateDirectory(): void {
    const { configuration, leader, peers } = this.#context.raft.status();
    const raftMembers = [
      ...membersOf(configuration),
      ...peers.map(({ id }) => id),
      ...(leader === null ? [] : [leader]),
    ];
    this.directory.update(this.#table, this.#committed, raftMembers);
  }

  #appliedConfiguration(): Configuration {
    const { machine, raft } = this.#context;
    return raft.configurationAt(machine.applied.index as Index) ?? raft.status().configuration;
  }

  /** Records the address from an admitted peer's hello. */
  announce(peer: MemberId, peerUrl: string): void {
    this.directory.announce(peer, peerUrl);
    this.#updateRoutes();
  }

  /** Handles a peer's claim that this member was removed. It is ignored while this member still has a leader. */
  removalReportedBy(by: MemberId): void {
    if (this.#context.raft.status().leader === null)
      this.#becomeRemoved(`member ${by} says that this member was removed`);
  }

  #becomeRemoved(reason: string): void {
    if (this.#removed !== null) return;
    this.#removed = `${reason} from the cluster: ${this.#describeOthers()}`;
    this.#context.log.error(
      { members: this.directory.members.map(({ clientUrl }) => clientUrl) },
      `${reason} from the cluster: stop the process and delete its data directory`,
    );
    this.#context.events.unavailable(this.#removed);
    this.#updateRoutes();
  }

  #describeOthers(): string {
    const others = this.directory.members.filter(({ id }) => id !== this.#context.settings.id);
    return `its members are at ${others.map(({ clientUrl }) => clientUrl).join(', ')}`;
  }

  #updateRoutes(): void {
    const routes = this.#removed === null ? this.directory.routes : [];
    if (JSON.stringify(routes) === JSON.stringify(this.#routes)) return;
    const hadKey = new Set(this.#routes?.filter(({ key }) => key !== null).map(({ id }) => id));
    this.#routes = routes;
    // A route without a key keeps its connections, so first close those whose key is no longer trusted.
    const trusted = routes.filter(({ id, key }) => key !== null || !hadKey.has(id));
    if (trusted.length < routes.length) this.#context.transport.setPeers(trusted);
    this.#context.transport.setPeers(routes);
  }

  #logAddressMismatches(): void {
    const addressMismatches = this.directory.addressMismatches;
    const json = JSON.stringify(addressMismatches);
    if (json === this.#loggedMismatches || addressMismatches.length === 0) return;
    this.#loggedMismatches = json;
    for (const { configured, recorded } of addressMismatches) {
      this.#context.log.warn(
        { member: configured.id, configured: urlsOf(configured), recorded: urlsOf(recorded) },
        'the addresses on the command line differ from the member table, which clients use: ' +
          'change the table with `conclave member update`',
      );
    }
  }
}

function urlsOf({ clientUrl, peerUrl }: MemberAddress): string {
  return `${clientUrl},${peerUrl}`;
}
