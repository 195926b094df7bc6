// Runs shop.process.ts, and tells which of its writes the cluster has acknowledged.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Child } from '@conclave/harness/processes/child';
import { scriptArguments } from '@conclave/harness/processes/script';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Sandbox } from './sandbox.ts';
import type { Order } from './shop.process.ts';

const timeoutMs = 180_000;
const pollMs = 250;

export class Shop {
  readonly #sandbox: Sandbox;
  readonly #file: string;
  #process: Child | null = null;

  constructor(sandbox: Sandbox) {
    this.#sandbox = sandbox;
    this.#file = join(sandbox.home, 'orders.jsonl');
    writeFileSync(this.#file, '');
  }

  /** All acknowledged orders, oldest first. */
  get orders(): Order[] {
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1);
    return lines.map((line) => JSON.parse(line) as Order);
  }

  /** Takes variables as `NAME=VALUE`. The process ends with the sandbox. */
  start(variables: readonly string[]): void {
    const program = [process.execPath, ...scriptArguments(join(import.meta.dirname, 'shop.process.ts'))];
    this.#process = this.#sandbox.spawn(['env', ...variables, ...program, this.#file]);
  }

  /** Waits for an order that begins after this call. Returns all orders under the same grant of the leader's lock. */
  async ordersOfCurrentLeader(): Promise<Order[]> {
    const next = this.orders.length + 1;
    const describe = (): string => `the shop is stuck:\n${this.#process?.output()}`;
    const { leaderFence } = await waitFor(() => this.orders[next], timeoutMs, describe, pollMs);
    return this.orders.filter((order) => order.leaderFence === leaderFence);
  }
}
