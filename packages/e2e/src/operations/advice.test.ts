// Causes each problem that `conclave check` reports, and follows its remedy. The cluster must end up healthy, with all
// of its data. Problems that need no files or processes run in virtual time, with the SDK calls behind the commands.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { assessUpgrade, findProblems, type Problem } from '@conclave/admin-tasks';
import { type Client, connect, grantLease } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { clusterHealth } from '@conclave/client/internal';
import { Harness } from '@conclave/client/testing/harness.ts';
import { updatePolicy } from '@conclave/config';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { type ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { clientUrlOf, peerUrlOf } from '@conclave/member/src/in-memory/member-cluster.ts';
import type { ClusterSettings } from '@conclave/member/testing/cluster.ts';
import { misapplyNextWrite } from '@conclave/member/testing/misapply.ts';
import { stubMemory } from '@conclave/member/testing/stubs.ts';
import { until } from '@conclave/member/testing/until.ts';
import { type AlarmKind, alarmDescriptions, decodeJoinToken, supportedLevels } from '@conclave/protocol';
import { loadJoinKeys } from '@conclave/protocol/join-keys';
import { type FoundingOptions, issueCertificate } from '@conclave/server';
import { hash } from '@conclave/server/src/hashes.ts';
import { clock } from '@conclave/server/src/system-time.ts';
import { applyDamage, copyDirectory, hashFiles } from '../repair/damage.ts';
import { checkUntil, startRepairable, superviseUntilHealthy } from '../repair/supervisor.ts';

const dayMs = 86_400_000;
const call = { timeoutMs: 10_000 };

/** Sees a cluster as `conclave check` does. */
class Operator {
  readonly client: Client;
  readonly #waitFor: (condition: () => Promise<boolean>, describe: () => string) => Promise<unknown>;

  constructor(client: Client, wait: (condition: () => Promise<boolean>, describe: () => string) => Promise<unknown>) {
    this.client = client;
    this.#waitFor = wait;
  }

  async #until(condition: (problems: readonly Problem[], isSettled: boolean) => boolean): Promise<void> {
    let seen: unknown;
    const holds = async (): Promise<boolean> => {
      const status = await this.client.status(call);
      const problems = findProblems(status, (await clusterHealth(this.client, call)).alarms);
      seen = { problems, status };
      return condition(
        problems,
        status.members.every(({ membership }) => membership === 'voter'),
      );
    };
    await this.#waitFor(
      async () => holds().catch(() => false),
      () => JSON.stringify(seen),
    );
  }

  /** Waits for the problem. Its remedy must contain `words`, which the test then follows. */
  async reads(kind: AlarmKind, ...words: readonly string[]): Promise<void> {
    await this.#until((problems) => problems.some((problem) => problem.kind === kind));
    const { remedy } = alarmDescriptions[kind];
    for (const phrase of words) assert.ok(remedy.includes(phrase), `"${remedy}" no longer says "${phrase}"`);
  }

  /** `ignored` are the problems that may stay. */
  async findsHealth(ignored: readonly string[]): Promise<void> {
    await this.#until((problems, isSettled) => isSettled && problems.every(({ kind }) => ignored.includes(kind)));
    assert.equal((await this.client.get('kept'))?.text(), 'yes');
    await this.client.put('after', 'yes');
  }
}

type Scenario = (context: TestContext) => Promise<void>;

interface Virtual {
  readonly harness: Harness;
  readonly cluster: Harness['cluster'];
  readonly operator: Operator;
  readonly client: Client;
  readonly leader: number;
  readonly followers: readonly [number, number];
}

