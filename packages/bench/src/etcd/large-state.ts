import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { restartAll, toRestartable } from '../benchmarks/restart.ts';
import { ConclaveCluster } from '../harness/conclave-cluster.ts';
import { fill, filledPrefix } from '../harness/dataset.ts';
import { formatNumber } from '../harness/format.ts';
import { defaultConnections } from '../harness/load-generator.ts';
import { type Memory, readMemory } from '../harness/process-usage.ts';
import { conclaveBin, runProgram } from '../harness/programs.ts';
import { backgroundOutstanding, measurePutImpact, retainedThroughput } from '../harness/steady-puts.ts';
import type { Context } from './context.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import { atLeast, atMost, evaluate } from './rows.ts';

const keys = 1_000_000;
const valueBytes = 256;
/** Lets compaction and garbage collection finish after the fill. */
const settleMs = 10_000;
/** Duration of the baseline measurements before and after the snapshot. */
const putSeconds = 5;
const mib = 2 ** 20;

interface LargeState {
  readonly memories: readonly Memory[];
  /** Time from each member's process start to its first linearizable read. */
  readonly restartSeconds: readonly number[];
  /** Fraction of put throughput retained during a snapshot. */
  readonly retainedThroughput: number;
  readonly saveSeconds: number;
}

/** Compares memory use, restart time and snapshot overhead with a million keys. */
export async function compareLargeStates(context: Context): Promise<void> {
  context.progress(`${keys} keys in etcd`);
  const etcd = await measureEtcd(context);
  context.progress(`${keys} keys in Conclave`);
  const ours = await measureConclave(context);
  const formatAnonymousMemory = ({ memories }: LargeState): string =>
    memories.map(({ anonymousBytes }) => formatNumber(anonymousBytes / mib)).join(', ');
  const rows = [
    ...evaluate(
      [atMost('memory of a member with 1,000,000 keys, MiB', 0.5, ({ residentBytes }: Memory) => residentBytes / mib)],
      ours.memories,
      etcd.memories,
    ),
    ...evaluate(
      [atMost('restart of a member with 1,000,000 keys, s', 1, (seconds: number) => seconds)],
      ours.restartSeconds,
      etcd.restartSeconds,
    ),
    ...evaluate(
      [
        {
          ...atLeast('put/s while a snapshot is saved, relative to without', 0.7, (share: number) => share),
          isRatio: true,
        },
      ],
      [ours.retainedThroughput],
      [etcd.retainedThroughput],
    ),
  ];
  const notes = [
    `MiB per member, excluding mapped files: Conclave ${formatAnonymousMemory(ours)}; etcd ${formatAnonymousMemory(etcd)}`,
    `snapshot duration under load: Conclave ${formatNumber(ours.saveSeconds)} s; etcd ${formatNumber(etcd.saveSeconds)} s`,
  ];
  context.record({ rows, notes });
}

async function measureConclave({ directory, progress }: Context): Promise<LargeState> {
  await using cluster = await ConclaveCluster.start(directory, { secure: true });
  await using client = await cluster.connectToLeader();
  await fill(client, keys);
  await sleep(settleMs);
  const memories = cluster.pids.map(readMemory);
  const file = join(directory, 'large.snapshot');
  const env = { CONCLAVE_CA: join(directory, 'large.crt'), CONCLAVE_TOKEN: cluster.adminAccess.credentials };
  await writeFile(env.CONCLAVE_CA, cluster.adminAccess.ca!);
  const { workSeconds, ...rates } = await measurePutImpact(cluster, putSeconds, progress, async () =>
    runProgram([conclaveBin, 'snapshot', 'save', file, '--endpoints', cluster.endpoints.join(',')], { env }),
  );
  const restartSeconds = await restartAll(
    toRestartable(cluster.processes, cluster.access.credentials),
    `${filledPrefix}0`,
  );
  return { memories, restartSeconds, retainedThroughput: retainedThroughput(rates), saveSeconds: workSeconds };
}

/** The output of `ebench snapshot`. */
interface SnapshotResult {
  readonly before_s: number;
  readonly during_s: number;
  readonly after_s: number;
  readonly save_s: number;
}

async function measureEtcd({ directory, etcd, generator, progress }: Context): Promise<LargeState> {
  await using cluster = await EtcdCluster.start(etcd, directory, { secure: true });
  await generator.fill(cluster, keys, valueBytes);
  await sleep(settleMs);
  const memories = cluster.pids.map(readMemory);
  const { after_s, before_s, during_s, save_s } = await generator.run<SnapshotResult>(cluster, 'snapshot', {
    out: backgroundOutstanding,
    conns: defaultConnections(backgroundOutstanding),
    keys: 10_000,
    val: valueBytes,
    warm: '3s',
    dur: `${putSeconds}s`,
    roottoken: await cluster.rootToken(),
    file: join(directory, 'large.etcd'),
  });
  progress(
    `${formatNumber(before_s)} puts/s before, ${formatNumber(during_s)} during the ${formatNumber(save_s)} s snapshot`,
  );
  const restartSeconds = await restartAll(cluster, 'k0000000');
  return { memories, restartSeconds, retainedThroughput: (2 * during_s) / (before_s + after_s), saveSeconds: save_s };
}
