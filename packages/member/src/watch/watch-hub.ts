import {
  type ProtocolError,
  type Revision,
  type RevisionEvents,
  toErrorBody,
  type WatchCreate,
} from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import { owned } from '../copy-views.ts';
import type { Clock, Timers } from '../environment.ts';
import type { Meters } from '../meters.ts';
import { Delivery, unread } from './event-fanout.ts';
import { Backlog } from './unsynced-watches.ts';
import { Watch } from './watch.ts';
import type { WatchClient } from './watch-client.ts';
import { Interest, interestName } from './watch-filter.ts';
import { behindReserved, merged, Selection } from './watch-index.ts';

/** How often watches that wait for room are looked at again, and quiet ones for their progress. */
const lookIntervalMs = 50;

/**
 * All watches of a member. What is applied goes at once to those that are live; one that cannot take it falls behind and reads history
 * when it can again: nothing waits for it, and nothing is kept for it.
 */
export class WatchHub {
  readonly #machine: StateMachine;
  readonly #meters: Pick<Meters, 'events'>;
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #watches = new Set<Watch>();
  readonly #interests = new Map<string, Interest>();
  /** Interests of which some watch is live. */
  readonly #live = new Selection<Interest>();
  readonly #backlog: Backlog;
  /** Those whose clients want to be told how far they are. */
  readonly #asking = new Set<Watch>();
  /** Above it no watch asked for anything that can be told now. */
  #firstAsked: Revision = Number.POSITIVE_INFINITY;
  #lookScheduled = false;

