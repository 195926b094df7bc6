import { bounds } from './bounds.ts';
import type { Verification } from './report.ts';

/** The state of a key after the run. */
export interface StoredEntry {
  readonly value: Uint8Array;
  /** Number of writes since the key was created. */
  readonly version: number;
}

/**
 * Records writes in order to detect lost and duplicated ones afterward.
 *
 * Each key has a single writer with one write in flight. Its final value must therefore come from the last acknowledged
 * write or from a write with unknown outcome. Its version counts the applied writes, which reveals a lost write even if
 * the key was overwritten later.
 */
export class Ledger {
  readonly #runId: Uint8Array = crypto.getRandomValues(new Uint8Array(8));
  readonly #lastAcknowledged: Float64Array;
  readonly #acknowledged: Uint32Array;
  readonly #unknown: Uint32Array;
  readonly #written: Uint32Array;
  /** Sequence numbers of the writes with unknown outcome, by key. */
  readonly #unknownSequences = new Map<number, number[]>();
  readonly #unchecked = new Set<number>();
  #remembered = 0;
  #nextSequence = 1;
  #total = 0;

  constructor(keys: number) {
    this.#lastAcknowledged = new Float64Array(keys);
    this.#acknowledged = new Uint32Array(keys);
    this.#unknown = new Uint32Array(keys);
    this.#written = new Uint32Array(keys);
  }

  /** Returns a new sequence number, and stamps it into `value` if there is room. */
  begin(key: number, value: Uint8Array): number {
    const sequence = this.#nextSequence++;
    this.#written[key] = (this.#written[key] as number) + 1;
    if (value.length >= bounds.minVerifiableBytes) stamp(value, this.#runId, sequence);
    return sequence;
  }

  acknowledge(key: number, sequence: number): void {
    this.#total++;
    this.#acknowledged[key] = (this.#acknowledged[key] as number) + 1;
    this.#lastAcknowledged[key] = sequence;
  }

  /** Records a write with unknown outcome. It may still be applied after later writes. */
  recordUnknown(key: number, sequence: number): void {
    this.#unknown[key] = (this.#unknown[key] as number) + 1;
    if (this.#remembered >= bounds.maxRememberedUnknown) {
      this.#unchecked.add(key);
      return;
    }
    this.#remembered++;
    const others = this.#unknownSequences.get(key);
    if (others === undefined) this.#unknownSequences.set(key, [sequence]);
    else others.push(sequence);
  }

  /** Checks the final state against the recorded writes. Keys absent from `stored` do not exist. */
  compare(stored: ReadonlyMap<number, StoredEntry>): Verification {
    let missing = 0;
    let repeated = 0;
    for (let key = 0; key < this.#written.length; key++) {
      if (this.#written[key] === 0 || this.#unchecked.has(key)) continue;
      const acknowledged = this.#acknowledged[key] as number;
      const entry = stored.get(key);
      const version = entry?.version ?? 0;
      const lost = Math.max(0, acknowledged - version);
      // The version can be correct while the value is stale or comes from another run.
      missing += lost === 0 && acknowledged > 0 && !this.#isExpectedValue(key, entry) ? 1 : lost;
      repeated += Math.max(0, version - acknowledged - (this.#unknown[key] as number));
    }
    return { acknowledged: this.#total, missing, repeated, unchecked: this.#unchecked.size };
  }

  #isExpectedValue(key: number, entry: StoredEntry | undefined): boolean {
    const sequence = entry === undefined ? null : readStamp(entry.value, this.#runId);
    if (sequence === null) return false;
    return sequence === this.#lastAcknowledged[key] || (this.#unknownSequences.get(key)?.includes(sequence) ?? false);
  }
}

function stamp(value: Uint8Array, runId: Uint8Array, sequence: number): void {
  value.set(runId);
  const view = new DataView(value.buffer, value.byteOffset);
  view.setFloat64(runId.length, sequence);
}

/** Returns the stamped sequence number, or `null` if this run did not write the value. */
function readStamp(value: Uint8Array, runId: Uint8Array): number | null {
  if (value.length < bounds.minVerifiableBytes) return null;
  if (!runId.every((byte, i) => value[i] === byte)) return null;
  return new DataView(value.buffer, value.byteOffset).getFloat64(runId.length);
}
