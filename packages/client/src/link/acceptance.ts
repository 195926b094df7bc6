import { bounds } from '../bounds.ts';
import { startTimeout } from '../call/call.ts';
import type { Cancel, Environment } from '../platform/environment.ts';

/** The grace period is counted in this many timeouts, so that a blocked event loop uses up only one of them. */
const graceSteps = 8;

/**
 * Tracks which addresses may still accept the latest credentials. One member's refusal is not final: its clock may be
 * wrong, or it alone may require credentials.
 */
export class Acceptance {
  readonly #environment: Environment;
  /** The addresses tried since the last welcome. One that is still within its grace period has a timer. */
  readonly #tried = new Map<string, Cancel | null>();

  constructor(environment: Environment) {
    this.#environment = environment;
  }

  isPossible(addressCount: number): boolean {
    return this.#tried.size < addressCount || this.#tried.values().some((timer) => timer !== null);
  }

  tried(url: string): void {
    if (!this.#tried.has(url)) this.#countDown(url, graceSteps);
  }

  /** Ends the grace period of a member that is unreachable or has refused. */
  settled(url: string): void {
    this.#tried.get(url)?.();
    if (this.#tried.has(url)) this.#tried.set(url, null);
  }

  reset(): void {
    for (const cancel of this.#tried.values()) cancel?.();
    this.#tried.clear();
  }

  #countDown(url: string, steps: number): void {
    const stepMs = bounds.credentialsGraceMs / graceSteps;
    const next = (): void => this.#countDown(url, steps - 1);
    this.#tried.set(url, steps === 0 ? null : startTimeout(this.#environment, stepMs, next));
  }
}
