import { assertInvariant } from '../../violation.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

interface Run {
  readonly firing: string;
  readonly isManual?: boolean;
  /** Set for skipped firings. */
  readonly firstFiring?: string;
}

interface CronRecord {
  /** The simulated jobs fire every second, or at a step of seconds. */
  readonly schedule: string;
  readonly last: string;
  readonly running: Run | null;
  readonly isPaused: boolean;
  readonly resumedAt: string | null;
  readonly requestedAt: string | null;
}

/**
 * Each firing of a scheduled job gets exactly one record, and each request for a manual run starts one. Runs never
 * overlap, and no firing from before the end of a pause starts.
 */
export class Firings implements MemberObserver {
  readonly name = 'no firing is lost or repeated';
  readonly counts = { manualRuns: 0, resumes: 0 };
  readonly #records = new Map<string, CronRecord>();
  /** The time at which each job was last resumed. */
  readonly #resumedMs = new Map<string, number>();

  onApply({ changes }: AppliedCommand): void {
    const added = changes.flatMap(({ key, value }) =>
      key.startsWith('jobs/runs/') && value !== null ? [JSON.parse(value) as Run] : [],
    );
    for (const { key, value } of changes) {
      if (value === null || !key.startsWith('jobs/cron/')) continue;
      const [before, after] = [this.#records.get(key), JSON.parse(value) as CronRecord];
      this.#records.set(key, after);
      if (before === undefined) continue;
      const problem = findProgressProblem(before, after, added) ?? this.#findStartProblem(key, before, after);
      assertInvariant(problem === null, this.name, () => `${key} ${problem}: ${JSON.stringify({ before, after })}`);
    }
  }

  #findStartProblem(key: string, before: CronRecord, after: CronRecord): string | null {
    if (before.isPaused && after.resumedAt !== null && !after.isPaused) {
      this.#resumedMs.set(key, Date.parse(after.resumedAt));
      this.counts.resumes++;
    }
    const started = before.running === null ? after.running : null;
    const hasTakenRequest = before.requestedAt !== null && after.requestedAt === null;
    if (hasTakenRequest !== (started?.isManual === true)) return 'has lost or invented a manual run';
    if (hasTakenRequest) this.counts.manualRuns++;
    if (started === null || started.isManual) return null;
    const wasPaused = before.isPaused || Date.parse(started.firing) <= (this.#resumedMs.get(key) ?? 0);
    return wasPaused ? 'has started a firing of its pause' : null;
  }
}

function findProgressProblem(before: CronRecord, after: CronRecord, added: readonly Run[]): string | null {
  if (before.running !== null && after.running !== null && before.running.firing !== after.running.firing)
    return 'has started a run during another';
  const intervalMs = 1_000 * Number(/^\*\/(\d+)/.exec(before.schedule)?.[1] ?? 1);
  let { last } = before;
  for (const run of added.filter(({ isManual }) => !isManual)) {
    const nextMs = (Math.floor(Date.parse(last) / intervalMs) + 1) * intervalMs;
    if (Date.parse(run.firstFiring ?? run.firing) !== nextMs) return `has recorded ${JSON.stringify(run)} out of turn`;
    last = run.firing;
  }
  return last === after.last ? null : 'has moved on without a record';
}
