import {
  type ClientDetails,
  type Flow,
  missingForWatch,
  type ProgressRequest,
  ProtocolError,
  type Revision,
  type WatchCancel,
  type WatchCreate,
  type WatchCredit,
  wireLimits,
} from '@conclave/protocol';
import type { Caller } from '../access/caller.ts';
import type { QuotaAccount } from '../access/member-quotas.ts';
import type { Admission } from '../admission/admission.ts';
import type { Account } from '../admission/pool.ts';
import type { Watch, Watcher, WatchMessage } from './watch.ts';
import type { WatchHub } from './watch-hub.ts';

/** The part of a client that its watches use. */
export interface WatchOwner {
  readonly flow: Flow;
  readonly output: Account;
  readonly transport?: Partial<Pick<Watcher, 'transcodeEvents'>>;
  notify(message: WatchMessage): void;
}

/** The watches of one client, by the IDs that the client chose. */
export class WatchClient implements Watcher {
  readonly memory: Account;
  readonly #hub: WatchHub;
  readonly #owner: WatchOwner;
  readonly #watches = new Map<number, Watch>();
  readonly #quota: QuotaAccount;

  constructor(hub: WatchHub, { pools }: Admission, owner: WatchOwner, quota: QuotaAccount) {
    this.#hub = hub;
    this.#owner = owner;
    this.memory = pools.watches.open(owner.flow);
    this.#quota = quota;
  }

  /** Returns how far the watches are behind `revision`. */
  lagBehind(revision: Revision): Pick<ClientDetails, 'watches' | 'watchesBehind' | 'revisionsBehind'> {
    const unsynced = [...this.#watches.values()].filter(({ phase }) => phase !== 'live' && phase !== 'ahead');
    const revisionsBehind = unsynced.reduce((max, { next }) => Math.max(max, revision + 1 - next), 0);
    return { watches: this.#watches.size, watchesBehind: unsynced.length, revisionsBehind };
  }

  get transcodeEvents(): Watcher['transcodeEvents'] {
    return this.#owner.transport?.transcodeEvents;
  }

  hasRoomForEvents(bytes: number): boolean {
    return this.#owner.output.hasRoom(bytes);
  }

  send(message: WatchMessage): void {
    this.#owner.notify(message);
  }

  /** Throws `ProtocolError` if a new watch is refused. Other calls may name a watch that has just ended. */
  handle(call: WatchCreate | WatchCredit | WatchCancel | ProgressRequest): void {
    if (call.type === 'watchCreate') return this.#create(call);
    for (const id of call.type === 'progressRequest' ? new Set(call.watches) : [call.watch]) {
      const watch = this.#watches.get(id);
      if (watch === undefined) continue;
      if (call.type === 'watchCredit') this.#hub.credit(watch, call.bytes);
      else if (call.type === 'watchCancel') this.#hub.end(watch, null);
      else this.#hub.requestProgress(watch, call.revision);
    }
  }

  #create(message: WatchCreate): void {
    if (this.#watches.has(message.watch)) {
      throw new ProtocolError('PROTOCOL', `watchCreate: watch ${message.watch} already exists`);
    }
    if (this.#watches.size >= wireLimits.maxWatchesPerConnection) {
      throw new ProtocolError(
        'PROTOCOL',
        `watchCreate: the limit of ${wireLimits.maxWatchesPerConnection} watches is reached`,
      );
    }
    const refusal = this.#quota.refusal();
    if (refusal !== null) throw refusal;
    if (!this.memory.hasRoom(estimateMemory(message))) {
      const reason = `the ${this.#watches.size} watches on this connection have used up the client's memory quota`;
      throw new ProtocolError('OVERLOADED', reason);
    }
    const watch = this.#hub.create(this, message);
    this.#watches.set(message.watch, watch);
    this.#updateUsage(estimateMemory(watch.filter));
  }

  /** Accounts for watches that were added or removed. `bytes` is the change in their memory usage. */
  #updateUsage(bytes: number): void {
    this.memory.add(bytes);
    this.#quota.use(this.#watches.size);
  }

  /** Ends the watches that the caller may no longer read. */
  recheck(caller: Caller): void {
    for (const watch of this.#watches.values()) {
      const missing = caller.check(missingForWatch, watch.filter, 'watchCreate');
      if (missing !== null) this.#hub.end(watch, caller.deny(missing, 'watchCreate'));
    }
  }

  ended(watch: Watch): void {
    if (this.#watches.delete(watch.id)) this.#updateUsage(-estimateMemory(watch.filter));
  }

  close(): void {
    for (const watch of this.#watches.values()) this.#hub.forget(watch);
    this.#watches.clear();
    this.#updateUsage(-this.memory.used);
  }
}

/** Estimated memory of a watch and of each selector, excluding keys. */
const overheadBytes = 768;

function estimateMemory({ selectors }: Pick<WatchCreate, 'selectors'>): number {
  const keys = selectors.reduce((bytes, { end, key }) => bytes + key.length + (end?.length ?? 0), 0);
  // Each key is stored as bytes and as a string.
  return overheadBytes * (1 + selectors.length) + 2 * keys;
}
