import { encodeEntries, ProtocolError, type Range, type Revision } from '@conclave/protocol';
import { type HistoryPage, protocolError, type Response, type StateMachine } from '@conclave/state-machine';
import type { Clock, Timers } from '../environment.ts';
import type { Meters } from '../meters.ts';
import { bounds } from '../settings.ts';
import { Delivery, unread } from './event-fanout.ts';
import type { Watch } from './watch.ts';
import type { Interest } from './watch-filter.ts';

export interface BacklogListener {
  /** It has everything that there is. */
  caughtUp(watch: Watch): void;
  /** What it needs was compacted, and it does not want to begin anew. */
  failed(watch: Watch, error: ProtocolError): void;
}

type Steps<Piece> = Generator<undefined, Piece, undefined>;

/** A piece of history or of the state that one turn had no time to finish. */
interface Unfinished {
  readonly watch: Watch;
  readonly steps: Steps<HistoryPage | Response>;
  /** Time spent on it so far. It is charged at the end, so that it does not use up the quota for its own delivery. */
  tookMs: number;
}

/**
 * Watches that are not live: they get the state that they asked for, or what they missed from history, when their clients can take it. A little at a
 * time, so that nobody else waits for it; and whoever needs the same piece of history gets it from one reading.
 */
export class Backlog {
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #meters: Pick<Meters, 'events'>;
  readonly #listener: BacklogListener;
  /** In the order in which they get their next piece. */
  readonly #waiting = new Set<Watch>();
  #isScheduled = false;
  #hasTime: () => boolean = () => true;
  #unfinished: Unfinished | null = null;

  constructor(
    machine: StateMachine,
    clock: Clock,
    timers: Timers,
    meters: Pick<Meters, 'events'>,
    listener: BacklogListener,
  ) {
    this.#machine = machine;
    this.#clock = clock;
    this.#timers = timers;
    this.#meters = meters;
    this.#listener = listener;
  }

  has(watch: Watch): boolean {
    return this.#waiting.has(watch);
  }

  /** It goes on at `watch.next`. */
  catchUp(watch: Watch): void {
    watch.phase = 'behind';
    this.#waiting.add(watch);
    this.wake();
  }

  /** It gets the state as it is now, and goes on behind that. */
  beginSnapshot(watch: Watch): void {
    const { revision } = this.#machine;
    watch.phase = 'snapshot';
    watch.snapshot = { revision, ranges: watch.interest.selectors, range: 0, after: null };
    this.#waiting.add(watch);
    this.wake();
  }

  remove(watch: Watch): void {
    this.#waiting.delete(watch);
  }

  /** Somebody may be able to take more. */
  wake(): void {
    if (this.#isScheduled || this.#waiting.size === 0) return;
    this.#isScheduled = true;
    this.#timers.soon(() => {
      this.#isScheduled = false;
      if (this.#work()) this.wake();
    });
  }

