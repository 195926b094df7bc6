import { ProtocolError } from '@conclave/protocol';
import type { Clock, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Outbox } from './outbox.ts';
import type { OutboxFlusher } from './outbox-flusher.ts';

/** `blocked` means that the client's outbox has no room for the response. */
export type Progress = 'done' | 'unfinished' | 'blocked';

/** A request that waits until this member has time for it and its client has room for the response. */
export interface ScheduledRequest {
  readonly outbox: Outbox;
  /** Monotonic deadline in milliseconds. */
  readonly deadlineMs: number;
  /** Does at least one step of work, and continues while `hasTime` returns true. */
  run(hasTime: () => boolean): Progress;
  /** Fails the request. `run` is not called afterward. */
  reject(error: ProtocolError): void;
  /** Called on each sweep, so that a long-waiting request can release the frame it arrived in. */
  onSweep?(): void;
}

/**
 * A scheduling class. `small` requests run first, and `large` ones share the remaining time. `command` is for large
 * writes. Every member must apply those, so only a few may be in flight at a time.
 */
export type RequestClass = 'small' | 'large' | 'command';

/**
 * Runs requests in time slices, round-robin by connection, so that large reads do not block other clients.
 *
 * If a client stops reading, its requests wait here. They take far less memory than their responses would.
 */
export class RequestScheduler {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #flusher: OutboxFlusher;
  readonly #classes: Readonly<Record<RequestClass, RoundRobin>>;
  /** Number of large commands in flight. */
  #commandsInFlight = 0;
  #isScheduled = false;
  #isRetryScheduled = false;

  constructor(clock: Clock, timers: Timers, flusher: OutboxFlusher) {
    this.#clock = clock;
    this.#timers = timers;
    this.#flusher = flusher;
    this.#classes = { small: new RoundRobin(clock), large: new RoundRobin(clock), command: new RoundRobin(clock) };
  }

  submit(request: ScheduledRequest, requestClass: RequestClass): void {
    this.#classes[requestClass].add(request);
    this.#schedule();
  }

  /** Frees the slot of a large command. */
  commandEnded(): void {
    this.#commandsInFlight--;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || !this.#hasWork) return;
    this.#isScheduled = true;
    this.#timers.soon(() => this.#run());
  }

  get #hasWork(): boolean {
    const { command, large, small } = this.#classes;
    return small.isReady || large.isReady || (command.isReady && this.#commandsInFlight < bounds.maxLargeCommands);
  }

  #run(): void {
    this.#isScheduled = false;
    const { command, large, small } = this.#classes;
    const untilMs = this.#clock.nowMs() + bounds.responseSliceMs;
    const hasTime = (): boolean => this.#clock.nowMs() < untilMs && !this.#flusher.isFull;
    small.run(hasTime);
    // This does one step even if small requests used up the slice, so large requests cannot starve.
    large.run(hasTime);
    while (command.isReady && this.#commandsInFlight < bounds.maxLargeCommands) {
      if (command.runOne(hasTime) === 'done') this.#commandsInFlight++;
    }
    this.#flusher.flush();
    this.#schedule();
    this.#scheduleRetry();
  }

  /** Polls blocked connections for room. */
  #scheduleRetry(): void {
    const classes = Object.values(this.#classes);
    if (this.#isRetryScheduled || !classes.some(({ isBlocked }) => isBlocked)) return;
    this.#isRetryScheduled = true;
    this.#timers.after(bounds.socketPollMs, () => {
      this.#isRetryScheduled = false;
      for (const rotation of classes) rotation.unblock();
      this.#schedule();
    });
  }

  /** Rejects the requests whose deadline has passed. */
  sweep(nowMs: number): void {
    const message = 'the request timed out behind unread responses or other large requests';
    for (const rotation of Object.values(this.#classes)) {
      for (const request of rotation.takeOverdue(nowMs))
        request.reject(new ProtocolError('DEADLINE_EXCEEDED', message));
      rotation.forEach((request) => request.onSweep?.());
    }
  }

  connectionClosed(outbox: Outbox): void {
    for (const rotation of Object.values(this.#classes)) rotation.remove(outbox);
  }

  stop(): void {
    const error = new ProtocolError('UNAVAILABLE', 'this member is stopping');
    for (const rotation of Object.values(this.#classes)) {
      for (const request of rotation.takeOverdue(Number.POSITIVE_INFINITY)) request.reject(error);
    }
  }
}

/** One FIFO queue per connection, served in rotation. */
class RoundRobin {
  readonly #clock: Clock;
  /** The first connection in the map is served next. */
  readonly #ready = new Map<Outbox, ScheduledRequest[]>();
  readonly #blocked = new Map<Outbox, ScheduledRequest[]>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get isReady(): boolean {
    return this.#ready.size > 0;
  }

  get isBlocked(): boolean {
    return this.#blocked.size > 0;
  }

  add(request: ScheduledRequest): void {
    const { outbox } = request;
    const queue = this.#ready.get(outbox) ?? this.#blocked.get(outbox);
    if (queue === undefined) this.#ready.set(outbox, [request]);
    else queue.push(request);
  }

  /** Runs at least one step, and continues until time runs out or no connection is ready. */
  run(hasTime: () => boolean): void {
    do this.runOne(hasTime);
    while (this.isReady && hasTime());
  }

  /** Runs the oldest request of the next connection. Returns `null` if no connection is ready. */
  runOne(hasTime: () => boolean): Progress | null {
    for (const [outbox, queue] of this.#ready) {
      const startedMs = this.#clock.nowMs();
      const progress = queue[0]?.run(hasTime) ?? 'done';
      if (progress !== 'blocked') outbox.budget.charge(this.#clock.nowMs() - startedMs);
      // The response may have overflowed the outbox and closed the connection.
      if (this.#ready.get(outbox) !== queue) return progress;
      if (progress === 'done') queue.shift();
      this.#ready.delete(outbox);
      if (progress === 'blocked') this.#blocked.set(outbox, queue);
      else if (queue.length > 0) this.#ready.set(outbox, queue);
      return progress;
    }
    return null;
  }

  unblock(): void {
    for (const [outbox, queue] of this.#blocked) this.#ready.set(outbox, queue);
    this.#blocked.clear();
  }

  remove(outbox: Outbox): void {
    this.#ready.delete(outbox);
    this.#blocked.delete(outbox);
  }

  forEach(visit: (request: ScheduledRequest) => void): void {
    for (const queues of [this.#ready, this.#blocked]) for (const queue of queues.values()) queue.forEach(visit);
  }

  /** Removes the requests whose deadline has passed. */
  takeOverdue(nowMs: number): ScheduledRequest[] {
    const overdue: ScheduledRequest[] = [];
    for (const queues of [this.#ready, this.#blocked]) {
      for (const [outbox, queue] of queues) {
        const remaining = queue.filter((request) => request.deadlineMs > nowMs);
        for (const request of queue) if (request.deadlineMs <= nowMs) overdue.push(request);
        if (remaining.length === 0) queues.delete(outbox);
        else if (remaining.length < queue.length) queues.set(outbox, remaining);
      }
    }
    return overdue;
  }
}
