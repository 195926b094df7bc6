import { ConclaveError } from '../call/error.ts';
import type { Client } from '../client.ts';
import type { TxnStep } from '../keys/txn.ts';
import {
  type CronRun,
  type FinishedRun,
  listCronRuns,
  planTrim,
  runStep,
  type SkippedFirings,
} from './cron-history.ts';
import type { CronPlanner, Skip } from './cron-planner.ts';
import {
  type CronInfo,
  type Firing,
  findHeldUp,
  readCron,
  type StoredCron,
  serializeCron,
  startedUntil,
} from './cron-state.ts';
import type { JobOutcome } from './records.ts';
import { recordTimeoutMs, type Turn } from './turn.ts';

/**
 * Writes the record and the history of a scheduled job during one turn. Operators change the record without the lock,
 * so a method that takes `stored` writes nothing and returns `null` if that is out of date.
 */
export class CronRecorder {
  readonly #client: Client;
  readonly #turn: Turn;
  readonly #planner: CronPlanner;

  constructor(client: Client, turn: Turn, planner: CronPlanner) {
    this.#client = client;
    this.#turn = turn;
    this.#planner = planner;
  }

  async update(stored: StoredCron, changed: CronInfo, more: readonly TxnStep[] = []): Promise<StoredCron | null> {
    const { key } = stored;
    const info = this.#planner.withNext(changed);
    const modRevision = await this.#turn.write([...more, { put: key, value: serializeCron(info) }], stored);
    return modRevision === null ? null : { key, modRevision, info };
  }

  /** Marks the firings as handled. The planner does not read the history, so it cannot blame the previous run. */
  async skip(stored: StoredCron, { cause, firing, firstFiring }: Skip): Promise<SkippedFirings | null> {
    const [previous] = await listCronRuns(this.#client, this.#turn.job.name, { limit: 1 });
    const wasRunning = previous && previous.state !== 'skipped' && previous.endedAt >= firstFiring;
    const start = this.#turn.describeStart(1);
    const skipped: SkippedFirings = {
      state: 'skipped',
      ...start,
      endedAt: start.startedAt,
      firstFiring,
      firing,
      cause: cause === 'no-instance' && wasRunning ? 'previous-run' : cause,
    };
    return (await this.#addToHistory(stored, { ...stored.info, last: firing }, skipped)) ? skipped : null;
  }

  /** Ends the current run, however long that takes. Returns it as it appears in the history. */
  async finish(ended: JobOutcome & Firing): Promise<FinishedRun> {
    let run: FinishedRun = { ...ended, heldUp: null };
    await this.#turn.keepRecording(async () => {
      for (;;) {
        const stored = await readCron(this.#client, this.#turn.job.name, { timeoutMs: recordTimeoutMs });
        // An earlier try has recorded the run, or an operator has deleted the job.
        if (stored?.info.running?.fence !== run.fence) return;
        const { info } = stored;
        run = { ...ended, heldUp: findHeldUp(info, ended.endedAt.getTime()) };
        const troubledAt = run.state === 'failed' || run.heldUp !== null ? run.endedAt : info.troubledAt;
        const changed = { ...info, last: startedUntil(info), running: null, troubledAt };
        if (await this.#addToHistory(stored, changed, run)) return;
      }
    });
    return run;
  }

  async trimHistory(keep: number): Promise<void> {
    const steps = await planTrim(this.#client, this.#turn.job.name, keep);
    if (steps.length > 0) await this.#turn.write(steps);
  }

  /** If the cluster refuses the history's key, this still changes the record, so that the job goes on. */
  async #addToHistory(stored: StoredCron, changed: CronInfo, run: CronRun): Promise<boolean> {
    try {
      return (await this.update(stored, changed, [runStep(this.#turn.job.name, run)])) !== null;
    } catch (error) {
      if (!ConclaveError.is(error) || !['LIMIT_EXCEEDED', 'PERMISSION_DENIED'].includes(error.code)) throw error;
      const updated = await this.update(stored, changed);
      this.#turn.reportRefusal(`the run of ${run.firing.toISOString()} is missing from the history`, error);
      return updated !== null;
    }
  }
}
