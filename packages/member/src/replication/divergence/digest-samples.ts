import type { MemberId } from '@conclave/core';
import type { Digest, StateMachine } from '@conclave/state-machine';
import type { Packed } from '../../peers/messages.ts';
import { bounds } from '../../settings.ts';

/** The digest of a member's state after it applied the entry with this index and term. */
type Sample = Packed<'report'>['digests'][number];
type Machine = Pick<StateMachine, 'applied' | 'digest' | 'stampedAtMs'>;

/** The result of comparing two digests from the same log index. */
export interface Comparison {
  readonly index: number;
  readonly isEqual: boolean;
}

/**
 * The recent digests of this member and its peers.
 *
 * Digests are comparable only at the same log index. Under load, all members therefore sample the first entry of each
 * second, according to the timestamps in the log. A sample before each report covers the last entries before a pause.
 */
export class DigestSamples {
  readonly #id: MemberId;
  readonly #machine: Machine;
  /** Earlier entries are not sampled: the cluster may have lost them, and have others with the same term. */
  readonly #committedAtStart: number;
  /** In log order. */
  readonly #own: Sample[] = [];
  /** Each peer's samples by index, in order of arrival. */
  readonly #received = new Map<MemberId, Map<number, Sample>>();
  #period = 0;

  constructor(id: MemberId, machine: Machine, committedAtStart: number) {
    this.#id = id;
    this.#machine = machine;
    this.#committedAtStart = committedAtStart;
  }

  entryApplied(): void {
    const period = Math.floor(this.#machine.stampedAtMs / bounds.digestIntervalMs);
    if (period !== this.#period) this.take();
    this.#period = period;
  }

  /** Samples the current state. Must be called between entries. */
  take(): void {
    const { index, term } = this.#machine.applied;
    // Each digest leaves records for the next checkpoint, which an idle member never takes.
    if (index < this.#committedAtStart || index === (this.#own.at(-1)?.index ?? 0)) return;
    this.#own.push({ index, term, digest: toHex(this.#machine.digest()) });
    if (this.#own.length > bounds.retainedDigests) this.#own.shift();
  }

  /** The samples for this member's next report. */
  get recent(): readonly Sample[] {
    return this.#own.slice(-bounds.reportedDigests);
  }

  receive(peer: MemberId, samples: readonly Sample[]): void {
    const digests = this.#received.getOrInsertComputed(peer, () => new Map());
    for (const sample of samples) digests.set(sample.index, sample);
    for (const index of digests.keys()) {
      if (digests.size <= bounds.retainedDigests) break;
      digests.delete(index);
    }
  }

  /** Forgets the samples of all other peers. */
  retain(peers: readonly MemberId[]): void {
    for (const peer of this.#received.keys()) if (!peers.includes(peer)) this.#received.delete(peer);
  }

  /** Compares this member with a peer at the latest index that both have sampled. Returns `null` if there is none. */
  compareWithPeer(peer: MemberId): Comparison | null {
    return this.#compareLatest(peer, (own) => own.digest);
  }

  /** Compares a member with a majority of `voters`, at the latest index at which one agrees. */
  compareWithMajority(member: MemberId, voters: readonly MemberId[]): Comparison | null {
    return this.#compareLatest(member, (own) => {
      const digests = voters.map((voter) => this.#digestOf(voter, own));
      return digests.find((digest) => 2 * digests.filter((other) => other === digest).length > voters.length);
    });
  }

  #compareLatest(member: MemberId, expectedAt: (own: Sample) => string | undefined): Comparison | null {
    for (let i = this.#own.length - 1; i >= 0; i--) {
      const own = this.#own[i] as Sample;
      const actual = this.#digestOf(member, own);
      const expected = actual === undefined ? undefined : expectedAt(own);
      if (expected !== undefined) return { index: own.index, isEqual: actual === expected };
    }
    return null;
  }

  /**
   * Returns the digest that a member had after the entry of one of this member's samples. Another term at that index
   * means that the cluster has lost writes. Raft reports that. As a divergence, it would start a repair.
   */
  #digestOf(member: MemberId, own: Sample): string | undefined {
    const sample = member === this.#id ? own : this.#received.get(member)?.get(own.index);
    return sample?.term === own.term ? sample.digest : undefined;
  }
}

function toHex({ count, high, low }: Digest): string {
  return [count, high, low].map((part) => part.toString(16).padStart(8, '0')).join('');
}
