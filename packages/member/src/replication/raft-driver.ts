import type { Index, Input, Millis, Output, Proposal, RaftNode } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';

/** The steps of one turn, in the order in which the driver calls them. */
export interface TurnHandler {
  beginTurn(): void;
  takeProposals(max: number): readonly Proposal[];
  handleOutput(output: Output): void;
  endTurn(): void;
}

/** The part of the driver that accepts inputs. */
export type RaftInbox = Pick<RaftDriver, 'push'>;

/** A timer that fires later than this indicates that the process was paused. */
const lateTickMs = 20;
/** Node.js rounds down both the start and the delay of a timer. One that fires early wakes an idle member twice. */
const timerRoundingMs = 2;

/**
 * The loop that steps the Raft node.
 *
 * Inputs queue up while the event loop reads sockets. One *turn* then steps them all, adds the waiting proposals and
 * takes a single output. Batches therefore grow with the load.
 *
 * The first input from a peer or the disk is stepped at once (`hurry`), because a quiet member has nothing else to
 * wait for.
 */
export class RaftDriver {
  readonly #context: MemberContext;
  readonly #node: RaftNode;
  readonly #handler: TurnHandler;
  #inputs: Input[] = [];
  #needsTurn = false;
  #isScheduled = false;
  /** False from the start of a turn until a scheduled one has ended. */
  #mayHurry = true;
  #isStopped = false;
  #timer: Cancel | null = null;
  #timerAtMs: Millis = Number.POSITIVE_INFINITY;
  #unreportedApplied: Index | null = null;

  constructor(context: MemberContext, node: RaftNode, handler: TurnHandler) {
    this.#context = context;
    this.#node = node;
    this.#handler = handler;
  }

  push(input: Input): void {
    if (this.#isStopped) return;
    this.#inputs.push(input);
    this.wake();
  }

  /** Schedules a turn. */
  wake(): void {
    this.#needsTurn = true;
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    this.#context.timers.soon(() => {
      this.#isScheduled = false;
      this.#turn();
      this.#mayHurry = true;
    });
  }

  /** Runs the scheduled turn now, at most once in each turn of the event loop. Call it last in an I/O callback. */
  hurry(): void {
    try {
      if (this.#mayHurry) this.#turn();
    } catch (error) {
      this.#context.events.failed(error);
    }
  }

  /** Reports the applied index with the next turn. It is not urgent enough to schedule one. */
  appliedUpTo(index: Index): void {
    this.#unreportedApplied = index;
  }

  stop(): void {
    this.#isStopped = true;
    this.#inputs = [];
    this.#timer?.();
  }

  #turn(): void {
    if (!this.#needsTurn || this.#isStopped) return;
    this.#needsTurn = false;
    this.#mayHurry = false;
    this.#handler.beginTurn();
    this.#step();
    this.#handler.handleOutput(this.#node.takeOutput());
    this.#handler.endTurn();
    this.#armTimer(this.#node.nextDeadline());
  }

  #step(): void {
    const nowMs = this.#context.clock.nowMs();
    if (this.#unreportedApplied !== null) this.#node.step({ type: 'applied', index: this.#unreportedApplied }, nowMs);
    this.#unreportedApplied = null;
    const inputs = this.#inputs;
    this.#inputs =
      inputs.length > this.#context.tuning.maxInputsPerTurn ? inputs.splice(this.#context.tuning.maxInputsPerTurn) : [];
    for (const input of inputs) this.#node.step(input, nowMs);
    const proposals = this.#handler.takeProposals(this.#context.tuning.maxProposalsPerTurn);
    if (proposals.length > 0) this.#node.step({ type: 'propose', proposals }, nowMs);
    if (this.#inputs.length > 0) this.wake();
  }

  #armTimer(deadlineMs: Millis): void {
    // Every append postpones the deadline. Letting the timer fire early is cheaper than resetting it each time.
    if (this.#timer !== null && this.#timerAtMs <= deadlineMs) return;
    this.#timer?.();
    this.#timer = null;
    this.#timerAtMs = deadlineMs;
    if (deadlineMs === Number.POSITIVE_INFINITY) return;
    const { clock, timers } = this.#context;
    const leftMs = deadlineMs - clock.nowMs();
    this.#timer = timers.after(leftMs > 0 ? leftMs + timerRoundingMs : 0, () => {
      this.#timer = null;
      const dueMs = this.#node.nextDeadline();
      if (dueMs > clock.nowMs()) return this.#armTimer(dueMs);
      // After a pause, the event loop runs timers before it reads sockets. Defer the tick, or a follower would campaign
      // while the leader's heartbeats sit unread in its buffers.
      if (clock.nowMs() - deadlineMs > lateTickMs) timers.soon(() => this.push({ type: 'tick' }));
      else this.push({ type: 'tick' });
    });
  }
}
