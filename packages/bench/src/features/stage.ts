// A cluster of one size, and a client for each of its interfaces.
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Client, type ConnectOptions, connect } from '@conclave/client';
import type { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { Etcd3 } from 'etcd3';
import { readCpuNanos } from '../harness/process-usage.ts';
import { enforceAccess, pidsOf, startProductionCluster } from '../harness/production-cluster.ts';
import { conclaveBin, runProgram } from '../harness/programs.ts';
import { sum } from '../harness/statistics.ts';
import type { Browser } from './browser.ts';

/** No call should fail because the machine is busy. */
const timeoutMs = 120_000;
const visitMs = 2_000;
const grpcOptions = { 'grpc.max_receive_message_length': -1 };

/** Runs a command, and prints the CPU time of the shell and then that of the command. A failure shows its output. */
const timedCommand = 'if "$@" > .output || [ $? = "$TOLERATED_CODE" ]; then times; else tail .output >&2; exit 1; fi';

interface StageOptions {
  readonly size: number;
  readonly isEnforced: boolean;
  readonly directory: string;
  readonly browser: Browser;
}

export class Stage implements AsyncDisposable {
  readonly size: number;
  /** Is connected to the leader, like the other interfaces, and may do everything. */
  readonly client: Client;
  /** The CPU time of all programs that `node` and `cli` have run. */
  commandsCpuMs = 0;
  readonly #options: StageOptions;
  readonly #cluster: ProcessCluster;
  readonly #endpoint: string;
  readonly #token: string | undefined;
  readonly #clients: Client[];
  #etcd: Etcd3 | undefined;
  #names = 0;

  static async start({ directory: parent, ...options }: StageOptions): Promise<Stage> {
    const directory = mkdtempSync(join(parent, 'stage-'));
    const cluster = await startProductionCluster(directory, 'bench', { etcd: true });
    const endpoint = cluster.endpoint(await cluster.leader());
    const token = options.isEnforced
      ? (await enforceAccess(cluster, ['cluster read'])).adminAccess.credentials
      : undefined;
    const client = await connect({ endpoints: [endpoint], credentials: token, timeoutMs });
    return new Stage({ ...options, directory }, cluster, endpoint, token, client);
  }

  private constructor(
    options: StageOptions,
    cluster: ProcessCluster,
    endpoint: string,
    token: string | undefined,
    client: Client,
  ) {
    this.size = options.size;
    this.client = client;
    this.#options = options;
    this.#cluster = cluster;
    this.#endpoint = endpoint;
    this.#token = token;
    this.#clients = [client];
  }

  get etcd(): Etcd3 {
    const auth = this.#token === undefined ? {} : { auth: { username: 'root', password: this.#token } };
    return (this.#etcd ??= new Etcd3({ hosts: httpUrl(this.#endpoint), grpcOptions, ...auth }));
  }

  /** Returns a name that this cluster has not seen. */
  freshName(): string {
    return `fresh${this.#names++}`;
  }

  /** Returns the path of a file that is deleted with the cluster. */
  path(name: string): string {
    return join(this.#options.directory, name);
  }

  /** Connects another client, which is closed with the cluster at the latest. */
  async connect(options: ConnectOptions = {}): Promise<Client> {
    const client = await connect({ endpoints: [this.#endpoint], credentials: this.#token, timeoutMs, ...options });
    this.#clients.push(client);
    return client;
  }

  async node(...args: readonly string[]): Promise<void> {
    // `check` exits with 1 for any alarm, and the load of a benchmark can make the disk slow.
    const settings = { LC_ALL: 'C', TOLERATED_CODE: args[1] === 'check' ? '1' : '' };
    const env = { CONCLAVE_ENDPOINTS: this.#endpoint, CONCLAVE_TOKEN: this.#token, ...settings };
    const options = { program: 'bash', cwd: this.#options.directory, env };
    const output = await runProgram(['-c', timedCommand, 'bash', process.execPath, ...args], options);
    const durations = [...output.matchAll(/(\d+)m([\d.]+)s/g)].slice(-2);
    this.commandsCpuMs += sum(
      durations.map(([, minutes, seconds]) => 60_000 * Number(minutes) + 1_000 * Number(seconds)),
    );
  }

  async cli(...args: readonly string[]): Promise<void> {
    await this.node(conclaveBin, ...args);
  }

  /** Sends a request, and resolves once the headers of a successful response have arrived. */
  async fetch(path: string, init: RequestInit = {}, endpoint: string = this.#endpoint): Promise<Response> {
    const headers = new Headers(init.headers);
    if (this.#token !== undefined) headers.set('authorization', `Bearer ${this.#token}`);
    const response = await fetch(httpUrl(endpoint) + path, { ...init, headers });
    if (!response.ok) throw new Error(`${path} returned ${response.status}: ${await response.text()}`);
    return response;
  }

  /** Calls the HTTP API. `session` is the secret of a session. */
  async http<T>(method: string, path: string, body?: object, session?: string): Promise<T> {
    const headers = {
      'content-type': 'application/json',
      ...(session !== undefined && { 'conclave-session': session }),
    };
    const response = await this.fetch(`/v1/${path}`, { method, headers, body: body ? JSON.stringify(body) : null });
    return JSON.parse((await response.text()) || 'null') as T;
  }

  /** Measures a page of the dashboard while it loads and then stays open. */
  async visit(route: string, measure: (work: () => Promise<void>) => Promise<void>): Promise<void> {
    await using tab = await this.#options.browser.openTab();
    await measure(async () => {
      await tab.goto(`${httpUrl(this.#endpoint)}/#/${route}`);
      if (this.#token !== undefined) {
        await tab.getByLabel('Access token').fill(this.#token);
        await tab.getByRole('button', { name: 'Sign in', exact: true }).click();
      }
      await tab.locator('main h1').first().waitFor();
      await sleep(visitMs);
    });
  }

  readMembersCpuMs(): number {
    return sum(pidsOf(this.#cluster).map(readCpuNanos)) / 1e6;
  }

  /** Returns how many reads and writes the members have served. Asking costs them CPU time. */
  async countRequests(): Promise<number> {
    const pages = this.#cluster.endpoints.map(async (endpoint) => (await this.fetch('/metrics', {}, endpoint)).text());
    const counts = (await Promise.all(pages))
      .join('')
      .matchAll(/^conclave_(?:read|write)_duration_seconds_count (\d+)/gm);
    return sum([...counts].map(([, count]) => Number(count)));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#etcd?.close();
    await Promise.all(this.#clients.map(async (client) => client.close()));
    await this.#cluster[Symbol.asyncDispose]();
    rmSync(this.#options.directory, { recursive: true });
  }
}

function httpUrl(endpoint: string): string {
  return endpoint.replace('ws', 'http');
}
