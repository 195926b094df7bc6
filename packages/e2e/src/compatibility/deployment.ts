import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child, type ChildOptions } from '@conclave/harness/processes/child';
import { type CommandResult, readOutput } from '@conclave/harness/processes/conclave-program';
import { hashFiles } from '@conclave/harness/processes/fingerprint';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { RecordedLoad } from '@conclave/harness/workers/recorded-load';

/** The arguments of Node.js that start a release's `conclave` command. */
export type Release = readonly string[];

export const writesBetweenSteps = 50;

/** A cluster whose members can be restarted with either release. Each restart comes with another fault. */
export class Deployment implements AsyncDisposable {
  readonly cluster: ProcessCluster;
  /** The access token for commands, once the cluster enforces access rules. */
  token: string | undefined;
  readonly #next: { release: Release };
  #restarts = 0;

  private constructor(cluster: ProcessCluster, next: { release: Release }) {
    this.cluster = cluster;
    this.#next = next;
  }

  static async start(release: Release, members = 3, env: ChildOptions['env'] = {}): Promise<Deployment> {
    const next = { release };
    const launch = (args: readonly string[]): Child => new Child([...next.release, ...args], { env });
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
    await this.#ready(id);
    if (fault === 1) for (const proxy of cluster.peerProxies.values()) proxy.drop();
    // Under enforced access rules, the members do not tell the harness who leads.
    if (fault === 2 && this.token === undefined) await this.#pauseLeader();
  }

  /** Installs the release on one member after another, and waits for the load to make progress after each. */
  async roll(load: Pick<RecordedLoad, 'waitForProgress'>, release: Release, ...ids: number[]): Promise<void> {
    for (const id of ids) {
      await this.install(release, id);
      await load.waitForProgress(writesBetweenSteps);
    }
  }

  /** Kills all members, checks that `older` refuses a directory at `level` and changes no file, and restarts them. */
  async crashAndAssertRefusal(older: Release, level: number): Promise<void> {
    const { cluster } = this;
    const directory = cluster.directoryOf(1);
    const isRaised = (): boolean => JSON.parse(readFileSync(join(directory, 'member.json'), 'utf8')).level === level;
    await waitFor(isRaised, waitTimeoutMs, () => 'member 1 has not raised the level of its directory');
    await cluster.kill(...cluster.ids);
    const files = hashFiles(directory);
    const refused = await this.fail(older, ...cluster.commandOf(1));
    assert.match(refused, new RegExp(`directory is at level ${level}, but this release supports up to level`));
    assert.deepEqual(hashFiles(directory), files);
    for (const id of cluster.ids) cluster.run(id);
  }

  /** Unlike `ProcessCluster.ready`, this reads only the status of the response, which needs no credentials. */
  async #ready(id: number): Promise<void> {
    const url = `${this.cluster.endpoint(id).replace('ws', 'http')}/readyz`;
    const isReady = async (): Promise<boolean> => {
      const response = await fetch(url, { signal: AbortSignal.timeout(1_000) }).catch(() => null);
      await response?.body?.cancel();
      return response?.ok === true;
    };
    await waitFor(isReady, waitTimeoutMs, () => `member ${id} is not ready\n${this.cluster.output()}`, 50);
  }

  /** Pauses the leader until the others have replaced it. */
  async #pauseLeader(): Promise<void> {
    const leader = await this.cluster.leader();
    using _paused = this.cluster.pause(leader);
    await this.cluster.leader(leader);
  }

  /** Runs a command of the release against this cluster. */
  async run(release: Release, ...args: string[]): Promise<CommandResult> {
    await using child = new Child([...release, ...args], {
      env: { ...this.cluster.environment, CONCLAVE_TOKEN: this.token },
    });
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

  /** Fails if any member process has logged a peer message that it could not read, or a state that differs. */
  assertMembersAgreed(): void {
    const logs = this.cluster.processes.flatMap(({ child }) => child.lines.map(({ text }) => text)).join('\n');
    assert.doesNotMatch(logs, /invalid peer message|cannot read a peer|"alarm":"(diverged|stateDisputed)"/);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
  }
}
