import assert from 'node:assert/strict';
import { type Client, connect } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { type RunningMember, startMember, type WebhookSettings } from '@conclave/server';
import type { Answers, FrozenRelease } from './frozen-release.ts';

const cluster = 'frozen';

/** Output fields that are prose, or that depend on the time or the process. */
const volatileFields: ReadonlySet<string> = new Set(['remainingMs', 'file', 'admins', 'waitingFor']);

/** The only voter of a cluster, in this process. */
export class LoneMember implements AsyncDisposable {
  readonly endpoint: string;
  readonly #member: RunningMember;

  private constructor(member: RunningMember) {
    this.#member = member;
    this.endpoint = `ws://127.0.0.1:${member.clientPort}`;
  }

  static async start(directory: string, webhooks: readonly WebhookSettings[] = []): Promise<LoneMember> {
    const [clientPort, peerPort] = await stablePorts(2);
    const members = [{ id: 1, clientUrl: `ws://127.0.0.1:${clientPort}`, peerUrl: `ws://127.0.0.1:${peerPort}` }];
    return new LoneMember(await startMember({ directory, id: 1, cluster, members, webhooks, logLevel: 'silent' }));
  }

  /** Starts on the release's encrypted backup, which `conclave snapshot restore` writes into `directory`. */
  static async restore({ encryptedBackup, identityFile }: FrozenRelease, directory: string): Promise<LoneMember> {
    const founder = ['--id', '1', '--cluster', cluster, '--member', '1=ws://127.0.0.1:1,ws://127.0.0.1:2'];
    await runJson([
      'snapshot',
      'restore',
      encryptedBackup,
      '--incarnation=2',
      '--keep-tokens',
      '--identity',
      identityFile,
      '--data',
      directory,
      ...founder,
    ]);
    return LoneMember.start(directory);
  }

  async connect(token?: string): Promise<Client> {
    return connect({
      endpoints: [this.endpoint],
      timeoutMs: 30_000,
      ...(token !== undefined && { credentials: token }),
    });
  }

  async run(token: string, args: readonly string[]): Promise<unknown> {
    return runJson([...args, '--timeout', '30s'], { CONCLAVE_ENDPOINTS: this.endpoint, CONCLAVE_TOKEN: token });
  }

  async answer(token: string, commandLines: readonly string[]): Promise<Answers> {
    const answers: Record<string, unknown> = {};
    for (const line of commandLines) answers[line] = await this.run(token, line.split(' '));
    return answers;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#member.stop();
  }
}

/** Runs a command with `--json`, and returns its output without the volatile fields. */
export async function runJson(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<unknown> {
  const { code, stderr, stdout } = await runConclave([...args, '--json'], { env });
  assert.equal(code, 0, `conclave ${args.join(' ')}: ${stderr}`);
  return JSON.parse(stdout, (name, value: unknown) => (volatileFields.has(name) ? undefined : value));
}
