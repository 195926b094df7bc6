import { type ChildProcess, spawn } from 'node:child_process';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConclaveError } from '@conclave/client';
import { standardError } from '@conclave/server/standard-error';
import { CommandNotStarted, exitCode } from './exit.ts';
import { launcherExited } from './launcher.ts';
import { escapeControls, formatError } from './output.ts';
import { isZombieGroup, listGroups, listGroupsScript } from './process-groups.ts';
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
  /** Keeps the child in this process group so it can use the terminal. Its descendants then get no signals from us. */
  readonly foreground: boolean;
}

export interface ChildResult {
  readonly code: number;
  /** The child was terminated because the lock was lost or about to expire. `code` is then `exitCode.holdLost`. */
  readonly wasTerminated: boolean;
}

/** Longest interval between deadline checks. The timer is shortened so that SIGTERM and SIGKILL are sent on time. */
const checkIntervalMs = 50;

/**
 * Runs a child process under a lock and stops it and its descendants before another client can acquire the lock.
 *
 * The child gets SIGTERM when the lock is lost, or `killAfterMs` before it expires. SIGKILL follows after `killAfterMs`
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
  #target: ProcessTarget | null = null;
  readonly #deniedSignals = new Set<NodeJS.Signals>();

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  async run(): Promise<ChildResult> {
    const { command, environment, foreground, signal } = this.#options;
    const watchdog = new Watchdog(() => {
      this.#warn('watchdog exited: the command will keep running if this process is killed');
    });
    const checkDeadline = (): void => this.#checkDeadline();
    const stopListening = this.#forwardSignals();
    signal.addEventListener('abort', checkDeadline, { once: true });
    try {
      const child = start(command, environment, !foreground);
      const exited = waitForExit(child, command);
      if (child.pid !== undefined) {
        this.#target = new ProcessTarget(foreground ? child.pid : -child.pid);
        watchdog.watch(this.#target);
        checkDeadline();
      }
      const code = await exited;
      if (!foreground) await this.#killDescendants();
      const wasTerminated = this.#killAtMs !== null;
      return { code: wasTerminated ? exitCode.holdLost : code, wasTerminated };
    } finally {
      clearTimeout(this.#timer);
      signal.removeEventListener('abort', checkDeadline);
      stopListening();
      watchdog.dismiss();
    }
  }

  #forwardSignals(): () => void {
    const { foreground, killAfterMs } = this.#options;
    const forward = (name: NodeJS.Signals): void => void this.#send(name);
    const stopForwarding = forwardSignals((name) => {
      // The terminal already sends these two signals to the whole foreground process group.
      if (!(foreground && (name === 'SIGINT' || name === 'SIGQUIT'))) forward(name);
    });
    const suspend = (): void => this.#suspend();
    const resume = (): void => this.#resume();
    process.on('SIGTSTP', suspend);
    process.on('SIGCONT', resume);
    let killTimer: NodeJS.Timeout | undefined;
    const stop = (): void => {
      this.#warn(`npx or the package script has exited; sending SIGTERM, then SIGKILL in ${killAfterMs} ms`);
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
    this.#target?.forgetEndedGroups();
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
      this.#terminate(`lost: ${formatError(signal.reason)}`, Math.min(untilMs, nowMs + killAfterMs));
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
      const signals = leftMs > 0 ? `SIGTERM, then SIGKILL in ${Math.ceil(leftMs)} ms` : 'SIGKILL';
      this.#warn(`${reason}; sending ${signals}`);
      if (leftMs > 0) this.#send('SIGTERM');
    }
    this.#killAtMs = Math.min(this.#killAtMs ?? killAtMs, killAtMs);
    if (this.#killAtMs <= performance.now()) this.#send('SIGKILL');
  }

  #send(name: NodeJS.Signals): SignalResult {
    const result = this.#target?.signal(name) ?? 'gone';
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

  /** Kills any descendants that outlived the child. If that is not permitted, waits for them while the lock is held. */
  async #killDescendants(): Promise<void> {
    if (this.#send('SIGKILL') !== 'denied') return;
    this.#warn('waiting for the remaining processes to exit before releasing');
    while (this.#target?.exists === true && this.#killAtMs === null) await sleep(checkIntervalMs);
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
    child.once('exit', (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
  });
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

/** The result of kill(2): success, ESRCH or EPERM. */
export type SignalResult = 'sent' | 'gone' | 'denied';

/**
 * A process, or the process group of a session leader. A group includes the other groups of its Unix session,
 * because `timeout` and shells with job control move their children to new ones.
 */
class ProcessTarget {
  /** A process ID, or a negated process group ID. */
  readonly id: number;
  /** The result of the last search. Without /proc, a group cannot be found again once a signal has ended its parent. */
  #groups: readonly number[] = [];

  constructor(id: number) {
    this.id = id;
  }

  get exists(): boolean {
    return this.signal(0) !== 'gone';
  }

  /** Must be called regularly, because an unrelated process can get the ID of a group that has ended. */
  forgetEndedGroups(): void {
    this.#groups = this.#groups.filter((group) => kill(-group, 0) !== 'gone');
  }

  signal(name: NodeJS.Signals | 0): SignalResult {
    if (this.id > 0) return kill(this.id, name);
    // These stop the command first, so that it starts no group during the search and stays the parent of its children.
    // The others wait for the search, so that they spare the cleanup that the command starts in response.
    if (name === 'SIGKILL' || name === 'SIGSTOP') kill(this.id, 'SIGSTOP');
    this.#groups = listGroups(-this.id, this.#groups);
    const results = new Set(
      this.#groups
        .map((group) => ({ group, result: kill(-group, name) }))
        .map(({ group, result }) => (result === 'denied' && isZombieGroup(group) ? 'gone' : result)),
    );
    if (results.has('denied')) return 'denied';
    return results.has('sent') ? 'sent' : 'gone';
  }
}

/** For a group, `sent` means that at least one process got the signal. Other users' processes may survive. */
function kill(id: number, signal: NodeJS.Signals | 0): SignalResult {
  try {
    process.kill(id, signal);
    return 'sent';
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ESRCH') return 'gone';
    if (code === 'EPERM') return 'denied';
    throw error;
  }
}

/** Reads the target's ID, then waits for a second line. EOF instead of that line means that the CLI has died. */
const watchdogScript = `read -r target && ! read -r over || exit
list_groups() { ${listGroupsScript}; }
session=\${target#-}
if [ "$session" != "$target" ]; then
  kill -s STOP -- "$target"
  for group in $(list_groups); do kill -s KILL -- "-$group"; done
fi
kill -s KILL -- "$target"`;

/**
 * A helper process that kills the child if the CLI dies. It reads from a pipe, which the kernel closes even after
 * SIGKILL. It does not know the lock's deadline, so it allows no grace period.
 */
class Watchdog {
  readonly #process: ChildProcess;
  #isDismissed = false;

  /** @param onFailure Called if the watchdog fails to start or exits early. */
  constructor(onFailure: () => void) {
    const child = spawn('/bin/sh', ['-c', watchdogScript, 'conclave-watchdog'], {
      stdio: ['pipe', 'ignore', 'ignore'],
      // Signals sent to the CLI's process group must not reach the watchdog.
      detached: true,
    });
    const handleExit = (): void => {
      if (!this.#isDismissed) onFailure();
      this.#isDismissed = true;
    };
    child.once('error', handleExit);
    child.once('exit', handleExit);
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
