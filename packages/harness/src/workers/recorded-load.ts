// Background load for scripted fault tests: key clients, watches and a contended lock, all recorded in one history.
import { connect } from '@conclave/client';
import { assertHistory } from '../history/checkers.ts';
import { HistoryRecorder } from '../history/recorder.ts';
import { type ProcessCluster, waitTimeoutMs } from '../processes/process-cluster.ts';
import { Proxy } from '../processes/proxy.ts';
import { waitFor } from '../processes/wait-for.ts';
import { KeyClient, keyPrefix } from './key-client.ts';
import { LockContender } from './lock-contender.ts';
import { Pace } from './pace.ts';
import { RecordedWatch, recordFinalHistory } from './recorded-watch.ts';

const shortTimeoutMs = 700;
const longTimeoutMs = 20_000;
const identities = ['session', 'idempotency-key'] as const;

export class RecordedLoad implements AsyncDisposable {
  readonly recorder: HistoryRecorder = new HistoryRecorder();
  /** The load runs at full speed only while a test waits for its progress. */
  readonly pace: Pace = new Pace(150);
  readonly #cluster: ProcessCluster;
  readonly #stopping = new AbortController();
  readonly #keyClients: KeyClient[] = [];
  readonly #contenders: LockContender[] = [];
  readonly #watches: RecordedWatch[] = [];
  /** The proxy through which clients first connect to each member. */
  readonly #proxies = new Map<number, Proxy>();
  /** Clients created by `strand`. */
  readonly #stranded: KeyClient[] = [];
  #loops: Promise<unknown> = Promise.resolve();

  private constructor(cluster: ProcessCluster) {
    this.#cluster = cluster;
  }

  /** Starts two lock contenders and, per member, a watch and two key clients with a short and a long timeout. */
  static async start(cluster: ProcessCluster): Promise<RecordedLoad> {
    const load = new RecordedLoad(cluster);
    try {
      await load.#connect();
    } catch (error) {
      await load[Symbol.asyncDispose]();
      throw error;
    }
    const { signal } = load.#stopping;
    load.#loops = Promise.all([...load.#keyClients, ...load.#contenders].map(async (client) => client.run(signal)));
    load.#loops.catch(() => {});
    return load;
  }

  get acknowledged(): number {
    return this.#keyClients.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
  }

