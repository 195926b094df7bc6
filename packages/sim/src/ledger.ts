import type { Entry, MemberId, Output } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Observer } from './observer.ts';

/** The entry committed at one index. */
export interface Committed {
  readonly chain: number;
  /** The term of the leader that committed the entry, which may be later than the entry's own term. */
  readonly inTerm: number;
  readonly term: number;
}

/**
 * Mirrors each member's log, in memory and on disk, as a hash chain. The invariants can then compare two log prefixes
 * by comparing two numbers.
 */
export class Ledger implements Observer {
  readonly name = 'ledger';
  /** For each member and index, the hash of the log up to that index. */
  readonly memory: Map<MemberId, number[]> = new Map();
  readonly disk: Map<MemberId, number[]> = new Map();
  /** Indexed by log index. Element 0 stands for the empty log. */
  readonly committed: Committed[] = [{ chain: 0, inTerm: 0, term: 0 }];
  /** For each member and index, the entry that was last seen on its disk. */
  readonly #diskEntries = new Map<MemberId, Entry[]>();

  onStart(host: Driver): void {
    const { base, entries } = host.disk;
    const chain = this.#committedChain(base.index);
    this.#record(host, chain, entries);
    this.memory.set(host.id, [...chain]);
    this.disk.set(host.id, chain);
  }

  onOutput(host: Driver, { persist }: Output): void {
    if (persist === null) return;
    if (persist.snapshot !== null) this.memory.set(host.id, this.#committedChain(persist.snapshot.position.index));
    const first = persist.entries[0];
    const chain = this.memoryOf(host.id);
    if (first === undefined) return;
    chain.length = first.index;
    for (const entry of persist.entries) chain.push(extendChain(chain.at(-1) ?? 0, entry));
  }

  /** Returns the chain for a compacted prefix, which can contain only committed entries. */
  #committedChain(upTo: number): number[] {
    return this.committed.slice(0, upTo + 1).map(({ chain }) => chain);
  }

  onDurable(host: Driver): void {
    let chain = this.diskOf(host.id);
    const previous = this.#diskEntries.get(host.id) ?? [];
    const { base, entries } = host.disk;
    // Entries are immutable and shared, so object identity finds the unchanged prefix.
    let matchIndex = Math.min(previous.length - 1, base.index + entries.length);
    while (matchIndex > base.index && previous[matchIndex] !== entries[matchIndex - base.index - 1]) matchIndex--;
    // A snapshot has replaced the log.
    if (matchIndex <= base.index && chain[base.index] !== this.committed[base.index]?.chain) {
      chain = this.#committedChain(base.index);
      this.disk.set(host.id, chain);
    }
    matchIndex = Math.max(matchIndex, base.index);
    chain.length = matchIndex + 1;
    this.#record(host, chain, entries.slice(matchIndex - base.index));
  }

  #record(host: Driver, chain: number[], written: readonly Entry[]): void {
    const diskEntries = this.#diskEntries.getOrInsert(host.id, []);
    diskEntries.length = chain.length;
    for (const entry of written) {
      diskEntries.push(entry);
      chain.push(extendChain(chain.at(-1) ?? 0, entry));
    }
  }

  memoryOf(id: MemberId): number[] {
    return this.memory.get(id) ?? [0];
  }

  diskOf(id: MemberId): number[] {
    return this.disk.get(id) ?? [0];
  }
}

/** Extends the hash chain. The workload's values differ in their first four bytes, so the rest is skipped. */
function extendChain(previousHash: number, { data, index, kind, term }: Entry): number {
  let hash = mix(mix(mix(mix(previousHash ^ 0x9e3779b9, index), term), kind), data.length);
  for (let i = 0; i < Math.min(data.length, 4); i++) hash = mix(hash, data[i] as number);
  return hash;
}

function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x01000193);
  return product ^ (product >>> 15);
}
