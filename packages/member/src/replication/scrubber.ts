import type { StorageError } from '@conclave/storage';
import { asError, type MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import { QuarantineError } from '../errors.ts';
import type { Membership } from '../peers/membership.ts';
import { bounds } from '../settings.ts';
import type { MemberReports } from './member-reports.ts';

/** The first scrub starts in one of this many parts of the interval, so that members do not scrub at the same time. */
const staggerSlots = 8;
/** A scrub that has failed is repeated after this long. */
const rereadMs = 60_000;
/** A bad sector, and the failed checksums of ext4 and XFS: EBADMSG and EUCLEAN, for which Node.js has only numbers. */
const diskErrorCodes = new Set<unknown>(['EIO', 'Unknown system error -74', 'Unknown system error -117']);

/**
 * Reads the member's files slowly in the background, to find damage while the other voters can make up for it.
 * Otherwise it would show only at the next restart, perhaps on several members at once.
 */
export class Scrubber {
  /** Unix time at which the last scrub finished without a finding. Starting the member counts as one. */
  cleanAtMs: number;
  /** Damage despite which this member keeps running, or `null`. */
  damage: string | null = null;
  /** Why the last two scrubs could not finish, or `null`. */
  failure: string | null = null;
  readonly #context: MemberContext;
  readonly #membership: Pick<Membership, 'voters'>;
  readonly #reports: MemberReports;
  #timer: Cancel | null = null;
  #isStopped = false;
  #isScrubbing = false;
  #hasFailed = false;
  #hasFailedToRead = false;
  /** Another reader has failed since the last scrub began to read. */
  #isRequested = false;
  /** The last damage that another reader has found. Finding it twice confirms it. */
  #reported: { readonly found: string; readonly isConfirmed: boolean } | null = null;

  constructor(context: MemberContext, membership: Pick<Membership, 'voters'>, reports: MemberReports) {
    this.#context = context;
    this.#membership = membership;
    this.#reports = reports;
    this.cleanAtMs = context.clock.wallMs();
  }

  start(): void {
    const { settings, tuning } = this.#context;
    this.#schedule((tuning.scrubIntervalMs * (1 + (settings.id % staggerSlots))) / staggerSlots);
  }

  /** Abandons the scrub in progress. It holds no open file while it waits. */
  stop(): void {
    this.#isStopped = true;
    this.#timer?.();
  }

  /** Scrubs at once because another reader of the files has failed. Damage raises the alarm in the meantime. */
  investigate(error: unknown): void {
    const { code, found } = asError(error) as StorageError;
    if (code !== 'corrupt' && code !== 'unusable') return;
    if (code === 'corrupt') {
      this.damage = found;
      this.#reported = { found, isConfirmed: found === this.#reported?.found };
    }
    this.#isRequested = true;
    if (this.#isScrubbing || this.#hasFailed) return;
    this.#timer?.();
    this.#schedule(0);
  }

  #schedule(delayMs: number): void {
    this.#after(delayMs, () => {
      this.#isScrubbing = true;
      void this.#scrub().then(() => this.#scheduleNext());
    });
  }

  #scheduleNext(): void {
    this.#isScrubbing = false;
    if (this.#hasFailed) return this.#schedule(rereadMs);
    this.failure = null;
    this.#schedule(this.#isRequested ? 0 : this.#context.tuning.scrubIntervalMs);
  }

  async #findDamage(): Promise<string | null> {
    this.#isRequested = false;
    // A scrub checks files, so it would miss a wrong record in a valid one.
    if (this.#reported?.isConfirmed === true) return this.#reported.found;
    return this.#context.store.scrub(async (bytes) => this.#pace(bytes));
  }

  async #scrub(): Promise<void> {
    const { clock, events, host, log } = this.#context;
    const isRetry = this.#hasFailed;
    let mayStop = this.#hasFailedToRead;
    this.#hasFailed = false;
    this.#hasFailedToRead = false;
    try {
      await this.#pace(0);
      const finding = await this.#findDamage();
      // The other reader may have failed on a file that this scrub had already passed.
      if (finding === null && this.#isRequested) return;
      if (finding !== null && this.#isDispensable) return events.failed(new QuarantineError('corrupt', finding));
      // A member that has lost its key file could not start again, even with new data.
      mayStop = false;
      this.damage = finding ?? (await host?.checkKeyFile?.()) ?? null;
      if (this.damage !== null) return;
      this.cleanAtMs = clock.wallMs();
      log.info({}, 'scrubbed the data directory');
    } catch (error) {
      const { code, message } = asError(error) as Error & { readonly code?: unknown };
      this.#hasFailed = true;
      if (isRetry) this.failure = message;
      // Other errors, such as too many open files, say nothing about the data.
      this.#hasFailedToRead = diskErrorCodes.has(code);
      if (this.#hasFailedToRead) this.damage = `a file could not be read: ${message}`;
      // The error may still pass, so there is no quarantine. The next start reads the file again, and decides.
      if (this.#hasFailedToRead && mayStop && this.#isDispensable) return events.failed(error);
      if (!this.#isStopped) log.warn({ error: message }, 'could not scrub the data directory');
    }
  }

  /** Waits for as long as `bytes` may take, and then until all voters are healthy. */
  async #pace(bytes: number): Promise<void> {
    await this.#sleep((1_000 * bytes) / this.#context.tuning.scrubBytesPerSecond);
    while (!this.#areVotersHealthy) await this.#sleep(bounds.housekeepingMs);
  }

  get #areVotersHealthy(): boolean {
    return this.#membership.voters.every((voter) => {
      const report = this.#reports.get(voter);
      return report !== null && !report.isStopping && this.#reports.isCaughtUp(report);
    });
  }

  /** Stopping a voter that the cluster needs would end the last chance to take a backup. Reads verify their data. */
  get #isDispensable(): boolean {
    const { voters } = this.#membership;
    return this.#areVotersHealthy && (voters.length > 2 || !voters.includes(this.#context.settings.id));
  }

  async #sleep(durationMs: number): Promise<void> {
    await new Promise<void>((resolve) => this.#after(durationMs, resolve));
  }

  #after(delayMs: number, run: () => void): void {
    if (!this.#isStopped) this.#timer = this.#context.timers.after(delayMs, run);
  }
}
