import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConclaveError } from '@conclave/client';
import { formatDuration, formatElapsed, messageOf } from '@conclave/formats';
import { standardError } from '@conclave/server/standard-error';
import { CommandProcesses, type SignalResult } from './command-processes.ts';
import { CommandNotStarted, exitCode } from './exit.ts';
import { launcherExited } from './launcher.ts';
import { escapeControls } from './output.ts';
import type { ProcessInfo } from './process-table.ts';
import { forwardSignals } from './signals.ts';

export interface SupervisorOptions {
  readonly command: readonly string[];
  /** Additional environment variables, such as the lock name and fence. */
  readonly environment: Readonly<Record<string, string>>;
  /** Prefix for messages on stderr. */
  readonly title: string;
  /** Aborts when the lock is lost or released. */
  readonly signal: AbortSignal;
  /** Returns the time until the lock expires unless it is renewed. */
  readonly remainingMs: () => number;
  /** Grace period between SIGTERM and SIGKILL. */
  readonly killAfterMs: number;
  /** Keeps the child in this process group so it can use the terminal. */
  readonly foreground: boolean;
}

export interface ChildResult {
  /** The child's exit code. It is never 0 if a process that outlived the child was cut short. */
  readonly code: number;
  /** The child was terminated because the lock was lost or about to expire. `code` is then `exitCode.holdLost`. */
  readonly wasTerminated: boolean;
}

/** Longest interval between deadline checks. The timer is shortened so that SIGTERM and SIGKILL are sent on time. */
const checkIntervalMs = 50;
/** Longest pause between searches for the processes that outlive the child. The pauses double up to it. */
const maxSearchPauseMs = 250;
/** Processes that end this soon after the child are not worth a message. */
const quietWaitMs = 100;
const maxNamedProcesses = 5;

/**
 * Runs a child process under a lock, and resolves once it and all its descendants have ended. Stops them before another
 * client can acquire the lock.
 *
 * They get SIGTERM when the lock is lost, or `killAfterMs` before it expires. SIGKILL follows after `killAfterMs`
 * or at expiry, whichever comes first.
 *
 * @throws CommandNotStarted if the child cannot be spawned.
 */
export async function supervise(options: SupervisorOptions): Promise<ChildResult> {
  return new Supervisor(options).run();
}

