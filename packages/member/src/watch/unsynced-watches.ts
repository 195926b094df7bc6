import { encodeEntries, ProtocolError, type Range } from '@conclave/protocol';
import { type HistoryPage, type Response, type StateMachine, toProtocolError } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { Clock, Timers } from '../environment.ts';
import type { Meters } from '../meters.ts';
import { bounds } from '../settings.ts';
import { deferredEvents, EventFanout } from './event-fanout.ts';
import type { Watch } from './watch.ts';
import type { WatchFilter } from './watch-filter.ts';

export interface SyncListener {
  /** The watch has received every revision up to the current one. */
  caughtUp(watch: Watch): void;
  /** The watch cannot continue, usually because its next revision was compacted. */
  failed(watch: Watch, error: ProtocolError): void;
}

type Steps<Page> = Generator<undefined, Page, undefined>;

/** A read of history or of a snapshot that did not finish within its turn. */
interface UnfinishedRead {
  readonly watch: Watch;
  readonly steps: Steps<HistoryPage | Response>;
  /** Time spent so far. It is charged at the end, so that the read cannot exhaust the quota before it is sent. */
  tookMs: number;
}

/**
 * Serves the watches that are not live: slow watchers, and new watches that start from a snapshot or a past revision.
 *
 * They read from the state machine one page at a time, as fast as their clients accept. Watches at nearby revisions
 * share one read. A watcher that falls behind compaction is ended or resynchronized (`#handleReadError`).
 */
export class UnsyncedWatches {
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #meters: Pick<Meters, 'events'>;
  readonly #listener: SyncListener;
  /** The first watch in the set is served next. */
  readonly #waiting = new Set<Watch>();
  #isScheduled = false;
  #hasTime: () => boolean = () => true;
  #unfinished: UnfinishedRead | null = null;

  constructor({ clock, machine, meters, timers }: MemberContext, listener: SyncListener) {
    this.#machine = machine;
    this.#clock = clock;
    this.#timers = timers;
    this.#meters = meters;
    this.#listener = listener;
  }

  has(watch: Watch): boolean {
    return this.#waiting.has(watch);
  }

  /** Replays history from `watch.next`. */
  catchUp(watch: Watch): void {
    watch.phase = 'behind';
    this.#waiting.add(watch);
    this.wake();
  }

  /** Sends a snapshot of the current revision, followed by the history after it. */
  beginSnapshot(watch: Watch): void {
    const { revision } = this.#machine;
    watch.phase = 'snapshot';
    watch.snapshot = { revision, ranges: watch.filter.selectors, range: 0, after: null };
    this.#waiting.add(watch);
    this.wake();
  }

  remove(watch: Watch): void {
    this.#waiting.delete(watch);
  }

