// Decides from a job's record and the time what an instance must do next. It makes no requests.
import { type CronInfo, type Firing, type RunStart, startedUntil } from '@conclave/formats';
import type { Missed, Obstacle } from './missed-firings.ts';
import { findFiring, parseSchedule, type Schedule } from './schedule.ts';
import { handledUntil, offsetToRecord } from './zone-rules.ts';

/** Timers fire late and a read takes time, so a firing that an instance finds within this time is never too late. */
const minGraceMs = 1_000;
/** How long a firing of another schedule is left to the instances that have that schedule. */
const otherScheduleMs = 10_000;
/** How long a missed firing may wait for the next run to record it. */
const maxUnrecordedMs = 15_000;
/** The default number of attempts at one run. */
const maxSeenRuns = 5;

/**
 * One write of the record. Skipping firings and starting a run must not be separate steps: by the time of the second,
 * another firing could be due, and the job would skip forever.
 */
export interface Change {
  readonly type: 'change';
  /** The record without the start of `run`. */
  readonly info: CronInfo;
  readonly missed: Missed | null;
  readonly run: Firing | null;
}

/** A wait means that there is nothing to do before `until`, unless the record changes. */
export type Step = Change | { readonly type: 'wait'; readonly until: Date | null };

interface CatchUp {
  readonly which: 'first' | 'last';
  readonly graceMs: number;
  /** How long the instance has held back on purpose. That does not make a firing late. */
  readonly staggeredMs: number;
}

/**
 * During a deployment, instances can have different schedules, and each runs the firings of its own. An instance
 * stores its schedule when it starts, after it has run a firing, and when the stored one has no instances left.
 */
export class CronPlanner {
  readonly #schedule: Schedule;
  readonly #registeredAt: Date;
  /** False once this instance has stored its schedule. Otherwise two versions would keep overwriting each other. */
  #mayReplace = true;
  /** When this instance saw runs in progress. The history lacks the attempts that were interrupted. */
  #seenRuns: (Obstacle & Pick<RunStart, 'fence'>)[] = [];

  constructor(schedule: Schedule, registeredAt: Date) {
    this.#schedule = schedule;
    this.#registeredAt = registeredAt;
  }