function inVirtualTime(run: (world: Virtual) => Promise<void>, size = 3, settings: ClusterSettings = {}): Scenario {
  return async (context) => {
    const harness = await Harness.start(context, size, undefined, {
      hash,
      joinKeys: await loadJoinKeys(),
      heartbeatMs: 250,
      electionMs: 1_000,
      ...settings,
    });
    const { cluster } = harness;
    cluster.mayQuarantine = true;
    const endpoints = [1, 2, 3, 4].map(clientUrlOf);
    const { client } = await harness.client({ endpoints, identity: 'idempotency-key' });
    const operator = new Operator(client, async (condition, describe) => {
      // The longest alarm lasts for 15 minutes.
      for (let round = 0; !(await condition()); round++) {
        assert.ok(round < 130, describe());
        await harness.sleep(round < 30 ? 1_000 : 10_000);
      }
    });
    await client.put('kept', 'yes');
    await harness.settled();
    const leader = cluster.leader as number;
    const followers = cluster.ids.filter((id) => id !== leader) as unknown as [number, number];
    await run({ harness, cluster, operator, client, leader, followers });
    await operator.findsHealth([]);
  };
}

/** Does what `conclave member replace ID ADDRESS` does. */
async function replace({ client, cluster, harness }: Virtual, old: number): Promise<void> {
  const next = cluster.ids.length + 1;
  const { id, token } = await admin.addMember(client, { clientUrl: clientUrlOf(next), peerUrl: peerUrlOf(next) });
  await cluster.join(id, decodeJoinToken(token).secret);
  await until(async () => (await client.status()).members.some((one) => one.id === id && one.membership === 'voter'));
  await admin.removeMember(client, old);
  await harness.sleep(10_000);
  await cluster.kill(old);
}

function withRealTime(client: Client): Operator {
  return new Operator(client, async (condition, describe) => waitFor(condition, 60_000, describe, 200));
}

const sessionless = { identity: 'idempotency-key', timeoutMs: waitTimeoutMs } as const;
/** A busy machine causes these by itself. */
const noise = ['diskSlow', 'leaderChanges', 'clockSkew'];

function withFiles(
  member: Partial<FoundingOptions>,
  run: (cluster: SecureCluster, operator: Operator) => Promise<void>,
) {
  return async (): Promise<void> => {
    await using cluster = await SecureCluster.start({ member });
    await using client = await connect({
      ...sessionless,
      endpoints: cluster.endpoints,
      ca: cluster.ca,
      credentials: cluster.adminToken,
    });
    const operator = withRealTime(client);
    await client.put('kept', 'yes');
    await run(cluster, operator);
    await operator.findsHealth(noise);
  };
}

function withProcesses(run: (cluster: ProcessCluster, operator: Operator) => Promise<void>): Scenario {
  return async () => {
    await using cluster = await startRepairable();
    await using client = await connect({ ...sessionless, endpoints: cluster.endpoints });
    await client.put('kept', 'yes');
    await run(cluster, withRealTime(client));
  };
}

async function damage(cluster: ProcessCluster, server: number): Promise<void> {
  await cluster.kill(server);
  applyDamage(cluster.directoryOf(server), { file: 'log/CURRENT', kind: 'flipped' });
}

const memory = { share: 0 };

