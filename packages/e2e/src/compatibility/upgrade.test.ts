// Upgrades between two real builds. See "Upgrades" in packages/e2e/README.md.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect, grantLease } from '@conclave/client';
import { addMember, inspectLock } from '@conclave/client/admin';
import { inspectMember } from '@conclave/client/internal';
import { openBrowser } from '@conclave/harness/processes/browser';
import { Child } from '@conclave/harness/processes/child';
import { type CommandResult, conclaveArguments, readOutput } from '@conclave/harness/processes/conclave-program';
import { hashFiles } from '@conclave/harness/processes/fingerprint';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';
import { buildDashboard, expectText, saveScreenshot } from '../dashboard/harness.ts';
import { buildNextRelease, nextLevel, nextVersion } from './next-level.ts';

/** The arguments of Node.js that start a release's `conclave` command. */
type Release = readonly string[];

const pinned = process.env['CONCLAVE_TEST_PREVIOUS_RELEASE'];
const older: Release = pinned === undefined ? conclaveArguments([]) : [pinned];
const newer: Release = [await buildNextRelease()];

const rollbacks = process.env['CONCLAVE_TEST_SOAK'] ? 5 : 1;
const writesBetweenSteps = 50;

/** A cluster whose members can be restarted with either release. Each restart comes with another fault. */
class Deployment implements AsyncDisposable {
  readonly cluster: ProcessCluster;
  readonly #next: { release: Release };
  #restarts = 0;

  private constructor(cluster: ProcessCluster, next: { release: Release }) {
    this.cluster = cluster;
    this.#next = next;
  }

  static async start(release: Release, members = 3): Promise<Deployment> {
    const next = { release };
    const launch = (args: readonly string[]): Child => new Child([...next.release, ...args]);
    const cluster = await ProcessCluster.start({ members, proxied: 'peers', logLevel: 'info', launch });
    // Until then the cluster is not founded, and an upgrade would found it at the new level.
    await cluster.member(1).line(/saved the member table/, waitTimeoutMs);
    return new Deployment(cluster, next);
  }

  /** Chooses the release of the members that start from now on. */
  use(release: Release): ProcessCluster {
    this.#next.release = release;
    return this.cluster;
  }

  async install(release: Release, id: number): Promise<void> {
    const { cluster } = this;
    const fault = this.#restarts++ % 4;
    cluster.member(id).signal(fault % 2 === 0 ? 'SIGTERM' : 'SIGKILL');
    await cluster.member(id).waitForExit(waitTimeoutMs);
    this.use(release).run(id);
    await cluster.ready(id);
    if (fault === 1) for (const proxy of cluster.peerProxies.values()) proxy.drop();
    if (fault === 2) await this.#pauseLeader();
  }

  /** Pauses the leader until the others have replaced it. */
  async #pauseLeader(): Promise<void> {
    const leader = await this.cluster.leader();
    using _paused = this.cluster.pause(leader);
    await this.cluster.leader(leader);
  }

  /** Runs a command of the release against this cluster. */
  async run(release: Release, ...args: string[]): Promise<CommandResult> {
    await using child = new Child([...release, ...args], { env: this.cluster.environment });
    const { code } = await child.waitForExit(waitTimeoutMs);
    return { code, stdout: readOutput(child, 'stdout'), stderr: readOutput(child, 'stderr') };
  }

  async succeed(release: Release, ...args: string[]): Promise<string> {
    const { code, stderr, stdout } = await this.run(release, ...args);
    assert.equal(code, 0, `conclave ${args.join(' ')}: ${stderr}`);
    return stdout;
  }

  async fail(release: Release, ...args: string[]): Promise<string> {
    const { code, stderr } = await this.run(release, ...args);
    assert.notEqual(code, 0, `conclave ${args.join(' ')} succeeded`);
    return stderr;
  }

  /** Repeats a command until its output matches, because reports and levels take a moment to reach every member. */
  async eventually(expected: RegExp, release: Release, ...args: string[]): Promise<void> {
    let output = '';
    const matches = async (): Promise<boolean> => {
      const { stderr, stdout } = await this.run(release, ...args);
      output = `${stdout}\n${stderr}`;
      return expected.test(output);
    };
    await waitFor(matches, waitTimeoutMs, () => `conclave ${args.join(' ')} printed ${output}`);
  }

  /** Everything that any member process has logged. */
  get logs(): string {
    return this.cluster.processes.flatMap(({ child }) => child.lines.map(({ text }) => text)).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
  }
}

