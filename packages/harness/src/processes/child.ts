// A process under test. It gets its own process group, which receives signals, and its own family (see family.ts),
// which is killed on disposal.
import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { familyEnvironment, findProcesses, killFamily, newFamily } from './family.ts';
import { guard } from './guardian.ts';

export interface ChildOptions {
  /** The test makes a member's state differ on purpose. Otherwise a report of that counts as a `bug`. */
  readonly mayDiverge?: boolean;
  /** Overrides for the inherited environment. `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
  /** Executable to run. Defaults to the current Node.js. */
  readonly program?: string;
  /** With `false`, the process stays in this one's session and process group, and is signaled alone. */
  readonly detached?: boolean;
}

export interface ChildLine {
  readonly stream: 'stdout' | 'stderr';
  readonly text: string;
}

export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
}

const stopSignals: ReadonlySet<NodeJS.Signals> = new Set(['SIGINT', 'SIGKILL', 'SIGTERM']);

/** A member reports a bug that it has survived, or `conclave dev` reports a member that has crashed. */
const bugReport = /a request failed because of a bug|^member \d+ exited \((?!SIG(?:INT|KILL|TERM)|exit code 0)/;

/** A member reports that its state, or that of a peer, differs from another member's. */
const divergenceReport = /state differ(?:s|ed) from that of/;

/** Older lines of output are dropped. */
const maxKeptLines = 2_000;
const maxShownLines = 40;
const killTimeoutMs = 5_000;

/** Node.js reads these certificates at every start, which can take 75 ms. Processes under test need none of them. */
const withoutExtraCertificates = { NODE_EXTRA_CA_CERTS: undefined };

interface Waiter {
  readonly check: (line: ChildLine) => boolean;
  readonly settle: () => void;
}

export class Child implements AsyncDisposable {
  readonly #process: ChildProcess;
  readonly #title: string;
  readonly #isDetached: boolean;
  readonly #family = newFamily();
  readonly #lines: ChildLine[] = [];
  readonly #waiters = new Set<Waiter>();
  readonly #mayDiverge: boolean;
  #end: ExitStatus | undefined;
  #isExitExpected = false;
  #bug: string | null = null;
  #spawnError: Error | undefined;

  constructor(args: readonly string[], options: ChildOptions = {}) {
    this.#title = [options.program ?? 'node', ...args].join(' ');
    this.#isDetached = options.detached ?? true;
    this.#mayDiverge = options.mayDiverge ?? false;
    guard();
    this.#process = spawn(options.program ?? process.execPath, args, {
      detached: this.#isDetached,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, ...withoutExtraCertificates, ...familyEnvironment(this.#family), ...options.env },
      ...(options.cwd !== undefined && { cwd: options.cwd }),
    });
    this.#collect('stdout');
    this.#collect('stderr');
    // `close` comes after `exit` and after the last line.
    this.#process.once('close', (code: number | null, signal: NodeJS.Signals | null) => {
      this.#end = { code, signal };
      for (const waiter of this.#waiters) waiter.settle();
    });
    this.#process.once('error', (error) => {
      this.#spawnError = error;
    });
  }

  get pid(): number {
    const { pid } = this.#process;
    if (pid === undefined) throw this.#error('did not start');
    return pid;
  }

  /** Exit status, or `undefined` while the process is running. */
  get end(): ExitStatus | undefined {
    return this.#end;
  }

  /** True if the process has exited, although the test has neither stopped it nor waited for its exit. */
  get hasCrashed(): boolean {
    return this.#end !== undefined && !this.#isExitExpected;
  }

  /** The first line that reports a bug in a member, or `null`. Its clients may see only a failed request. */
  get bug(): string | null {
    return this.#bug;
  }

  /** Declares that the process may exit by itself. `waitForExit` implies it. */
  expectExit(): void {
    this.#isExitExpected = true;
  }

  /** Pids of the process and all its descendants that are still running, even if they were reparented. */
  get runningPids(): number[] {
    return findProcesses(this.#family);
  }

  get lines(): readonly ChildLine[] {
    return this.#lines;
  }

  /** Waits for the first matching line, including lines printed earlier. Rejects on timeout or exit. */
  async line(pattern: RegExp, timeoutMs: number): Promise<string> {
    const findLine = (): string | undefined => this.#lines.find(({ text }) => pattern.test(text))?.text;
    await this.#waitUntil(
      (line) => pattern.test(line.text),
      () => findLine() !== undefined,
      timeoutMs,
    );
    const text = findLine();
    if (text !== undefined) return text;
    throw this.#error(
      this.#end === undefined
        ? `did not print ${pattern} within ${timeoutMs} ms`
        : `exited without printing ${pattern}`,
    );
  }

  /** Rejects with the latest output if the process is still running after the timeout. */
  async waitForExit(timeoutMs: number): Promise<ExitStatus> {
    this.#isExitExpected = true;
    await this.#waitUntil(
      () => false,
      () => false,
      timeoutMs,
    );
    if (this.#end === undefined) throw this.#error(`is still running after ${timeoutMs} ms`);
    return this.#end;
  }

  /** Signals the process group by default. Returns false if the process has already exited. */
  signal(signal: NodeJS.Signals, target: 'group' | 'process' = 'group'): boolean {
    if (this.#end !== undefined || this.#process.pid === undefined) return false;
    this.#isExitExpected ||= stopSignals.has(signal);
    try {
      return process.kill(target === 'group' && this.#isDetached ? -this.#process.pid : this.#process.pid, signal);
    } catch {
      return false;
    }
  }

  /** Sends SIGKILL to the process group and waits for the exit. Descendants in other groups survive. */
  async kill(): Promise<ExitStatus> {
    this.signal('SIGKILL');
    return this.#end ?? this.waitForExit(killTimeoutMs);
  }

  /** Sends SIGSTOP. Call `resume` or dispose the result to continue the process. */
  pause(): Disposable {
    this.signal('SIGSTOP');
    return { [Symbol.dispose]: () => this.resume() };
  }

  resume(): void {
    this.signal('SIGCONT');
  }

  output(): string {
    const shown = this.#lines
      .slice(-maxShownLines)
      .map(({ stream, text }) => `  ${stream === 'stderr' ? '!' : ' '} ${text}`);
    return shown.length === 0 ? '  (no output)' : shown.join('\n');
  }

  /** Kills the process and all its descendants. Rejects if it has reported a `bug`. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#process.pid === undefined) return;
    this.#isExitExpected = true;
    try {
      await killFamily(this.#family);
      await this.waitForExit(killTimeoutMs);
    } finally {
      // Another process may have inherited the pipes, which would keep the test process alive.
      this.#process.stdout?.destroy();
      this.#process.stderr?.destroy();
    }
    if (this.#bug !== null) throw new Error(`a member has a bug: ${this.#bug}`);
  }

  async #waitUntil(check: Waiter['check'], isSatisfied: () => boolean, timeoutMs: number): Promise<void> {
    if (isSatisfied() || this.#end !== undefined) return;
    await new Promise<void>((resolve) => {
      const timer = setTimeout(() => waiter.settle(), timeoutMs);
      const waiter: Waiter = {
        check,
        settle: () => {
          clearTimeout(timer);
          this.#waiters.delete(waiter);
          resolve();
        },
      };
      this.#waiters.add(waiter);
    });
  }

  #collect(stream: 'stdout' | 'stderr'): void {
    const input = this.#process[stream];
    if (input === null) return;
    createInterface({ input, crlfDelay: Number.POSITIVE_INFINITY }).on('line', (text) => {
      const line = { stream, text };
      this.#lines.push(line);
      const isBug = bugReport.test(text) || (!this.#mayDiverge && divergenceReport.test(text));
      if (isBug) this.#bug ??= text;
      if (this.#lines.length > maxKeptLines) this.#lines.shift();
      for (const waiter of this.#waiters) if (waiter.check(line)) waiter.settle();
    });
  }

  #error(problem: string): Error {
    const status = this.#end === undefined ? '' : ` (exit ${this.#end.code ?? this.#end.signal})`;
    return new Error(`${this.#title} ${problem}${status}\n${this.output()}`, { cause: this.#spawnError });
  }
}
