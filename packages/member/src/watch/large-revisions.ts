import type { StateMachine } from '@conclave/state-machine';
import type { Scheduler, Task } from '../admission/scheduler.ts';
import type { MemberContext } from '../component.ts';
import type { Clock } from '../environment.ts';
import type { Meters } from '../meters.ts';
import { sendEvents } from './encoded-events.ts';
import { EventFanout } from './event-fanout.ts';
import type { Watch, Watcher } from './watch.ts';

export interface DeliveryListener {
  /** The watch has received the revision, or has no events in it. */
  delivered(watch: Watch): void;
  failed(watch: Watch, error: unknown): void;
}

/**
 * Delivers revisions that take too long to encode in one step, such as the deletion of 100,000 keys.
 *
 * It encodes one revision for one filter at a time, which bounds its memory. It then sends all parts to a watch at
 * once, so that nothing can come between them. Connections take turns, and no other watch waits for them.
 */
export class LargeRevisions {
  readonly #machine: StateMachine;
  readonly #clock: Clock;
  readonly #meters: Pick<Meters, 'events'>;
  readonly #listener: DeliveryListener;
  readonly #task: Task;
  /** The watches whose next revision is large. The connection that has waited longest comes first. */
  readonly #waiting = new Map<Watcher, Set<Watch>>();
  #delivery: Generator<undefined, void> | null = null;

  constructor({ clock, machine, meters }: MemberContext, scheduler: Scheduler, listener: DeliveryListener) {
    this.#machine = machine;
    this.#clock = clock;
    this.#meters = meters;
    this.#listener = listener;
    this.#task = scheduler.background(() => this.#step());
  }

  add(watch: Watch): void {
    this.#waiting.getOrInsertComputed(watch.client, () => new Set()).add(watch);
    this.wake();
  }

  /** Returns whether the watch was waiting. */
  remove(watch: Watch): boolean {
    const watches = this.#waiting.get(watch.client);
    const wasWaiting = watches?.delete(watch) ?? false;
    if (watches?.size === 0) this.#waiting.delete(watch.client);
    return wasWaiting;
  }

  wake(): void {
    if (this.#waiting.size > 0) this.#task.wake();
  }

  #step(): boolean {
    const first = this.#delivery === null ? this.#nextWatch() : null;
    if (first !== null) this.#delivery = this.#deliver(first);
    if (this.#delivery === null) return false;
    if (this.#delivery.next().done === true) this.#delivery = null;
    return true;
  }

  #nextWatch(): Watch | null {
    for (const [client, watches] of this.#waiting) {
      for (const watch of watches) {
        if (!watch.canReceive) continue;
        this.#waiting.delete(client);
        this.#waiting.set(client, watches);
        return watch;
      }
    }
    return null;
  }

  /** Sends the next revision of `first` to all watches that wait for it with the same filter. */
  *#deliver(first: Watch): Generator<undefined, void> {
    const { filter, next: revision } = first;
    const isPeer = (watch: Watch): boolean => watch.filter === filter && watch.next === revision;
    try {
      yield* this.#encodeAndSend(first, isPeer);
    } catch (error) {
      for (const watch of [...this.#waiting.values()].flatMap((watches) => [...watches].filter(isPeer))) {
        if (this.remove(watch)) this.#listener.failed(watch, error);
      }
    }
  }

  *#encodeAndSend({ filter, next: revision }: Watch, isPeer: (watch: Watch) => boolean): Generator<undefined, void> {
    const eventCounts = new Map<Uint8Array, number>();
    const parts = yield* this.#machine.encodeRevisionInSteps(revision, filter, (part) => {
      const encoded = new EventFanout(part, this.#meters).eventsFor(filter);
      if (encoded !== null) eventCounts.set(encoded.bytes, encoded.count);
      return encoded?.bytes ?? null;
    });
    const bytes = parts.reduce((sum, { length }) => sum + length, 0);
    const events = parts.reduce((sum, part) => sum + (eventCounts.get(part) ?? 0), 0);
    // Connections that arrive meanwhile must not prolong this turn.
    const waiting = [...this.#waiting];
    for (const [client, watches] of waiting) {
      const peers = [...watches].filter(isPeer);
      if (peers.length === 0) continue;
      const { transcodeEvents } = client;
      for (const part of transcodeEvents === undefined ? [] : parts) {
        transcodeEvents?.(part);
        yield;
      }
      // One message reaches all watches of a connection, unless the transport writes a copy for each.
      for (const group of transcodeEvents === undefined ? [peers] : peers.map((watch) => [watch])) {
        for (const watch of group) watch.blockedBytes = bytes;
        const ready = group.filter((watch) => watch.canReceive && this.remove(watch));
        if (ready.length === 0) continue;
        this.#meters.events += events * ready.length;
        const ids = ready.map(({ id }) => id);
        sendEvents(client, ids, parts);
        for (const watch of ready) {
          watch.recordSent(bytes, revision + 1, bytes === 0 ? watch.lastSentMs : this.#clock.nowMs());
          // Sending can end a watch.
          if (watch.phase !== 'ended') this.#listener.delivered(watch);
        }
        yield;
      }
    }
  }
}