test('a cluster is upgraded, rolled back, upgraded and finalized under faults, and no lock is lost', {
  timeout: 300_000 * rollbacks,
}, async () => {
  await using deployment = await Deployment.start(older);
  const { cluster } = deployment;
  await using load = await RecordedLoad.start(cluster);
  await using client = await cluster.connect();
  await using hold = await client.lock('throughout');
  const roll = async (release: Release, ...ids: number[]): Promise<void> => {
    for (const id of ids) {
      await deployment.install(release, id);
      await load.waitForProgress(writesBetweenSteps);
    }
  };
  const grant = async (): Promise<string> => `${await grantLease(client, { ttlMs: 3_600_000 })}`;
  const assertHeld = async (name: string, { fence, signal }: typeof hold): Promise<void> => {
    signal.throwIfAborted();
    assert.equal((await inspectLock(client, name)).holders[0]?.fence, fence);
  };

  await roll(newer, 1, 2);
  await deployment.eventually(/cannot finalize yet. Upgrade member 3 to 99.0.0/, newer, 'upgrade', 'finalize', '--yes');
  await cluster.member(1).line(/received a greeting/, waitTimeoutMs);
  await roll(newer, 3);
  const early = await grant();
  assert.match(await deployment.fail(newer, 'label', early, 'a'), /leaseLabel needs a cluster at level/);

  for (let round = 0; round < rollbacks; round++) {
    await roll(older, 3, 1, 2);
    await deployment.eventually(/nothing to finalize/, newer, 'upgrade', 'status');
    await roll(newer, 2, 3, 1);
  }

  await cluster.kill(2);
  await deployment.eventually(/Start or remove member 2/, newer, 'upgrade', 'status');
  cluster.run(2);
  await deployment.eventually(/run conclave upgrade finalize/, newer, 'upgrade', 'status');
  await deployment.eventually(new RegExp(`at level ${nextLevel}$`, 'm'), newer, 'upgrade', 'finalize', '--yes');
  await roll(newer, await cluster.leader());
  await deployment.eventually(/^none$/m, newer, 'label', early, 'a');
  const late = await grant();
  await assertHeld('throughout', hold);

  // On a slow machine, the total outage that follows lasts longer than the default TTL.
  await using patientHold = await client.lock('outage', { ttlMs: 120_000 });
  // The previous release refuses the directory, and the new records survive a crash of all members.
  const isRaised = (): boolean =>
    JSON.parse(readFileSync(join(cluster.directoryOf(1), 'member.json'), 'utf8')).level === nextLevel;
  await waitFor(isRaised, waitTimeoutMs, () => 'member 1 has not raised the level of its directory');
  await cluster.kill(...cluster.ids);
  const files = hashFiles(cluster.directoryOf(1));
  const refused = await deployment.fail(older, ...cluster.commandOf(1));
  assert.match(refused, new RegExp(`directory is at level ${nextLevel}, but this release supports up to level`));
  assert.deepEqual(hashFiles(cluster.directoryOf(1)), files);
  for (const id of cluster.ids) cluster.run(id);
  await load.waitForProgress(writesBetweenSteps);
  assert.equal(await deployment.succeed(newer, 'label', early, 'b'), 'a');
  assert.equal(await deployment.succeed(newer, 'label', late, 'b'), 'new');

  await load.verify();
  await assertHeld('outage', patientHold);
  assert.doesNotMatch(deployment.logs, /invalid peer message|cannot read a peer|"alarm":"(diverged|stateDisputed)"/);
});

test('an older SDK, command line and member carry on when a newer member sends what they do not know', {
  timeout: 180_000,
}, async () => {
  await using deployment = await Deployment.start(older);
  const { cluster } = deployment;
  await deployment.install(newer, 1);
  const [throughNewer, throughOlder] = [cluster.endpoint(1), cluster.endpoint(2)];
  for (const endpoint of [throughNewer, throughOlder])
    await deployment.eventually(/^note +Alarm sunspots \(member 1\).*: many/m, older, 'check', '--endpoints', endpoint);

  await using client = await connect({ endpoints: [throughNewer], preferLeader: false });
  const { revision } = await client.put('key', 'value');
  for await (const batch of await client.watch('key', { from: revision })) {
    assert.deepEqual(batch.type === 'events' && batch.events.map(({ key, type }) => [type, key]), [['put', 'key']]);
    break;
  }
  const unknownCode = { code: 'INTERNAL', message: /there is no member 9/, outcome: 'not-applied' };
  await assert.rejects(inspectMember(client, { member: 9 }), unknownCode);
});

