import type { VirtualProcess } from '@conclave/member/testing';
import { check, milliseconds } from '../argument.ts';
import type { Client } from '../client.ts';
import { type ConnectOptions, createClient } from '../connect.ts';
import type { Environment, OpenSocket } from '../environment.ts';
import { realEnvironment } from '../real-environment.ts';
import type { Timeline } from './timeline.ts';

/** A simulated process of your application. Its faults affect all of its clients and no others. */
export interface TestProcess {
  /** Connects a client that runs in this process. */
  connect(options?: Partial<ConnectOptions>): Promise<Client>;
  /** Waits for `ms` milliseconds of cluster time. Does not resolve while the process is paused. */
  sleep(ms: number): Promise<void>;
  /** Freezes the process, like SIGSTOP or a long garbage collection. It receives no messages and runs no timers. */
  pause(): void;
  /** Continues after `pause`, and delivers the overdue messages and timers. */
  resume(): void;
  /** Kills the process, like `kill -9`. Its pending promises never settle. */
  kill(): void;
}

export class TestProcessHandle implements TestProcess {
  readonly virtual: VirtualProcess;
  readonly clients: Client[] = [];
  readonly #endpoints: readonly string[];
  readonly #environment: Environment;
  readonly #onKilled: () => void;

  constructor(
    virtual: VirtualProcess,
    timeline: Timeline,
    endpoints: readonly string[],
    openSocket: OpenSocket,
    onKilled: () => void,
  ) {
    this.virtual = virtual;
    this.#endpoints = endpoints;
    this.#onKilled = onKilled;
    const random = timeline.random.fork('process');
    this.#environment = {
      clock: { nowMs: () => timeline.nowMs, wallMs: () => timeline.wallMs },
      timers: { after: (delayMs, run) => virtual.after(delayMs, run), soon: (run) => virtual.soon(run) },
      random: {
        fraction: () => random.next(),
        bytes: (length) => Uint8Array.from({ length }, () => random.integer(0, 256)),
      },
      openSocket,
      report: realEnvironment.report,
      warn: realEnvironment.warn,
    };
  }

  async connect(options: Partial<ConnectOptions> = {}): Promise<Client> {
    const client = await createClient(this.#environment, { endpoints: this.#endpoints, ...options });
    this.clients.push(client);
    return client;
  }

  async sleep(ms: number): Promise<void> {
    check('ms', ms, milliseconds);
    await this.virtual.sleep(ms);
  }

  pause(): void {
    this.virtual.pause(Number.POSITIVE_INFINITY);
  }

  resume(): void {
    this.virtual.resume();
  }

  kill(): void {
    this.virtual.kill();
    this.#onKilled();
  }
}