/** failures/divergence.test.ts follows the remedy for `diverged`, with a bug planted in real members. */
const scenarios: Readonly<Record<Exclude<AlarmKind, 'diverged'>, Scenario>> = {
  diskLow: inVirtualTime(async ({ cluster, leader, operator }) => {
    cluster.setDiskLow(leader, true);
    await operator.reads('diskLow', 'Free or add disk space');
    cluster.setDiskLow(leader, false);
  }),

  writesRefused: inVirtualTime(async ({ client, cluster, followers, operator }) => {
    for (const id of followers) cluster.setDiskLow(id, true);
    await operator.reads('writesRefused', 'Free or add disk space', 'resume automatically');
    await assert.rejects(client.put('refused', ''), { code: 'NO_SPACE' });
    for (const id of followers) cluster.setDiskLow(id, false);
  }),

  memoryHigh: inVirtualTime(
    async ({ cluster, operator }) => {
      memory.share = 0.8;
      await operator.reads('memoryHigh', 'give the members more memory');
      memory.share = 0.4;
      for (const id of cluster.ids) await cluster.kill(id).then(async () => cluster.restart(id));
    },
    3,
    { memoryOf: () => stubMemory(() => memory.share) },
  ),

  noLeader: inVirtualTime(async ({ cluster, followers, operator }) => {
    for (const id of followers) await cluster.kill(id);
    await operator.reads('noLeader', 'Start the members that are down');
    for (const id of followers) await cluster.restart(id);
  }),

  memberDown: inVirtualTime(async (world) => {
    const { cluster, followers, operator } = world;
    await cluster.kill(followers[0]);
    await operator.reads('memberDown', 'Restart it');
    await cluster.restart(followers[0]);
    await operator.findsHealth([]);
    await cluster.kill(followers[1]);
    await operator.reads('memberDown', 'is lost, run conclave member replace');
    await replace(world, followers[1]);
  }),

  massExpiry: inVirtualTime(async ({ client, operator }) => {
    await Promise.all(Array.from({ length: 20 }, async () => grantLease(client, { ttlMs: 5_000 })));
    // The cause is outside the cluster, so the alarm must end with no change to the members.
    await operator.reads('massExpiry', 'Check the network');
  }),

  clockSkew: inVirtualTime(async ({ cluster, followers, operator }) => {
    const right = cluster.world.clock;
    const wrong = { ...right, wallMs: () => right.wallMs() + 60_000 };
    await cluster.kill(followers[0]);
    Object.assign(cluster.world, { clock: wrong });
    await cluster.restart(followers[0]);
    await operator.reads('clockSkew', 'Synchronize the clock');
    wrong.wallMs = () => right.wallMs();
  }),

  tokenExpiry: inVirtualTime(async ({ client, cluster, operator }) => {
    const old = await admin.createToken(client, 'app', { roles: ['admin'], ttlMs: 10 * dayMs });
    const right = { ...cluster.world.clock };
    Object.assign(cluster.world.clock, { wallMs: () => right.wallMs() + 9.5 * dayMs });
    await operator.reads('tokenExpiry', 'conclave token create', 'revoke the old one');
    await admin.createToken(client, 'app');
    await admin.revokeToken(client, old.id);
  }),

  membershipStuck: inVirtualTime(async ({ cluster, followers: [dead, leaving], leader, harness, operator }) => {
    await cluster.kill(dead);
    await harness.sleep(5_000);
    const { writes } = cluster.member(leader)!.service;
    writes.proposer.proposeInternal(() => ({ type: 'memberRole', member: leaving, role: 'learner' }));
    await operator.reads('membershipStuck', 'Start the members that are down');
    await cluster.restart(dead);
    const { client } = operator;
    await until(async () => (await client.status()).members.some(({ membership }) => membership === 'learner'));
    await admin.promoteMember(client, leaving);
  }),

  upgradePending: inVirtualTime(async ({ client, cluster, harness, operator }) => {
    for (const id of cluster.ids) {
      cluster.levels.set(id, { minLevel: 1, maxLevel: supportedLevels.maxLevel + 1 });
      await cluster.kill(id).then(async () => cluster.restart(id));
      await operator.findsHealth([]);
    }
    cluster.skip(7 * dayMs);
    await harness.sleep(10_000);
    await operator.reads('upgradePending', 'Run conclave upgrade status, and take the next step');
    const { nextStep, targetLevel } = assessUpgrade(await client.status());
    assert.match(nextStep, /run conclave upgrade finalize/);
    await admin.finalizeUpgrade(client, targetLevel);
  }),

  diskSlow: inVirtualTime(async ({ client, cluster, harness, leader, operator }) => {
    for (let write = 0; write < 150; write++) {
      const resume = cluster.stallDisk(leader);
      await Promise.all([client.put('load', ''), harness.sleep(200).then(resume)]);
    }
    await operator.reads('diskSlow', 'what else uses the disk', 'conclave leader transfer');
    assert.notEqual(await admin.transferLeadership(client), leader);
  }),

  diskStalled: inVirtualTime(async (world) => {
    const resume = world.cluster.stallDisk(world.followers[0]);
    await world.client.put('load', '');
    await world.operator.reads('diskStalled', 'Check its volume');
    resume();
  }),

  leaderChanges: inVirtualTime(async ({ cluster, harness, operator }) => {
    for (let failure = 0; failure < 4; failure++) {
      const leader = cluster.leader as number;
      cluster.isolate(leader);
      await harness.sleep(5_000);
      cluster.rejoin(leader);
      await harness.sleep(5_000);
    }
    await operator.reads('leaderChanges', 'network failure');
  }),

  clientsRejected: inVirtualTime(async ({ client, operator }) => {
    await admin.setQuota(client, { prefix: 'app/', keys: 0 });
    for (let write = 0; write < 10; write++) await assert.rejects(client.put('app/a', ''), { code: 'LIMIT_EXCEEDED' });
    await operator.reads('clientsRejected', 'its quota');
    await admin.setQuota(client, { prefix: 'app/', keys: 1 });
    await client.put('app/a', '');
  }),

  stateDisputed: inVirtualTime(async (world) => {
    const { client, cluster, followers, harness, operator } = world;
    const [wrong, absent] = followers;
    await cluster.kill(absent);
    misapplyNextWrite(cluster.member(wrong)!);
    await client.put('disputed', 'right');
    await operator.reads('stateDisputed', 'Start the voters that are down', 'choose a state and remove the other');
    // The voter that is down cannot return.
    for (const id of [absent, wrong]) {
      await admin.removeMember(client, id);
      await harness.sleep(5_000);
    }
    await cluster.kill(wrong);
    assert.equal((await client.get('disputed'))?.text(), 'right');
  }),

  diskDamaged: inVirtualTime(
    async (world) => {
      const { client, cluster, operator } = world;
      cluster.disk(1).latentDamage = 'a table is damaged';
      // A replacement at the same address would have to stop the member, which has the only copy.
      await operator.reads('diskDamaged', 'Do not stop it', 'snapshot save', 'member replace with a new address');
      for await (const chunk of admin.saveSnapshot(client)) assert.ok(chunk, 'a chunk is missing');
      await replace(world, 1);
    },
    1,
    { tuning: { scrubIntervalMs: 8_000 } },
  ),

  taskFailing: inVirtualTime(async ({ cluster, operator }) => {
    const disk = cluster.disk(1);
    const { space } = disk;
    Object.defineProperty(disk, 'space', { get: () => assert.fail('EACCES') });
    await operator.reads('taskFailing', 'Remove the cause');
    Object.defineProperty(disk, 'space', { value: space });
  }, 1),

  certificate: withFiles({}, async (cluster, operator) => {
    cluster.writeCertificate({ cert: 'garbage', key: 'garbage' });
    // This saves the minute until the member reads the files by itself.
    await cluster.member(1).reloadCertificate();
    await operator.reads('certificate', 'Replace the files named by --tls-cert and --tls-key');
    cluster.writeCertificate(await issueCertificate(cluster.authority, ['127.0.0.1'], 365));
    await cluster.member(1).reloadCertificate();
  }),

  async auditLog(context) {
    using directory = temporaryDirectory();
    const auditLog = join(directory.path, 'audit.log');
    await withFiles({ auditLog }, async (cluster, operator) => {
      rmSync(directory.path, { recursive: true });
      await cluster.tokenFor('lost', 'cluster read');
      await operator.reads('auditLog', 'the --audit-log file and its directory');
      mkdirSync(directory.path);
      await cluster.tokenFor('logged', 'cluster read');
      await waitFor(
        () => readdirSync(directory.path).length > 0 && readFileSync(auditLog, 'utf8').includes('logged'),
        waitTimeoutMs,
        () => 'no line',
      );
      // The alarm stays for five minutes after the last lost line.
      context.mock.method(clock, 'nowMs', () => performance.now() + 300_000);
    })();
  },

  async webhookFailing() {
    await using receiver = await WebhookReceiver.start();
    await withFiles({ webhooks: [receiver.webhook] }, async (cluster, operator) => {
      const send = async () => runConclave(['webhook', 'test', 'test'], { env: receiver.environment });
      receiver.respond = (response) => response.writeHead(503).end();
      await updatePolicy(cluster.admin, 'limit', () => ({ schema: { type: 'number' } }));
      await operator.reads('webhookFailing', 'Run conclave webhook test', 'check the receiver');
      assert.match(JSON.stringify(await send()), /503/);
      receiver.respond = (response) => response.end();
      assert.equal((await send()).code, 0);
    })();
  },

  // The first half of this remedy is the way to `memberRepaired`.
  dataLost: withProcesses(async (cluster, operator) => {
    await damage(cluster, 3);
    await using unable = conclave([...cluster.commandOf(3), '--no-repair']);
    await operator.reads('dataLost', 'If it cannot, run conclave member replace');
    await using replacing = conclave(['member', 'replace', '3', '--timeout', '60s'], { env: cluster.environment });
    const token = await replacing.line(/^\S+$/, waitTimeoutMs);
    await unable.kill();
    await using _ = conclave(['server', '--data', join(cluster.directory.path, 'new'), '--join', token]);
    assert.equal((await replacing.waitForExit(60_000)).code, 0, replacing.output());
    await operator.findsHealth(noise);
  }),

  memberRepaired: withProcesses(async (cluster, operator) => {
    await damage(cluster, 3);
    await superviseUntilHealthy(cluster, 3);
    await operator.reads('memberRepaired', 'Its old files are in the folder damaged');
    await operator.findsHealth([...noise, 'memberRepaired']);
    assert.equal(readdirSync(join(cluster.directoryOf(3), 'damaged')).length, 1);
  }),
};

