// Fixtures for core's unit tests. The test controls every message, write and millisecond.

import { configurationOf } from '../src/configuration.ts';
import type { Append, Message } from '../src/message.ts';
import type { RaftNode } from '../src/node.ts';
import { defaultOptions, type RaftOptions } from '../src/options.ts';
import type { LoadRequest, Output, SnapshotSend } from '../src/output.ts';
import type { Prng } from '../src/prng.ts';
import {
  type Configuration,
  type ConfigurationChange,
  type Entry,
  EntryKind,
  type Failure,
  type Index,
  type MemberId,
  type Role,
  type SnapshotMeta,
  type Term,
} from '../src/types.ts';
import { createDiskImage } from './disk-image.ts';
import { Driver } from './driver.ts';

export interface Setup {
  readonly id?: number;
  /** Defaults to members 1, 2 and 3. */
  readonly voters?: readonly number[];
  readonly learners?: readonly number[];
  readonly leaseReads?: boolean;
  readonly term?: number;
  readonly vote?: number | null;
  /** The term of each log entry, starting at index 1. */
  readonly log?: readonly number[];
  /** The stored commit index. */
  readonly commit?: number;
  readonly options?: Partial<RaftOptions>;
  /** If true, entries and snapshots stay unapplied until the test calls `apply`. */
  readonly stateMachineStalls?: boolean;
  /** Defaults to a constant 0, which makes every election timeout exactly `electionMs`. */
  readonly random?: () => number;
}

/** The fields of a message that a test must supply. `transfer` defaults to false, and the other flags to true. */
type MessageFields<Type extends Message['type']> = Omit<
  Extract<Message, { type: Type }>,
  'type' | 'to' | 'transfer' | 'canLead' | 'hasWaiters'
> & {
  readonly transfer?: boolean;
  readonly canLead?: boolean;
  readonly hasWaiters?: boolean;
};

export const electionMs = 1_000;
export const heartbeatMs = 100;

/** A test driver that records its node's output. Nothing is persisted or delivered until the test says so. */
export class RaftMember extends Driver {
  now = 0;
  /** Messages sent and not yet taken by the test. */
  outbox: Message[] = [];
  readonly committed: Entry[] = [];
  readonly reads: { readonly id: number; readonly index: number }[] = [];
  readonly failed: Failure[] = [];
  readonly accepted: { readonly id: number; readonly index: number; readonly term: number }[] = [];
  readonly loads: LoadRequest[] = [];
  readonly transferred: number[] = [];
  readonly snapshotSends: SnapshotSend[] = [];
  readonly restored: SnapshotMeta[] = [];
  readonly discarded: string[] = [];
  readonly #prng: Prng;
  readonly #stateMachineStalls: boolean;

