import { toLatin1 } from '@conclave/formats';
import { encodeEntries, fromErrorBody, ProtocolError, type Revision, rangeQuery } from '@conclave/protocol';
import type { HistoryPage, Response, StateMachine } from '@conclave/state-machine';
import type { Scheduler, Task } from '../admission/scheduler.ts';
import type { MemberContext } from '../component.ts';
import { reportUnexpected, toRequestError } from '../errors.ts';
import { bounds } from '../settings.ts';
import { CatchUpIndex, type PageDemand } from './catch-up-index.ts';
import type { EncodedEvents } from './encoded-events.ts';
import { EventFanout } from './event-fanout.ts';
import { LargeRevisions } from './large-revisions.ts';
import type { Watch } from './watch.ts';
import { keyOf, type WatchFilter } from './watch-filter.ts';

export interface SyncListener {
  /** The watch has received every revision up to the current one. */
  caughtUp(watch: Watch): void;
  /** The watch cannot continue, usually because its next revision was compacted. */
  failed(watch: Watch, error: ProtocolError): void;
}

type Steps<Page> = Generator<undefined, Page, undefined>;

interface SharedPage extends HistoryPage {
  readonly demand: PageDemand;
}

/** A read of history or of a snapshot that did not finish within one step. */
interface UnfinishedRead {
  readonly watch: Watch;
  readonly steps: Steps<SharedPage | Response>;
}

/**
 * Serves the watches that are not live: slow watchers, and new watches that start from a snapshot or a past revision.
 *
 * They read from the state machine one page at a time, as fast as their clients accept. Watches at nearby revisions
 * share one read. A watcher that falls behind compaction is ended or resynchronized (`#handleReadError`).
 */
export class UnsyncedWatches {
  readonly #context: MemberContext;
  readonly #machine: StateMachine;
  readonly #task: Task;
  readonly #listener: SyncListener;
  readonly #large: LargeRevisions;
  readonly #waiting = new Set<Watch>();
  readonly #index = new CatchUpIndex();
  /** The watches that were ready when this round began, and how many of them have had their turn. */
  #round: readonly Watch[] = [];
  #served = 0;
  #unfinished: UnfinishedRead | null = null;

