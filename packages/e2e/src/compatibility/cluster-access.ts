import assert from 'node:assert/strict';
import { type Client, connect } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import type { Answers } from './frozen-release.ts';

/** Output fields that are prose, or that depend on the time or the process. */
const volatileFields: ReadonlySet<string> = new Set(['remainingMs', 'file', 'admins', 'waitingFor']);

/** Uses a cluster through the SDK and the command line of the working tree. */
export class ClusterAccess {
  readonly endpoints: readonly string[];

  constructor(endpoints: readonly string[]) {
    this.endpoints = endpoints;
  }

  async connect(token?: string): Promise<Client> {
    return connect({
      endpoints: this.endpoints,
      timeoutMs: 30_000,
      ...(token !== undefined && { credentials: token }),
    });
  }

  async run(token: string, args: readonly string[]): Promise<unknown> {
    const env = { CONCLAVE_ENDPOINTS: this.endpoints.join(','), CONCLAVE_TOKEN: token };
    return runJson([...args, '--timeout', '30s'], env);
  }

  async answer(token: string, commandLines: readonly string[]): Promise<Answers> {
    const answers: Record<string, unknown> = {};
    for (const line of commandLines) answers[line] = await this.run(token, line.split(' '));
    return answers;
  }
}

/** Runs a command with `--json`, and returns its output without the volatile fields. */
export async function runJson(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<unknown> {
  const { code, stderr, stdout } = await runConclave([...args, '--json'], { env });
  assert.equal(code, 0, `conclave ${args.join(' ')}: ${stderr}`);
  return JSON.parse(stdout, (name, value: unknown) => (volatileFields.has(name) ? undefined : value));
}
