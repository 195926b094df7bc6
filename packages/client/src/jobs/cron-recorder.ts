import {
  type CronInfo,
  type CronRun,
  endRun,
  type FinishedRun,
  type Firing,
  type JobOutcome,
  type SkippedFirings,
  serializeCron,
} from '@conclave/formats';
import type { Client } from '../client.ts';
import { describeInterruptions, isHistoryRefusal, listCronRuns, planTrim, runStep } from './cron-history.ts';
import type { CronPlanner } from './cron-planner.ts';
import { readCron, type StoredCron } from './cron-state.ts';
import { type Missed, type Obstacle, splitByCause } from './missed-firings.ts';
import { retryMs, type Turn } from './turn.ts';

/** Writes the record and the history of a scheduled job during one turn. */
export class CronRecorder {
  readonly #client: Client;
  readonly #turn: Turn;
  readonly #planner: CronPlanner;

  constructor(client: Client, turn: Turn, planner: CronPlanner) {
    this.#client = client;
    this.#turn = turn;
    this.#planner = planner;
  }

  /**
   * Changes the record and adds `runs` to the history. If the cluster refuses the history's keys, this still changes
   * the record, so that the job goes on. Returns `null` if `stored` is out of date.
   */
  async update(stored: StoredCron, changed: CronInfo, runs: readonly CronRun[] = []): Promise<StoredCron | null> {
    const { key } = stored;
    const info = this.#planner.complete(stored.info, changed);
    const history = runs.map((run) => runStep(this.#turn.job.name, run));
    try {
      const modRevision = await this.#turn.write([...history, { put: key, value: serializeCron(info) }], stored);
      return modRevision === null ? null : { key, modRevision, info };
    } catch (error) {
      const run = runs.at(-1);
      if (run === undefined || !isHistoryRefusal(error)) throw error;
      const updated = await this.update(stored, changed);
      this.#turn.reportRefusal(`the run of ${run.firing.toISOString()} is missing from the history`, error);
      return updated;
    }
  }

  /** Returns the history's items for the firings. The planner makes no requests, so this adds the previous run. */
  async describeMissed(missed: Missed): Promise<SkippedFirings[]> {
    const previous = await this.#readLatest();
    const obstacles = [...missed.obstacles, ...(previous === null ? [] : toObstacles(previous, this.#turn.ttlMs))];
    const start = this.#turn.describeStart(1);
    const skipped = { state: 'skipped', ...start, endedAt: start.startedAt } as const;
    return splitByCause({ ...missed, obstacles }).map((part) => ({ ...skipped, ...part }));
  }

  /** Ends the current run, however long that takes. Returns it as it appears in the history. */
  async finish(ended: JobOutcome & Firing): Promise<FinishedRun> {
    return this.#turn.keepRecording(async () => {
      for (;;) {
        const stored = await readCron(this.#client, this.#turn.job.name, {});
        if (stored?.info.running?.fence !== ended.fence) {
          // An earlier try has recorded the run, or an operator has stopped it or deleted the job.
          const run = await this.#readLatest();
          return run?.fence === ended.fence && run.state !== 'skipped' ? run : { ...ended, heldUp: null };
        }
        const { finished, info } = endRun(stored.info, ended);
        if ((await this.update(stored, info, [finished])) !== null) return finished;
      }
    });
  }

  async trimHistory(keep: number): Promise<void> {
    const steps = await planTrim(this.#client, this.#turn.job.name, keep);
    if (steps.length > 0) await this.#turn.write(steps);
  }

  async #readLatest(): Promise<CronRun | null> {
    try {
      return (await listCronRuns(this.#client, this.#turn.job.name, { limit: 1 }))[0] ?? null;
    } catch (error) {
      if (isHistoryRefusal(error)) return null;
      throw error;
    }
  }
}

/** The end of an interrupted run is only the time at which somebody gave up on it. */
function toObstacles(run: CronRun, ttlMs: number): Obstacle[] {
  if (run.state === 'skipped') return [];
  if (run.state === 'failed' && run.error.startsWith(describeInterruptions(run.attempt))) return [];
  // A stopped run keeps the lock for one TTL, and the instances try for it only after each pause.
  const stoppingMs = run.state === 'failed' && run.stoppedBy !== undefined ? ttlMs + 2 * retryMs : 0;
  return [{ cause: 'previous-run', fromMs: run.startedAt.getTime(), untilMs: run.endedAt.getTime() + stoppingMs }];
}
