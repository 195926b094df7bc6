import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';

const stopTimeoutMs = 10_000;
const logTailBytes = 2_000;

const running = new Set<ChildProcess>();

// Do not leave child processes behind.
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});
for (const [signal, code] of [
  ['SIGINT', 130],
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const) {
  process.on(signal, () => process.exit(code));
}

/** A background process whose stderr goes to a log file. */
export class RunningProcess {
  readonly #child: ChildProcess;
  readonly #logFile: string;

  constructor(command: string, args: readonly string[], logFile: string) {
    this.#logFile = logFile;
    const log = openSync(logFile, 'a');
    this.#child = spawn(command, args, { stdio: ['ignore', 'pipe', log] });
    closeSync(log);
    running.add(this.#child);
    this.#child.once('exit', () => running.delete(this.#child));
    // Callers detect a spawn failure when they wait for the process to become ready.
    this.#child.on('error', () => running.delete(this.#child));
  }

  get pid(): number {
    return this.#child.pid ?? -1;
  }

  get hasExited(): boolean {
    return this.#child.exitCode !== null || this.#child.signalCode !== null;
  }

  get logTail(): string {
    return readFileSync(this.#logFile, 'utf8').slice(-logTailBytes);
  }

  /** Returns the first line of stdout. Rejects if the process exits first. */
  async firstLine(): Promise<string> {
    const { stdout } = this.#child;
    if (stdout === null) throw new Error('stdout is not piped');
    let text = '';
    for await (const chunk of stdout.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
      text += String(chunk);
      const end = text.indexOf('\n');
      if (end < 0) continue;
      stdout.resume();
      return text.slice(0, end);
    }
    throw new Error(`process exited before it was ready:\n${this.logTail}`);
  }

  async stop(signal: 'SIGTERM' | 'SIGKILL' = 'SIGTERM'): Promise<void> {
    if (this.hasExited || this.#child.pid === undefined) return;
    const exited = once(this.#child, 'exit');
    this.#child.kill(signal);
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), stopTimeoutMs);
    await exited;
    clearTimeout(timer);
  }
}

/** A command exited with a nonzero code. The message includes the end of its stderr. */
export class ExitError extends Error {
  readonly code: number | null;
  readonly stdout: string;

  constructor(command: string, code: number | null, stdout: string, stderr: string) {
    super(`${command} exited with code ${code}: ${stderr.slice(-logTailBytes)}`);
    this.name = 'ExitError';
    this.code = code;
    this.stdout = stdout;
  }
}

/** Runs a command to completion and returns its stdout. Rejects with `ExitError` if it fails. */
export async function runCommand(
  command: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Promise<string> {
  const child = spawn(command, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, ...environment },
  });
  running.add(child);
  let stdout = '';
  let stderr = '';
  child.stdout.setEncoding('utf8').on('data', (chunk: string) => (stdout += chunk));
  child.stderr.setEncoding('utf8').on('data', (chunk: string) => (stderr += chunk));
  try {
    const [code] = (await once(child, 'close')) as [number | null];
    if (code !== 0) throw new ExitError(command, code, stdout, stderr);
    return stdout;
  } finally {
    running.delete(child);
  }
}
