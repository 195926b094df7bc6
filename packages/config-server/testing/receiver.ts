import type { Client } from '@conclave/client';
import { describeChanges, summarizeChanges } from '@conclave/config/internal';
import { configKeys } from '@conclave/formats';
import type { Member } from '@conclave/member';
import { Random } from '@conclave/member/in-memory';
import type { Alarm } from '@conclave/protocol';
import { connectInMemory } from '../src/memory-socket.ts';
import type { Subscription } from '../src/webhooks/backlog.ts';
import type { Message, Reply, Webhook } from '../src/webhooks/delivery.ts';
import { Notifier } from '../src/webhooks/notifier.ts';
import type { ConfigCluster } from './cluster.ts';

const source = new Random(1).source();
const random = { fraction: (): number => 0.5, bytes: (length: number): Uint8Array => source.bytes(length) };

export interface Received {
  readonly id: string;
  readonly type: string;
  readonly data: Readonly<Record<string, unknown>>;
  readonly text: string;
}

const releaseEvents = ['release.proposed', 'release.approved', 'release.completed', 'release.rolled-back'] as const;

/** A webhook whose requests stay in memory. */
export class Receiver implements Webhook {
  readonly name: string;
  readonly events: Subscription['events'];
  readonly prefix: string;
  readonly attempts: Received[] = [];
  readonly accepted: Received[] = [];
  /** Returns the status of the response. */
  respond: (event: Received) => number | Promise<number> = () => 200;
  retryAfterMs = 0;

  constructor({ events = releaseEvents, name = 'test', prefix = '' }: Partial<Omit<Webhook, 'post'>> = {}) {
    [this.name, this.events, this.prefix] = [name, events, prefix];
  }

  readonly post = async ({ body, id }: Message): Promise<Reply> => {
    const event = { ...(JSON.parse(body) as Received), id };
    this.attempts.push(event);
    const status = await this.respond(event);
    if (status === 200) this.accepted.push(event);
    return { status, problem: status === 200 ? null : `HTTP status ${status}`, retryAfterMs: this.retryAfterMs };
  };

  get types(): string[] {
    return this.accepted.map(({ type }) => type);
  }

  /** The texts without the name of the cluster and the link. */
  get summaries(): string[] {
    return this.accepted.map(({ text }) => text.replace(/^\[orders\] (.*) <[^<]+>$/, '$1'));
  }
}

/** Gives each member of a test cluster a notifier. `@conclave/testing` has none, so a watch wakes them. */
export class Notifiers implements Disposable {
  /** The alarms that all members report. */
  alarms: Alarm[] = [];
  /** How far the clock of the notifiers is ahead, which ages the events. */
  aheadMs = 0;
  readonly #cluster: ConfigCluster;
  readonly #receivers: readonly Receiver[];
  readonly #notifiers = new Map<number, Notifier>();
  readonly #watching = new AbortController();

  constructor(cluster: ConfigCluster, client: Client, ...receivers: readonly Receiver[]) {
    this.#cluster = cluster;
    this.#receivers = receivers;
    for (const id of cluster.members) this.#attach(id);
    const watch = async (): Promise<void> => {
      const { signal } = this.#watching;
      const records = [{ prefix: configKeys.policy }, { prefix: configKeys.release }];
      for await (const { type } of await client.watch(records, { signal })) if (type === 'events') this.#leader?.wake();
    };
    watch().catch(() => {});
  }

  get problem(): string | null {
    return this.#leader?.problem ?? null;
  }

  get #leader(): Notifier | undefined {
    return this.#notifiers.get(this.#cluster.leader ?? 0);
  }

  /** Kills the leader, and starts it again once another member leads. */
  async replaceLeader(): Promise<void> {
    const cluster = this.#cluster;
    await cluster.until(() => cluster.leader !== null);
    const id = cluster.leader as number;
    this.#notifiers.get(id)?.stop();
    await cluster.kill(id);
    await cluster.until(() => cluster.leader !== null);
    await cluster.restart(id);
    this.#attach(id);
  }

  /** Writes a key with the identity of the leader's own clients. */
  async putAsLeader(key: string, value: string): Promise<void> {
    const { hosts, leader } = this.#cluster;
    const { clock, timers } = hosts.world;
    const member = (): Member => hosts.member(leader ?? 0) as Member;
    await using client = await connectInMemory({ clock, timers, random, member }, () => {});
    await client.put(key, value);
  }

  [Symbol.dispose](): void {
    this.#watching.abort();
    for (const notifier of this.#notifiers.values()) notifier.stop();
    this.#notifiers.clear();
  }

  #attach(id: number): void {
    const member = this.#cluster.hosts.member(id) as Member;
    const { clock, timers } = this.#cluster.hosts.world;
    Object.defineProperty(member.stats, 'alarms', { get: () => this.alarms });
    const notifier = new Notifier(this.#receivers, {
      clock: { nowMs: () => clock.nowMs(), wallMs: () => clock.wallMs() + this.aheadMs },
      timers,
      random,
      log: { info: () => {}, warn: () => {}, error: () => {} },
      member,
      summarize: async ({ after, before }) => summarizeChanges(describeChanges(before, after)),
      clusterName: 'orders',
      dashboardUrl: 'https://conclave.example',
      startRevision: member.stats.contents.revision,
    });
    this.#notifiers.set(id, notifier);
    member.watchLeader((leader) => (leader === id && this.#notifiers.has(id) ? notifier.wake() : notifier.stop()));
  }
}
