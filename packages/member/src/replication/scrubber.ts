import { asError, type MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Membership } from '../peers/membership.ts';
import { QuarantineError } from '../quarantine-error.ts';
import { bounds } from '../settings.ts';
import type { MemberReports } from './member-reports.ts';

/** The first scrub starts in one of this many parts of the interval, so that members do not scrub at the same time. */
const staggerSlots = 8;
/** A scrub that has met a file that the disk cannot read is repeated after this long. */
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
  readonly #context: MemberContext;
  readonly #membership: Pick<Membership, 'voters'>;
  readonly #reports: MemberReports;
  #timer: Cancel | null = null;
  #isStopped = false;
  #hasFailedToRead = false;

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

  #schedule(delayMs: number): void {
    const again = (): void => this.#schedule(this.#hasFailedToRead ? rereadMs : this.#context.tuning.scrubIntervalMs);
    this.#after(delayMs, () => void this.#scrub().then(again));
  }

  async #scrub(): Promise<void> {
    const { clock, events, host, log, store } = this.#context;
    let mayStop = this.#hasFailedToRead;
    this.#hasFailedToRead = false;
    try {
      await this.#pace(0);
      const finding = await store.scrub(async (bytes) => this.#pace(bytes));
      if (finding !== null && this.#isDispensable) return events.failed(new QuarantineError('corrupt', finding));
      // A member that has lost its key file could not start again, even with new data.
      mayStop = false;
      this.damage = finding ?? (await host?.checkKeyFile?.()) ?? null;
      if (this.damage !== null) return;
      this.cleanAtMs = clock.wallMs();
      log.info({}, 'scrubbed the data directory');
    } catch (error) {
      const { code, message } = asError(error) as Error & { readonly code?: unknown };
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
