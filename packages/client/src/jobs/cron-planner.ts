// Decides from a job's record and the time what an instance must do next. It makes no requests.
import type { SkippedFirings } from './cron-history.ts';
import { type CronInfo, type Firing, startedUntil } from './cron-state.ts';
import { findFiring, parseSchedule, type Schedule } from './schedule.ts';

/** Timers fire late and instances stagger their attempts, so a run that starts within this time is never too late. */
const minGraceMs = 1_000;
/** How long a firing of another schedule is left to the instances that have that schedule. */
const otherScheduleMs = 10_000;

export interface Skip extends Pick<SkippedFirings, 'firstFiring' | 'firing' | 'cause'> {
  readonly type: 'skip';
}

export type Step =
  /** Nothing to do before `until`, unless the record changes. */
  | { readonly type: 'wait'; readonly until: Date | null }
  | ({ readonly type: 'run' } & Firing)
  | Skip
  | { readonly type: 'update'; readonly info: CronInfo };

interface CatchUp {
  readonly which: 'first' | 'last';
  readonly graceMs: number;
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

  constructor(schedule: Schedule, registeredAt: Date) {
    this.#schedule = schedule;
    this.#registeredAt = registeredAt;
  }

  /** Returns the record of a new job. It starts now, so earlier firings do not count as missed. */
  create(time: Date): CronInfo {
    const idle = { next: null, running: null, isPaused: false, resumedAt: null, requestedAt: null, troubledAt: null };
    return this.withNext({ ...this.#ownSchedule, last: time, ...idle });
  }

  /** Fills in the next firing, so that readers such as the dashboard need no cron parser. */
  withNext(info: CronInfo): CronInfo {
    return { ...info, next: this.#storedSchedule(info)?.next(startedUntil(info)) ?? null };
  }

  /** Called when this instance has run a firing. */
  ran(): void {
    this.#mayReplace = true;
  }

  /** If the record has a run, `run` means to take that over once its instance has lost the lock. */
  plan(info: CronInfo, time: Date, catchUp: CatchUp): Step {
    const { isPaused, requestedAt, resumedAt, running } = info;
    if (this.#follows(info)) this.#mayReplace = false;
    if (running !== null) {
      const { firing, isManual } = running;
      const isWanted = !isPaused || isManual || requestedAt !== null;
      return isWanted ? { type: 'run', firing, isManual } : { type: 'wait', until: null };
    }
    if (resumedAt !== null) return this.#planResumption(info, earlier(resumedAt, time));
    const step: Step = isPaused ? { type: 'wait', until: null } : this.#planSchedule(info, time, catchUp);
    // A manual run comes after all that is due, so the history stays in order.
    return step.type === 'wait' && requestedAt !== null ? { type: 'run', firing: time, isManual: true } : step;
  }

  #planResumption(info: CronInfo, resumedAt: Date): Step {
    const missed = this.#findMissed(info, resumedAt);
    if (missed !== null) return { ...missed, cause: 'paused' };
    // A schedule that was deployed during the pause must not catch up on it either.
    const last = this.#follows(info) ? info.last : later(info.last, resumedAt);
    return { type: 'update', info: { ...info, last, resumedAt: null } };
  }

  #planSchedule(info: CronInfo, time: Date, catchUp: CatchUp): Step {
    // This is the usual case, and each search of a schedule takes about half a millisecond.
    const upcoming = this.#follows(info) ? this.#schedule.next(info.last) : null;
    if (upcoming !== null && upcoming > time) return { type: 'wait', until: upcoming };
    const due = this.#findDue(info, time, catchUp);
    if (due !== null)
      return this.#findMissed(info, new Date(due.getTime() - 1)) ?? { type: 'run', firing: due, isManual: false };
    const last = later(info.last, time);
    const ownNext = this.#schedule.next(last);
    if (this.#follows(info)) return this.#findMissed(info, time) ?? { type: 'wait', until: ownNext };
    const otherNext = this.#storedSchedule(info)?.next(info.last) ?? null;
    const abandonedAt = otherNext === null ? time : new Date(otherNext.getTime() + otherScheduleMs);
    if (!this.#mayReplace && abandonedAt > time)
      return { type: 'wait', until: earlier(ownNext ?? abandonedAt, abandonedAt) };
    this.#mayReplace = true;
    // A changed schedule starts now. Its earlier times were never scheduled, so they were not missed.
    return this.#findMissed(info, time) ?? { type: 'update', info: { ...info, ...this.#ownSchedule, last } };
  }

  #findDue(info: CronInfo, time: Date, { graceMs, which }: CatchUp): Date | null {
    const after = new Date(Math.max(info.last.getTime(), time.getTime() - Math.max(minGraceMs, graceMs)));
    if (this.#follows(info)) return findFiring([this.#schedule], which, after, time);
    // From before this instance started, only the firings that both schedules name can have been missed.
    const stored = this.#storedSchedule(info);
    const missed = stored && findFiring([this.#schedule, stored], which, after, earlier(this.#registeredAt, time));
    const own = findFiring([this.#schedule], which, later(after, this.#registeredAt), time);
    return which === 'first' ? (missed ?? own) : (own ?? missed);
  }

  /** Returns the firings of the stored schedule that have not run by `until`, or `null` if there are none. */
  #findMissed(info: CronInfo, until: Date): Skip | null {
    const stored = this.#storedSchedule(info);
    const firstFiring = stored?.next(info.last) ?? null;
    if (firstFiring === null || firstFiring > until) return null;
    const firing = stored?.latest(until) ?? firstFiring;
    const isOwn = this.#schedule.latest(firing)?.getTime() === firing.getTime();
    const wasAbandoned = firstFiring.getTime() + otherScheduleMs < this.#registeredAt.getTime();
    return { type: 'skip', firstFiring, firing, cause: isOwn || wasAbandoned ? 'no-instance' : 'new-schedule' };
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
