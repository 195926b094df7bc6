import type { Entry, Message, Output } from '@conclave/core';
import type { Host } from './host.ts';

/** Hooks through which an invariant watches a run. They are called synchronously as each event happens. */
export interface Observer {
  readonly name: string;
  /** A host has started or restarted from its disk. */
  onStart?(host: Host): void;
  /** Core has processed one input. */
  onStep?(host: Host): void;
  /** Core has produced an output, which the host has not acted on yet. */
  onOutput?(host: Host, output: Output): void;
  onSend?(host: Host, message: Message): void;
  /** A write has reached the host's disk. */
  onDurable?(host: Host): void;
  /** The host is about to apply `entry`. */
  onApply?(host: Host, entry: Entry): void;
  /** The host is about to restore a snapshot at this position. */
  onRestore?(host: Host, index: number, term: number): void;
  /** The write at `index` was acknowledged to its client. */
  onWriteAcknowledged?(index: number): void;
  onReadStart?(read: number): void;
  /** A read was served from the state at `appliedIndex`. */
  onReadServed?(read: number, appliedIndex: number): void;
  /** The run is over, and the cluster has healed. */
  onEnd?(hosts: readonly Host[]): void;
}