  /** Returns whether a client could take something. */
  #work(): boolean {
    const ready = [...this.#waiting].filter((watch) => this.#isReady(watch));
    this.#continueFirst(ready);
    const untilMs = this.#clock.nowMs() + bounds.answerSliceMs;
    this.#hasTime = () => this.#clock.nowMs() < untilMs;
    let bytes = 0;
    for (const watch of ready) {
      if (bytes >= bounds.catchUpBytesPerTurn) break;
      // It may have been served with an earlier one of this turn, or have ended, or have had enough.
      if (!this.#waiting.has(watch) || !this.#isReady(watch)) continue;
      // To the end of the line.
      this.#waiting.delete(watch);
      this.#waiting.add(watch);
      bytes += bounds.catchUpStepBytes;
      const { client, isReplaying } = watch;
      const earlierMs = this.#unfinished?.tookMs ?? 0;
      const beganMs = this.#clock.nowMs();
      try {
        bytes += watch.phase === 'snapshot' ? this.#sendSnapshotPiece(watch) : this.#readHistory(watch, ready);
      } catch (error) {
        this.#trouble(watch, error);
      }
      const tookMs = earlierMs + this.#clock.nowMs() - beganMs;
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
    // The quota does not interrupt a piece, which would have to be read again from its start.
    if (this.#unfinished?.watch === watch) return watch.credit > 0 && !outbox.isCongested;
    return watch.canTake && (!watch.isReplaying || outbox.budget.allows(0));
  }

  /**
   * The last turn had no time to finish a piece: its watch comes first now. If its client takes nothing more, the piece
   * is dropped.
   */
  #continueFirst(ready: Watch[]): void {
    if (this.#unfinished === null) return;
    const at = ready.indexOf(this.#unfinished.watch);
    if (at < 0) this.#unfinished = null;
    else ready.unshift(...ready.splice(at, 1));
  }

  /**
   * Reads a piece for `watch`, or goes on where the last turn stopped. Returns null if there is no time to finish it.
   */
  #read<Piece extends HistoryPage | Response>(watch: Watch, begin: () => Steps<Piece>): Piece | null {
    const steps = this.#unfinished?.watch === watch ? (this.#unfinished.steps as Steps<Piece>) : begin();
    this.#unfinished = null;
    do {
      const { done, value } = steps.next();
      if (done === true) return value;
    } while (this.#hasTime());
    this.#unfinished = { watch, steps, tookMs: 0 };
    return null;
  }

  /** Sends history to `first`, and to all that are as far as it is or a little further. */
  #readHistory(first: Watch, ready: readonly Watch[]): number {
    const page = this.#read(first, () => this.#machine.historyInSteps(first.next, bounds.historyPageBytes));
    if (page === null) return 0;
    const { done, next, revisions } = page;
    const together = ready.filter((one) => one.phase === 'behind' && one.next >= first.next && one.next <= next);
    const byInterest = new Map<Interest, Watch[]>();
    for (const watch of together) {
      const same = byInterest.get(watch.interest);
      if (same === undefined) byInterest.set(watch.interest, [watch]);
      else same.push(watch);
    }
    const nowMs = this.#clock.nowMs();
    let [bytes, looks, reached] = [0, 0, next];
    const full = new Set<Watch>();
    for (const revision of revisions) {
      if (looks >= bounds.catchUpLooksPerTurn) {
        reached = revision.revision;
        break;
      }
      const delivery = new Delivery(revision, this.#meters);
      for (const [interest, watches] of byInterest) {
        looks += watches.length;
        // Those for whom this turn has no time get this revision in a later one.
        const isOver = delivery.isFull || bytes >= bounds.maxDeliveredBytes;
        const events = isOver ? unread : delivery.bytesFor(interest);
        if (events === null) continue;
        for (const watch of watches) {
          if (revision.revision < watch.next || full.has(watch)) continue;
          if (isOver || !watch.canTake) {
            watch.next = revision.revision;
            full.add(watch);
            continue;
          }
          delivery.add(watch, events);
          watch.sent(events.length, revision.revision + 1, nowMs);
          bytes += events.length;
        }
      }
      delivery.send();
    }
    for (const watch of together) if (!full.has(watch)) this.#reached(watch, reached, done && reached === next);
    return bytes;
  }

  #reached(watch: Watch, next: Revision, isAll: boolean): void {
    watch.next = Math.max(watch.next, next);
    // What it was sent may have been too much for its client, who is gone now.
    if (!isAll || !this.#waiting.delete(watch)) return;
    this.#listener.caughtUp(watch);
  }

  #sendSnapshotPiece(watch: Watch): number {
    const { snapshot } = watch;
    const selector = snapshot?.ranges[snapshot.range];
    if (snapshot === null || selector === undefined) {
      this.#endSnapshot(watch);
      return 0;
    }
    const { after, revision } = snapshot;
    const from = after === null || selector.end === null ? selector.key : behind(after);
    const query: Range = {
      type: 'range',
      range: { key: from, end: selector.end },
      revision,
      limit: bounds.snapshotPieceEntries,
      order: 'ascending',
      keysOnly: watch.interest.keysOnly,
      countOnly: false,
      modifiedSince: null,
    };
    const answer = this.#read(watch, () => this.#machine.queryInSteps(query));
    if (answer === null) return 0;
    if (answer.type === 'error') throw protocolError(answer);
    if (answer.type !== 'range') throw new Error(`a range was answered by ${answer.type}`);
    const last = answer.entries.at(-1);
    if (answer.more && last !== undefined) {
      snapshot.after = last.key;
    } else {
      snapshot.range++;
      snapshot.after = null;
    }
    if (last === undefined) return 0;
    const entries = encodeEntries(answer.entries);
    watch.client.outbox.add({ type: 'watchSnapshot', watch: watch.id, revision, entries });
    watch.sent(entries.length, watch.next, this.#clock.nowMs());
    return entries.length;
  }

  #endSnapshot(watch: Watch): void {
    const revision = watch.snapshot?.revision ?? this.#machine.revision;
    watch.snapshot = null;
    watch.client.outbox.add({ type: 'watchSynced', watch: watch.id, revision });
    watch.next = revision + 1;
    watch.phase = 'behind';
  }

  /** What it needs was compacted: it begins anew, or ends and says so. Whoever is still being sent a state misses nothing by a newer one. */
  #trouble(watch: Watch, error: unknown): void {
    if (!(error instanceof ProtocolError)) throw error;
    const mayBeginAnew = watch.onCompaction === 'resync' || watch.phase === 'snapshot';
    if (error.code === 'COMPACTED' && mayBeginAnew) this.beginSnapshot(watch);
    else this.#listener.failed(watch, error);
  }
}

/** The first key behind `key`. */
function behind(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}