class Supervisor {
  readonly #options: SupervisorOptions;
  /** Monotonic time before which no other client can acquire the lock, based on confirmed renewals. */
  #safeUntilMs = 0;
  /** When SIGKILL is due, or `null` if termination has not started. */
  #killAtMs: number | null = null;
  #timer: NodeJS.Timeout | undefined;
  /** The latest termination signal, or `null` if this process was not interrupted. */
  #interruption: NodeJS.Signals | null = null;
  #hasKilled = false;
  readonly #processes = new CommandProcesses(() => {
    this.#warn('watchdog exited: the command will keep running if this process is killed');
  });
  readonly #deniedSignals = new Set<NodeJS.Signals>();

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  async run(): Promise<ChildResult> {
    const { command, environment, foreground, signal } = this.#options;
    const checkDeadline = (): void => this.#checkDeadline();
    const stopListening = this.#forwardSignals();
    signal.addEventListener('abort', checkDeadline, { once: true });
    try {
      const child = start(command, { ...environment, ...this.#processes.environment }, !foreground);
      const exited = waitForExit(child, command);
      if (child.pid !== undefined) {
        this.#processes.started(child.pid, !foreground);
        checkDeadline();
      }
      const code = await exited;
      const cutShortBy = await this.#waitForDescendants();
      if (this.#killAtMs !== null) return { code: exitCode.holdLost, wasTerminated: true };
      return {
        code: code === exitCode.ok && cutShortBy !== null ? signalCode(cutShortBy) : code,
        wasTerminated: false,
      };
    } finally {
      clearTimeout(this.#timer);
      signal.removeEventListener('abort', checkDeadline);
      stopListening();
      this.#processes.close();
    }
  }

  #forwardSignals(): () => void {
    const { foreground, killAfterMs } = this.#options;
    const forward = (name: NodeJS.Signals): void => void this.#send(name);
    const stopForwarding = forwardSignals((name) => {
      this.#interruption = name;
      // The terminal already sends these two signals to the whole foreground process group.
      if (!(foreground && (name === 'SIGINT' || name === 'SIGQUIT'))) forward(name);
    });
    const suspend = (): void => this.#suspend();
    const resume = (): void => this.#resume();
    process.on('SIGTSTP', suspend);
    process.on('SIGCONT', resume);
    let killTimer: NodeJS.Timeout | undefined;
    const stop = (): void => {
      this.#warn(
        `npx or the package script has exited; sending SIGTERM, then SIGKILL in ${formatDuration(killAfterMs)}`,
      );
      this.#interruption = 'SIGTERM';
      forward('SIGTERM');
      killTimer = setTimeout(() => forward('SIGKILL'), killAfterMs);
    };
    launcherExited.addEventListener('abort', stop);
    return () => {
      clearTimeout(killTimer);
      launcherExited.removeEventListener('abort', stop);
      stopForwarding();
      process.off('SIGTSTP', suspend).off('SIGCONT', resume);
    };
  }

  /**
   * Suspends the child along with this process, which cannot renew the lock while stopped. Uses SIGSTOP because a
   * process group without a terminal ignores SIGTSTP.
   */
  #suspend(): void {
    if (this.#send('SIGSTOP') !== 'denied') process.kill(process.pid, 'SIGSTOP');
  }

  /** Checks the deadline first, because the lock may have expired during the suspension. */
  #resume(): void {
    this.#checkDeadline();
    this.#send('SIGCONT');
  }

  #checkDeadline(): void {
    const { killAfterMs, remainingMs, signal } = this.#options;
    this.#processes.forgetEnded();
    const nowMs = performance.now();
    const leftMs = signal.aborted ? 0 : remainingMs();
    // remainingMs() can itself abort the signal.
    if (!signal.aborted) {
      this.#safeUntilMs = Math.max(this.#safeUntilMs, nowMs + leftMs);
      if (leftMs <= killAfterMs) this.#terminate('renewal failed', this.#safeUntilMs);
      // A late renewal cannot undo SIGTERM, but it postpones SIGKILL.
      else if (this.#killAtMs !== null) this.#killAtMs = this.#safeUntilMs;
    } else {
      const untilMs = isNextGrantDelayed(signal.reason) ? this.#safeUntilMs : nowMs;
      this.#terminate(`lost: ${messageOf(signal.reason)}`, Math.min(untilMs, nowMs + killAfterMs));
    }
    this.#schedule(leftMs - killAfterMs);
  }

  #schedule(untilTermMs: number): void {
    clearTimeout(this.#timer);
    const dueMs = this.#killAtMs === null ? untilTermMs : this.#killAtMs - performance.now();
    const nextMs = dueMs > 0 ? Math.min(checkIntervalMs, Math.ceil(dueMs)) : checkIntervalMs;
    this.#timer = setTimeout(() => this.#checkDeadline(), nextMs);
  }

  /** Sends SIGTERM on the first call, and SIGKILL on every call once it is due. */
  #terminate(reason: string, killAtMs: number): void {
    const leftMs = killAtMs - performance.now();
    if (this.#killAtMs === null) {
      const signals = leftMs > 0 ? `SIGTERM, then SIGKILL in ${formatElapsed(leftMs)}` : 'SIGKILL';
      this.#warn(`${reason}; sending ${signals}`);
      if (leftMs > 0) this.#send('SIGTERM');
    }
    this.#killAtMs = Math.min(this.#killAtMs ?? killAtMs, killAtMs);
    if (this.#killAtMs <= performance.now()) this.#send('SIGKILL');
  }

  #send(name: NodeJS.Signals): SignalResult {
    const result = this.#processes.signal(name);
    this.#hasKilled ||= name === 'SIGKILL' && result !== 'gone';
    if (result === 'denied' && !this.#deniedSignals.has(name)) {
      this.#deniedSignals.add(name);
      const lost = name === 'SIGKILL' && this.#killAtMs !== null;
      const consequence = lost
        ? '; another client may now hold the lock, so only the fence protects against late writes'
        : '';
      this.#warn(`cannot send ${name} to a command owned by another user (EPERM)${consequence}`);
    }
    return result;
  }

  /**
   * Waits for the processes that outlive the child, such as the `gzip` in `tee >(gzip > dump.gz)`. After an
   * interruption they get `killAfterMs`, because the background jobs of a shell ignore SIGINT. Returns the signal that
   * cut them short, or `null`.
   */
  async #waitForDescendants(): Promise<NodeJS.Signals | null> {
    const noticeAtMs = performance.now() + quietWaitMs;
    // The child has decided the exit code for an earlier interruption, but knows nothing of a later one.
    const wasInterrupted = this.#interruption !== null;
    let giveUpAtMs = Number.POSITIVE_INFINITY;
    let hasNoticed = false;
    for (let pauseMs = 5; ; pauseMs = Math.min(2 * pauseMs, maxSearchPauseMs)) {
      const running = this.#processes.findRunning();
      // Without the lock, there is no point in waiting for processes that cannot be killed.
      if (running === null || (this.#killAtMs !== null && this.#deniedSignals.has('SIGKILL'))) break;
      const nowMs = performance.now();
      if (this.#interruption !== null) giveUpAtMs = Math.min(giveUpAtMs, nowMs + this.#options.killAfterMs);
      if (nowMs >= giveUpAtMs) {
        if (!this.#hasKilled) this.#warn(`interrupted; sending SIGKILL to ${describeProcesses(running)}`);
        this.#send('SIGKILL');
      }
      if (!hasNoticed && nowMs >= noticeAtMs && this.#killAtMs === null) {
        this.#warn(`the command has exited; waiting for ${describeProcesses(running)}, which it left running`);
        hasNoticed = true;
      }
      await sleep(pauseMs);
    }
    return this.#hasKilled || !wasInterrupted ? this.#interruption : null;
  }

  /** Never blocks, because the child must be stopped on time even if it has filled the pipe that it shares with us. */
  #warn(text: string): void {
    standardError.write(`${escapeControls(`${this.#options.title}: ${text}`)}\n`);
  }
}

function start(
  [file = '', ...args]: readonly string[],
  environment: SupervisorOptions['environment'],
  detached: boolean,
): ChildProcess {
  try {
    return spawn(file, args, { stdio: 'inherit', detached, env: { ...process.env, ...environment } });
  } catch (error) {
    // spawn() throws some errors synchronously and emits the others.
    throw new CommandNotStarted(file, error as NodeJS.ErrnoException);
  }
}

async function waitForExit(child: ChildProcess, [file = '']: readonly string[]): Promise<number> {
  return new Promise((resolve, reject) => {
    child.once('error', (error) => reject(new CommandNotStarted(file, error)));
    child.once('exit', (code, signal) => resolve(code ?? signalCode(signal as NodeJS.Signals)));
  });
}

function signalCode(name: NodeJS.Signals): number {
  return 128 + constants.signals[name];
}

function describeProcesses(running: readonly ProcessInfo[]): string {
  if (running.length === 0) return 'processes of another user';
  const named = running.slice(0, maxNamedProcesses).map(({ name, pid }) => `${name} (PID ${pid})`);
  return named.join(', ') + (running.length > named.length ? ` and ${running.length - named.length} more` : '');
}

/** Whether the lock or session was revoked with a delay, so that the next grant waits for this holder's deadline. */
function isNextGrantDelayed(reason: unknown): boolean {
  if (!ConclaveError.is(reason, 'LOCK_LOST')) return false;
  const { delayMs } = reason.details;
  if (typeof delayMs === 'number') return delayMs > 0;
  if (!ConclaveError.is(reason.cause, 'SESSION_EXPIRED')) return false;
  const { cause } = reason.cause.details;
  return cause === 'revoked';
}
