import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { type RunningMember, startMember, type WebhookSettings } from '@conclave/server';
import { ClusterAccess, runJson } from './cluster-access.ts';
import type { FrozenRelease } from './frozen-release.ts';

const cluster = 'frozen';

/** The only voter of a cluster, in this process. */
export class LoneMember extends ClusterAccess implements AsyncDisposable {
  readonly endpoint: string;
  readonly #member: RunningMember;

  private constructor(member: RunningMember) {
    const endpoint = `ws://127.0.0.1:${member.clientPort}`;
    super([endpoint]);
    this.endpoint = endpoint;
    this.#member = member;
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

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#member.stop();
  }
}
