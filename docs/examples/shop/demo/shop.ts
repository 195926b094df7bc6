import { randomInt, randomUUID } from 'node:crypto';
import type { Client } from '@conclave/client';
import type { Payment } from '../ledger.ts';
import { Bank } from './bank.ts';
import { Books } from './books.ts';
import { createDocuments } from './documents.ts';
import { type Log, Subprocess, type Variables } from './subprocess.ts';
import { until } from './until.ts';

export interface ShopOptions {
  /** The person who changes the settings, in the shop's namespace. */
  readonly owner: Client;
  /** The names of the instances. The first is the canary. */
  readonly instances: readonly string[];
  /** The arguments with which Node.js runs TypeScript. */
  readonly nodeArguments: readonly string[];
  /** The path of `service.ts`, which can be relative to this folder. */
  readonly service: string;
  /** The `CONCLAVE_` variables of the instances. */
  readonly variables: Variables;
  readonly ledgerFile: string;
  readonly log: Log;
}

const requestTimeoutMs = 60_000;
/** Incidents use lower numbers. */
const steadyOrders = [1_000, 1_200] as const;

/** The instances of the service, with their bank and their customers. */
export class Shop implements AsyncDisposable {
  readonly bank: Bank = new Bank();
  readonly books: Books = new Books();
  readonly owner: Client;
  readonly #options: ShopOptions;
  readonly #processes = new Map<string, Subprocess>();
  /** The instances that accept requests. */
  readonly #urls = new Map<string, string>();
  #traffic: NodeJS.Timeout | undefined;
  #requestsInFlight = 0;

  constructor(options: ShopOptions) {
    this.owner = options.owner;
    this.#options = options;
  }

  async open(): Promise<void> {
    await this.bank.open();
    await createDocuments(this.owner);
    await Promise.all(this.#options.instances.map(async (name) => this.#start(name)));
    this.startTraffic();
  }

  startTraffic(paymentsPerSecond = 2): void {
    const { instances } = this.#options;
    let turn = 0;
    this.#traffic ??= setInterval(() => {
      const name = instances[turn++ % instances.length]!;
      if (this.#urls.has(name)) void this.pay(name, randomInt(...steadyOrders));
    }, 1_000 / paymentsPerSecond);
  }

  /** Resolves when the books are complete. */
  async stopTraffic(): Promise<void> {
    clearInterval(this.#traffic);
    this.#traffic = undefined;
    await until('all requests have ended', () => this.#requestsInFlight === 0);
  }

  /** Sends a payment to an instance. Returns the HTTP status, or `null` if there was no response. */
  async pay(instance: string, order: number): Promise<number | null> {
    const payment = { id: randomUUID(), order, cents: randomInt(100, 10_000) };
    this.#requestsInFlight++;
    const url = this.#urls.get(instance);
    let status = await send(url, payment);
    // Like a load balancer, try another instance if this one has closed its port in the meantime.
    if (status === null && this.#urls.get(instance) !== url) status = await send([...this.#urls.values()][0], payment);
    this.#requestsInFlight--;
    this.books.note(payment, status);
    return status;
  }

  /** Ends a stall. See preload.ts. */
  resume(instance: string): void {
    this.#processes.get(instance)?.pressEnter();
  }

  /** Replaces an instance gracefully, as a deployment does. */
  async restart(instance: string): Promise<void> {
    await this.#stop(instance);
    await this.#start(instance);
  }

  /** Stops the shop, and returns the result of `Books.checkLedger`. */
  async close(): Promise<string> {
    await this.stopTraffic();
    await Promise.all(this.#options.instances.map(async (name) => this.#stop(name)));
    return this.books.checkLedger(this.#options.ledgerFile);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#traffic);
    this.bank.close();
    await Promise.all([...this.#processes.values()].map(async (child) => child.stop()));
  }

  async #start(name: string): Promise<void> {
    const { instances, ledgerFile, log, nodeArguments, service, variables } = this.#options;
    const tier = name === instances[0] ? 'canary' : 'main';
    const child = new Subprocess(
      [...nodeArguments, '--import', './preload.ts', service],
      { ...variables, INSTANCE: name, TIER: tier, PORT: '0', LEDGER: ledgerFile, BANK_URL: this.bank.url },
      (line) => log(`${name}: ${line}`),
    );
    this.#processes.set(name, child);
    const [url] = /http:\S+/.exec(await child.firstLine) ?? [];
    if (url === undefined) throw new Error(`${name} did not start`);
    this.#urls.set(name, url);
  }

  async #stop(name: string): Promise<void> {
    this.#urls.delete(name);
    const code = await this.#processes.get(name)?.stop();
    if (code !== 0) throw new Error(`${name} did not shut down cleanly: its exit code is ${code}`);
  }
}

async function send(origin: string | undefined, { cents, id, order }: Payment): Promise<number | null> {
  const url = `${origin}/orders/${order}/payments/${id}?cents=${cents}`;
  return fetch(url, { method: 'PUT', signal: AbortSignal.timeout(requestTimeoutMs) }).then(
    (response) => response.status,
    () => null,
  );
}
