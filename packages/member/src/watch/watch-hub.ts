import type { Entry } from '@conclave/core';
import { type ProtocolError, type Revision, toErrorBody, type WatchCreate } from '@conclave/protocol';
import type { Applied, AppliedEvents, StateMachine } from '@conclave/state-machine';
import type { Scheduler, Task } from '../admission/scheduler.ts';
import type { Component, MemberContext } from '../component.ts';
import { copyViews } from '../copy-views.ts';
import type { Cancel, Clock } from '../environment.ts';
import { reportUnexpected } from '../errors.ts';
import { bounds } from '../settings.ts';
import type { EncodedEvents } from './encoded-events.ts';
import { EventFanout } from './event-fanout.ts';
import { UnsyncedWatches } from './unsynced-watches.ts';
import { SharedFilter, Watch, type Watcher } from './watch.ts';
import { filterKey } from './watch-filter.ts';
import { mergeRanges, skipReserved, WatchIndex } from './watch-index.ts';

/** Interval for retrying congested watches, and the precision of periodic progress notifications. */
const pollIntervalMs = 50;

/** V8 hashes a longer string by its length alone, so a client could make thousands of filter names collide. */
const maxSharedNameLength = 16_383;

/**
 * Delivers each applied revision to the live watches of this member.
 *
 * Nothing waits for a slow watcher, and nothing is buffered for it. `publish` cuts it off from the live stream, and it
 * catches up from history in `UnsyncedWatches`.
 */
export class WatchHub implements Component {
  readonly #context: MemberContext;
  readonly #hasQuorum: () => boolean;
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #watches = new Set<Watch>();
  readonly #filters = new Map<string, SharedFilter>();
  /** The filters that have at least one live watch, and those in `#idle`. */
  readonly #live = new WatchIndex<SharedFilter>();
  /** Filters that have lost their last live watch. They leave the index over the next turns. */
  readonly #idle = new Set<SharedFilter>();
  readonly #pruning: Task;
  readonly #unsynced: UnsyncedWatches;
  /** Watches that start at a future revision, and a lower bound for the first of those revisions. */
  readonly #ahead = new Set<Watch>();
  #nextStartRevision: Revision = Number.POSITIVE_INFINITY;
  /** Watches with a pending progress request. */
  readonly #awaitingProgress = new Set<Watch>();
  /** The lowest revision that a progress request waits for. */
  #nextProgressRevision: Revision = Number.POSITIVE_INFINITY;
  #poll: { readonly atMs: number; readonly cancel: Cancel } | null = null;
  /** Filters that were checked against the current batch of applied entries. */
  #checks = 0;
  /** Work done for the current batch of entries, in bytes. The applier cannot yield within an entry. */
  #workBytes = 0;

