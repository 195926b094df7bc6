// The instances of one `runShards` agree on a plan through these keys and locks (docs/decisions/shards.md):
//   the semaphore jobs/shards/NAME   has a permit for each instance, and keeps out those with another count
//   the key jobs/shards/NAME/ID      exists while an instance takes shards, and lists those that it cannot take
//   the key jobs/shards/NAME         is the plan: the ID of each shard's owner
// The plan only says who campaigns. A shard's election keeps it from running twice, however outdated a plan is.

import { ConclaveError, shardsKey } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { inspectLock } from '../admin/locks.ts';
import { bounds } from '../bounds.ts';
import { type CallOptions, sleep } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getCore, getInternals } from '../client-handle.ts';
import type { Entry } from '../entries/entry.ts';
import { type TxnRequest, type TxnStep, txn } from '../keys/txn.ts';
import { type Lock, sessionOf } from '../lock/handle.ts';
import type { Mirror } from '../mirror/mirror.ts';
import type { Session } from '../session/session.ts';
import { type Instances, planShards } from './shard-plan.ts';
import { retryMs } from './turn.ts';

/** The oldest instance updates the plan at once. Each younger one waits this much longer, in case the others hang. */
const planTurnMs = 250;

interface JoinOptions extends CallOptions {
  readonly session: Session;
  readonly lockDelayMs: number;
}

type Request = TxnRequest<readonly TxnStep[], []>;

/** One instance's part in a group, for as long as it has its permit. */
export class ShardGroup {
  readonly permit: Lock;
  readonly mirror: Mirror;
  readonly #client: Client;
  readonly #key: string;
  readonly #count: number;
  readonly #session: Session;
  /** The revision of the plan that is outdated, and when this instance noticed that. */
  #outdated: { readonly revision: number; readonly sinceMs: number } | null = null;

  /** Waits until no instance runs with another count. */
  static async join(client: Client, name: string, count: number, options: JoinOptions): Promise<ShardGroup> {
    const { lockDelayMs: _lockDelayMs, session, ...call } = options;
    const key = shardsKey(name);
    const permit = await acquirePermit(client, name, count, options);
    const mirror = await client.mirror([key, { prefix: `${key}/` }], call);
    return new ShardGroup(client, key, count, session, permit, mirror);
  }

  private constructor(client: Client, key: string, count: number, session: Session, permit: Lock, mirror: Mirror) {
    this.#client = client;
    this.#key = key;
    this.#count = count;
    this.#session = session;
    this.permit = permit;
    this.mirror = mirror;
  }

  get #ownKey(): string {
    return `${this.#key}/${this.#session.id}`;
  }

  get #instances(): Instances {
    const entries = this.mirror.list(`${this.#key}/`).filter(({ lease }) => lease !== null);
    const pairs = entries.map((entry) => [entry.lease as number, readNumbers(entry)] as const);
    return new Map(pairs.toSorted(([a], [b]) => a - b));
  }

  /** The shards that the plan gives to this instance. */
  get share(): ReadonlySet<number> {
    const plan = readNumbers(this.mirror.get(this.#key)).slice(0, this.#count);
    return new Set(plan.keys().filter((shard) => plan[shard] === this.#session.id));
  }

  /** Writes this instance's key or the plan, if one is due. Returns how long the next call can wait for a change. */
  async update(stuck: readonly number[], signal: AbortSignal): Promise<number> {
    const [session, instances] = [this.#session, this.#instances];
    if (instances.get(session.id)?.join() !== stuck.join())
      return this.#write({ then: [{ put: this.#ownKey, value: JSON.stringify(stuck), session }] }, signal);
    const stored = this.mirror.get(this.#key);
    const [previous, revision] = [readNumbers(stored), stored?.modRevision ?? 0];
    const plan = planShards(this.#count, instances, previous);
    if (plan.join() === previous.join()) {
      this.#outdated = null;
      return Number.POSITIVE_INFINITY;
    }
    const nowMs = getCore(this.#client).environment.clock.nowMs();
    if (this.#outdated?.revision !== revision) this.#outdated = { revision, sinceMs: nowMs };
    const waitMs = this.#outdated.sinceMs + planTurnMs * [...instances.keys()].indexOf(session.id) - nowMs;
    if (waitMs > 0) return waitMs;
    const unchanged = { key: this.#key, target: 'mod', op: '=', value: revision } as const;
    return this.#write({ if: [unchanged], then: [{ put: this.#key, value: JSON.stringify(plan) }] }, signal);
  }

  /** Lets the others take over this instance's shards, each as soon as its function has ended. Never rejects. */
  async leave(): Promise<void> {
    await this.mirror.close();
    // If this fails, the key ends with the session.
    await this.#send({ then: [{ delete: this.#ownKey }] }, { timeoutMs: bounds.closeTimeoutMs }).catch(() => {});
  }

  async #write({ if: conditions = [], then }: Request, signal: AbortSignal): Promise<0> {
    const call = { signal, timeoutMs: Number.POSITIVE_INFINITY };
    const revision = await this.#send({ if: [this.permit.guard(), ...conditions], then }, call);
    await this.mirror.waitFor(revision, call);
    return 0;
  }

  async #send(request: Request, call: CallOptions): Promise<number> {
    const { core, space } = getInternals(this.#client);
    return (await txn(core, space, request, call, sessionOf(this.permit))).revision;
  }
}

/** The cluster refuses another total while a semaphore is in use, so the total stands for the count. */
async function acquirePermit(client: Client, name: string, count: number, options: JoinOptions): Promise<Lock> {
  const { lockDelayMs: _lockDelayMs, session, ...call } = options;
  const { environment } = getCore(client);
  const [key, permits] = [shardsKey(name), limits.maxLockQueue + count];
  const semaphore = client.semaphore(key, { permits });
  for (let hasWarned = false; ; await sleep(environment, retryMs, session.signal, call.signal)) {
    session.signal.throwIfAborted();
    // Unlike a refused acquire, this writes nothing to the log.
    const inUse = (await inspectLock(client, key, { ...call, kind: 'semaphore' })).permits ?? permits;
    if (inUse === permits) {
      try {
        return await semaphore.acquire(options);
      } catch (error) {
        if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
      }
    } else if (!hasWarned) {
      hasWarned = true;
      const others = `other instances run ${inUse - limits.maxLockQueue} shards instead of ${count}`;
      environment.warn?.(`shards ${name}: ${others}, so this one waits until they have all stopped`);
    }
  }
}

/** Any client can write these keys. An invalid value counts as empty, and a plan is then replaced. */
function readNumbers(entry: Entry | null): number[] {
  try {
    const value = entry?.json();
    return Array.isArray(value) && value.every((item) => Number.isSafeInteger(item) && item >= 0) ? value : [];
  } catch {
    return [];
  }
}