  /** Waits for `writes` more acknowledged writes, and for each contender to acquire the lock again. */
  async waitForProgress(writes: number): Promise<void> {
    const holds = this.#contenders.map((contender) => contender.holds + 1);
    await this.waitForWrites(writes);
    await this.#waitUntil(
      () => this.#contenders.every((contender, index) => contender.holds >= (holds[index] ?? 0)),
      () => `${this.#contenders.map((contender) => contender.holds).join(' and ')} holds, not ${holds.join(' and ')}`,
    );
  }

  /** Waits for `writes` more acknowledged writes. */
  async waitForWrites(writes: number): Promise<void> {
    const target = this.acknowledged + writes;
    await this.#waitUntil(
      () => this.acknowledged >= target,
      () => `${this.acknowledged} of ${target} writes`,
    );
  }

  /**
   * Sets up the worst moment to kill a member: one write of each identity type is applied, but its response is held
   * back. After the kill, those writes must be deduplicated and the member's watch must resume without a gap.
   * Call `acknowledged` after the kill to wait for the retries.
   */
  async strand(id: number): Promise<{ readonly acknowledged: () => Promise<void> }> {
    const proxy = this.#proxy(id);
    const clients = await Promise.all(
      identities.map(async (identity) =>
        this.#connectKeyClient(id, `stranded-${id}-${identity}`, identity, longTimeoutMs),
      ),
    );
    this.#stranded.push(...clients);
    // Open the session while responses still arrive.
    for (const client of clients) await client.put(`${keyPrefix}before`, longTimeoutMs);
    proxy.cut('backward');
    const keys = identities.map((identity) => `${keyPrefix}stranded/${id}/${identity}`);
    const writes = Promise.all(clients.map(async (client, index) => client.put(keys[index] ?? '', longTimeoutMs)));
    writes.catch(() => {});
    const other = this.#cluster.ids.find((member) => member !== id) ?? id;
    await using reader = await connect({ endpoints: [this.#cluster.endpoint(other)], preferLeader: false });
    for (const key of keys) {
      await waitFor(
        async () => (await reader.get(key)) !== null,
        waitTimeoutMs,
        () => `${key} was not applied`,
      );
    }
    return {
      acknowledged: async () => {
        // Behave like a dead process: lose the held responses and refuse connections.
        proxy.drop({ refuse: true });
        await writes;
        proxy.heal();
      },
    };
  }

  /** Waits until the member's short-timeout client has completed `puts` more puts, with any outcome. */
  async waitForPuts(id: number, puts: number): Promise<void> {
    const client = this.#keyClients.find(({ name }) => name === `c${id}-session`);
    const target = (client?.completedPuts ?? 0) + puts;
    await waitFor(
      () => (client?.completedPuts ?? 0) >= target,
      waitTimeoutMs,
      () => `${client?.completedPuts} of ${target} puts through member ${id} have completed`,
    );
  }

  /** Stops the load, reads the final history from these running members, and runs all checkers. */
  async verify(members: readonly number[] = this.#cluster.ids): Promise<void> {
    this.#stopping.abort();
    await this.#loops;
    const [first] = this.#keyClients;
    const revision = (await first?.put(`${keyPrefix}end`, longTimeoutMs)) ?? 0;
    for (const watch of this.#watches.splice(0)) await watch.end(revision);
    for (const id of members) {
      await recordFinalHistory(
        this.recorder,
        `member ${id}`,
        this.#cluster.endpoint(id),
        keyPrefix,
        revision,
        this.#cluster.ca,
      );
    }
    this.recorder.close();
    assertHistory(this.recorder.records);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    const clients = [...this.#keyClients, ...this.#stranded, ...this.#contenders, ...this.#watches];
    const results = await Promise.allSettled(clients.map(async (client) => client.close()));
    for (const proxy of this.#proxies.values()) await proxy[Symbol.asyncDispose]();
    await this.#loops.catch(() => {});
    this.recorder.close();
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  /** Like `waitFor`, but rejects immediately if a client fails. */
  async #waitUntil(condition: () => boolean, describe: () => string): Promise<void> {
    await this.pace.atFullSpeed(async () =>
      Promise.race([
        waitFor(condition, waitTimeoutMs, () => `${describe()}\n${this.#cluster.output()}`),
        this.#loops.then(() => Promise.reject(new Error('the load stopped unexpectedly'))),
      ]),
    );
  }

  async #connect(): Promise<void> {
    const { ca, ids, endpoints } = this.#cluster;
    for (const id of ids) {
      this.#proxies.set(id, await Proxy.start({ targetPort: Number(new URL(this.#cluster.endpoint(id)).port) }));
      this.#keyClients.push(await this.#connectKeyClient(id, `c${id}-session`, 'session', shortTimeoutMs));
      this.#keyClients.push(await this.#connectKeyClient(id, `c${id}-key`, 'idempotency-key', longTimeoutMs));
      this.#watches.push(await RecordedWatch.start(this.recorder, `w${id}`, keyPrefix, [this.#endpoint(id)], ca));
    }
    for (const name of ['l1', 'l2'])
      this.#contenders.push(await LockContender.connect(this.recorder, { name, endpoints, ca, pace: this.pace }));
  }

  async #connectKeyClient(
    id: number,
    name: string,
    identity: (typeof identities)[number],
    timeoutMs: number,
  ): Promise<KeyClient> {
    const { ca } = this.#cluster;
    const endpoints = [this.#endpoint(id)];
    return KeyClient.connect(this.recorder, { endpoints, ca, name, identity, timeoutMs, pace: this.pace });
  }

  #proxy(id: number): Proxy {
    const proxy = this.#proxies.get(id);
    if (proxy === undefined) throw new Error(`there is no member ${id}`);
    return proxy;
  }

  #endpoint(id: number): string {
    return this.#cluster.endpoint(id).replace(/\d+$/, `${this.#proxy(id).port}`);
  }
}
