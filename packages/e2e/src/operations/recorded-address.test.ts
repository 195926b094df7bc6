import { join } from 'node:path';
import { test } from 'node:test';
import { addMember } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { type RunningMember, startMember } from '@conclave/server';

// A member that could not start would never receive the correction.
test('a joined member restarts although the member table has addresses that it cannot listen on', async () => {
  await using cluster = await SecureCluster.start();
  const [clientUrl = '', peerUrl = ''] = (await stablePorts(2)).map((port) => `ws://127.0.0.1:${port}`);
  const { id, token } = await addMember(cluster.admin, { clientUrl, peerUrl, role: 'learner' });
  const options = { directory: join(cluster.directory.path, 'joined'), join: token, logLevel: 'silent' } as const;
  const record = async ({ member }: RunningMember, urls: { clientUrl: string; peerUrl: string }): Promise<void> => {
    await perform(cluster.admin, { type: 'memberUpdate', member: id, name: null, ...urls });
    await waitFor(
      () => member.keys.size === 2 && member.members.some((recorded) => recorded.clientUrl === urls.clientUrl),
      waitTimeoutMs,
      () => `member ${id} did not receive ${urls.clientUrl}`,
    );
  };
  {
    await using joined = await startMember(options);
    await record(joined, { clientUrl: 'ws://192.0.2.1:1', peerUrl: 'ws://127.0.0.1:1' });
  }
  await using restarted = await startMember(options);
  await record(restarted, { clientUrl, peerUrl });
});
