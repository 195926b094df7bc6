import type { Client, ConnectOptions } from '@conclave/client';
import { callRules, createClient, type Environment, onAbort, realEnvironment } from '@conclave/client/internal';
import { bindMethods, check, checkArgumentCount, checkOptions, milliseconds } from '@conclave/formats';
import { type MemberCluster, VirtualProcess, type VirtualTime } from '@conclave/member/in-memory';
import { MemorySocket } from './connection.ts';
import type { SleepOptions, TestProcess } from './test-process.ts';

/** The fields by which applications recognize the error of an aborted timer of Node.js. */
const abortError = { name: 'AbortError', code: 'ABORT_ERR' };

export class TestProcessHandle implements TestProcess {
  readonly virtual: VirtualProcess;
  readonly clients: Client[] = [];
  /** Connections to members. Closed ones are removed when the next one opens. */
  connections: readonly MemorySocket[] = [];
  readonly #endpoints: readonly string[];
  readonly #environment: Environment;

  /** `isCutOffFrom` returns whether a partition separates this process from a member. */
  constructor(virtualTime: VirtualTime, members: MemberCluster, isCutOffFrom: (member: number) => boolean) {
    bindMethods(this);
    const clock = { now: () => virtualTime.nowMs, trueTime: (localMs: number) => localMs };
    const ignore = (): void => {};
    const virtual = new VirtualProcess(virtualTime.scheduler, ignore, clock, ignore);
    this.virtual = virtual;
    this.#endpoints = members.endpoints;
    this.#environment = {
      clock: members.world.clock,
      timers: virtual,
      random: virtualTime.random.fork('process').source(),
      openSocket: (url, events) => {
        const memberId = this.#endpoints.indexOf(url) + 1;
        const connection = new MemorySocket(virtualTime, virtual, events, memberId, () => members.at(url));
        if (isCutOffFrom(memberId)) connection.lose();
        this.connections = [...this.connections.filter(({ isClosed }) => !isClosed), connection];
        return connection;
      },
      report: realEnvironment.report,
      warn: realEnvironment.warn,
    };
  }

  async connect(options: Partial<ConnectOptions> = {}): Promise<Client> {
    checkArgumentCount('connect', arguments, 1);
    const client = await createClient(this.#environment, { endpoints: this.#endpoints, ...options });
    this.clients.push(client);
    return client;
  }

  sleep(ms: number, options?: SleepOptions): Promise<void>;
  sleep<T>(ms: number, value: T, options: SleepOptions): Promise<T>;
  async sleep(ms: number, second?: unknown, third?: SleepOptions): Promise<unknown> {
    checkArgumentCount('sleep', arguments, 3);
    check('ms', ms, milliseconds);
    const [value, options] = third === undefined ? [undefined, (second ?? {}) as SleepOptions] : [second, third];
    checkOptions(options, { signal: callRules.signal });
    const { signal } = options;
    const { promise, resolve } = Promise.withResolvers<void>();
    const cancels = [this.virtual.after(ms, resolve), onAbort(signal, resolve)];
    if (signal?.aborted !== true) await promise;
    for (const cancel of cancels) cancel();
    if (signal?.aborted !== true) return value;
    throw Object.assign(new Error('the sleep was aborted', { cause: signal.reason }), abortError);
  }

  pause(): void {
    checkArgumentCount('pause', arguments, 0);
    this.virtual.pause(Number.POSITIVE_INFINITY);
  }

  resume(): void {
    checkArgumentCount('resume', arguments, 0);
    this.virtual.resume();
  }

  /** Resets the connections to a member, as its operating system does when the member dies. */
  resetConnections(member: number): void {
    for (const connection of this.connections) if (connection.memberId === member) connection.closeByMember('reset');
  }

  kill(): void {
    checkArgumentCount('kill', arguments, 0);
    this.virtual.kill();
    for (const connection of this.connections) connection.close();
  }
}