  constructor(setup: Setup = {}) {
    const { id = 1, voters = [1, 2, 3], learners = [], log = [], commit = 0, vote = null } = setup;
    const term = setup.term ?? log.at(-1) ?? 0;
    const configuration = {
      ...configurationOf(voters as MemberId[]),
      learners: learners as MemberId[],
      leaseReads: setup.leaseReads ?? false,
    };
    super(
      { ...defaultOptions, electionMs, heartbeatMs, ...setup.options, id: id as MemberId },
      createDiskImage(configuration, { entries: entriesOf(log), term, vote, commit }),
    );
    this.#stateMachineStalls = setup.stateMachineStalls ?? false;
    this.#prng = { next: setup.random ?? ((): number => 0) };
    this.boot(this.#prng);
  }

  override get node(): RaftNode {
    const node = super.node;
    if (node === null) throw new Error(`member ${this.id} is down`);
    return node;
  }

  get role(): Role {
    return this.node.state.role;
  }

  get term(): number {
    return this.node.state.term;
  }

  get vote(): number | null {
    return this.node.state.vote;
  }

  get configuration(): Configuration {
    return this.node.state.configuration;
  }

  get commitIndex(): number {
    return this.node.state.log.committed;
  }

  get lastIndex(): number {
    return this.node.state.log.lastIndex;
  }

  /** The term of each log entry, starting at index 1. */
  get log(): number[] {
    const { log } = this.node.state;
    return Array.from({ length: log.lastIndex }, (_, i) => log.termAt((i + 1) as Index) as number);
  }

  protected onOutput(output: Output): void {
    this.outbox.push(...output.messages);
    this.committed.push(...output.committed);
    this.reads.push(...output.reads);
    this.failed.push(...output.failed);
    this.accepted.push(...output.accepted);
    this.loads.push(...output.loads);
    this.transferred.push(...output.transferred);
    this.snapshotSends.push(...output.snapshotSends);
    this.discarded.push(...output.discarded);
    if (output.snapshotToRestore !== null) this.restored.push(output.snapshotToRestore);
  }

  protected override runStateMachine(node: RaftNode, output: Output): void {
    if (!this.#stateMachineStalls) super.runStateMachine(node, output);
  }

  /** Reports that a stalled state machine has restored `snapshot` and applied up to `index`. */
  apply(snapshot: string | null, index: Index | null): void {
    if (index !== null) this.step({ type: 'applied', index });
    if (snapshot !== null) this.step({ type: 'restored', id: snapshot });
  }

  /** Crashes, losing queued writes and unsent messages, and boots again from the disk. */
  restart(): void {
    this.crash();
    this.outbox = [];
    this.boot(this.#prng);
  }

  /** Advances the clock and steps each tick that falls due. */
  advance(durationMs: number): void {
    const end = this.now + durationMs;
    while (this.node.nextDeadline() <= end) {
      this.now = Math.max(this.now, this.node.nextDeadline());
      this.step({ type: 'tick' });
    }
    this.now = end;
  }

  deliver(message: Message): void {
    this.step({ type: 'message', message });
  }

  /** Builds a message to this member and delivers it. */
  receive<Type extends Message['type']>(type: Type, fields: MessageFields<Type>): void {
    this.deliver(messageTo(this.id, type, fields));
  }

  propose(...ids: readonly number[]): void {
    this.step({ type: 'propose', proposals: ids.map((id) => ({ id, data: new Uint8Array(4).fill(id) })) });
  }

  change(id: number, change: ConfigurationChange, context: Uint8Array = new Uint8Array(0)): void {
    this.step({ type: 'changeConfiguration', id, change, context });
  }

  transfer(id: number, to: number | 'best'): void {
    this.step({ type: 'transferLeadership', id, to: to as MemberId | 'best' });
  }

  read(id: number): void {
    this.step({ type: 'readIndex', id });
  }

  campaign(): void {
    this.step({ type: 'campaign' });
  }

  /** Removes and returns the sent messages of one type. */
  takeSent<Type extends Message['type']>(type: Type): Extract<Message, { type: Type }>[] {
    const taken = this.outbox.filter((message): message is Extract<Message, { type: Type }> => message.type === type);
    this.outbox = this.outbox.filter((message) => message.type !== type);
    return taken;
  }

  /** Wins an election with the votes of `voters`, persists the no-op, and clears the outbox. */
  becomeLeader(voters: readonly number[] = [2]): void {
    this.campaign();
    for (const from of voters as MemberId[])
      this.receive('preVoteResponse', {
        from,
        term: this.term as Term,
        campaignTerm: (this.term + 1) as Term,
        granted: true,
      });
    this.persist();
    for (const from of voters as MemberId[])
      this.receive('voteResponse', { from, term: this.term as Term, granted: true });
    this.persist();
    this.outbox = [];
  }
}

export function messageTo<Type extends Message['type']>(to: number, type: Type, fields: MessageFields<Type>): Message {
  // The cast is needed because the compiler cannot tell that this restores the fields removed by a generic Omit.
  const defaults = {
    ...(type === 'vote' || type === 'preVote' ? { transfer: false } : {}),
    ...(type === 'heartbeatResponse' ? { canLead: true, hasWaiters: true } : {}),
  };
  return { type, to, ...defaults, ...fields } as object as Message;
}

/** Builds an append. `prev` is [index, term], and `terms` lists the terms of the entries that follow it. */
export function append(
  from: number,
  term: number,
  prev: readonly [number, number],
  terms: readonly number[] = [],
  commit: number = 0,
): MessageFields<'append'> {
  return {
    from: from as MemberId,
    term: term as Term,
    prevIndex: prev[0] as Index,
    prevTerm: prev[1] as Term,
    commit: commit as Index,
    entries: entriesOf(terms, prev[0] + 1),
  };
}

/** Builds one entry per term, starting at index `first`. Each entry's data is its index and term. */
export function entriesOf(terms: readonly number[], first: number = 1): Entry[] {
  return terms.map((term, i) => ({
    index: (first + i) as Index,
    term: term as Term,
    kind: EntryKind.Command,
    data: Uint8Array.of(first + i, term),
  }));
}

export function termsOf(message: Pick<Append, 'entries'>): number[] {
  return message.entries.map((entry) => entry.term);
}

/** Several members and their links. Messages wait until the test calls `settle` or `run`. */
export class Cluster {
  readonly members: readonly RaftMember[];
  readonly #cut = new Set<string>();

  constructor(setups: readonly Setup[]) {
    const voters = setups.map((_, i) => i + 1);
    // Fixed, distinct election timeouts make the member with the lowest ID campaign first.
    this.members = setups.map((setup, i) => new RaftMember({ voters, random: () => i / 10, ...setup, id: i + 1 }));
  }

  member(id: number): RaftMember {
    const member = this.members[id - 1];
    if (member === undefined) throw new Error(`there is no member ${id}`);
    return member;
  }

  /** Drops all further messages from `from` to `to`. The opposite direction is unaffected. */
  cut(from: number, to: number): void {
    this.#cut.add(`${from}>${to}`);
  }

  isolate(id: number): void {
    for (const other of this.members) {
      this.cut(id, other.id);
      this.cut(other.id, id);
    }
  }

  heal(): void {
    this.#cut.clear();
  }

  /** Delivers messages and completes writes until there are none left. No time passes. */
  settle(): void {
    while (this.members.some((member) => member.outbox.length > 0 || member.writes.length > 0)) {
      for (const member of this.members) {
        member.persist();
        const leaving = member.outbox;
        member.outbox = [];
        for (const message of leaving) {
          if (!this.#cut.has(`${message.from}>${message.to}`)) this.member(message.to).deliver(message);
        }
      }
    }
  }

  /** Advances all clocks, settling after each tick. */
  run(durationMs: number): void {
    const end = (this.members[0]?.now ?? 0) + durationMs;
    for (;;) {
      const due = Math.min(...this.members.map((member) => member.node.nextDeadline()));
      if (due > end) break;
      for (const member of this.members) {
        member.now = Math.max(member.now, due);
        if (member.node.nextDeadline() <= due) member.step({ type: 'tick' });
      }
      this.settle();
    }
    for (const member of this.members) member.now = end;
  }

  /** Makes member `id` campaign and settles the cluster. */
  elect(id: number): RaftMember {
    const member = this.member(id);
    member.campaign();
    this.settle();
    return member;
  }
}
