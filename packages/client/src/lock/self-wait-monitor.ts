import type { LockClaim } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import type { Cancel, Clock, Environment } from '../environment.ts';
import type { Hold, LockCall } from '../session/hold.ts';
import { toLatin1, toText } from '../text.ts';

/**
 * Warns when a call keeps waiting for a lock that the same client holds. That is either a self-deadlock or two tasks
 * taking turns. The client cannot tell which, so the call stays queued (docs/decisions/self-deadlock.md).
 */
export class SelfWaitMonitor {
  /** Number of `cron` and `runAsLeader` loops, by their lock's kind and name. Duplicates have their own warning. */
  readonly loops: Map<string, number> = new Map();
  readonly #environment: Environment;
  readonly #listHolds: () => readonly Hold[];
  readonly #waiting = new Set<LockCall>();
  readonly #warnedSites = new Set<string>();
  #cancelTimer: Cancel | null = null;

  constructor(environment: Environment, listHolds: () => readonly Hold[]) {
    this.#environment = environment;
    this.#listHolds = listHolds;
  }

  /** Must run synchronously within the application's call. Returns `null` if the call is not monitored. */
  begin(claims: readonly LockClaim[], wait: boolean): LockCall | null {
    const { clock, warn } = this.#environment;
    if (warn === undefined || claims[0]?.mode === 'permits') return null;
    const sinceMs = clock.nowMs();
    const call = { claims, site: mayCaptureStack(clock, sinceMs) ? new Error('lock call') : null, sinceMs };
    if (!wait) return call;
    this.#waiting.add(call);
    if (this.#cancelTimer === null) this.#schedule();
    return call;
  }

  /** `hold` is `null` if the call acquired nothing. */
  end(call: LockCall, hold: Hold | null): void {
    call.sinceMs = this.#environment.clock.nowMs();
    if (hold !== null) hold.call = call;
    this.#waiting.delete(call);
    if (this.#waiting.size > 0) return;
    this.#cancelTimer?.();
    this.#cancelTimer = null;
  }

  #schedule(): void {
    this.#cancelTimer = this.#environment.timers.after(bounds.selfWaitWarningMs / 2, () => {
      this.#schedule();
      this.#check();
    });
  }

  #check(): void {
    const cutoffMs = this.#environment.clock.nowMs() - bounds.selfWaitWarningMs;
    const holders = new Map<string, LockCall>();
    for (const { call } of this.#listHolds()) {
      if (call !== null && call.sinceMs <= cutoffMs) for (const claim of call.claims) holders.set(lockId(claim), call);
    }
    for (const { claims, sinceMs } of this.#waiting) {
      // The set is in order of arrival.
      if (holders.size === 0 || sinceMs > cutoffMs) return;
      for (const claim of claims) {
        const holder = holders.get(lockId(claim));
        holders.delete(lockId(claim));
        if (holder !== undefined) this.#warn(claim, holder);
      }
    }
  }

  #warn({ name }: LockClaim, holder: LockCall): void {
    const lock = `${name.kind} ${toText(name.name)}`;
    if ((this.loops.get(lock) ?? 0) > 1) return;
    const frames = holder.site === null ? ['    at an unrecorded location'] : applicationFrames(holder.site);
    const [site = ''] = frames;
    if (this.#warnedSites.has(site) || this.#warnedSites.size >= bounds.maxSelfWaitWarnings) return;
    this.#warnedSites.add(site);
    const advice =
      name.kind === 'lock' ? 'release first, or pass the same owner option to both lock() calls' : 'resign first';
    this.#environment.warn?.(
      `${lock}: a call is waiting for it, but this client already holds it. ` +
        `If the holder awaits that call, both hang: ${advice}. ` +
        `It was acquired\n${frames.join('\n')}`,
    );
  }
}

/** Keyed by clock, so that all clients of a process share one budget. */
const stackBudgets = new WeakMap<Clock, { left: number; readonly untilMs: number }>();

function mayCaptureStack(clock: Clock, nowMs: number): boolean {
  let budget = stackBudgets.get(clock);
  if (budget === undefined || nowMs >= budget.untilMs) {
    budget = { left: bounds.maxLockStacksPerSecond, untilMs: nowMs + 1_000 };
    stackBudgets.set(clock, budget);
  }
  return budget.left-- > 0;
}

function lockId({ name }: LockClaim): string {
  return `${name.kind} ${toLatin1(name.name)}`;
}

const publicMethod = /\b_?(?:Client|Election)Handle\./;

/** Returns the stack from the caller of the SDK on, or the whole stack if a minifier has renamed the SDK's classes. */
function applicationFrames({ stack = '' }: Error): string[] {
  const frames = stack.split('\n').slice(1);
  const entry = frames.findIndex((frame, i) => publicMethod.test(frame) && !publicMethod.test(frames[i + 1] ?? ''));
  return frames.slice(entry + 1);
}
