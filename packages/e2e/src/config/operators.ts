import assert from 'node:assert/strict';
import type { Client } from '@conclave/client';
import { createToken, setRole } from '@conclave/client/admin';
import { inspectConfig, type Release, type StoredDocument } from '@conclave/config';
import { isOpen } from '@conclave/config/internal';
import type { Child } from '@conclave/harness/processes/child';
import { type CommandResult, conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { type ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { Proxy } from '@conclave/harness/processes/proxy';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Fleet } from './fleet.ts';
import type { Settings } from './service.process.ts';

type Person = 'ana' | 'ben';
export type Tokens = Readonly<Record<Person, string>>;

export const steps: readonly string[] = ['5%', '25%', '100%'];
/** The ranks of instances without which each step cannot end. The last step tolerates one instance. */
const neededByStep: readonly (readonly number[])[] = [[0], [1], [18, 19]];
/** Holds back the replies to a command, so that it is killed before it learns that its write has committed. */
const replyDelayMs = 100;

/** Creates two principals who may both propose and approve. */
export async function createReviewers(client: Client): Promise<Tokens> {
  await setRole(client, 'reviewer', [
    'keys read,write config/*',
    'keys read,write conclave/release/*',
    'keys read conclave/*',
  ]);
  const create = async (name: Person): Promise<string> =>
    (await createToken(client, name, { roles: ['reviewer'] })).token;
  return { ana: await create('ana'), ben: await create('ben') };
}

interface Site {
  readonly cluster: ProcessCluster;
  readonly client: Client;
  readonly fleet: Fleet;
  readonly tokens: Tokens;
}

/** Two people who release the document `service` with the CLI. With `kills`, it dies with the leader at every step. */
export class Operators {
  readonly #killedAt: string[] = [];
  readonly #site: Site;
  readonly #kills: boolean;
  #paused: readonly Disposable[] = [];

  constructor(site: Site, kills: boolean) {
    this.#site = site;
    this.#kills = kills;
  }

  async run(person: Person, ...args: readonly string[]): Promise<CommandResult> {
    return runConclave(args, { env: this.#environment(person) });
  }

  /** Proposes and approves a value, and returns the release once it has ended. */
  async release(settings: Settings): Promise<Release> {
    const proposal = await this.#write('proposal', 'ana', 'set', 'service', JSON.stringify(settings));
    this.#hold(0);
    await this.#write('approval', 'ben', 'approve', 'service', '--if-revision', `${proposal}`);
    for (const [index, step] of this.#kills ? steps.entries() : []) {
      const { release } = await this.#until(
        (stored) => !isOpen(stored.release) || stored.release?.step?.index === index,
      );
      if (!isOpen(release)) break;
      await this.#killWhileFollowing(step);
      this.#hold(index + 1);
    }
    const release = (await this.#until((stored) => !isOpen(stored.release))).release as Release;
    this.#hold(steps.length);
    await this.#killWhileFollowing(release.state);
    return release;
  }

  async rollBack(): Promise<void> {
    await this.#write('rollback', 'ana', 'rollback', 'service');
  }

  assertKilledAt(...expected: readonly string[]): void {
    assert.deepEqual(this.#killedAt, this.#kills ? expected : []);
  }

  /** Keeps a step from ending before its kill, however slow this process is, and lets the earlier one go on. */
  #hold(index: number): void {
    if (!this.#kills) return;
    const { fleet } = this.#site;
    const earlier = this.#paused;
    this.#paused = (neededByStep[index] ?? []).map((rank) => fleet.process(fleet.ids[rank] as string).pause());
    for (const pause of earlier) pause[Symbol.dispose]();
  }

  /** Runs a command that changes the release, and returns the revision of that change. */
  async #write(step: string, person: Person, ...args: readonly string[]): Promise<number> {
    const { client, cluster } = this.#site;
    const before = (await inspectConfig(client, 'service')).revisions.release;
    const changed = async (): Promise<number> =>
      (await this.#until(({ revisions }) => revisions.release > before)).revisions.release;
    if (!this.#kills) {
      const { code, stderr } = await this.run(person, 'config', ...args);
      assert.equal(code, 0, stderr);
      return changed();
    }
    const leader = await cluster.leader();
    await using proxy = await Proxy.start({ targetPort: Number(new URL(cluster.endpoint(leader)).port) });
    proxy.set({ delayMs: replyDelayMs }, 'backward');
    const endpoints = ['--endpoints', `ws://127.0.0.1:${proxy.port}`];
    await using command = conclave(['config', ...args, ...endpoints], { env: this.#environment(person) });
    const revision = await changed();
    await this.#kill(step, command, leader);
    return revision;
  }

  async #killWhileFollowing(step: string): Promise<void> {
    if (!this.#kills) return;
    await using command = conclave(['config', 'status', 'service', '--wait'], { env: this.#environment('ana') });
    await command.line(/./, waitTimeoutMs);
    await this.#kill(step, command, await this.#site.cluster.leader());
  }

  async #kill(step: string, command: Child, leader: number): Promise<void> {
    const { cluster } = this.#site;
    await Promise.all([command.kill(), cluster.kill(leader)]);
    this.#killedAt.push(step);
    cluster.run(leader);
    await cluster.ready(leader);
  }

  async #until(condition: (stored: StoredDocument) => boolean): Promise<StoredDocument> {
    let stored: StoredDocument;
    const read = async (): Promise<StoredDocument | null> => {
      stored = await inspectConfig(this.#site.client, 'service', { timeoutMs: waitTimeoutMs });
      return condition(stored) ? stored : null;
    };
    return waitFor(read, waitTimeoutMs, () => JSON.stringify(stored.release));
  }

  #environment(person: Person): Readonly<Record<string, string>> {
    return { ...this.#site.cluster.environment, CONCLAVE_TOKEN: this.#site.tokens[person] };
  }
}
