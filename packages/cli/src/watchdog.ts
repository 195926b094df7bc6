import { type ChildProcess, spawn } from 'node:child_process';
import type { ProcessTarget } from './process-target.ts';

/** Reads the target's ID, then waits for a second line. EOF instead of that line means that the CLI has died. */
const watchdogScript = 'read -r target && ! read -r over && kill -s KILL -- "$target"';

/**
 * A helper process that kills the child if the CLI dies. It reads from a pipe, which the kernel closes even after
 * SIGKILL. It does not know the lock's deadline, so it allows no grace period.
 */
export class Watchdog {
  readonly #process: ChildProcess;
  #isDismissed = false;

  /** @param onFailure Called if the watchdog fails to start or exits early. */
  constructor(onFailure: () => void) {
    const child = spawn('/bin/sh', ['-c', watchdogScript, 'conclave-watchdog'], {
      stdio: ['pipe', 'ignore', 'ignore'],
      // Signals sent to the CLI's process group must not reach the watchdog.
      detached: true,
    });
    const end = (): void => {
      if (!this.#isDismissed) onFailure();
      this.#isDismissed = true;
    };
    child.once('error', end);
    child.once('exit', end);
    // Ignore EPIPE. The exit handler reports a dead watchdog.
    child.stdin?.on('error', () => {});
    child.unref();
    this.#process = child;
  }

  watch({ id }: ProcessTarget): void {
    this.#process.stdin?.write(`${id}\n`);
  }

  dismiss(): void {
    this.#isDismissed = true;
    this.#process.stdin?.end('over\n');
  }
}
