// The part of a frozen cluster that releases before level 3 do not store. The query `list` and the digest show it.

import { once } from 'node:events';
import { runAsLeader, runShards } from '@conclave/client/jobs';
import { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { LoneMember } from './lone-member.ts';

const exitingProgram = `
  import { connect } from ${JSON.stringify(import.meta.resolve('@conclave/client'))};
  const client = await connect();
  const session = await client.session();
  await client.lock('exited', { session });
  await client.put('exited', '', { session });
  process.exit(7);`;

/** Stores a compressed value, the traces of a process that has exited, a leader's failure and a plan of shards. */
export async function storeLevel3Contents(member: LoneMember, token: string): Promise<void> {
  await using client = await member.connect(token);
  await client.put('compressed', 'compressible '.repeat(1_500));

  const env = { CONCLAVE_ENDPOINTS: member.endpoint, CONCLAVE_TOKEN: token };
  await using child = new Child(['--conditions=conclave-source', '--eval', exitingProgram], { env });
  if ((await child.waitForExit(waitTimeoutMs)).code !== 7) throw new Error(child.output());

  const stop = new AbortController();
  const { signal } = stop;
  const running = [
    runAsLeader(client, 'failing', () => Promise.reject(new Error('is frozen')), { signal, onError: () => {} }),
    runShards(client, 'outbox', 2, async (shard) => void (await once(shard.signal, 'abort')), { signal }),
  ];
  const has = async (key: string): Promise<boolean> => (await client.get(key)) !== null;
  const isStored = async (): Promise<boolean> =>
    (await has('jobs/terms/failing')) && (await has('jobs/shards/outbox')) && !(await has('exited'));
  await waitFor(isStored, waitTimeoutMs, () => 'the exit, the failure or the plan is not stored');
  stop.abort();
  await Promise.all(running);
}
