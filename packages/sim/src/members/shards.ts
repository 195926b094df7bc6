// Clients that run `runShards` throughout the faults. Some of them have another count.
import { runShards, type ShardContext } from '@conclave/client/jobs';
import { EntryKind } from '@conclave/core';
import { defaultTuning } from '@conclave/member';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import { assertInvariant } from '../violation.ts';
import { expectedError } from './calls.ts';
import { ApplicationError, type ClientProcess } from './client-process.ts';
import type { LockEntry, LockHistory } from './lock-history.ts';
import type { Claim, MemberObserver } from './observer.ts';
import type { AppliedCommand } from './oracle.ts';
import type { MemberRunSettings } from './settings.ts';

interface World {
  readonly settings: MemberRunSettings;
  readonly random: Random;
  readonly scheduler: VirtualScheduler;
  readonly history: LockHistory;
  readonly fail: (error: unknown) => void;
}

interface Instance {
  readonly client: ClientProcess;
  readonly count: number;
  readonly shutdown: AbortController;
}

interface Call extends Claim {
  readonly instance: Instance;
  readonly shard: number;
}

const otherCountShare = 0.2;
const failureShare = 0.15;
const maxDrainMs = 100;
const checkMs = 50;
/** Time for the fleet to settle after the faults. It may have to change its count. */
const healingMs = 90_000;
/** Besides the TTL, a takeover needs an expiry, a plan and a campaign, on members that may be slow or distant. */
const takeoverMs = 1_000;

export class Shards implements MemberObserver {
  readonly name = 'a shard has one owner';
  readonly counts = { shardCalls: 0, shardTakeovers: 0 };
  readonly #world: World;
  /** With 0, no client runs shards. */
  readonly #count: number;
  readonly #instances: Instance[] = [];
  readonly #calls = new Set<Call>();
  /** Sessions whose permit an operator has taken, which does not end their shards at the same moment. */
  readonly #withoutPermit = new Set<number>();
  #isStopped = false;
  /** A new leader starts every TTL anew, so an election counts as a fault. So does a link while it is stalled. */
  #lastFaultMs = 0;

  constructor(world: World) {
    const { access, clients, config, repair } = world.settings;
    this.#world = world;
    // The other modes take permissions away, or need idle clients while they heal.
    this.#count = (access ?? config ?? repair) === undefined ? clients.shardCount : 0;
  }

  begin(client: ClientProcess): void {
    if (this.#count === 0) return;
    const count = this.#count + Number(this.#world.random.chance(otherCountShare));
    const instance = { client, count, shutdown: new AbortController() };
    this.#instances.push(instance);
    const onError = (error: unknown): void => {
      if (!(error instanceof ApplicationError))
        client.process.spawn(async () => void expectedError(client, error, 'runShards'));
    };
    client.process.spawn(async () => {
      const options = { ttlMs: client.ttlMs, signal: instance.shutdown.signal, onError };
      const work = async (context: ShardContext): Promise<void> => this.#work(instance, context);
      await runShards(await client.client(), 'outbox', count, work, options);
    });
  }

  onApply({ atMs, entry }: AppliedCommand): void {
    if (entry.kind === EntryKind.Noop) this.#lastFaultMs = Math.max(this.#lastFaultMs, atMs);
  }

  onLockChange({ steps }: LockEntry): void {
    for (const { request, type } of steps)
      if (type === 'revoked' && request.claims[0]?.lock.name === 'semaphore/jobs/shards/outbox')
        this.#withoutPermit.add(request.session);
  }

  async #work(instance: Instance, context: ShardContext): Promise<void> {
    const { client } = instance;
    const { guard, remainingMs, shard, signal } = context;
    const ended = new AbortController();
    const call: Call = { client, ...guard().holder, signal: ended.signal, remainingMs, instance, shard };
    this.counts.shardCalls++;
    try {
      this.#checkAlone(call);
    } catch (violation) {
      // The SDK would take it for an error of the application.
      this.#world.fail(violation);
    }
    if (!this.#isStopped && this.#world.random.chance(failureShare)) throw new ApplicationError('no database');
    this.#calls.add(call);
    client.claim(call);
    await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(ended.abort())));
    this.#calls.delete(call);
    await client.process.sleep(this.#world.random.between(0, maxDrainMs));
  }

