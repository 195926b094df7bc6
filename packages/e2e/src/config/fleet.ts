import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '@conclave/client';
import { listInstances } from '@conclave/config';
import { Child } from '@conclave/harness/processes/child';
import { type ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import * as esbuild from 'esbuild';

/** Outlasts elections on a busy machine. */
const longTtlMs = 60_000;

/** Processes of service.process.ts. */
export class Fleet implements AsyncDisposable {
  /** In the order in which rollouts select them. */
  ids: readonly string[];
  readonly #cluster: ProcessCluster;
  readonly #client: Client;
  /** Every process that has run under each ID, the latest last. */
  readonly #processes = new Map<string, Child[]>();

  constructor(cluster: ProcessCluster, client: Client, size = 20) {
    this.ids = Array.from({ length: size }, (_, index) => `web-${index}`);
    this.#cluster = cluster;
    this.#client = client;
  }

  async start(): Promise<void> {
    // A bundle starts several times faster than the sources.
    await esbuild.build({
      entryPoints: [join(import.meta.dirname, 'service.process.ts')],
      outfile: this.#path('service.mjs'),
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node26',
      conditions: ['conclave-source'],
      // ws is CommonJS.
      banner: { js: "const require = process.getBuiltinModule('module').createRequire(import.meta.url);" },
    });
    await esbuild.stop();
    await Promise.all(this.ids.map(async (id) => this.restart(id)));
    const live = await listInstances(this.#client, 'service');
    this.ids = live.toSorted((a, b) => a.bucket - b.bucket).map(({ id }) => id);
  }

  get canary(): string {
    return this.ids[0] as string;
  }

  process(id: string): Child {
    return this.#processes.get(id)?.at(-1) as Child;
  }

  /** Resolves once a new process has taken over the live key. */
  async restart(id: string, ttlMs: number = longTtlMs): Promise<void> {
    const liveKey = `conclave/instances/config/service@live/${id}`;
    const earlier = this.#processes.get(id) ?? [];
    await earlier.at(-1)?.kill();
    const before = await this.#client.get(liveKey);
    const options = { cwd: this.#cluster.directory.path, env: this.#cluster.environment };
    const child = new Child([this.#path('service.mjs'), id, `${ttlMs}`], options);
    this.#processes.set(id, [...earlier, child]);
    await child.line(/./, waitTimeoutMs);
    await waitFor(
      async () => ((await this.#client.get(liveKey))?.modRevision ?? 0) > (before?.modRevision ?? 0),
      waitTimeoutMs,
      () => `${id} did not start\n${child.output()}`,
    );
  }

  /** Stops an instance as a deployment does, and starts another in its place. */
  async replace(id: string, successor: string): Promise<void> {
    this.process(id).signal('SIGTERM');
    await this.process(id).waitForExit(waitTimeoutMs);
    this.ids = this.ids.map((other) => (other === id ? successor : other));
    await this.restart(successor);
  }

  /** Makes these instances reject newer formats. */
  outdate(ids: readonly string[]): void {
    for (const id of ids) writeFileSync(this.#path(`${id}.outdated`), '');
  }

  /** Returns an instance's ID for each time that it got the value with this name. */
  receivers(name: string): string[] {
    return this.ids.flatMap((id) =>
      (this.#processes.get(id) ?? []).flatMap((child) =>
        valuesOf(child)
          .filter((value) => value === name)
          .map(() => id),
      ),
    );
  }

  /** Waits until all instances run the value with this name. */
  async runs(name: string): Promise<void> {
    const others = (): string[] =>
      this.ids.filter((id) => this.process(id).end !== undefined || valuesOf(this.process(id)).at(-1) !== name);
    await waitFor(
      () => others().length === 0,
      waitTimeoutMs,
      () =>
        others()
          .map((id) => `${id} does not run ${name}\n${this.process(id).output()}`)
          .join('\n'),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#processes.values()].flat().map(async (child) => child[Symbol.asyncDispose]()));
  }

  #path(name: string): string {
    return join(this.#cluster.directory.path, name);
  }
}

function valuesOf(child: Child): string[] {
  return child.lines.filter(({ stream }) => stream === 'stdout').map(({ text }) => text);
}
