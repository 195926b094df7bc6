import { resolve } from 'node:path';
import { appendToFile } from '@conclave/files/output';
import type { AuditEvent, Environment } from '@conclave/member';
import { OptionError } from '../config/options.ts';

const flushDelayMs = 100;
/** Lines that wait for a slow disk. The second half is reserved for administrative actions. */
const maxBufferedBytes = 8_388_608;
/** Limits on each kind of refusal, because anyone can cause refusals. A source is a principal or else an address. */
const maxRefusalsPerSecond = 200;
const maxRefusalsPerSourcePerSecond = 20;
/** Keeps the alarm up long enough for monitoring to see a short failure. */
const alarmMs = 300_000;
/** A write that hangs loses no line until the buffer is full, which can take days. */
const stallMs = 60_000;

/**
 * Writes audit events as JSON lines, without ever delaying a request. Each batch opens the file by name, so log
 * rotation needs no signal. A `gap` line accounts for every event that is missing.
 */
export class AuditLog {
  readonly #path: string;
  readonly #member: number;
  readonly #clock: Environment['clock'];
  #lines: string[] = [];
  #bytes = 0;
  #timer: NodeJS.Timeout | null = null;
  #writing: Promise<void> = Promise.resolve();
  #writingSinceMs: number | null = null;
  #gap = { lost: 0, suppressed: 0 };
  #lostLines = 0;
  #lastLoss = { atMs: Number.NEGATIVE_INFINITY, reason: '' };
  #hasWriteFailed = false;
  #second = 0;
  /** Refusals and sign-ins in the current second, by kind and by kind and source. */
  readonly #refusals = new Map<string, number>();

  /** Creates the file if necessary. Rejects with OptionError if it cannot be opened. */
  static async open(path: string, member: number, clock: Environment['clock']): Promise<AuditLog> {
    await appendToFile(path, '').catch((cause: Error) => {
      throw new OptionError(`cannot open the audit log ${path}: ${cause.message}`, { cause });
    });
    return new AuditLog(resolve(path), member, clock);
  }

  private constructor(path: string, member: number, clock: Environment['clock']) {
    this.#path = path;
    this.#member = member;
    this.#clock = clock;
  }

  /** The detail of the `auditLog` alarm, or `null` if the file works and no line was lost recently. */
  get problem(): string | null {
    const { atMs, reason } = this.#lastLoss;
    const nowMs = this.#clock.nowMs();
    if (this.#hasWriteFailed || nowMs - atMs < alarmMs) return `${reason}, lines lost so far: ${this.#lostLines}`;
    const pendingMs = nowMs - (this.#writingSinceMs ?? nowMs);
    return pendingMs < stallMs ? null : `a write has not finished in ${Math.floor(pendingMs / 1_000)} s`;
  }

  record(event: AuditEvent): void {
    this.#timer ??= setTimeout(() => void this.flush(), flushDelayMs).unref();
    const isAction = event.event === 'action' || event.event === 'committed';
    if (!isAction && this.#exceedsRate(event)) {
      this.#gap.suppressed++;
    } else if (this.#bytes >= (isAction ? maxBufferedBytes : maxBufferedBytes / 2)) {
      this.#lose(1, 'the file is too slow');
    } else {
      const line = this.#format(event);
      this.#lines.push(line);
      this.#bytes += Buffer.byteLength(line);
    }
  }

  /** Writes the events recorded so far. Never rejects. */
  async flush(): Promise<void> {
    this.#writing = this.#writing.then(async () => this.#write());
    await this.#writing;
  }

  async #write(): Promise<void> {
    // The timer is reset only here, so at most one timed flush waits behind a stalled write.
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = null;
    const [lines, gap] = [this.#lines, this.#gap];
    this.#lines = [];
    this.#bytes = 0;
    this.#gap = { lost: 0, suppressed: 0 };
    const text = lines.join('') + (gap.lost + gap.suppressed > 0 ? this.#format({ event: 'gap', ...gap }) : '');
    if (text === '') return;
    this.#writingSinceMs = this.#clock.nowMs();
    try {
      // A failed write may have left half a line.
      await appendToFile(this.#path, this.#hasWriteFailed ? `\n${text}` : text);
      this.#hasWriteFailed = false;
    } catch (error) {
      this.#hasWriteFailed = true;
      this.#gap.lost += gap.lost;
      this.#gap.suppressed += gap.suppressed;
      this.#lose(lines.length, `a write failed with ${(error as NodeJS.ErrnoException).code}`);
    }
    this.#writingSinceMs = null;
  }

  #lose(lines: number, reason: string): void {
    this.#gap.lost += lines;
    this.#lostLines += lines;
    this.#lastLoss = { atMs: this.#clock.nowMs(), reason };
  }

  #exceedsRate({ address, event, principal, tokenId }: AuditEvent): boolean {
    const second = Math.floor(this.#clock.nowMs() / 1_000);
    if (second !== this.#second) this.#refusals.clear();
    this.#second = second;
    // Only repeated sign-ins are suppressed, so a flood cannot hide where another credential is used.
    const isSignIn = event === 'authenticated';
    const source = isSignIn ? `${event} ${tokenId} ${address} ${principal}` : `${event} ${principal ?? address}`;
    const [total, fromSource] = [this.#refusals.get(event) ?? 0, this.#refusals.get(source) ?? 0];
    if ((total >= maxRefusalsPerSecond && !isSignIn) || fromSource >= maxRefusalsPerSourcePerSecond) return true;
    this.#refusals.set(event, total + 1).set(source, fromSource + 1);
    return false;
  }

  #format(fields: object): string {
    return `${JSON.stringify({ time: new Date(this.#clock.wallMs()), member: this.#member, ...fields })}\n`;
  }
}
