import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

export type Log = (line: string) => void;
export type Variables = Readonly<Record<string, string>>;

const stopTimeoutMs = 20_000;

/** The user's own settings, such as a token for production, must not reach the demo's processes. */
const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^CONCLAVE_(?!TEST_)/.test(name)));

/** A Node.js process. Members and instances stop when their IPC channel closes, so they never outlive the demo. */
export class Subprocess {
  /** The exit code, or `null` if the process was killed. */
  readonly exited: Promise<number | null>;
  /** The first line of standard output, or an empty string if the process exits without one. */
  readonly firstLine: Promise<string>;
  readonly #child: ChildProcess;

  /** `log` receives standard error. */
  constructor(args: readonly string[], variables: Variables, log: Log) {
    const child = spawn(process.execPath, args, {
      cwd: import.meta.dirname,
      env: { ...inherited, ...variables },
      stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
      // Ctrl-C then reaches only the demo, which stops the shop before the cluster.
      detached: true,
      windowsHide: true,
    });
    this.#child = child;
    this.exited = new Promise((resolve) => child.once('exit', resolve));
    this.firstLine = new Promise((resolve) => {
      createInterface(child.stdout!)
        .once('line', resolve)
        .once('close', () => resolve(''));
    });
    createInterface(child.stderr!).on('line', log);
  }

  pressEnter(): void {
    this.#child.stdin?.write('\n');
  }

  /** Sends a signal, and returns the exit code. */
  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<number | null> {
    this.#child.kill(signal);
    return this.exited;
  }

  /** Asks the process to shut down, and returns its exit code. */
  async stop(): Promise<number | null> {
    this.#child.stdin?.destroy();
    if (this.#child.connected) this.#child.disconnect();
    const timer = setTimeout(() => void this.kill(), stopTimeoutMs);
    return this.exited.finally(() => clearTimeout(timer));
  }
}
