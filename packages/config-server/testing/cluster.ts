import assert from 'node:assert/strict';
import type { Client, Config, ConnectOptions, StandardSchema } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { type InstanceOptions, inspectConfig, inspectRelease, instance, type ReleaseStatus } from '@conclave/config';
import { isOpen } from '@conclave/config/internal';
import { TestClusterHandle } from '@conclave/testing/src/test-cluster-handle.ts';
import type { TestProcessHandle } from '@conclave/testing/src/test-process-handle.ts';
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
  /** Default: virtual. */
  readonly time?: 'virtual' | 'real';
  /** Default: ten minutes. */
  readonly limitMs?: number;
  readonly validator?: Validate;
  /** While this returns false, every write passes. */
  readonly isReviewing?: () => boolean;
}

/** The public test cluster, with shortcuts for access rules, instances and releases. */
export class ConfigCluster extends TestClusterHandle {
  #admin: Client | null = null;

  static async start(options: ClusterOptions = {}): Promise<ConfigCluster> {
    const {
      isReviewing = () => true,
      limitMs = 600_000,
      members = 1,
      time = 'virtual',
      validator = validate,
    } = options;
    const cluster = new ConfigCluster({ members, time, limitMs }, async (request) =>
      isReviewing() ? review(request, validator) : null,
    );
    await cluster.start();
    return cluster;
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
      return this.connect({ credentials, onError: () => {}, onWarning: () => {}, ...options });
    };
  }

  /** The client of the principal `root`, once `secure` has been called. */
  get admin(): Client {
    return this.#admin ?? assert.fail('the cluster has no access rules');
  }

  /** Opens a document as an instance, on a client that the test has connected. */
  async follow(client: Client, options: InstanceOptions, name = 'limits'): Promise<Config<unknown>> {
    const config = await client.config(name, anything, { rollout: instance({ ttlMs: 3_000, ...options }) });
    await this.sleep(50);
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
    await this.sleep(50);
    return { id: options.id, process, client, config, seen, errors };
  }

  /** Waits for the latest release of a document to end. */
  async ended(client: Client, name = 'limits'): Promise<ReleaseStatus> {
    for (;;) {
      const { release } = await inspectConfig(client, name);
      // Lets the instances hear of the end too.
      await this.sleep(250);
      if (!isOpen(release)) return (await inspectRelease(client, name)) ?? assert.fail(`${name} has no release`);
    }
  }
}
