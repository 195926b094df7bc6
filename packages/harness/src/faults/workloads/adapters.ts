// Clients of the etcd API, of the HTTP API and of the SDK share the same keys, recorded in one history for all history
// checkers. A Python process and the SDK compete for one of Conclave's locks, and two clients for one of etcd's.
import { join } from 'node:path';
import { EtcdContender } from '../../adapters/etcd-contender.ts';
import { etcdStore, openEtcdWatch } from '../../adapters/etcd-grpc.ts';
import { httpStore, openEventStream } from '../../adapters/http-api.ts';
import { MovingWatch } from '../../adapters/moving-watch.ts';
import { PythonContender } from '../../adapters/python-contender.ts';
import { HistoryRecorder } from '../../history/recorder.ts';
import { waitTimeoutMs } from '../../processes/process-cluster.ts';
import { KeyClient, keyPrefix } from '../../workers/key-client.ts';
import { LockContender } from '../../workers/lock-contender.ts';
import { Pace } from '../../workers/pace.ts';
import { recordFinalHistory } from '../../workers/recorded-watch.ts';
import type { Workload, WorkloadContext } from '../workload.ts';
import { listActiveKeys } from './mixed.ts';

const apis = [
  { api: 'etcd', connect: etcdStore, open: openEtcdWatch },
  { api: 'http', connect: httpStore, open: openEventStream },
] as const;

/** The short timeout makes a client move on, and with the long one it gets the member's own verdict on an outage. */
const timeoutsMs = [1_500, 8_000];
/** With few keys, other writes often land between the steps of a nested transaction. */
const activeKeys = 2;
const pace = new Pace(15);
const sharedLock = { lock: 'shared', ttlMs: 2_500 };

export async function startAdapterWorkload(context: WorkloadContext): Promise<Workload> {
  const { clients: sets, cluster, directory, scope } = context;
  const recorder = new HistoryRecorder({ path: join(directory, 'history.jsonl') });
  const endpoints = cluster.advertisedEndpoints;
  const load = { keys: () => listActiveKeys().slice(0, activeKeys), pace };
  const sdkOptions = { ...load, name: 'sdk', endpoints, identity: 'session', timeoutMs: waitTimeoutMs } as const;
  const sdk = scope.use(await KeyClient.connect(recorder, sdkOptions));
  const keyClients = [sdk];
  const watches: MovingWatch[] = [];
  for (const { api, connect, open } of apis) {
    for (let set = 1; set <= sets; set++) {
      const options = { ...load, name: `${api}-${set}`, timeoutMs: timeoutsMs[set % timeoutsMs.length] ?? 0 };
      keyClients.push(scope.use(new KeyClient(connect(endpoints), recorder, options)));
      watches.push(new MovingWatch(recorder, { name: `${api}-watch-${set}`, prefix: keyPrefix, endpoints, open }));
    }
  }
  const contenders = [
    scope.use(await LockContender.connect(recorder, { ...sharedLock, name: 'typescript', endpoints, pace })),
    new PythonContender(recorder, { ...sharedLock, name: 'python', endpoints }),
    ...['etcd-holder-1', 'etcd-holder-2'].map((name) => new EtcdContender(recorder, name, endpoints)),
  ];
  for (const client of [...keyClients, ...watches, ...contenders]) scope.spawn(async (signal) => client.run(signal));

  const countProgress = (): Map<string, number> =>
    new Map([
      ...keyClients.map(({ acknowledged, name }) => [name, acknowledged] as const),
      ...watches.map(({ name, reached }) => [name, reached] as const),
      ...contenders.map(({ holds, name }) => [name, holds] as const),
    ]);

  return {
    async waitForProgress() {
      const before = countProgress();
      const listStalled = (): string[] =>
        [...countProgress()].flatMap(([name, count]) => (count === before.get(name) ? [name] : []));
      await scope.waitFor(
        () => listStalled().length === 0,
        () => `no progress by ${listStalled().join(', ')}`,
      );
    },

    async finish() {
      await scope.stopTasks();
      const revision = await sdk.put(`${keyPrefix}end`, waitTimeoutMs);
      await Promise.all(watches.map(async (watch) => watch.end(revision, AbortSignal.timeout(waitTimeoutMs))));
      for (const id of cluster.ids)
        await recordFinalHistory(recorder, `member ${id}`, cluster.endpoint(id), keyPrefix, revision);
      return { checks: [], stats: Object.fromEntries(contenders.map(({ holds, name }) => [`holds: ${name}`, holds])) };
    },

    async history() {
      recorder.close();
      return { records: recorder.records };
    },
  };
}
