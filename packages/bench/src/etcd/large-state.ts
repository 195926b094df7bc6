import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { defaultConnections } from '@conclave/load';
import { type Memory, memoryOf } from '../process-usage.ts';
import { restartAll } from '../restart/restart-all.ts';
import { conclave, ServerCluster } from '../server-cluster.ts';
import { besidePuts, outstanding, rateShare } from '../snapshot/beside-puts.ts';
import { fill, filledPrefix } from '../snapshot/contents.ts';
import { shown } from '../table.ts';
import { EtcdCluster } from './etcd-cluster.ts';
import type { EtcdLoad } from './etcd-load.ts';
import { atLeast, atMost, type Row, rowsOf } from './rows.ts';

const keys = 1_000_000;
const valueBytes = 256;
/** After the filling: both still write, merge and collect. */
const settleMs = 10_000;
/** Of the puts alone, before and after the snapshot. */
const putSeconds = 5;
const mib = 2 ** 20;

interface LargeState {
  /** Of each member. */
  readonly memories: readonly Memory[];
  /** Of each member, from the start of its process until it has answered a linearizable read. */
  readonly restartSeconds: readonly number[];
  /** What puts keep of their rate while a snapshot is saved. */
  readonly rateShare: number;
  readonly saveSeconds: number;
}

export interface LargeStateOptions {
  readonly directory: string;
  readonly generator: EtcdLoad;
  readonly say: (text: string) => void;
}

/** A million keys in each, one after the other: what they take, how soon a member is back, and what a snapshot costs those who write. */
export async function compareLargeStates(
  options: LargeStateOptions,
): Promise<{ readonly rows: readonly Row[]; readonly notes: readonly string[] }> {
  options.say(`${keys} keys in etcd`);
  const etcd = await largeStateOfEtcd(options);
  options.say('the same in ours');
  const ours = await largeStateOfOurs(options);
  const own = ({ memories }: LargeState): string => memories.map(({ ownBytes }) => shown(ownBytes / mib)).join(', ');
  const rows = [
    ...rowsOf(
      [atMost('memory of a member with 1,000,000 keys, MiB', 1, ({ residentBytes }: Memory) => residentBytes / mib)],
      ours.memories,
      etcd.memories,
    ),
    ...rowsOf(
      [atMost('restart of a member with 1,000,000 keys, s', 1, (seconds: number) => seconds)],
      ours.restartSeconds,
      etcd.restartSeconds,
    ),
    ...rowsOf(
      [
        {
          ...atLeast('put/s while a snapshot is saved, relative to without', 0.7, (share: number) => share),
          isRatio: true,
        },
      ],
      [ours.rateShare],
      [etcd.rateShare],
    ),
  ];
  const notes = [
    `of that memory, MiB without files that are mapped, of each member: ours ${own(ours)}; etcd ${own(etcd)}`,
    `the snapshot of these keys took, beside the puts: ours ${shown(ours.saveSeconds)} s; etcd ${shown(etcd.saveSeconds)} s`,
  ];
  return { rows, notes };
}

async function largeStateOfOurs({ directory, say }: LargeStateOptions): Promise<LargeState> {
  await using cluster = await ServerCluster.plan('large', directory);
  await cluster.start();
  await using client = await cluster.connect();
  await fill(client, keys);
  await sleep(settleMs);
  const memories = cluster.pids.map(memoryOf);
  const file = join(directory, 'large.snapshot');
  const { workSeconds, ...rates } = await besidePuts(cluster, putSeconds, say, async () =>
    conclave('snapshot', 'save', file, '--endpoints', cluster.endpoints.join(',')),
  );
  const restartSeconds = await restartAll(cluster, `${filledPrefix}0`);
  return { memories, restartSeconds, rateShare: rateShare(rates), saveSeconds: workSeconds };
}

/** What the generator's `snapshot` prints. */
interface Saved {
  readonly before_s: number;
  readonly during_s: number;
  readonly after_s: number;
  readonly save_s: number;
}

async function largeStateOfEtcd({ directory, generator, say }: LargeStateOptions): Promise<LargeState> {
  await using cluster = await EtcdCluster.start(directory);
  await generator.fill(cluster, keys, valueBytes);
  await sleep(settleMs);
  const memories = cluster.pids.map(memoryOf);
  const { after_s, before_s, during_s, save_s } = await generator.run<Saved>(cluster, 'snapshot', {
    out: outstanding,
    conns: defaultConnections(outstanding),
    keys: 10_000,
    val: valueBytes,
    warm: '3s',
    dur: `${putSeconds}s`,
    file: join(directory, 'large.etcd'),
  });
  say(`${shown(before_s)} puts a second alone, ${shown(during_s)} meanwhile, for ${shown(save_s)} s`);
  const restartSeconds = await restartAll(cluster, 'k0000000');
  return { memories, restartSeconds, rateShare: (2 * during_s) / (before_s + after_s), saveSeconds: save_s };
}
