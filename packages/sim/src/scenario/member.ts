import {
  type Input,
  type LoadRequest,
  type MemberId,
  type Message,
  type Output,
  type Prng,
  RaftAssertionError,
  type RaftOptions,
  type SnapshotSend,
} from '@conclave/core';
import type { DiskImage } from '@conclave/core/testing/disk-image.ts';
import { Driver } from '@conclave/core/testing/driver.ts';
import { describeEntries, describeFailure, describeJob, describeLeadership, describePosition } from './describe.ts';

/** The category of an output line, used by the `brief` and `quiet` filters. */
export type LineKind = 'message' | 'write' | 'event' | 'stop';

export interface ScenarioEnvironment {
  readonly now: number;
  print(kind: LineKind, text: string): void;
  send(message: Message): void;
  /** Returns the script's name for a proposal, read, change or transfer. */
  nameOf(id: number): string;
}

/** Runs core's test driver under the control of a script, and prints everything the node does. */
export class ScenarioMember extends Driver {
  loads: LoadRequest[] = [];
  snapshotSends: SnapshotSend[] = [];
  isDiskStalled = false;
  isPaused = false;
  readonly #env: ScenarioEnvironment;
  /** The disk as it was before each write, for `rewind`. */
  readonly #diskHistory: DiskImage[] = [];
  #incarnation = 0;

  constructor(options: RaftOptions, disk: DiskImage, env: ScenarioEnvironment) {
    super(options, disk);
    this.#env = env;
  }

  get now(): number {
    return this.#env.now;
  }

  start(): void {
    this.#incarnation++;
    this.#stopOnAssertion('fails to start', () => this.boot(createScriptedPrng(this.id, this.#incarnation)));
  }

  override crash(): void {
    super.crash();
    this.loads = [];
    this.snapshotSends = [];
  }

  override step(...inputs: readonly Input[]): void {
    for (const input of inputs) if (input.type === 'persisted') this.#print(`durable #${input.sequence}`, 'write');
    this.#stopOnAssertion('stops', () => super.step(...inputs));
  }

  /** Undoes the last `writes` writes, like a disk that lied about syncing them. */
  rewind(writes: number): void {
    const disk = this.#diskHistory.at(-writes);
    if (disk === undefined) throw new Error(`member ${this.id} has not made ${writes} writes`);
    this.disk = disk;
    this.#diskHistory.length -= writes;
  }

  completeOldestLoad(): void {
    const request = this.loads.shift();
    if (request !== undefined) this.step(this.load(request));
  }

  protected override onWrite(): void {
    this.#diskHistory.push({ ...this.disk, entries: [...this.disk.entries] });
  }

  protected onOutput(output: Output): void {
    const env = this.#env;
    const { committed, leadership, persist, snapshotToRestore } = output;
    this.loads.push(...output.loads);
    this.snapshotSends.push(...output.snapshotSends);

    if (leadership !== null) this.#print(describeLeadership(leadership));
    for (const entry of output.accepted) this.#print(`accepted ${env.nameOf(entry.id)} at ${describePosition(entry)}`);
    for (const failure of output.failed) this.#print(describeFailure(failure, env.nameOf(failure.id)));
    for (const id of output.transferred) this.#print(`transfer ${env.nameOf(id)} completed`);
    for (const message of output.messages) env.send(message);
    if (persist !== null) this.#print(describeJob(persist), 'write');
    for (const id of output.discarded) this.#print(`discards snapshot ${id}`);
    if (snapshotToRestore !== null) this.#print(`restores snapshot ${describePosition(snapshotToRestore.position)}`);
    for (const { from } of output.loads) this.#print(`loads from ${from}`);
    for (const { atLeast, member } of output.snapshotSends)
      this.#print(`must send ${member} a snapshot of ${atLeast} or later`);
    for (const { id, index } of output.reads) this.#print(`read ${env.nameOf(id)} at ${index}`);
    if (committed.length > 0) this.#print(`applies ${describeEntries(committed)}`);
  }

  #stopOnAssertion(label: string, action: () => void): void {
    try {
      action();
    } catch (error) {
      if (!(error instanceof RaftAssertionError)) throw error;
      this.crash();
      this.#print(`${label}: ${error.message}`, 'stop');
    }
  }

  #print(text: string, kind: LineKind = 'event'): void {
    this.#env.print(kind, `${this.id}: ${text}`);
  }
}

/**
 * Returns a predictable Prng. Its first value numbers read requests from 101, or from 201 after a restart, and so on.
 * Later values set the election timeout: `electionMs` for member 1, plus 10% for each further member.
 */
function createScriptedPrng(id: MemberId, incarnation: number): Prng {
  let isFirst = true;
  return {
    next: (): number => {
      if (!isFirst) return ((id - 1) % 10) / 10;
      isFirst = false;
      return (100 * incarnation) / 2 ** 52;
    },
  };
}
