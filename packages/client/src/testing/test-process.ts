import { type MemberCluster, VirtualProcess } from '@conclave/member/testing';
import { check, milliseconds } from '../argument.ts';
import type { Client } from '../client.ts';
import { type ConnectOptions, createClient } from '../connect.ts';
import type { Environment } from '../environment.ts';
import { realEnvironment } from '../real-environment.ts';
import { Connection } from './connection.ts';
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
  /** Connections to members. Closed ones are removed when the next one opens. */
  connections: readonly Connection[] = [];
  readonly #endpoints: readonly string[];
  readonly #environment: Environment;

  /** `isCutOffFrom` returns whether a partition separates this process from a member. */
  constructor(timeline: Timeline, members: MemberCluster, isCutOffFrom: (member: number) => boolean) {
    const clock = { now: () => timeline.nowMs, trueTime: (localMs: number) => localMs };
    const ignore = (): void => {};
    const virtual = new VirtualProcess(timeline.scheduler, ignore, clock, ignore);
    this.virtual = virtual;
    this.#endpoints = members.endpoints;
    const random = timeline.random.fork('process');
    this.#environment = {
      clock: members.world.clock,
      timers: virtual,
      random: {
        fraction: () => random.next(),
        bytes: (length) => Uint8Array.from({ length }, () => random.integer(0, 256)),
      },
      openSocket: (url, events) => {
        const memberId = this.#endpoints.indexOf(url) + 1;
        const connection = new Connection(timeline, virtual, events, memberId, () => members.at(url));
        if (isCutOffFrom(memberId)) connection.lose();
        this.connections = [...this.connections.filter(({ isClosed }) => !isClosed), connection];
        return connection;
      },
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
    for (const connection of this.connections) connection.close();
  }
}
