import type { Flow } from '@conclave/protocol';
import { type Admission, createAdmission } from '../src/admission/admission.ts';
import { admissionLimits, memoryBudgets } from '../src/admission/limits.ts';
import type { MemberContext } from '../src/component.ts';
import type { Clock, Timers } from '../src/environment.ts';
import { stubContext } from './stubs.ts';

interface Timer {
  readonly atMs: number;
  readonly run: () => void;
}

/** An event loop in virtual time that a test turns by hand. Work takes time only if it calls `work`. */
export class ManualEventLoop {
  nowMs = 0;
  readonly clock: Clock = { nowMs: () => this.nowMs, wallMs: () => 0 };
  readonly timers: Timers = {
    soon: (run) => this.#soon.push(run),
    after: (delayMs, run) => {
      const timer = { atMs: this.nowMs + delayMs, run };
      this.#timers.add(timer);
      return () => this.#timers.delete(timer);
    },
  };
  readonly #soon: (() => void)[] = [];
  readonly #timers = new Set<Timer>();

  work(ms: number): void {
    this.nowMs += ms;
  }

  /** Runs one turn, without timers. */
  turn(): void {
    for (const run of this.#soon.splice(0)) run();
  }

  /** Runs turns until no work is scheduled. */
  settle(): void {
    while (this.#soon.length > 0) this.turn();
  }

  /** Runs turns and timers for `ms`. */
  advance(ms: number): void {
    const untilMs = this.nowMs + ms;
    while (this.nowMs <= untilMs) {
      const [next] = [...this.#timers].toSorted((a, b) => a.atMs - b.atMs);
      const isBusy = this.#soon.length > 0;
      if (next !== undefined && next.atMs <= (isBusy ? this.nowMs : untilMs)) {
        this.nowMs = Math.max(this.nowMs, next.atMs);
        this.#timers.delete(next);
        next.run();
      } else if (isBusy) this.turn();
      else break;
    }
    this.nowMs = Math.max(this.nowMs, untilMs);
  }
}

/** The admission control of one member, with the default memory budget. */
export class AdmissionWorld extends ManualEventLoop {
  readonly context: MemberContext = stubContext({ clock: this.clock, timers: this.timers });
  readonly admission: Admission = createAdmission(this.context, memoryBudgets.default);
  #connections = 0;

  /** Returns a new connection of `client`. */
  flow(client = 'a'): Flow {
    return { client, connection: ++this.#connections };
  }

  /** Uses up the time that this turn has for clients. */
  fillTurn(): void {
    const step = (): false => {
      this.work(admissionLimits.turnMs);
      return false;
    };
    this.admission.scheduler.background(step).run(0);
  }
}
