import type { Client, Config, ConnectOptions, StandardSchema } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { TestProcessHandle } from '@conclave/client/src/testing/test-process.ts';
import { Timeline } from '@conclave/client/src/testing/timeline.ts';
import { type InstanceOptions, instance, type ReleaseStatus, releaseStatus } from '@conclave/config';
import { clientUrls, MemberCluster } from '@conclave/member/testing';
import { sha256 } from '@noble/hashes/sha2.js';
import { Controller } from '../src/controller.ts';
import { review, type Validate } from '../src/review.ts';
import { validate } from '../src/validate.ts';

/** Accepts every value. */
export const anything: StandardSchema<unknown, unknown> = {
  '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value }) },
};

/** An application process that follows one document as an instance. */
export interface App {
  readonly id: string;
  readonly process: TestProcessHandle;
  readonly client: Client;
  readonly config: Config<unknown>;
  /** The values of its `change` events. */
  readonly seen: unknown[];
  /** What its client has passed to `onError` and `onWarning`. */
  readonly errors: unknown[];
}

type AppOptions = InstanceOptions & {
  readonly schema?: StandardSchema<unknown, unknown>;
  readonly name?: string;
  readonly connect?: ConnectOptions;
};

/** Three members with the real review and controller, in virtual time. */
export class ConfigCluster implements AsyncDisposable {
  readonly timeline: Timeline;
  readonly members: MemberCluster;
  readonly #processes: TestProcessHandle[] = [];

  static async start(validator: Validate = validate): Promise<ConfigCluster> {
    const cluster = new ConfigCluster(validator);
    await cluster.members.start();
    await cluster.until(() => cluster.members.leader !== null);
    return cluster;
  }

  private constructor(validator: Validate) {
    const fail = (error: Error): never => {
      throw error;
    };
    this.timeline = new Timeline({ seed: 1, time: 'virtual', tick: null, limitMs: 600_000, wallMs: 1e12, fail });
    const world = this.timeline.world();
    const prng = this.timeline.random.fork('controller');
    const random = {
      fraction: () => prng.next(),
      bytes: (length: number) => Uint8Array.from({ length }, () => prng.integer(0, 256)),
    };
    const record = (fields: Readonly<Record<string, unknown>>, message: string): void =>
      void this.members.logs.push({ by: 0, fields, message });
    const log = { info: () => {}, warn: record, error: record };
    this.members = new MemberCluster(world, {
      urls: clientUrls(3).map((url) => url.replace(/^ws:/, 'wss:')),
      heartbeatMs: 250,
      electionMs: 1_000,
      hash: sha256,
      review: async (request) => review(request, validator),
      releases: (member) => new Controller({ clock: world.clock, timers: world.timers, random, log, member }),
    });
  }

  process(): TestProcessHandle {
    const process = new TestProcessHandle(this.timeline, this.members, () => false);
    this.#processes.push(process);
    return process;
  }

  async connect(options: ConnectOptions = {}): Promise<Client> {
    return this.process().connect(options);
  }

  /** Enforces access rules. Returns a function that connects a new principal with grants and a role of that name. */
  async secure(): Promise<(principal: string, role: string, grants: readonly string[]) => Promise<Client>> {
    const { token } = await createToken(await this.connect(), 'root', { roles: ['admin'] });
    const admin = await this.connect({ credentials: token });
    await setAccessMode(admin, 'enforce');
    return async (principal, role, grants) => {
      await setRole(admin, role, grants);
      const { token: credentials } = await createToken(admin, principal, { roles: [role] });
      return this.connect({ credentials, onError: () => {} });
    };
  }

  /** Starts an instance of the document `limits`. Resolves once its live key exists. */
  async app({ connect, name = 'limits', schema = anything, ...options }: AppOptions): Promise<App> {
    const process = this.process();
    const [seen, errors]: [unknown[], unknown[]] = [[], []];
    const onError = (error: unknown): void => void errors.push(error);
    const client = await process.connect({ ...connect, onError, onWarning: onError });
    const config = await client.config(name, schema, { rollout: instance({ ttlMs: 3_000, ...options }) });
    config.on('change', ({ value }) => void seen.push(value));
    await this.timeline.sleep(50);
    return { id: options.id, process, client, config, seen, errors };
  }

  async until(condition: () => boolean | Promise<boolean>): Promise<void> {
    while (!(await condition())) await this.timeline.sleep(20);
  }

  /** Waits for the latest release of a document to end. */
  async ended(client: Client, name = 'limits'): Promise<ReleaseStatus> {
    for (;;) {
      const status = await releaseStatus(client, name);
      // Lets the instances hear of the end too.
      await this.timeline.sleep(100);
      if (status?.waitingFor === null) return status;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const alive = this.#processes.filter(({ virtual }) => virtual.isAlive);
    for (const process of alive) process.resume();
    await Promise.all(alive.flatMap(({ clients }) => clients).map(async (client) => client.close()));
    await this.members.stop();
    this.timeline.end();
  }
}
