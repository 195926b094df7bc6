import { listMembers } from '@conclave/client/admin';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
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
  static async restore(release: FrozenRelease, directory: string, token: string): Promise<LoneMember> {
    const { encryptedBackup, identityFile } = release;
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
    const member = await LoneMember.start(directory);
    // The first leader records the founding members, which takes a revision. Reads do not wait for that.
    await using client = await member.connect(token);
    const isRecorded = async (): Promise<boolean> => (await listMembers(client)).length > 0;
    await waitFor(isRecorded, waitTimeoutMs, () => 'the founding member is not recorded');
    return member;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#member.stop();
  }
}