  constructor(context: MemberContext, scheduler: Scheduler, listener: SyncListener) {
    this.#context = context;
    this.#machine = context.machine;
    this.#task = scheduler.background(() => this.#step());
    this.#listener = listener;
    this.#large = new LargeRevisions(context, scheduler, {
      delivered: (watch) => this.catchUp(watch),
      failed: (watch, error) => this.#handleReadError(watch, error),
    });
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
    watch.sentSince = 0;
    watch.snapshot = { revision, range: 0, after: null };
    this.#waiting.add(watch);
    this.wake();
  }

  remove(watch: Watch): void {
    this.#stopWaiting(watch);
    this.#large.remove(watch);
  }

  #stopWaiting(watch: Watch): void {
    if (this.#waiting.delete(watch)) this.#index.release(watch);
  }

  /** Schedules a round over the watches. */
  wake(): void {
    if (this.#waiting.size > 0) this.#task.wake();
    this.#large.wake();
  }

  /** Works on one page for one watch. Returns false if no watch is ready. */
  #step(): boolean {
    const watch = this.#nextWatch();
    if (watch === null) return false;
    try {
      if (watch.phase === 'snapshot') this.#sendSnapshotPage(watch);
      else this.#readHistory(watch);
    } catch (error) {
      this.#handleReadError(watch, error);
    }
    return true;
  }

  #nextWatch(): Watch | null {
    const reading = this.#unfinished?.watch;
    if (reading !== undefined && this.#isReady(reading)) return reading;
    this.#unfinished = null;
    while (this.#served < this.#round.length) {
      // An earlier step may have synced this watch, ended it or used up its credit.
      const watch = this.#round[this.#served++] as Watch;
      if (this.#isReady(watch)) return watch;
    }
    this.#round = [...this.#waiting].filter((watch) => this.#isReady(watch));
    this.#served = 1;
    return this.#round[0] ?? null;
  }

  #isReady(watch: Watch): boolean {
    return this.#waiting.has(watch) && watch.canReceive;
  }

  /** Starts or resumes a read for `watch`. Returns `null` if it needs another step. */
  #read<Page extends SharedPage | Response>(watch: Watch, begin: () => Steps<Page>): Page | null {
    const steps = (this.#unfinished?.steps as Steps<Page> | undefined) ?? begin();
    this.#unfinished = null;
    const { done, value } = steps.next();
    if (done === true) return value;
    this.#unfinished = { watch, steps };
    return null;
  }

  /** Reads the events that `first` needs next, and those of the ready watches that are not behind it. */
  *#readPage(first: Watch): Steps<SharedPage> {
    const { historyPageBytes, maxWatchChecks } = this.#context.tuning;
    const canJoin = (watch: Watch): boolean => watch.phase === 'behind' && watch.next >= first.next && watch.canReceive;
    const demand = this.#index.plan([first, ...[...this.#waiting].filter(canJoin)], maxWatchChecks);
    // Indexing new filters can take a whole step.
    yield;
    return { ...(yield* this.#machine.historyInSteps(first.next, historyPageBytes, demand)), demand };
  }

  /** Sends a page of history to `first`, and to all ready watches whose next revision is in that page. */
  #readHistory(first: Watch): void {
    const oldest = this.#oldestVisible(first);
    if (oldest > first.next) {
      const message = `revision ${first.next} belongs to a deleted namespace; the oldest readable revision is ${oldest}`;
      throw new ProtocolError('COMPACTED', message, 'not-applied', { oldest, revision: first.next });
    }
    const page = this.#read(first, () => this.#readPage(first));
    if (page === null) return;
    const { demand, done, next, revisions } = page;
    if (next === first.next && !done) return this.#handOver(next);
    const isInPage = (watch: Watch): boolean =>
      watch.phase === 'behind' &&
      demand.covers(watch.filter, watch.next) &&
      watch.next <= next &&
      this.#oldestVisible(watch) <= watch.next;
    const group = [...this.#waiting].filter((watch) => watch === first || (isInPage(watch) && this.#isReady(watch)));
    const byFilter = new Map<WatchFilter, Watch[]>();
    for (const watch of group) {
      byFilter.getOrInsert(watch.filter, []).push(watch);
    }
    const nowMs = this.#context.clock.nowMs();
    let [bytes, workBytes, checks, resumeAt] = [0, 0, 0, next];
    const stalled = new Set<Watch>();
    for (const revision of revisions) {
      if (checks >= this.#context.tuning.maxWatchChecks || workBytes >= bounds.maxDeliveredBytes) {
        resumeAt = revision.revision;
        break;
      }
      const fanout = new EventFanout(revision, this.#context.meters);
      const keys = revision.events.map((event) => toLatin1(keyOf(event)));
      for (const filter of demand.filtersFor(keys, revision.revision)) {
        const watches = byFilter.get(filter);
        if (watches === undefined) continue;
        checks += watches.length;
        // Once the budget is used up, the remaining watches get this revision in a later step.
        const isOverBudget = fanout.isFull || bytes >= bounds.maxDeliveredBytes;
        let events: EncodedEvents | 'deferred' | null = null;
        try {
          events = isOverBudget ? 'deferred' : fanout.eventsFor(filter);
        } catch (thrown) {
          // The other watches must still get the events that are already recorded as sent.
          const error = reportUnexpected(this.#context, thrown, 'not-applied');
          for (const watch of watches.splice(0)) this.#listener.failed(watch, error);
        }
        if (events === null) continue;
        for (const watch of watches) {
          if (revision.revision < watch.next || stalled.has(watch)) continue;
          const length = events === 'deferred' ? 0 : events.bytes.length;
          if (!watch.client.hasRoomForEvents(length)) watch.blockedBytes = length;
          if (events === 'deferred' || !fanout.accepts(watch) || !watch.canReceive) {
            watch.next = revision.revision;
            stalled.add(watch);
            continue;
          }
          bytes += fanout.add(watch, events, nowMs);
        }
      }
      fanout.send();
      workBytes += fanout.workBytes;
    }
    const served = group.filter((watch) => !stalled.has(watch));
    for (const watch of served) watch.next = Math.max(watch.next, resumeAt);
    if (done && resumeAt === next) this.#finishCatchUp(served);
  }

  #oldestVisible({ filter, next }: Watch): Revision {
    return this.#machine.firstUncleared(filter.selectors, next);
  }

  /** Passes on the watches that have reached a `revision` which is too large for a page. */
  #handOver(revision: Revision): void {
    for (const watch of this.#waiting) {
      if (watch.phase !== 'behind' || watch.next !== revision || this.#oldestVisible(watch) > revision) continue;
      this.#stopWaiting(watch);
      this.#large.add(watch);
    }
  }

  /** Makes watches live, up to a limit on their selectors. The others follow in later steps. */
  #finishCatchUp(watches: readonly Watch[]): void {
    let selectors = 0;
    for (const watch of watches) {
      if (selectors >= bounds.indexedSelectorsPerStep) return;
      this.#stopWaiting(watch);
      if (watch.filter.live.size === 0) selectors += watch.filter.selectors.length;
      this.#listener.caughtUp(watch);
    }
  }

  #sendSnapshotPage(watch: Watch): void {
    const { snapshot } = watch;
    const selector = snapshot === null ? undefined : watch.filter.selectors[snapshot.range];
    if (snapshot === null || selector === undefined) return this.#endSnapshot(watch);
    const { after, revision } = snapshot;
    // A zero byte gives the smallest key that is greater.
    const from = after === null || selector.end === null ? selector.key : Uint8Array.of(...after, 0);
    const page = { revision, limit: this.#context.tuning.snapshotPageEntries, keysOnly: watch.filter.keysOnly };
    const query = rangeQuery({ key: from, end: selector.end }, page);
    const result = this.#read(watch, () => this.#machine.queryInSteps(query));
    if (result === null) return;
    if (result.type === 'error') throw fromErrorBody(result);
    if (result.type !== 'range') throw new Error(`expected a range response, got ${result.type}`);
    const entries = encodeEntries(result.entries);
    if (!watch.client.hasRoomForEvents(entries.length)) {
      watch.blockedBytes = entries.length;
      return;
    }
    const last = result.entries.at(-1);
    if (result.more && last !== undefined) {
      snapshot.after = last.key;
    } else {
      snapshot.range++;
      snapshot.after = null;
    }
    if (last === undefined) return;
    watch.client.send({ type: 'watchSnapshot', watch: watch.id, revision, entries });
    watch.recordSent(entries.length, watch.next, this.#context.clock.nowMs());
  }

  #endSnapshot(watch: Watch): void {
    const revision = watch.snapshot?.revision ?? this.#machine.revision;
    watch.snapshot = null;
    watch.client.send({ type: 'watchSynced', watch: watch.id, revision });
    watch.next = revision + 1;
    watch.phase = 'behind';
  }

  /**
   * After compaction, restarts from a snapshot if the client allows it or is still receiving one. Otherwise ends the
   * watch.
   */
  #handleReadError(watch: Watch, thrown: unknown): void {
    const error = toRequestError(this.#context, thrown, 'not-applied');
    const canResync = watch.onCompaction === 'resync' || watch.phase === 'snapshot';
    if (error.code === 'COMPACTED' && canResync) this.beginSnapshot(watch);
    else this.#listener.failed(watch, error);
  }
}
