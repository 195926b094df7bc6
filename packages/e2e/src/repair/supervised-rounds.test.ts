// Random faults under recorded load, with no help but a supervisor's. CONCLAVE_TEST_ROUNDS sets their number, and
// CONCLAVE_TEST_SEED chooses them.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { HistoryRandom } from '@conclave/harness/history/testing/random';
import { conclave } from '@conclave/harness/processes/conclave-program';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';
import { diskErrors, FailingDisk } from '@conclave/storage/testing/sweep/failing-disk.ts';
import { applyDamage, copyDirectory, describeDamage, documentedDamage, findFile } from './damage.ts';
import { healthyStatus, startRepairable } from './supervisor.ts';

const { CONCLAVE_TEST_ROUNDS, CONCLAVE_TEST_SEED = '1', CONCLAVE_TEST_SOAK } = process.env;
const rounds = Number(CONCLAVE_TEST_ROUNDS ?? (CONCLAVE_TEST_SOAK ? 200 : 0));
/** A wiped disk waits for 300 election timeouts. */
const electionMs = 200;
const recoveryTimeoutMs = 180_000;
const writes = 10;

interface Stage {
  readonly cluster: ProcessCluster;
  readonly disks: readonly FailingDisk[];
  readonly load: RecordedLoad;
  readonly random: HistoryRandom;
}

/** Causes a fault that leaves a majority its data, and describes it. */
type Fault = (stage: Stage, victim: number) => Promise<string>;

const damage: Fault = async ({ cluster, random }, victim) => {
  await cluster.kill(victim);
  const directory = cluster.directoryOf(victim);
  const current = readdirSync(directory).findLast((name) => name.startsWith('state')) ?? '';
  const possible = documentedDamage()
    .map((one) => ({ ...one, file: one.file.replace('state', current) }))
    .filter(({ file, kind }) => !kind.startsWith('from') && findFile(directory, file) !== null);
  const chosen = random.pick(possible);
  applyDamage(directory, chosen);
  return describeDamage(chosen);
};

/** The disks of some members fail, also during their next start. */
const diskError: Fault = async (stage, victim) => {
  const { cluster, disks, random } = stage;
  const [error, victims] = [random.pick(diskErrors), someOf(stage, victim)];
  await cluster.kill(...victims);
  for (const id of victims) {
    const fault = { error, skipped: random.integer(0, 60), isLasting: random.chance(0.5) };
    disks[id - 1]?.fail({ ...fault, prefix: cluster.directoryOf(id) });
  }
  await supervise(cluster, () => victims.every((id) => disks[id - 1]?.failedCall !== null));
  for (const disk of disks) disk.recover();
  return `${error} on ${victims.join()}`;
};

const oldCopy: Fault = async ({ cluster, load }, victim) => {
  const directory = cluster.directoryOf(victim);
  await cluster.kill(victim);
  const copy = copyDirectory(directory, `${directory}-old`);
  await superviseUntilHealthy(cluster);
  await load.waitForWrites(writes);
  await cluster.kill(victim);
  rmSync(directory, { recursive: true });
  cpSync(copy, directory, { recursive: true });
  rmSync(copy, { recursive: true });
  return 'an old copy';
};

const wipe: Fault = async ({ cluster }, victim) => {
  await cluster.kill(victim);
  rmSync(cluster.directoryOf(victim), { recursive: true });
  return 'a wiped disk';
};

const kill: Fault = async (stage, victim) => {
  const victims = someOf(stage, victim);
  await stage.cluster.kill(...victims);
  return `a kill of ${victims.join()}`;
};

const partition: Fault = async ({ cluster, load }, victim) => {
  cluster.peerProxies.get(victim)?.drop({ refuse: true });
  await load.waitForWrites(writes);
  cluster.peerProxies.get(victim)?.heal();
  return 'a partition';
};

function someOf({ cluster, random }: Stage, victim: number): number[] {
  return cluster.ids.filter((id) => id === victim || random.chance(0.5));
}

async function supervise(cluster: ProcessCluster, isDone: () => boolean | Promise<unknown>): Promise<void> {
  const restartAndCheck = async (): Promise<unknown> => {
    for (const id of cluster.ids) if (!cluster.isRunning(id)) cluster.run(id);
    return isDone();
  };
  await waitFor(restartAndCheck, recoveryTimeoutMs, () => cluster.output(), 250);
}

async function superviseUntilHealthy(cluster: ProcessCluster): Promise<void> {
  const isReady = async (id: number): Promise<boolean> =>
    (await cluster.isReady(id)) && findFile(cluster.directoryOf(id), 'roster.json') !== null;
  await supervise(cluster, async () => {
    if (!(await Promise.all(cluster.ids.map(isReady))).every(Boolean)) return false;
    await using client = await cluster.connect();
    return await healthyStatus(client, cluster.ids.length).catch(() => null);
  });
}

const everyFault = [damage, damage, damage, diskError, diskError, diskError, kill, kill, partition, oldCopy];
const options = { skip: requires('linux', 'gcc'), timeout: (rounds + 3) * recoveryTimeoutMs };

test('whenever a majority has its data, all voters return without a person', options, async (context) => {
  using directory = temporaryDirectory();
  const disks = ['1', '2', '3'].map((name) => {
    mkdirSync(join(directory.path, name));
    return FailingDisk.create(join(directory.path, name));
  });
  const [rejoin, founding] = ['rejoin', 'founding'].map((name) => {
    writeFileSync(join(directory.path, name), randomBytes(32).toString('hex'), { mode: 0o600 });
    return join(directory.path, name);
  }) as [string, string];
  await using cluster = await startRepairable({
    electionMs,
    heartbeatMs: electionMs / 5,
    proxied: 'peers',
    launch: (args) => {
      const env = disks[Number(args[args.indexOf('--id') + 1]) - 1]?.environment ?? {};
      const member = conclave([...args, '--rejoin-secret', rejoin, '--founding-secret', founding], { env });
      member.expectExit();
      return member;
    },
  });
  rmSync(founding);
  await using load = await RecordedLoad.start(cluster);
  const stage = { cluster, disks, load, random: new HistoryRandom(Number(CONCLAVE_TEST_SEED)) };
  const draw = (): Fault => (stage.random.chance(0.03) ? wipe : stage.random.pick(everyFault));
  const faults = rounds === 0 ? [diskError, damage] : Array.from({ length: rounds }, draw);
  for (const [round, fault] of faults.entries()) {
    const victim = stage.random.pick(cluster.ids);
    const description = `round ${round + 1}, server ${victim}: ${await fault(stage, victim)}`;
    await assert.doesNotReject(superviseUntilHealthy(cluster), description);
    await load.waitForWrites(writes);
    // A member keeps its damaged files for a day, and refuses another repair until then.
    for (const id of cluster.ids) rmSync(join(cluster.directoryOf(id), 'damaged'), { recursive: true, force: true });
    context.diagnostic(description);
  }
  await load.verify();
});
