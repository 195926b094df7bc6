import { ConclaveError, type ConfigCache, type Rollout, type StandardSchema } from '@conclave/client';
import { instance } from '@conclave/config';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { repeat } from '../../repeat.ts';
import { assertInvariant } from '../../violation.ts';
import { expectedError } from '../calls.ts';
import { ApplicationError, type ClientProcess } from '../client-process.ts';
import type { ConfigSettings } from '../settings.ts';
import { bucketOf, type Texts } from './history.ts';
import type { ConfigObserver, Witness } from './observer.ts';
import { type Harm, isJson, type Values } from './values.ts';

interface World {
  readonly settings: ConfigSettings;
  readonly scheduler: VirtualScheduler;
  readonly values: Values;
  readonly observers: readonly ConfigObserver[];
  readonly counts: Record<'applicationRestarts' | 'applicationPauses' | 'cacheStarts', number>;
  readonly connect: (name: string) => ClientProcess;
}

/** One process of an application. */
interface Run extends Witness {
  readonly client: ClientProcess;
  /** The values of the documents whose `Config` is open. */
  readonly shown: Map<string, string>;
  /** An error rate stays high for a while after its cause has gone. */
  unhealthyUntilMs: number;
}

const maxRestartMs = 400;
/** Longest delay before a process opens one of its `Config`s, or tries again. */
const maxOpenDelayMs = 600;
const meanSchemaMs = 15;
const maxRecoveryMs = 500;
/** Longest delay between a change and an unrelated exit. Some come during the bake time, and some after a pass. */
const maxExitDelayMs = 300;

/** A program that follows documents, as an instance or a plain reader. A supervisor restarts it when it ends. */
export class Application {
  readonly isInstance: boolean;
  readonly isCanary: boolean;
  /** The names of the documents in each of its `Config`s. */
  readonly configs: readonly (readonly string[])[];
  readonly #index: number;
  readonly #random: Random;
  readonly #world: World;
  readonly #hasSlowSchema: boolean;
  /** The contents of the cache files, which outlive a process. */
  readonly #files = new Map<string, string>();
  #id: string;
  #starts = 0;
  #run: Run;
  #phase: 'faults' | 'healing' | 'stopped' = 'faults';

