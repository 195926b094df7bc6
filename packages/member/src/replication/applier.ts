import { type Entry, EntryKind, type Index } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import type { Checkpointer } from './checkpointer.ts';
import type { DigestSamples } from './divergence/digest-samples.ts';

/** The longest slice, which follows a turn of the event loop that took at least as long. */
const maxCatchUpMs = 100;

/**
 * Applies committed entries to the state machine. It yields every few milliseconds, so heartbeats stay on time.
 * After a long turn of the event loop it runs for equally long, because reads and renewals wait for its backlog.
 *
 * It waits while checkpoints are behind. Raft then accepts no more than `maxUnappliedBytes`.
 */
export class Applier {
  readonly #context: MemberContext;
  readonly #digests: DigestSamples;
  readonly #checkpointer: Checkpointer;
  #queue: Entry[] = [];
  #next = 0;
  #isScheduled = false;
  #isSuspended = false;
  #isStopped = false;

  constructor(context: MemberContext, digests: DigestSamples, checkpointer: Checkpointer) {
    this.#context = context;
    this.#digests = digests;
    this.#checkpointer = checkpointer;
    checkpointer.onDurable = () => this.#schedule();
  }

  submit(entries: readonly Entry[]): void {
    if (entries.length === 0 || this.#isStopped) return;
    for (const entry of entries) this.#queue.push(entry);
    if (!this.#isScheduled && !this.#isSuspended) this.#applySlice();
  }

  /** Drops the queue and pauses. The snapshot that is about to be installed covers all queued entries. */
  suspend(): void {
    this.#isSuspended = true;
    this.#queue = [];
    this.#next = 0;
  }

  resume(): void {
    this.#isSuspended = false;
    this.#applySlice();
  }

  stop(): void {
    this.#isStopped = true;
    this.suspend();
  }

  #applySlice(waitedMs = 0): void {
    this.#isScheduled = false;
    if (this.#isSuspended || this.#checkpointer.isBehind) return;
    const { clock, events, machine } = this.#context;
    const untilMs = clock.nowMs() + Math.max(this.#context.tuning.maxApplySliceMs, Math.min(waitedMs, maxCatchUpMs));
    try {
      while (this.#next < this.#queue.length && !this.#isStopped) {
        this.#apply(this.#queue[this.#next++] as Entry);
        if (clock.nowMs() >= untilMs || this.#checkpointer.isBehind) break;
      }
    } catch (error) {
      // Skipping a corrupt record or an unknown command would make this member's state diverge.
      this.stop();
      events.failed(error);
      return;
    }
    if (this.#isStopped) return;
    // Under a sustained load the queue is never empty, so applied entries must not wait for that.
    this.#queue = this.#queue.slice(this.#next);
    this.#next = 0;
    this.#schedule();
    events.appliedUpTo(machine.applied.index as Index);
  }

  #schedule(): void {
    if (this.#isScheduled || this.#queue.length === 0) return;
    this.#isScheduled = true;
    const { clock, timers } = this.#context;
    const scheduledMs = clock.nowMs();
    timers.soon(() => {
      if (!this.#isStopped) this.#applySlice(clock.nowMs() - scheduledMs);
    });
  }

  #apply(entry: Entry): void {
    const { events, machine } = this.#context;
    const data = entry.kind === EntryKind.Command ? entry.data : null;
    machine.apply(entry.index, entry.term, data, (result, position) => events.applied(entry, result, position));
    this.#digests.entryApplied();
  }
}