  /** Returns the record of a new job. It starts now, so earlier firings do not count as missed. */
  create(time: Date): CronInfo {
    const idle = { running: null, isPaused: false, pausedAt: null, resumedAt: null, requestedAt: null };
    const next = this.#schedule.next(time);
    return { ...this.#ownSchedule, last: time, utcOffsetMs: null, next, ...idle, troubledAt: null };
  }

  /** Fills in the offset, and the next firing, so that readers such as the dashboard need no cron parser. */
  complete(before: CronInfo, changed: CronInfo): CronInfo {
    const [schedule, until] = [this.#storedSchedule(changed), startedUntil(changed)];
    const isKept = until.getTime() === startedUntil(before).getTime() && changed.timezone === before.timezone;
    const utcOffsetMs = isKept ? before.utcOffsetMs : schedule && offsetToRecord(schedule, before, until);
    const info = { ...changed, utcOffsetMs };
    return { ...info, next: schedule?.next(handledUntil(schedule, info)) ?? null };
  }

  sawRunning({ fence, startedAt }: RunStart, time: Date): void {
    const seen = { cause: 'previous-run', fence, fromMs: startedAt.getTime(), untilMs: time.getTime() } as const;
    this.#seenRuns = [...this.#seenRuns.filter((run) => run.fence !== fence), seen].slice(-maxSeenRuns);
  }

  /** Called when this instance has run a firing. */
  ran(): void {
    this.#mayReplace = true;
  }

  /** If the record has a run, `run` means to take that over once its instance has lost the lock. */
  plan(info: CronInfo, time: Date, catchUp: CatchUp): Step {
    const { isPaused, requestedAt, resumedAt, running } = info;
    if (this.#follows(info)) this.#mayReplace = false;
    const start = (run: Firing): Change => ({ type: 'change', info, missed: null, run });
    if (running !== null) {
      const { firing, isManual } = running;
      const isWanted = !isPaused || isManual || requestedAt !== null;
      return isWanted ? start({ firing, isManual }) : { type: 'wait', until: null };
    }
    if (resumedAt !== null) return this.#planResumption(info, earlier(resumedAt, time));
    const step: Step = isPaused ? { type: 'wait', until: null } : this.#planSchedule(info, time, catchUp);
    // A manual run comes after all that is due, so the history stays in order.
    return step.type === 'wait' && requestedAt !== null ? start({ firing: time, isManual: true }) : step;
  }

  #planResumption(info: CronInfo, resumedAt: Date): Step {
    // A pause by rc.4 has no start. A firing just before a pause had no time to start.
    const fromMs = (info.pausedAt?.getTime() ?? Number.NEGATIVE_INFINITY) - minGraceMs;
    const skip = this.#skipUntil(info, resumedAt, [{ cause: 'paused', fromMs, untilMs: resumedAt.getTime() }]);
    // A schedule that was deployed during the pause must not catch up on it either.
    const last = this.#follows(info) ? skip.info.last : later(info.last, resumedAt);
    return { ...skip, info: { ...info, last, pausedAt: info.isPaused ? info.pausedAt : null, resumedAt: null } };
  }

  #planSchedule(info: CronInfo, time: Date, catchUp: CatchUp): Step {
    const handled = handledUntil(this.#schedule, info);
    // This is the usual case, and each search of a schedule takes about half a millisecond.
    const upcoming = this.#follows(info) ? this.#schedule.next(handled) : null;
    if (upcoming !== null && upcoming > time) return { type: 'wait', until: upcoming };
    const due = this.#findDue(info, handled, time, catchUp);
    if (due !== null)
      return { ...this.#skipUntil(info, new Date(due.getTime() - 1)), run: { firing: due, isManual: false } };
    const ownNext = this.#schedule.next(later(handled, time));
    const skip = this.#skipUntil(info, time);
    if (this.#follows(info)) {
      // A turn that only records a missed firing can outlast the next one, which then needs such a turn too.
      const isSoon = ({ firstFiring }: Missed): boolean =>
        ownNext !== null && ownNext.getTime() - firstFiring.getTime() <= maxUnrecordedMs;
      const mayWait = skip.missed === null || (isSoon(skip.missed) && info.requestedAt === null);
      return mayWait ? { type: 'wait', until: ownNext } : skip;
    }
    const other = this.#storedSchedule(info);
    const otherNext = other?.next(handledUntil(other, info)) ?? null;
    const abandonedAt = otherNext === null ? time : new Date(otherNext.getTime() + otherScheduleMs);
    if (!this.#mayReplace && abandonedAt > time)
      return { type: 'wait', until: earlier(ownNext ?? abandonedAt, abandonedAt) };
    this.#mayReplace = true;
    // A changed schedule starts now. Its earlier times were never scheduled, so they were not missed.
    return { ...skip, info: { ...info, ...this.#ownSchedule, last: later(info.last, time) } };
  }

  #findDue(info: CronInfo, handled: Date, time: Date, { graceMs, staggeredMs, which }: CatchUp): Date | null {
    const after = new Date(Math.max(handled.getTime(), time.getTime() - staggeredMs - Math.max(minGraceMs, graceMs)));
    if (this.#follows(info)) return findFiring([this.#schedule], which, after, time);
    // From before this instance started, only the firings that both schedules name can have been missed.
    const stored = this.#storedSchedule(info);
    const missed = stored && findFiring([this.#schedule, stored], which, after, earlier(this.#registeredAt, time));
    const own = findFiring([this.#schedule], which, later(after, this.#registeredAt), time);
    return which === 'first' ? (missed ?? own) : (own ?? missed);
  }

  /** Skips the firings of the stored schedule that have not run by `until`, if there are any. */
  #skipUntil(info: CronInfo, until: Date, pauses: readonly Obstacle[] = []): Change {
    const schedule = this.#storedSchedule(info);
    const firstFiring = schedule?.next(handledUntil(schedule, info)) ?? null;
    if (schedule === null || firstFiring === null || firstFiring > until)
      return { type: 'change', info, missed: null, run: null };
    const firing = schedule.latest(until) ?? firstFiring;
    // The stored schedule was still in force until this instance came, and so are the firings that both name.
    const fromMs = Math.max(firstFiring.getTime(), this.#registeredAt.getTime() - otherScheduleMs);
    const isReplaced = findFiring([schedule, this.#schedule], 'last', new Date(fromMs - 1), firing) === null;
    const replaced = isReplaced ? [{ cause: 'new-schedule', fromMs, untilMs: firing.getTime() } as const] : [];
    const missed = { schedule, firstFiring, firing, obstacles: [...pauses, ...replaced, ...this.#seenRuns] };
    return { type: 'change', info: { ...info, last: firing }, missed, run: null };
  }

  get #ownSchedule(): Pick<CronInfo, 'schedule' | 'timezone'> {
    return { schedule: this.#schedule.expression, timezone: this.#schedule.timezone };
  }

  #follows({ schedule, timezone }: CronInfo): boolean {
    return schedule === this.#schedule.expression && timezone === this.#schedule.timezone;
  }

  /** Returns `null` if this instance cannot parse it, for example because it does not know the time zone. */
  #storedSchedule(info: CronInfo): Schedule | null {
    if (this.#follows(info)) return this.#schedule;
    try {
      return parseSchedule(info.schedule, info.timezone);
    } catch {
      return null;
    }
  }
}

function earlier(a: Date, b: Date): Date {
  return a < b ? a : b;
}

function later(a: Date, b: Date): Date {
  return a > b ? a : b;
}