  constructor(machine: StateMachine, clock: Clock, timers: Timers, meters: Pick<Meters, 'events'>) {
    this.#meters = meters;
    this.#machine = machine;
    this.#clock = clock;
    this.#timers = timers;
    this.#backlog = new Backlog(machine, clock, timers, meters, {
      caughtUp: (watch) => this.#goLive(watch),
      failed: (watch, error) => this.end(watch, error),
    });
  }

  get count(): number {
    return this.#watches.size;
  }

  create(client: WatchClient, options: WatchCreate): Watch {
    const { revision } = this.#machine;
    const { from } = options;
    const watch = new Watch(client, this.#interestOf(options), options, revision, this.#clock.nowMs());
    this.#watches.add(watch);
    client.outbox.add({ type: 'watchCreated', watch: watch.id, revision });
    if (from.at === 'snapshot') this.#backlog.beginSnapshot(watch);
    else if (watch.next > revision) this.#goLive(watch);
    else this.#backlog.catchUp(watch);
    this.#scheduleLook();
    return watch;
  }

  end(watch: Watch, error: ProtocolError | null): void {
    if (watch.phase === 'ended') return;
    this.forget(watch);
    watch.client.outbox.add({ type: 'watchEnded', watch: watch.id, error: error === null ? null : toErrorBody(error) });
    watch.client.ended(watch);
  }

  /** Without a word: its client is gone. */
  forget(watch: Watch): void {
    if (watch.phase === 'ended') return;
    this.#leaveLive(watch);
    watch.phase = 'ended';
    this.#backlog.remove(watch);
    this.#asking.delete(watch);
    this.#watches.delete(watch);
    const { interest } = watch;
    interest.holders--;
    if (interest.holders === 0) this.#interests.delete(interest.name);
  }

  /** The client can take more. */
  credit(watch: Watch, bytes: number): void {
    watch.grant(bytes, this.#machine.revision);
    if (this.#backlog.has(watch)) this.#backlog.wake();
  }

  /** The client wants to be told when everything up to `revision` was sent. 0: up to now. */
  ask(watch: Watch, revision: Revision): void {
    const wanted = revision === 0 ? this.#machine.revision : revision;
    const { first = wanted, last = wanted } = watch.asked ?? {};
    watch.asked = { first: Math.min(first, wanted), last: Math.max(last, wanted) };
    this.#asking.add(watch);
    this.#firstAsked = Math.min(this.#firstAsked, wanted);
    this.#sayProgress([watch], ({ asked }) => asked !== null && asked.first <= this.#machine.revision);
  }

  /** A revision was applied. */
  publish(revision: RevisionEvents): void {
    if (this.#live.isEmpty) return;
    const interests = this.#interested(revision);
    if (interests.size === 0) return;
    const delivery = new Delivery(revision, this.#meters);
    const nowMs = this.#clock.nowMs();
    for (const interest of interests) {
      // What is too much for one turn is read from history later, a little at a time.
      const bytes = delivery.isFull ? unread : delivery.bytesFor(interest);
      if (bytes === null) continue;
      for (const [{ isCongested }, watches] of interest.live) {
        for (const watch of watches) {
          if (delivery.revision < watch.next) continue;
          if (isCongested || watch.credit <= 0 || delivery.isFull) {
            this.#fallBehind(watch, delivery.revision);
            continue;
          }
          delivery.add(watch, bytes);
          watch.sent(bytes.length, delivery.revision + 1, nowMs);
        }
      }
    }
    delivery.send();
  }

  /** Who wants one of its events, perhaps; each once. */
  #interested({ events }: RevisionEvents): Set<Interest> {
    const interests = new Set<Interest>();
    const found = (interest: Interest): void => {
      interests.add(interest);
    };
    for (const event of events) this.#live.match(event.type === 'put' ? event.entry.key : event.key, found);
    return interests;
  }

  #interestOf(options: WatchCreate): Interest {
    const selectors = merged(options.selectors.map(behindReserved));
    const name = interestName(selectors, options);
    let interest = this.#interests.get(name);
    if (interest === undefined) {
      interest = new Interest(name, owned(selectors), options);
      this.#interests.set(name, interest);
    }
    interest.holders++;
    return interest;
  }

  #goLive(watch: Watch): void {
    if (watch.phase === 'ended') return;
    watch.phase = 'live';
    const { client, interest } = watch;
    if (interest.live.size === 0) for (const range of interest.selectors) this.#live.add(range, interest);
    const there = interest.live.get(client);
    if (there === undefined) interest.live.set(client, new Set([watch]));
    else there.add(watch);
  }

  #leaveLive(watch: Watch): void {
    const { client, interest, phase } = watch;
    if (phase !== 'live') return;
    const there = interest.live.get(client);
    there?.delete(watch);
    if (there?.size === 0) interest.live.delete(client);
    if (interest.live.size === 0) for (const range of interest.selectors) this.#live.remove(range, interest);
  }

  #fallBehind(watch: Watch, next: Revision): void {
    this.#leaveLive(watch);
    watch.next = next;
    this.#backlog.catchUp(watch);
  }

  #scheduleLook(): void {
    if (this.#lookScheduled || this.#watches.size === 0) return;
    this.#lookScheduled = true;
    this.#timers.after(lookIntervalMs, () => {
      this.#lookScheduled = false;
      this.#backlog.wake();
      this.#firstAsked = 0;
      this.advanced();
      this.#sayProgressOfQuiet();
      this.#scheduleLook();
    });
  }

  /** The state has moved on: tells the watches that asked for it that they have everything up to a revision. */
  advanced(): void {
    const { revision } = this.#machine;
    if (this.#firstAsked > revision) return;
    this.#sayProgress(this.#asking, ({ asked }) => asked !== null && asked.first <= revision);
    // Those that could not be told yet are looked at again by the timer.
    this.#firstAsked = Number.POSITIVE_INFINITY;
    for (const { asked } of this.#asking) {
      if (asked !== null && asked.first > revision) this.#firstAsked = Math.min(this.#firstAsked, asked.first);
    }
  }

  #sayProgressOfQuiet(): void {
    const nowMs = this.#clock.nowMs();
    this.#sayProgress(
      this.#watches,
      ({ lastSentMs, progressMs }) => progressMs !== null && nowMs - lastSentMs >= progressMs,
    );
  }

  /** A watch that is live has been sent everything up to the present revision: that is what makes the word true (etcd #15220). */
  #sayProgress(watches: Iterable<Watch>, isDue: (watch: Watch) => boolean): void {
    const nowMs = this.#clock.nowMs();
    const { revision } = this.#machine;
    const due = new Map<WatchClient, number[]>();
    for (const watch of watches) {
      // Below a start that lies in the future there is nothing to say (etcd #20221).
      if (watch.phase !== 'live' || watch.next > revision + 1 || !isDue(watch) || watch.client.isCongested) continue;
      watch.lastSentMs = nowMs;
      if (watch.asked !== null && watch.asked.first <= revision) this.#answered(watch, revision);
      const together = due.get(watch.client);
      if (together === undefined) due.set(watch.client, [watch.id]);
      else together.push(watch.id);
    }
    for (const [{ outbox }, ids] of due) outbox.add({ type: 'watchProgress', watches: ids, revision });
  }

  #answered(watch: Watch, revision: Revision): void {
    const last = watch.asked?.last ?? 0;
    watch.asked = last > revision ? { first: last, last } : null;
    if (watch.asked === null) this.#asking.delete(watch);
  }
}