  constructor(context: MemberContext, scheduler: Scheduler, hasQuorum: () => boolean) {
    this.#context = context;
    this.#hasQuorum = hasQuorum;
    this.#machine = context.machine;
    this.#clock = context.clock;
    this.#pruning = scheduler.background(() => {
      this.#prune(1);
      return this.#idle.size > 0;
    });
    this.#unsynced = new UnsyncedWatches(context, scheduler, {
      caughtUp: (watch) => this.#goLive(watch),
      failed: (watch, error) => this.end(watch, error),
    });
  }

  get count(): number {
    return this.#watches.size;
  }

  create(client: Watcher, options: WatchCreate): Watch {
    const { revision } = this.#machine;
    const { from } = options;
    const watch = new Watch(client, this.#acquireFilter(options), options, revision, this.#clock.nowMs());
    this.#watches.add(watch);
    client.send({ type: 'watchCreated', watch: watch.id, revision });
    if (from.at === 'snapshot') this.#unsynced.beginSnapshot(watch);
    else if (watch.next > revision) this.#goLive(watch);
    else this.#unsynced.catchUp(watch);
    this.#schedulePoll();
    return watch;
  }

  end(watch: Watch, error: ProtocolError | null): void {
    if (watch.phase === 'ended') return;
    this.forget(watch);
    watch.client.send({ type: 'watchEnded', watch: watch.id, error: error === null ? null : toErrorBody(error) });
    watch.client.ended(watch);
  }

  /** Removes a watch without notifying its client. */
  forget(watch: Watch): void {
    if (watch.phase === 'ended') return;
    this.#leaveLive(watch);
    watch.phase = 'ended';
    this.#unsynced.remove(watch);
    this.#ahead.delete(watch);
    this.#awaitingProgress.delete(watch);
    this.#watches.delete(watch);
    const { filter } = watch;
    filter.references--;
    if (filter.references === 0) this.#filters.delete(filter.name);
  }

  credit(watch: Watch, bytes: number): void {
    watch.grant(bytes);
    if (watch.phase !== 'live') this.#unsynced.wake();
  }

  /** Notifies the client once all events up to `revision` were sent. 0 means the current revision. */
  requestProgress(watch: Watch, revision: Revision): void {
    const target = revision === 0 ? this.#machine.revision : revision;
    const { first = target, last = target } = watch.progressRequest ?? {};
    watch.progressRequest = { first: Math.min(first, target), last: Math.max(last, target) };
    this.#awaitingProgress.add(watch);
    this.#nextProgressRevision = Math.min(this.#nextProgressRevision, target);
    this.#sendProgress([watch], () => watch.isProgressDue(this.#machine.revision));
    if (watch.progressRequest !== null) this.#schedulePoll();
  }

  applied(_: Entry, { events }: Applied): void {
    if (events !== null) this.publish(events);
  }

  publish(revision: AppliedEvents): void {
    if (this.#live.isEmpty) return;
    const filters = this.#matchFilters(revision);
    if (filters.size === 0) return;
    if (revision.isLarge) {
      const watches = [...filters].flatMap(({ live }) => [...live.values()].flatMap((group) => [...group]));
      for (const watch of watches) if (watch.next <= revision.revision) this.#markUnsynced(watch, revision.revision);
      return;
    }
    const fanout = new EventFanout(revision, this.#context.meters);
    const nowMs = this.#clock.nowMs();
    const isDeferred =
      this.#workBytes >= bounds.maxDeliveredBytes ||
      (this.#checks >= this.#context.tuning.maxWatchChecks && filters.size > bounds.fewFilters);
    this.#checks += filters.size;
    for (const filter of filters) {
      // Watches that exceed this turn's budget read the revision from history later.
      const events = isDeferred || fanout.isFull ? 'deferred' : this.#encode(fanout, filter);
      if (events === null) continue;
      for (const [client, watches] of filter.live) {
        const mustWait = events === 'deferred' || !client.hasRoomForEvents(events.bytes.length);
        for (const watch of watches) {
          if (fanout.revision < watch.next) continue;
          if (mustWait || watch.credit <= 0 || fanout.isFull || fanout.isFullFor(client))
            this.#markUnsynced(watch, fanout.revision);
          else fanout.add(watch, events, nowMs);
        }
      }
    }
    fanout.send();
    this.#workBytes += fanout.workBytes;
  }

  /** An exception ends only the filter's watches. If the member stopped, they would resume on the next one. */
  #encode(fanout: EventFanout, filter: SharedFilter): EncodedEvents | null {
    try {
      return fanout.eventsFor(filter);
    } catch (thrown) {
      const error = reportUnexpected(this.#context, thrown, 'not-applied');
      for (const watches of filter.live.values()) for (const watch of watches) this.end(watch, error);
      return null;
    }
  }

  /** Returns the filters that select at least one key of the revision. */
  #matchFilters({ changedKeys }: AppliedEvents): Set<SharedFilter> {
    const filters = new Set<SharedFilter>();
    const addFilter = (filter: SharedFilter): void => {
      if (filter.live.size > 0) filters.add(filter);
    };
    this.#live.match(changedKeys, addFilter);
    return filters;
  }

  #acquireFilter(options: WatchCreate): SharedFilter {
    const selectors = mergeRanges(options.selectors.map(skipReserved));
    const name = filterKey(selectors, options);
    let filter = this.#filters.get(name);
    if (filter === undefined) {
      filter = new SharedFilter(name, copyViews(selectors), options);
      if (name.length <= maxSharedNameLength) this.#filters.set(name, filter);
    }
    filter.references++;
    return filter;
  }

  #goLive(watch: Watch): void {
    if (watch.phase === 'ended') return;
    if (watch.next > this.#machine.revision + 1) return this.#waitForStart(watch);
    watch.phase = 'live';
    const { client, filter } = watch;
    if (filter.live.size === 0 && !this.#idle.delete(filter)) {
      // Idle filters count against no quota, so a client must not be able to add filters faster than they leave.
      this.#prune(filter.selectors.length);
      for (const range of filter.selectors) this.#live.add(range, filter);
    }
    filter.live.getOrInsertComputed(client, () => new Set()).add(watch);
  }

  /** Keeps a watch out of the index. Every revision would visit it there, and no budget could cut it off. */
  #waitForStart(watch: Watch): void {
    watch.phase = 'ahead';
    this.#ahead.add(watch);
    this.#nextStartRevision = Math.min(this.#nextStartRevision, watch.next);
  }

  #startWatchesUpTo(next: Revision): void {
    if (this.#nextStartRevision > next) return;
    this.#nextStartRevision = Number.POSITIVE_INFINITY;
    for (const watch of this.#ahead) {
      if (watch.next > next) this.#nextStartRevision = Math.min(this.#nextStartRevision, watch.next);
      else if (this.#ahead.delete(watch)) this.#unsynced.catchUp(watch);
    }
  }

  #leaveLive(watch: Watch): void {
    const { client, filter, phase } = watch;
    if (phase !== 'live') return;
    const watches = filter.live.get(client);
    watches?.delete(watch);
    if (watches?.size === 0) filter.live.delete(client);
    if (filter.live.size > 0) return;
    this.#idle.add(filter);
    this.#pruning.wake();
  }

  /** Removes idle filters from the index until at least this many selectors have left it. */
  #prune(selectors: number): void {
    for (const filter of this.#idle) {
      if (selectors <= 0) return;
      selectors -= filter.selectors.length;
      this.#idle.delete(filter);
      for (const range of filter.selectors) this.#live.remove(range, filter);
    }
  }

  /** Cuts a slow watcher off from live events. It resumes from history at revision `next`. */
  #markUnsynced(watch: Watch, next: Revision): void {
    this.#leaveLive(watch);
    watch.next = next;
    this.#unsynced.catchUp(watch);
    this.#schedulePoll();
  }

  /** Polls after `delayMs`, unless a poll is due sooner. */
  #schedulePoll(delayMs: number = pollIntervalMs): void {
    const atMs = this.#clock.nowMs() + delayMs;
    if (atMs >= (this.#poll?.atMs ?? Number.POSITIVE_INFINITY)) return;
    this.#poll?.cancel();
    const cancel = this.#context.timers.after(delayMs, () => {
      this.#poll = null;
      this.#unsynced.wake();
      this.#nextProgressRevision = 0;
      this.appliedUpTo();
      this.#sendPeriodicProgress();
      if (this.#watches.size > 0) this.#schedulePoll(this.#nextPollDelayMs());
    });
    this.#poll = { atMs, cancel };
  }

  /** While all watches are live, only their progress notifications need a poll. */
  #nextPollDelayMs(): number {
    if (this.#awaitingProgress.size > 0) return pollIntervalMs;
    const nowMs = this.#clock.nowMs();
    let delayMs: number = bounds.housekeepingMs;
    for (const { lastSentMs, phase, progressMs } of this.#watches) {
      if (phase !== 'live') return pollIntervalMs;
      if (progressMs !== null) delayMs = Math.min(delayMs, lastSentMs + progressMs - nowMs);
    }
    return Math.max(delayMs, pollIntervalMs);
  }

  stop(): void {
    this.#poll?.cancel();
  }

  /** Starts the watches and completes the progress requests whose revision has been reached. */
  appliedUpTo(): void {
    this.#checks = 0;
    this.#workBytes = 0;
    const { revision } = this.#machine;
    this.#startWatchesUpTo(revision + 1);
    if (this.#nextProgressRevision > revision) return;
    this.#sendProgress(this.#awaitingProgress, (watch) => watch.isProgressDue(revision));
    // The poll timer retries the requests of unsynced and congested watches.
    this.#nextProgressRevision = Number.POSITIVE_INFINITY;
    for (const { progressRequest } of this.#awaitingProgress) {
      if (progressRequest !== null && progressRequest.first > revision)
        this.#nextProgressRevision = Math.min(this.#nextProgressRevision, progressRequest.first);
    }
  }

  #sendPeriodicProgress(): void {
    const nowMs = this.#clock.nowMs();
    this.#sendProgress(
      this.#watches,
      ({ lastSentMs, progressMs }) => progressMs !== null && nowMs - lastSentMs >= progressMs,
    );
  }

  /** Only live watches get progress, because only they have received every event up to now (etcd #15220). */
  #sendProgress(watches: Iterable<Watch>, isDue: (watch: Watch) => boolean): void {
    const nowMs = this.#clock.nowMs();
    const { revision } = this.#machine;
    const due = new Map<Watcher, number[]>();
    for (const watch of watches) {
      // A watch that starts at a future revision must not get progress from before its start (etcd #20221).
      if (watch.phase !== 'live' || watch.next > revision + 1 || !isDue(watch)) continue;
      if (!watch.client.hasRoomForEvents(0)) continue;
      watch.lastSentMs = nowMs;
      if (watch.isProgressDue(revision)) this.#completeProgressRequest(watch, revision);
      const group = due.get(watch.client);
      if (group === undefined) due.set(watch.client, [watch.id]);
      else group.push(watch.id);
    }
    for (const [client, ids] of due)
      client.send({ type: 'watchProgress', watches: ids, revision, hasQuorum: this.#hasQuorum() });
  }

  #completeProgressRequest(watch: Watch, revision: Revision): void {
    const last = watch.progressRequest?.last ?? 0;
    watch.progressRequest = last > revision ? { first: last, last } : null;
    if (watch.progressRequest === null) this.#awaitingProgress.delete(watch);
  }
}
