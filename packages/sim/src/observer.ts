import type { Entry, Message, Output } from '@conclave/core';
import type { Driver } from '@conclave/core/testing/driver.ts';

/** Hooks through which an invariant watches a run. They are called synchronously as each event happens. */
export interface Observer {
  readonly name: string;
  /** A host has started or restarted from its disk. */
  onStart?(host: Driver): void;
  /** Core has processed one input. */
  onStep?(host: Driver): void;
  /** Core has produced an output, which the host has not acted on yet. */
  onOutput?(host: Driver, output: Output): void;
  onSend?(host: Driver, message: Message): void;
  /** A write has reached the host's disk. */
  onDurable?(host: Driver): void;
  /** The host is about to apply `entry`. */
  onApply?(host: Driver, entry: Entry): void;
  /** The host is about to restore a snapshot at this position. */
  onRestore?(host: Driver, index: number, term: number): void;
  /** The write at `index` was acknowledged to its client. */
  onWriteAcknowledged?(index: number): void;
  onReadStart?(read: number): void;
  /** A read was served from the state at `appliedIndex`. */
  onReadServed?(read: number, appliedIndex: number): void;
  /** The run is over, and the cluster has healed. `members` are the hosts that still belong to it. */
  onEnd?(members: readonly Driver[]): void;
}

/** A run's observers, listed under each hook that they have. Asking all of them at every event is too slow. */
export class Observers {
  readonly with: Readonly<Record<Exclude<keyof Observer, 'name'>, Observer[]>> = {
    onStart: [],
    onStep: [],
    onOutput: [],
    onSend: [],
    onDurable: [],
    onApply: [],
    onRestore: [],
    onWriteAcknowledged: [],
    onReadStart: [],
    onReadServed: [],
    onEnd: [],
  };

  add(...observers: readonly Observer[]): void {
    for (const [hook, list] of Object.entries(this.with))
      list.push(...observers.filter((observer) => hook in observer));
  }
}