  /** Schedules a pass over the watches. */
  wake(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    this.#timers.soon(() => {
      this.#isScheduled = false;
      if (this.#syncForOneTurn()) this.wake();
    });
  }

  /** Serves watches for one turn. Returns true if any was ready. */
  #syncForOneTurn(): boolean {
    const ready = [...this.#waiting].filter((watch) => this.#isReady(watch));
    this.#prioritizeUnfinished(ready);
    const untilMs = this.#clock.nowMs() + bounds.responseSliceMs;
    this.#hasTime = () => this.#clock.nowMs() < untilMs;
    let bytes = 0;
    for (const watch of ready) {
      if (bytes >= bounds.catchUpBytesPerTurn || (bytes > 0 && !this.#hasTime())) break;
      // An earlier iteration may have synced this watch, ended it or used up its credit.
      if (!this.#waiting.has(watch) || !this.#isReady(watch)) continue;
      // Move it to the back of the queue.
      this.#waiting.delete(watch);
      this.#waiting.add(watch);
      bytes += bounds.catchUpStepBytes;
      const { client, isReplaying } = watch;
      const earlierMs = this.#unfinished?.tookMs ?? 0;
      const startedMs = this.#clock.nowMs();
      try {
        bytes += watch.phase === 'snapshot' ? this.#sendSnapshotPage(watch) : this.#readHistory(watch, ready);
      } catch (error) {
        this.#handleReadError(watch, error);
      }
      const tookMs = earlierMs + this.#clock.nowMs() - startedMs;
      if (this.#unfinished !== null) {
        this.#unfinished.tookMs = tookMs;
        break;
      }
      if (isReplaying) client.outbox.budget.charge(tookMs);
    }
    return ready.length > 0;
  }

  #isReady(watch: Watch): boolean {
    const { outbox } = watch.client;
    // Ignore the quota for a partly read page, which would otherwise have to be read again from its start.
    if (this.#unfinished?.watch === watch) return watch.credit > 0 && !outbox.isCongested;
    return watch.canReceive && (!watch.isReplaying || outbox.budget.allows(0));
  }

  /** Moves the watch with an unfinished read to the front. Drops that read if the watch is no longer ready. */
  #prioritizeUnfinished(ready: Watch[]): void {
    if (this.#unfinished === null) return;
    const position = ready.indexOf(this.#unfinished.watch);
    if (position < 0) this.#unfinished = null;
    else ready.unshift(...ready.splice(position, 1));
  }

  /** Starts or resumes a read for `watch`. Returns `null` if the turn ends before the read does. */
  #read<Page extends HistoryPage | Response>(watch: Watch, begin: () => Steps<Page>): Page | null {
    const steps = this.#unfinished?.watch === watch ? (this.#unfinished.steps as Steps<Page>) : begin();
    this.#unfinished = null;
    do {
      const { done, value } = steps.next();
      if (done === true) return value;
    } while (this.#hasTime());
    this.#unfinished = { watch, steps, tookMs: 0 };
    return null;
  }

  /** Sends a page of history to `first`, and to all ready watches whose next revision is in that page. */
  #readHistory(first: Watch, ready: readonly Watch[]): number {
    const page = this.#read(first, () => this.#machine.historyInSteps(first.next, bounds.historyPageBytes));
    if (page === null) return 0;
    const { done, next, revisions } = page;
    const group = ready.filter((watch) => watch.phase === 'behind' && watch.next >= first.next && watch.next <= next);
    const byFilter = new Map<WatchFilter, Watch[]>();
    for (const watch of group) {
      const sameFilter = byFilter.get(watch.filter);
      if (sameFilter === undefined) byFilter.set(watch.filter, [watch]);
      else sameFilter.push(watch);
    }
    const nowMs = this.#clock.nowMs();
    let [bytes, workBytes, checks, resumeAt] = [0, 0, 0, next];
    const stalled = new Set<Watch>();
    for (const revision of revisions) {
      if (checks >= bounds.catchUpChecksPerPage || workBytes >= bounds.maxDeliveredBytes) {
        resumeAt = revision.revision;
        break;
      }
      const fanout = new EventFanout(revision, this.#meters);
      for (const [filter, watches] of byFilter) {
        checks += watches.length;
        // Once the turn's budget is used up, the remaining watches get this revision in a later turn.
        const isOverBudget = fanout.isFull || bytes >= bounds.maxDeliveredBytes;
        const events = isOverBudget ? deferredEvents : fanout.bytesFor(filter);
        if (events === null) continue;
        for (const watch of watches) {
          if (revision.revision < watch.next || stalled.has(watch)) continue;
          if (!watch.client.outbox.hasRoomForEvents(events.length)) watch.blockedBytes = events.length;
          if (isOverBudget || !fanout.accepts(watch) || !watch.canReceive) {
            watch.next = revision.revision;
            stalled.add(watch);
            continue;
          }
          fanout.add(watch, events);
          watch.recordSent(events.length, revision.revision + 1, nowMs);
          bytes += events.length;
        }
      }
      fanout.send();
      workBytes += fanout.workBytes;
    }
    const served = group.filter((watch) => !stalled.has(watch));
    for (const watch of served) watch.next = Math.max(watch.next, resumeAt);
    return done && resumeAt === next ? bytes + this.#finishCatchUp(served) : bytes;
  }

  /** Makes watches live, up to a limit on their selectors. Returns 0, or a turn's byte budget if some must wait. */
  #finishCatchUp(watches: readonly Watch[]): number {
    let selectors = 0;
    for (const watch of watches) {
      if (selectors >= bounds.indexedSelectorsPerStep) return bounds.catchUpBytesPerTurn;
      // The page may have overflowed the outbox, which closes the connection and removes the watch.
      if (!this.#waiting.delete(watch)) continue;
      if (watch.filter.live.size === 0) selectors += watch.filter.selectors.length;
      this.#listener.caughtUp(watch);
    }
    return 0;
  }

  #sendSnapshotPage(watch: Watch): number {
    const { snapshot } = watch;
    const selector = snapshot?.ranges[snapshot.range];
    if (snapshot === null || selector === undefined) {
      this.#endSnapshot(watch);
      return 0;
    }
    const { after, revision } = snapshot;
    const from = after === null || selector.end === null ? selector.key : keyAfter(after);
    const query: Range = {
      type: 'range',
      range: { key: from, end: selector.end },
      revision,
      limit: bounds.snapshotPageEntries,
      order: 'ascending',
      keysOnly: watch.filter.keysOnly,
      countOnly: false,
      modifiedSince: null,
    };
    const result = this.#read(watch, () => this.#machine.queryInSteps(query));
    if (result === null) return 0;
    if (result.type === 'error') throw toProtocolError(result);
    if (result.type !== 'range') throw new Error(`expected a range response, got ${result.type}`);
    const entries = encodeEntries(result.entries);
    if (!watch.client.outbox.hasRoomForEvents(entries.length)) {
      watch.blockedBytes = entries.length;
      return entries.length;
    }
    const last = result.entries.at(-1);
    if (result.more && last !== undefined) {
      snapshot.after = last.key;
    } else {
      snapshot.range++;
      snapshot.after = null;
    }
    if (last === undefined) return 0;
    watch.client.outbox.add({ type: 'watchSnapshot', watch: watch.id, revision, entries });
    watch.recordSent(entries.length, watch.next, this.#clock.nowMs());
    return entries.length;
  }

  #endSnapshot(watch: Watch): void {
    const revision = watch.snapshot?.revision ?? this.#machine.revision;
    watch.snapshot = null;
    watch.client.outbox.add({ type: 'watchSynced', watch: watch.id, revision });
    watch.next = revision + 1;
    watch.phase = 'behind';
  }

  /**
   * After compaction, restarts from a snapshot if the client allows it or is still receiving one. Otherwise ends the
   * watch.
   */
  #handleReadError(watch: Watch, error: unknown): void {
    if (!(error instanceof ProtocolError)) throw error;
    const canResync = watch.onCompaction === 'resync' || watch.phase === 'snapshot';
    if (error.code === 'COMPACTED' && canResync) this.beginSnapshot(watch);
    else this.#listener.failed(watch, error);
  }
}

/** Returns the smallest key that is greater than `key`. */
function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
