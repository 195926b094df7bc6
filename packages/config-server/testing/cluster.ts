import assert from 'node:assert/strict';
import type { Client, Config, ConnectOptions, StandardSchema } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { realEnvironment as host } from '@conclave/client/internal';
import {
  type InstanceOptions,
  inspectDocument,
  instance,
  isOpen,
  type ReleaseStatus,
  releaseStatus,
} from '@conclave/config';
import { clientUrls, MemberCluster, Timeline } from '@conclave/member/testing';
import { TestProcessHandle } from '@conclave/testing/src/test-process-handle.ts';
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

type ConnectAs = (principal: string, role: string, grants: readonly string[], more?: ConnectOptions) => Promise<Client>;

interface ClusterOptions {
  /** Default: 1. */
  readonly members?: number;
  readonly validator?: Validate;
  /** While this returns false, every write passes. */
  readonly isReviewing?: () => boolean;
}

/** Members with the real review and controller, in virtual time. */
export class ConfigCluster implements AsyncDisposable {
  readonly timeline: Timeline;
  readonly members: MemberCluster;
  readonly #processes: TestProcessHandle[] = [];
  readonly #cutOff = new Set<TestProcessHandle>();
  #admin: Client | null = null;

  static async start(options: ClusterOptions = {}): Promise<ConfigCluster> {
    const cluster = new ConfigCluster(options);
    await cluster.members.start();
    await cluster.until(() => cluster.members.leader !== null);
    return cluster;
  }

  private constructor({ isReviewing = () => true, members = 1, validator = validate }: ClusterOptions) {
    const fail = (error: Error): never => {
      throw error;
    };
    this.timeline = new Timeline({ host, seed: 1, time: 'virtual', tick: null, limitMs: 600_000, wallMs: 1e12, fail });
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
      urls: clientUrls(members).map((url) => url.replace(/^ws:/, 'wss:')),
      heartbeatMs: 250,
      electionMs: 1_000,
      hash: sha256,
      review: async (request) => (isReviewing() ? review(request, validator) : null),
      releases: (member) => new Controller({ clock: world.clock, timers: world.timers, random, log, member }),
    });
  }

  process(): TestProcessHandle {
    const process: TestProcessHandle = new TestProcessHandle(this.timeline, this.members, () =>
      this.#cutOff.has(process),
    );
    this.#processes.push(process);
    return process;
  }

  /** Silently drops all traffic of a process from now on. */
  cutOff(process: TestProcessHandle): void {
    this.#cutOff.add(process);
    for (const connection of process.connections) connection.lose();
  }

  async connect(options: ConnectOptions = {}): Promise<Client> {
    return this.process().connect(options);
  }

  /** Enforces access rules. Returns a function that connects a new principal with grants and a role of that name. */
  async secure(): Promise<ConnectAs> {
    const founder = await this.connect();
    const { token } = await createToken(founder, 'root', { roles: ['admin'] });
    await founder.close();
    const admin = await this.connect({ credentials: token });
    this.#admin = admin;
    await setAccessMode(admin, 'enforce');
    return async (principal, role, grants, options) => {
      await setRole(admin, role, grants);
      const { token: credentials } = await createToken(admin, principal, { roles: [role] });
      return this.connect({ credentials, onError: () => {}, ...options });
    };
  }

  /** The client of the principal `root`, once `secure` has been called. */
  get admin(): Client {
    return this.#admin ?? assert.fail('the cluster has no access rules');
  }

  /** Opens a document as an instance, on a client that the test has connected. */
  async follow(client: Client, options: InstanceOptions, name = 'limits'): Promise<Config<unknown>> {
    const config = await client.config(name, anything, { rollout: instance({ ttlMs: 3_000, ...options }) });
    await this.timeline.sleep(50);
    return config;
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
    while (!(await condition())) await this.timeline.sleep(100);
  }

  /** Waits for the latest release of a document to end. */
  async ended(client: Client, name = 'limits'): Promise<ReleaseStatus> {
    for (;;) {
      const { release } = await inspectDocument(client, name);
      // Lets the instances hear of the end too.
      await this.timeline.sleep(250);
      if (!isOpen(release)) return (await releaseStatus(client, name)) ?? assert.fail(`${name} has no release`);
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
