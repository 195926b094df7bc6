/** Background work that the member retries by itself, and that has no alarm of its own. */
type RetriedTask =
  | 'advancing releases'
  | 'changing the membership'
  | 'loading the keys of a JWT issuer'
  | 'measuring free space'
  | 'scrubbing'
  | 'sending a snapshot'
  | 'writing roster.json';

/** A task needs an operator once it has kept failing for this long. */
const patienceMs = 300_000;
/** A task has recovered if it has not failed for this long. The longest pause between retries is a minute. */
const recoveryMs = 180_000;

/** Tells failures that persist from those that pass, for the alarm `taskFailing`. */
export class FailingTasks {
  readonly #failures = new Map<RetriedTask, { firstMs: number; lastMs: number; reason: string }>();

  record(task: RetriedTask, reason: string, nowMs: number): void {
    const known = this.#failures.get(task);
    const firstMs = known !== undefined && nowMs - known.lastMs < recoveryMs ? known.firstMs : nowMs;
    this.#failures.set(task, { firstMs, lastMs: nowMs, reason });
  }

  /** Returns the detail of the alarm, or `null`. */
  describe(nowMs: number): string | null {
    const lasting = [...this.#failures].filter(
      ([, { firstMs, lastMs }]) => lastMs - firstMs >= patienceMs && nowMs - lastMs < recoveryMs,
    );
    return lasting.map(([task, { reason }]) => `${task}: ${reason}`).join('; ') || null;
  }
}
