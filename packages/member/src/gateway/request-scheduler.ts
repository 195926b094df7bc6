import { ProtocolError } from '@conclave/protocol';
import type { Clock, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Outbox } from './outbox.ts';
import type { Dispatch } from './outbox-flusher.ts';

/** `blocked`: the client has no room for the answer. */
export type Progress = 'done' | 'unfinished' | 'blocked';

/** A request that waits until this member has time for it, and its client has room for the answer. */
export interface ScheduledRequest {
  readonly outbox: Outbox;
  /** Monotonic deadline in milliseconds. */
  readonly deadlineMs: number;
  /** Works on the request as long as `hasTime` returns true, at least for a moment. */
  run(hasTime: () => boolean): Progress;
  /** Ends the request without a result. `run` is not called any more. */
  refuse(error: ProtocolError): void;
  /** Called regularly while the request waits: after a while it should not keep the frame that it came in. */
  stillWaits(): void;
}

/**
 * `small` requests come first. `large` ones share the rest of the time. `command` is for large commands: they are
 * applied by all members, so few of them may be in the log at a time.
 */
export type RequestClass = 'small' | 'large' | 'command';

/**
 * Divides the time of this member among the requests of its clients, so that one that reads much delays others by no
 * more than a slice. Clients take turns. A client that does not take its answers keeps its requests waiting, and not
 * their answers.
 */
export class RequestScheduler {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #dispatch: Dispatch;
  readonly #classes: Readonly<Record<RequestClass, RoundRobin>>;
  /** Large commands that were submitted and not answered. */
  #commands = 0;
  #isScheduled = false;
  #isRetryScheduled = false;

  constructor(clock: Clock, timers: Timers, dispatch: Dispatch) {
    this.#clock = clock;
    this.#timers = timers;
    this.#dispatch = dispatch;
    this.#classes = { small: new RoundRobin(clock), large: new RoundRobin(clock), command: new RoundRobin(clock) };
  }

  submit(request: ScheduledRequest, of: RequestClass): void {
    this.#classes[of].add(request);
    this.#schedule();
  }

  /** A large command was answered. */
  commandEnded(): void {
    this.#commands--;
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled || !this.#hasWork) return;
    this.#isScheduled = true;
    this.#timers.soon(() => this.#run());
  }

  get #hasWork(): boolean {
    const { command, large, small } = this.#classes;
    return small.isReady || large.isReady || (command.isReady && this.#commands < bounds.maxLargeCommands);
  }

  #run(): void {
    this.#isScheduled = false;
    const { command, large, small } = this.#classes;
    const untilMs = this.#clock.nowMs() + bounds.answerSliceMs;
    const hasTime = (): boolean => this.#clock.nowMs() < untilMs && !this.#dispatch.isFull;
    small.run(hasTime);
    // Also after a turn full of small ones, so that they do not keep large ones waiting for ever.
    large.run(hasTime);
    while (command.isReady && this.#commands < bounds.maxLargeCommands) {
      if (command.runOne(hasTime) === 'done') this.#commands++;
    }
    this.#dispatch.flush();
    this.#schedule();
    this.#scheduleRetry();
  }

  /** Looks regularly whether clients have room again. */
  #scheduleRetry(): void {
    const classes = Object.values(this.#classes);
    if (this.#isRetryScheduled || !classes.some(({ isBlocked }) => isBlocked)) return;
    this.#isRetryScheduled = true;
    this.#timers.after(bounds.unsentLookMs, () => {
      this.#isRetryScheduled = false;
      for (const one of classes) one.unblock();
      this.#schedule();
    });
  }

  /** Called regularly: refuses the requests whose deadline has passed. */
  expire(nowMs: number): void {
    const message = 'earlier answers to this client, or large requests of others, took too long';
    for (const one of Object.values(this.#classes)) {
      for (const request of one.takeOverdue(nowMs)) request.refuse(new ProtocolError('DEADLINE_EXCEEDED', message));
      one.forEach((request) => request.stillWaits());
    }
  }

  /** The client is gone, and nobody waits for its answers. */
  clientGone(outbox: Outbox): void {
    for (const one of Object.values(this.#classes)) one.remove(outbox);
  }

  /** This member stops. */
  abandon(): void {
    const error = new ProtocolError('UNAVAILABLE', 'this member is stopping');
    for (const one of Object.values(this.#classes)) {
      for (const request of one.takeOverdue(Number.POSITIVE_INFINITY)) request.refuse(error);
    }
  }
}

/** The requests of each client in order, and the clients in turn. */
class RoundRobin {
  readonly #clock: Clock;
  /** In the order of their turns. */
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

  /** Serves clients until there is no time left, but at least one. */
  run(hasTime: () => boolean): void {
    do this.runOne(hasTime);
    while (this.isReady && hasTime());
  }

  /** Works on the next request of the client whose turn it is. */
  runOne(hasTime: () => boolean): Progress | null {
    for (const [outbox, queue] of this.#ready) {
      const beganMs = this.#clock.nowMs();
      const progress = queue[0]?.run(hasTime) ?? 'done';
      if (progress !== 'blocked') outbox.budget.charge(this.#clock.nowMs() - beganMs);
      // The answer may have been one too many for the client, which is gone now.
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
        const left = queue.filter((request) => request.deadlineMs > nowMs);
        for (const request of queue) if (request.deadlineMs <= nowMs) overdue.push(request);
        if (left.length === 0) queues.delete(outbox);
        else if (left.length < queue.length) queues.set(outbox, left);
      }
    }
    return overdue;
  }
}
