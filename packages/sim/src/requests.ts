import type { Entry, Index, Output, Term } from '@conclave/core';

/** A rejected write will never be applied. An unknown one may or may not be. */
export type WriteCallback = (result: { readonly index: Index } | 'rejected' | 'unknown') => void;
export type ReadCallback = (result: { readonly index: Index } | 'rejected') => void;

/** The requests in flight on one simulated host. Each `add` method returns the ID to pass to core. */
export class PendingRequests {
  #nextId = 1;
  readonly #proposals = new Map<number, WriteCallback>();
  /** Writes that are in the log and wait for their index to be applied. */
  readonly #accepted = new Map<Index, { readonly term: Term; readonly done: WriteCallback }>();
  readonly #reads = new Map<number, ReadCallback>();
  /** Reads that have a read index and wait for it to be applied. */
  #confirmed: { readonly index: Index; readonly done: ReadCallback }[] = [];
  readonly #transfers = new Map<number, () => void>();

  addWrite(done: WriteCallback): number {
    this.#proposals.set(this.#nextId, done);
    return this.#nextId++;
  }

  addRead(done: ReadCallback): number {
    this.#reads.set(this.#nextId, done);
    return this.#nextId++;
  }

  addTransfer(onTransferred: () => void): number {
    this.#transfers.set(this.#nextId, onTransferred);
    return this.#nextId++;
  }

  onOutput(output: Output): void {
    for (const { id, index, term } of output.accepted) {
      const done = take(this.#proposals, id);
      // An earlier write at this index was truncated here, but it may survive in another member's log.
      this.#accepted.get(index)?.done('unknown');
      this.#accepted.set(index, { term, done });
    }
    for (const id of output.transferred) take(this.#transfers, id)();
    for (const { what, id } of output.failed) {
      if (what === 'transfer') this.#transfers.delete(id);
      else if (what === 'read') take(this.#reads, id)('rejected');
      else take(this.#proposals, id)('rejected');
    }
    for (const { id, index } of output.reads) this.#confirmed.push({ index, done: take(this.#reads, id) });
  }

  onApply({ index, term }: Entry): void {
    const write = this.#accepted.get(index);
    this.#accepted.delete(index);
    write?.done(write.term === term ? { index } : 'rejected');
  }

  /** Ends the writes that a snapshot covers. The snapshot does not reveal whether they were committed. */
  onRestore(snapshotIndex: Index): void {
    for (const [index, { done }] of this.#accepted) {
      if (index > snapshotIndex) continue;
      this.#accepted.delete(index);
      done('unknown');
    }
  }

  serveReads(appliedIndex: Index): void {
    if (this.#confirmed.length === 0) return;
    const due = this.#confirmed.filter(({ index }) => index <= appliedIndex);
    this.#confirmed = this.#confirmed.filter(({ index }) => index > appliedIndex);
    for (const { done } of due) done({ index: appliedIndex });
  }

  failAll(): void {
    for (const done of this.#proposals.values()) done('unknown');
    for (const { done } of this.#accepted.values()) done('unknown');
    for (const done of this.#reads.values()) done('rejected');
    for (const { done } of this.#confirmed) done('rejected');
    this.#proposals.clear();
    this.#accepted.clear();
    this.#reads.clear();
    this.#confirmed = [];
    this.#transfers.clear();
  }
}

function take<Value>(pending: Map<number, Value>, id: number): Value {
  const value = pending.get(id);
  if (value === undefined) throw new Error(`core reported a result for request ${id}, which is not pending`);
  pending.delete(id);
  return value;
}