test('a newer command line works with older members, which refuse only what is new', { timeout: 180_000 }, async () => {
  await using deployment = await Deployment.start(older, 1);
  await deployment.succeed(newer, 'put', 'key', 'value');
  assert.equal(await deployment.succeed(newer, 'get', 'key'), 'value');
  await deployment.succeed(newer, 'status');
  assert.match(await deployment.fail(newer, 'label', '1', 'a'), /unknown operation/);
});

test('backups and new members keep to the level', { timeout: 180_000 }, async (context) => {
  await buildDashboard();
  await using deployment = await Deployment.start(older, 1);
  const { cluster } = deployment;
  const path = (name: string): string => join(cluster.directory.path, name);
  await deployment.install(newer, 1);
  await using client = await cluster.connect();
  const lease = `${await grantLease(client, { ttlMs: 3_600_000 })}`;
  await deployment.succeed(newer, 'snapshot', 'save', path('before'));
  await context.test('the dashboard shows the release and the next step', { skip: requires('chromium') }, async () => {
    await using browser = await openBrowser(path('profile'));
    const page = await browser.newPage();
    page.setDefaultTimeout(waitTimeoutMs);
    await page.goto(`${cluster.endpoint(1).replace('ws:', 'http:')}/#/cluster`);
    await expectText(page.getByRole('region', { name: 'Upgrade in progress' }), /run conclave upgrade finalize/);
    await expectText(page.locator('[data-member="1"]'), nextVersion);
    await expectText(page.getByRole('region', { name: 'Alarm sunspots' }), /many/);
    await saveScreenshot(page, 'upgrade');
  });
  assert.match(await deployment.fail(newer, 'upgrade', 'finalize'), /not confirmed/);
  await deployment.succeed(newer, 'upgrade', 'finalize', '--yes');
  await deployment.succeed(newer, 'label', lease, 'a');
  await deployment.succeed(newer, 'snapshot', 'save', path('after'));

  await context.test('a restore keeps the level of its backup, which the previous release may refuse', async () => {
    assert.match(await deployment.fail(older, 'snapshot', 'inspect', path('after')), /is too new/);
    for (const [file, level] of [
      ['before', nextLevel - 1],
      ['after', nextLevel],
    ] as const) {
      const { urls } = await cluster.allocateAddress();
      const flags = ['--data', path(`${file}-restored`), '--id', '1', '--cluster', 'test', '--member', `1=${urls}`];
      await deployment.succeed(newer, 'snapshot', 'restore', path(file), ...flags);
      {
        await using member = new Child([...newer, 'server', ...flags]);
        await member.line(/saved the member table/, waitTimeoutMs);
        const endpoints = ['--endpoints', urls.split(',')[0] ?? ''];
        assert.equal(
          JSON.parse(await deployment.succeed(newer, 'upgrade', 'status', '--json', ...endpoints)).level,
          level,
        );
      }
      const { code } = await deployment.run(older, 'data', 'verify', path(`${file}-restored`));
      assert.equal(code === 0, level < nextLevel, `the exit code of the previous release is ${code}`);
    }
  });

  await context.test('a member that joins with the previous release is refused, and keeps its token', async () => {
    const address = await cluster.allocateAddress();
    const [clientUrl = '', peerUrl = ''] = address.urls.split(',');
    const { id, token } = await addMember(client, { clientUrl, peerUrl });
    await deployment
      .use(older)
      .join(id, token, address)
      .line(/run a newer release/, waitTimeoutMs);
    await deployment.install(newer, id);
    await deployment.eventually(new RegExp(`^${id} +${nextVersion} +${nextLevel}`, 'm'), newer, 'upgrade', 'status');
  });
});

test('a new cluster starts at the newest level', { timeout: 180_000 }, async () => {
  await using deployment = await Deployment.start(newer, 1);
  await deployment.eventually(new RegExp(`at level ${nextLevel}. There is nothing`), newer, 'upgrade', 'status');
});