  /** The first application is a canary that follows every document, so that most rollouts can end. */
  constructor(index: number, random: Random, world: World) {
    const { documents, instances } = world.settings;
    this.#index = index;
    this.#random = random;
    this.#world = world;
    this.isInstance = index < instances;
    this.isCanary = index === 0 || random.chance(0.2);
    const names = index === 0 || random.chance(0.7) ? documents : [random.pick(documents)];
    this.configs = random.chance(0.6) ? [names] : names.map((name) => [name]);
    this.#hasSlowSchema = random.chance(0.4);
    this.#id = `app${index}-${random.integer(0, 1_000)}`;
    this.#run = this.#start();
    const timing = { scheduler: world.scheduler, random, isOver: () => this.#phase !== 'faults' };
    repeat(timing, world.settings.applicationFaultEveryMs, () => this.#fault());
  }

  get name(): string {
    return this.#run.name;
  }

  /** Returns the value that the latest process has for a document, or `null` if it has none. */
  shown(name: string): string | null {
    return this.#run.shown.get(name) ?? null;
  }

  accepts(text: string | null): boolean {
    return text !== null && isJson(text) && this.#harmOf(text) !== 'rejected';
  }

  /** Harmful values keep their effects. */
  stopFaults(): void {
    this.#phase = 'healing';
  }

  stop(): void {
    this.#phase = 'stopped';
  }

  #harmOf(text: string): Harm | null {
    return this.#world.values.harmOf(text, this.#index);
  }

  #hasUnhealthyValue({ shown }: Run): boolean {
    return shown.values().some((text) => this.#harmOf(text) === 'unhealthy');
  }

  #start(): Run {
    const id = this.#id;
    const name = `${id} (start ${++this.#starts})`;
    const labels = { tier: this.isCanary ? 'canary' : 'main' };
    const identity = this.isInstance ? { id, bucket: bucketOf(id), labels } : null;
    const client = this.#world.connect(name);
    const run: Run = { name, instance: identity, client, shown: new Map(), unhealthyUntilMs: 0 };
    const health = (): boolean => {
      const { now } = this.#world.scheduler;
      const isHealthy = !this.#hasUnhealthyValue(run) && now >= run.unhealthyUntilMs;
      this.#observe(run, (observer) => observer.onHealth?.(run, isHealthy, now));
      return isHealthy;
    };
    const ttlMs = this.#world.settings.instanceTtlMs;
    const options = this.isInstance ? { rollout: instance({ id, labels, health, ttlMs }) } : {};
    for (const names of this.configs) run.client.process.spawn(async () => this.#open(run, names, options));
    return run;
  }

  async #open(run: Run, names: readonly string[], options: { readonly rollout?: Rollout }): Promise<void> {
    const { client } = run;
    const random = this.#random;
    const sdk = await client.client();
    const documents = Object.fromEntries(names.map((name) => [name, { name, schema: this.#schema(run) }]));
    const cached = { cache: this.#cache(run, names.join()), cacheAfterMs: random.pick([0, 1_000]) };
    for (let isLate = random.chance(0.3); ; isLate = true) {
      if (isLate) await client.process.sleep(random.between(0, maxOpenDelayMs));
      try {
        const config = await sdk.config<Record<string, string>>(documents, { ...options, ...cached });
        if (config.fromCache) this.#world.counts.cacheStarts++;
        this.#show(run, config.value, null);
        config.on('change', ({ previous, value }) => this.#show(run, value, previous));
        return;
      } catch (error) {
        if (ConclaveError.is(error, 'CLIENT_CLOSED')) return;
        expectedError(client, error, `the config of ${run.name}`, ['NOT_FOUND', 'INVALID_ARGUMENT']);
      }
    }
  }

  /** The schema's output is the text of the value. */
  #schema(run: Run): StandardSchema<unknown, string> {
    const validate = async (value: unknown): Promise<{ value: string } | { issues: { message: string }[] }> => {
      const text = JSON.stringify(value);
      this.#observe(run, (observer) => observer.onValidate?.(run, text));
      if (this.#hasSlowSchema) await run.client.process.sleep(this.#random.exponential(meanSchemaMs));
      return this.accepts(text) ? { value: text } : { issues: [{ message: 'this version does not support it' }] };
    };
    return { '~standard': { version: 1, vendor: 'sim', validate } };
  }

  #cache(run: Run, file: string): ConfigCache {
    return {
      load: async () => this.#files.get(file) ?? null,
      save: async (contents) => {
        const { documents } = JSON.parse(contents) as { documents: Record<string, { text: string }> };
        const texts = new Map(Object.entries(documents).map(([key, { text }]) => [key.replace('config/', ''), text]));
        this.#observe(run, (observer) => observer.onCached?.(run, texts));
        if (run.client.process.isAlive) this.#files.set(file, contents);
      },
    };
  }

  #show(run: Run, value: Record<string, string>, previous: Record<string, string> | null): void {
    const texts: Texts = new Map(Object.entries(value));
    const before = previous === null ? null : new Map(Object.entries(previous));
    this.#observe(run, (observer) => observer.onShown?.(run, texts, before, this.#world.scheduler.now));
    const isNext = [...(before ?? [])].every(([name, text]) => run.shown.get(name) === text);
    const describe = (): string => `${run.name} got a change from ${JSON.stringify(previous)}, which it did not have`;
    run.client.process.spawn(async () => assertInvariant(isNext, 'changes arrive in order', describe));
    if (this.#hasUnhealthyValue(run))
      run.unhealthyUntilMs = this.#world.scheduler.now + this.#random.between(0, maxRecoveryMs);
    for (const [name, text] of texts) run.shown.set(name, text);
    // Only a change does harm, or a harmful stable value would keep the application down forever.
    if (before === null) return;
    const harms = new Set([...texts].map(([name, text]) => (text === before.get(name) ? null : this.#harmOf(text))));
    if (harms.has('crashes')) this.#restart(run);
    else if (harms.has('exits')) run.client.process.spawn(async () => this.#exit(run));
    else if (harms.has('hangs')) this.#pause(run);
    else if (harms.has('throws')) throw new ApplicationError('the listener cannot apply the value');
    else if (this.#phase === 'faults' && this.#random.chance(this.#world.settings.exitAfterChangeShare))
      run.client.process.spawn(async () => this.#exit(run, this.#random.between(0, maxExitDelayMs)));
  }

  /** The SDK would catch a violation that is thrown from the application's code. */
  #observe({ client: { process } }: Run, call: (observer: ConfigObserver) => void): void {
    if (!process.isAlive) return;
    process.spawn(async () => {
      for (const observer of this.#world.observers) call(observer);
    });
  }

  #fault(): void {
    const run = this.#run;
    const fault = this.#random.pick(['crash', 'exit', 'pause'] as const);
    if (fault === 'crash') this.#restart(run);
    else if (fault === 'pause') this.#pause(run);
    else if (run.client.isReady) run.client.process.spawn(async () => this.#exit(run));
  }

  #pause({ client }: Run): void {
    this.#world.counts.applicationPauses++;
    client.pause(this.#random.between(0, 2 * this.#world.settings.instanceTtlMs));
  }

  async #exit(run: Run, delayMs = 0): Promise<void> {
    if (delayMs > 0) await run.client.process.sleep(delayMs);
    await run.client.close();
    this.#restart(run);
  }

  /** Most processes come back under the same ID. */
  #restart({ client }: Run): void {
    if (!client.process.isAlive) return;
    client.kill();
    this.#world.scheduler.after(this.#random.between(0, maxRestartMs), () => {
      if (this.#phase === 'stopped') return;
      this.#world.counts.applicationRestarts++;
      if (this.#random.chance(0.2)) this.#id += '+';
      this.#run = this.#start();
    });
  }
}