test('every problem has a scenario', () => {
  assert.deepEqual([...Object.keys(scenarios), 'diverged'].toSorted(), Object.keys(alarmDescriptions).toSorted());
});

for (const [kind, scenario] of Object.entries(scenarios))
  test(`the remedy for ${kind} works`, { timeout: 180_000 }, scenario);

test('the runbook for lost writes brings them back', { timeout: 180_000 }, async () => {
  await using cluster = await startRepairable();
  const run = async (...args: string[]): Promise<void> => {
    const { code, stderr } = await runConclave(args, { env: cluster.environment });
    assert.equal(code, 0, stderr);
  };
  const write = async (key: string, times: number): Promise<void> => {
    await using client = await connect({ ...sessionless, endpoints: cluster.endpoints });
    for (let i = 0; i < times; i++) await client.put(key, 'yes');
  };
  // Member 1 lags, member 2 is rolled back, and only member 3 keeps the writes.
  const [rolledBack, witness] = [cluster.directoryOf(2), cluster.directoryOf(3)];
  await cluster.kill(1, 2);
  const copy = copyDirectory(rolledBack, `${rolledBack}-copy`);
  cluster.run(2);
  await write('kept', 20);
  await cluster.kill(2, 3);
  rmSync(rolledBack, { recursive: true });
  renameSync(copy, rolledBack);
  for (const id of [1, 2]) cluster.run(id);
  await write('later', 1);

  const stopping = cluster.run(3);
  await stopping.waitForExit(waitTimeoutMs);
  assert.match(stopping.output(), /the cluster has lost writes.*data-lost\.md/);
  const before = hashFiles(witness);
  cluster.run(3);
  await checkUntil(cluster, /\(member 3\).*writes that the cluster has lost: save them with `conclave data export`/);

  await cluster.kill(3);
  const lost = join(cluster.directory.path, 'lost.snapshot');
  await run('data', 'export', witness, lost);
  assert.deepEqual(hashFiles(witness), before);
  await run('snapshot', 'save', join(cluster.directory.path, 'cluster.snapshot'));
  await cluster.kill(1, 2);
  const members = cluster.ids.flatMap((id) => ['--member', `${id}=${cluster.urlsOf(id).join(',')}`]);
  for (const id of cluster.ids) {
    const place = ['--data', cluster.directoryOf(id), '--id', `${id}`, '--cluster', cluster.name, ...members];
    await run('snapshot', 'restore', lost, '--replace', '--incarnation=2', '--keep-tokens', ...place);
    cluster.run(id);
  }
  await using client = await connect({ ...sessionless, endpoints: cluster.endpoints });
  await withRealTime(client).findsHealth(noise);
});