  /** The calls on which their applications would act now. */
  get #trusted(): Call[] {
    return [...this.#calls].filter((call) => [...call.instance.client.claims()].includes(call));
  }

  #checkAlone(call: Call): void {
    const isUnprotected = ({ sequence, session }: Call): boolean =>
      this.#world.history.request(session, sequence as number)?.unprotected === true;
    const hasPermit = ({ session }: Call): boolean => !this.#withoutPermit.has(session);
    const describe = ({ client, instance, shard }: Call): string => `${client.name} runs ${shard} of ${instance.count}`;
    for (const other of this.#trusted) {
      const hasOtherCount = other.instance.count !== call.instance.count && hasPermit(call) && hasPermit(other);
      const conflicts = (other.shard === call.shard || hasOtherCount) && !isUnprotected(call) && !isUnprotected(other);
      assertInvariant(!conflicts, this.name, () => `${describe(call)} while ${describe(other)}`);
    }
  }

  /** Checks that the shards spread evenly, and that they move within a TTL when an owner freezes. Then stops them. */
  finish(runUntil: (timeMs: number) => void, stalledUntilMs: number): void {
    if (this.#count === 0) return;
    this.#lastFaultMs = Math.max(this.#lastFaultMs, stalledUntilMs);
    this.#isStopped = true;
    const alive = this.#instances.filter(({ client }) => client.process.isAlive);
    // A takeover passes through the log, where the workload's last writes can wait for seconds on throttled members.
    const { scheduler } = this.#world;
    const hasCalls = (): boolean => alive.some(({ client }) => client.pending > 0);
    for (const endMs = scheduler.now + healingMs; hasCalls() && scheduler.now < endMs;)
      runUntil(scheduler.now + checkMs);
    this.#await(runUntil, healingMs, alive);
    const { instance: victim } = this.#world.random.pick(this.#trusted);
    // If a stalled link costs the victim's peers their sessions too, the instances with the other count take over.
    const others = alive.filter((each) => each !== victim);
    if (others.some(({ count }) => count === victim.count)) {
      victim.client.pause(Number.POSITIVE_INFINITY);
      // Some runs allow only one expiry for each heartbeat, so the victim's can wait for all others.
      const isThrottled = this.#world.settings.tuning.maxLeasesPerSecond < defaultTuning.maxLeasesPerSecond;
      this.#await(runUntil, isThrottled ? healingMs : victim.client.ttlMs + takeoverMs, others);
      this.counts.shardTakeovers++;
      victim.client.process.resume();
    }
    for (const { client, shutdown } of alive) client.process.soon(() => shutdown.abort());
  }

  /** Waits until the instances that have one count run all of its shards, in shares that differ by at most one. */
  #await(runUntil: (timeMs: number) => void, limitMs: number, instances: readonly Instance[]): void {
    const { scheduler } = this.#world;
    const shareOf = (instance: Instance): number => this.#trusted.filter((call) => call.instance === instance).length;
    const isSpread = ({ count }: Instance): boolean => {
      const shares = instances.filter((each) => each.count === count).map(shareOf);
      return shares.reduce((a, b) => a + b) === count && Math.max(...shares) - Math.min(...shares) <= 1;
    };
    const describe = (): string =>
      instances.map((each) => `${each.client.name} has ${shareOf(each)} of ${each.count}`).join(', ');
    for (const startMs = scheduler.now; !instances.some(isSpread); runUntil(scheduler.now + checkMs))
      assertInvariant(
        scheduler.now < Math.max(startMs, this.#lastFaultMs) + limitMs,
        'every shard has an owner',
        () => `after ${limitMs} ms, ${describe()}`,
      );
  }
}
