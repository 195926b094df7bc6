import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Log, Subprocess } from './subprocess.ts';

export interface ClusterOptions {
  readonly directory: string;
  /** The arguments with which Node.js runs the `conclave` command. */
  readonly command: readonly string[];
  /** Three client ports, and then three peer ports. */
  readonly ports: readonly number[];
  /** Paths of PEM files. With them, the members also enforce access rules. */
  readonly tls?: { readonly cert: string; readonly key: string };
  readonly log: Log;
}

const memberIds = [1, 2, 3];

/** Three processes of `conclave server`. `conclave dev` would not restart one that was killed. */
export class Cluster implements AsyncDisposable {
  readonly endpoints: readonly string[];
  readonly dashboardUrl: string;
  readonly #options: ClusterOptions;
  readonly #flags: readonly string[];
  readonly #members = new Map<number, Subprocess>();

  constructor(options: ClusterOptions) {
    const { directory, ports, tls } = options;
    const secret = join(directory, 'founding.secret');
    writeFileSync(secret, randomUUID(), { mode: 0o600 });
    this.endpoints = memberIds.map((_, i) => `${tls ? 'wss' : 'ws'}://127.0.0.1:${ports[i]}`);
    this.dashboardUrl = `${tls ? 'https' : 'http'}://127.0.0.1:${ports[0]}/`;
    this.#options = options;
    this.#flags = [
      ['--cluster', 'demo', '--founding-secret', secret, '--log-level', 'error', '--log-format', 'text'],
      memberIds.flatMap((id, i) => ['--member', `${id}=${this.endpoints[i]},ws://127.0.0.1:${ports[i + 3]}`]),
      tls ? ['--tls-cert', tls.cert, '--tls-key', tls.key, '--enforce-access'] : [],
    ].flat();
    for (const id of memberIds) this.start(id);
  }

  dataOf(id: number): string {
    return join(this.#options.directory, `member-${id}`);
  }

  start(id: number): void {
    const args = ['server', '--id', `${id}`, '--data', this.dataOf(id), ...this.#flags];
    this.#members.set(id, this.#spawn(`member ${id}`, args));
  }

  async kill(id: number): Promise<void> {
    await this.#members.get(id)?.kill();
  }

  /** Replaces a member's process as systemd does. A leader transfers its leadership first. */
  async restart(id: number): Promise<void> {
    const code = await this.#members.get(id)?.kill('SIGTERM');
    if (code !== 0) throw new Error(`member ${id} did not shut down cleanly: its exit code is ${code}`);
    this.start(id);
  }

  /** Runs a command without credentials. */
  async run(...args: string[]): Promise<void> {
    const code = await this.#spawn('conclave', [...args, '--endpoints', this.endpoints.join()]).exited;
    if (code !== 0) throw new Error(`conclave ${args.join(' ')} exited with ${code}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#members.values()].map(async (member) => member.stop()));
  }

  #spawn(name: string, args: readonly string[]): Subprocess {
    const { command, log } = this.#options;
    return new Subprocess([...command, ...args], {}, (line) => log(`${name}: ${line}`));
  }
}
