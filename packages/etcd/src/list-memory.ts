import type { Account } from '@conclave/member';
import { etcdLimits } from './limits.ts';
import { codes, errors, StatusError } from './status.ts';

/** A list that starts again takes up to this multiple of what it needed, so that it rarely starts a third time. */
const growth = 8;

/** A list waits this long for twice what it needed. Slow readers may never leave that much, so it then takes less. */
const patienceMs = 2_000;

/**
 * The memory of a response that is collected from pages. gRPC needs its length before its first byte.
 *
 * Lists that waited for more while they held some would deadlock, and lists that failed would refuse each other
 * forever. So a list without room releases everything, waits for more than it had, and starts again.
 */
export class ListMemory {
  /** The bytes that the current attempt has asked for. The account can hold more. */
  neededBytes = 0;
  readonly #account: Account;
  readonly #maxBytes: number;
  /** `null` unless the list is waiting. */
  #askForLess: (() => void) | null = null;
  #waitedMs = 0;

  constructor(account: Account, maxBytes: number) {
    this.#account = account;
    this.#maxBytes = maxBytes;
  }

  /** Whether the current attempt was refused, and another one can succeed. */
  get lacksRoom(): boolean {
    return this.neededBytes > this.#account.used && this.neededBytes <= this.#maxBytes;
  }

  /** @throws StatusError if there is no room. */
  reserve(bytes: number): void {
    this.neededBytes += bytes;
    if (this.neededBytes > this.#maxBytes) {
      const advice = "read it in parts, or raise the member's --memory-budget";
      throw new StatusError(codes.resourceExhausted, `the response exceeds ${this.#maxBytes} bytes: ${advice}`);
    }
    const missingBytes = this.neededBytes - this.#account.used;
    if (missingBytes > 0 && !this.#account.take(missingBytes)) throw errors.tooManyRequests;
  }

  /** Releases all but `keptBytes`, and resolves when the next attempt can start. Never settles after `close`. */
  async restart(keptBytes: number): Promise<void> {
    const account = this.#account;
    const { neededBytes } = this;
    this.neededBytes = keptBytes;
    this.trim();
    await new Promise<void>((resolve) => {
      let cancel = (): void => {};
      const ask = (bytes: number): void => {
        cancel();
        if (account.take(bytes - keptBytes)) resolve();
        else cancel = account.wait(bytes - keptBytes, resolve);
      };
      ask(Math.max(neededBytes, Math.min(2 * neededBytes, this.#maxBytes / 2)));
      this.#askForLess = () => ask(neededBytes);
    });
    this.#askForLess = null;
    while (account.used < growth * neededBytes && account.take(neededBytes));
  }

  /** Returns whether the list has waited for too long. */
  sweep(): boolean {
    if (this.#askForLess === null) return false;
    this.#waitedMs += etcdLimits.sweepMs;
    if (this.#waitedMs % patienceMs < etcdLimits.sweepMs) this.#askForLess();
    return this.#waitedMs > etcdLimits.listTimeoutMs;
  }

  /** Releases what the response does not need. */
  trim(): void {
    this.#account.add(Math.min(0, this.neededBytes - this.#account.used));
  }

  close(): void {
    this.#account.close();
  }
}
