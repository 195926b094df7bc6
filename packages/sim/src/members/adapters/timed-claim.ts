import type { ClientProcess } from '../client-process.ts';
import type { Claim } from '../observer.ts';

/** The claim of an application that has no SDK to warn it, and compares its clock with a deadline. */
export class TimedClaim implements Claim {
  readonly client: ClientProcess;
  readonly session: number;
  readonly sequence: number | null;
  readonly checksClock = true;
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;
  /** The deadline on the client's clock. */
  untilMs = 0;

  constructor(client: ClientProcess, session: number, sequence: number | null) {
    this.client = client;
    this.session = session;
    this.sequence = sequence;
    client.claim(this);
  }

  remainingMs(): number {
    const { process } = this.client;
    return this.signal.aborted || !process.isAlive ? 0 : Math.max(0, this.untilMs - process.clock.now());
  }

  end(): void {
    this.#controller.abort(null);
  }
}
