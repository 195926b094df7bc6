import type { Client, ConnectOptions } from '@conclave/client';
import { realEnvironment } from '@conclave/client/internal';
import { Controller, review } from '@conclave/config-server';
import { validate } from '@conclave/config-server/validate';
import { array, bindMethods, callback, check, checkArgumentCount, integer, milliseconds } from '@conclave/formats';
import type { Environment } from '@conclave/member';
import { clientUrls, MemberCluster, VirtualTime } from '@conclave/member/in-memory';
import { sha256 } from '@noble/hashes/sha2.js';
import type { Side, TestCluster, TestClusterOptions } from './test-cluster.ts';
import type { TestProcess } from './test-process.ts';
import { TestProcessHandle } from './test-process-handle.ts';

type Review = NonNullable<Environment['review']>;

/** A fixed start time makes timestamps the same in every run. */
const defaultStartMs = Date.UTC(2026, 0, 1);
const defaultLimitMs = 3_600_000;
const heartbeatMs = 250;
const electionMs = 1_000;
const pollMs = 100;

export class TestClusterHandle implements TestCluster {
  readonly hosts: MemberCluster;
  readonly #virtualTime: VirtualTime;
  readonly #processes: TestProcessHandle[] = [];
  /** Members and processes that are cut off. */
  #cutOff: ReadonlySet<number | TestProcess> = new Set();

  /** `reviewWrite` lets our own tests delay or skip the review of a write. */
  constructor(options: TestClusterOptions, reviewWrite: Review = async (request) => review(request, validate)) {
    bindMethods(this);
    const { limitMs = defaultLimitMs, members = 3, seed = 1, tick = null, time = 'virtual' } = options;
    const wallMs = options.startTime?.getTime() ?? defaultStartMs;
    const fail = (error: Error): void => {
      throw error;
    };
    this.#virtualTime = new VirtualTime({ host: realEnvironment, seed, time, tick, limitMs, wallMs, fail });
    const world = this.#virtualTime.world();
    const random = this.#virtualTime.random.fork('controller').source();
    this.hosts = new MemberCluster(world, {
      // The SDK sends credentials only over TLS.
      urls: clientUrls(members).map((url) => url.replace('ws:', 'wss:')),
      heartbeatMs,
      electionMs,
      hash: sha256,
      review: reviewWrite,
      releases: (member, log) => new Controller({ clock: world.clock, timers: world.timers, random, log, member }),
    });
  }

  async start(): Promise<void> {
    await this.hosts.start();
    await this.until(() => this.leader !== null);
  }

  get nowMs(): number {
    return this.#virtualTime.nowMs;
  }

  get endpoints(): readonly string[] {
    return this.hosts.endpoints;
  }

  get members(): readonly number[] {
    return this.hosts.ids;
  }

  get leader(): number | null {
    return this.hosts.leader;
  }

  async connect(options: Partial<ConnectOptions> = {}): Promise<Client> {
    checkArgumentCount('connect', arguments, 1);
    return this.process().connect(options);
  }

  process(): TestProcessHandle {
    checkArgumentCount('process', arguments, 0);
    const isCutOffFrom = (member: number): boolean => this.#isSeparated(process, member);
    const process = new TestProcessHandle(this.#virtualTime, this.hosts, isCutOffFrom);
    this.#processes.push(process);
    return process;
  }

  async sleep(ms: number): Promise<void> {
    checkArgumentCount('sleep', arguments, 1);
    check('ms', ms, milliseconds);
    await this.#virtualTime.sleep(ms);
  }

  async until(condition: () => boolean | Promise<boolean>): Promise<void> {
    checkArgumentCount('until', arguments, 1);
    check('condition', condition, callback);
    for (;;) {
      const result = condition();
      if (await result) return;
      // An async condition usually sends a request. Repeating it after every event would flood the cluster.
      await (result instanceof Promise ? this.#virtualTime.sleep(pollMs) : this.#virtualTime.nextEvent());
    }
  }

  async kill(member: number): Promise<void> {
    checkArgumentCount('kill', arguments, 1);
    this.#checkMember(member);
    for (const process of this.#processes) process.resetConnections(member);
    await this.hosts.kill(member);
  }

  async restart(member: number): Promise<void> {
    checkArgumentCount('restart', arguments, 1);
    this.#checkMember(member);
    if (this.hosts.member(member) === undefined) await this.hosts.restart(member);
  }

  partition(side: Side): void {
    checkArgumentCount('partition', arguments, 1);
    check('side', side, array);
    for (const [i, node] of side.entries()) {
      if (!this.#processes.some((process) => process === node)) this.#checkMember(node as number, `side[${i}]`);
    }
    this.heal();
    const members = side.filter((node) => typeof node === 'number');
    this.#cutOff = new Set(side);
    this.hosts.isolate(...members);
    for (const process of this.#processes) {
      for (const connection of process.connections) {
        if (this.#isSeparated(process, connection.memberId)) connection.lose();
      }
    }
  }

  heal(): void {
    checkArgumentCount('heal', arguments, 0);
    this.#cutOff = new Set();
    for (const member of this.members) this.hosts.rejoin(member);
  }

  #isSeparated(process: TestProcess, member: number): boolean {
    return this.#cutOff.has(process) !== this.#cutOff.has(member);
  }

  #checkMember(member: number, name = 'member'): void {
    check(name, member, integer(1, this.members.length));
  }

  async close(): Promise<void> {
    this.heal();
    const alive = this.#processes.filter(({ virtual }) => virtual.isAlive);
    for (const process of alive) process.resume();
    await Promise.all(alive.flatMap(({ clients }) => clients).map((client) => client.close()));
    await this.hosts.stop();
    this.#virtualTime.end();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
