import type { Input } from '../src/input.ts';
import { RaftNode } from '../src/node.ts';
import type { RaftOptions } from '../src/options.ts';
import type { LoadRequest, Output } from '../src/output.ts';
import type { Prng } from '../src/prng.ts';
import type { Entry, Index, MemberId, Millis, PersistJob, SnapshotMeta, Term } from '../src/types.ts';
import { type Checkpoint, type DiskImage, readBootState, readEntries, writeJob } from './disk-image.ts';

/**
 * The test driver for RaftNode, with an in-memory disk and a state machine that only tracks its applied index.
 *
 * The driver defines what booting, writing, applying, checkpointing and crashing do. A subclass decides when they
 * happen and where messages go: the unit tests by hand, the scenarios from a script, and the simulator at random.
 */
export abstract class Driver {
  readonly id: MemberId;
  disk: DiskImage;
  /** Persist jobs that have not reached the disk, oldest first. */
  writes: PersistJob[] = [];
  readonly #options: RaftOptions;
  #node: RaftNode | null = null;
  #appliedIndex = 0 as Index;

  constructor(options: RaftOptions, disk: DiskImage) {
    this.id = options.id;
    this.disk = disk;
    this.#options = options;
  }

  /** The member's clock. */
  abstract readonly now: Millis;

  /** Called with each output, after its persist job is queued and before its entries are applied. */
  protected abstract onOutput(output: Output): void;
  /** Called after each input of a batch. */
  protected onStep?(): void;
  /** Called before `appliedIndex` moves to the snapshot. */
  protected onRestore?(snapshot: SnapshotMeta): void;
  /** Called before `appliedIndex` moves to the entry. */
  protected onApply?(entry: Entry): void;
  /** Called before each persist job changes the disk. */
  protected onWrite?(): void;

  /** The running node, or null while the member is down. */
  get node(): RaftNode | null {
    return this.#node;
  }

  get leader(): MemberId | null {
    return this.#node?.state.leader ?? null;
  }

  get appliedIndex(): Index {
    return this.#appliedIndex;
  }

  /** Starts a node from the disk. The first `unloadedEntries` entries, which must be applied, stay out of memory. */
  protected boot(prng: Prng, unloadedEntries: number = 0): void {
    this.#appliedIndex = this.disk.checkpoint.position.index;
    this.#node = new RaftNode(this.#options, readBootState(this.disk, unloadedEntries), prng, this.now);
  }

  /** Stops the node and loses all queued writes. */
  crash(): void {
    this.#node = null;
    this.writes = [];
  }

  /** Steps a batch of inputs and processes their combined output. Does nothing while the member is down. */
  step(...inputs: readonly Input[]): void {
    const node = this.#node;
    if (node === null) return;
    for (const input of inputs) {
      node.step(input, this.now);
      this.onStep?.();
    }
    const output = node.takeOutput();
    if (output.persist !== null) this.writes.push(output.persist);
    this.onOutput(output);
    this.runStateMachine(node, output);
  }

  /** Restores the output's snapshot, applies its entries, and reports both to the node. */
  protected runStateMachine(node: RaftNode, { committed, snapshotToRestore: snapshot }: Output): void {
    if (snapshot !== null) {
      this.onRestore?.(snapshot);
      this.#appliedIndex = snapshot.position.index;
      node.step({ type: 'restored', id: snapshot.id }, this.now);
    }
    for (const entry of committed) {
      this.onApply?.(entry);
      this.#appliedIndex = entry.index;
    }
    if (committed.length > 0) node.step({ type: 'applied', index: this.#appliedIndex }, this.now);
  }

  /** Makes the oldest `count` writes durable and reports that to the node. */
  persist(count: number = this.writes.length): void {
    const persisted = this.flush(count);
    if (persisted !== null) this.step(persisted);
  }

  /**
   * Makes the oldest `count` writes durable without reporting it, so that a delay or a crash can come in between.
   * Returns the input that reports them, or null if there were none.
   */
  flush(count: number): Input | null {
    const jobs = this.writes.splice(0, count);
    for (const job of jobs) {
      this.onWrite?.();
      writeJob(this.disk, job);
    }
    const last = jobs.at(-1);
    return last === undefined ? null : { type: 'persisted', sequence: last.sequence };
  }

  /** Reads entries from the disk and returns the input that delivers them. */
  load(request: LoadRequest): Input {
    return { type: 'entriesLoaded', token: request.token, entries: readEntries(this.disk, request) };
  }

  /** Captures, saves and reports a checkpoint in one step. */
  checkpoint(index: number = this.#appliedIndex, spareBytes: number = 0): void {
    const checkpoint = this.captureCheckpoint(index as Index);
    if (checkpoint === null || !this.saveCheckpoint(checkpoint)) return;
    this.step({ type: 'checkpointed', index: checkpoint.position.index, spareBytes });
  }

  /** Returns a checkpoint at the applied `index`, or null if the member is down or has a newer one. */
  protected captureCheckpoint(index: Index): Checkpoint | null {
    if (this.#node === null) return null;
    const configuration = this.#node.configurationAt(index);
    if (configuration === null) return null;
    return { position: { index, term: this.#node.state.log.termAt(index) as Term }, configuration };
  }

  /** Makes a checkpoint durable. Returns false if the state on disk is already as recent, as after a snapshot. */
  saveCheckpoint(checkpoint: Checkpoint): boolean {
    if (checkpoint.position.index <= this.disk.checkpoint.position.index) return false;
    this.disk.checkpoint = checkpoint;
    return true;
  }
}
