import {
  type ClientDetails,
  type Flow,
  type MemberMessage,
  missingForWatch,
  type ProgressRequest,
  ProtocolError,
  type Revision,
  toErrorBody,
  type WatchCancel,
  type WatchCreate,
  type WatchCredit,
  wireLimits,
} from '@conclave/protocol';
import type { Caller } from '../access/caller.ts';
import type { Budget } from '../admission/budget.ts';
import { costMs } from '../admission/cost.ts';
import type { QuotaAccount } from '../admission/member-quotas.ts';
import { SharedBlocks } from '../admission/shared-blocks.ts';
import { bounds } from '../settings.ts';
import type { Watch } from './watch.ts';
import type { WatchHub } from './watch-hub.ts';

/** The part of a connection's outbox that watches use. */
export interface WatchOutbox {
  readonly budget: Budget;
  readonly isCongested: boolean;
  hasRoomForEvents(bytes: number): boolean;
  add(message: MemberMessage): void;
}

/** The watches of one connection, by the IDs that the client chose. */
export class WatchClient {
  readonly outbox: WatchOutbox;
  readonly #hub: WatchHub;
  readonly #watches = new Map<number, Watch>();
  readonly #share: SharedBlocks;
  readonly #quota: QuotaAccount;
  #bytes = 0;
  /** Whether the last revision exceeded `maxUnthrottledFanOut` on this connection, which throttles live events. */
  #hasLargeFanout = false;

  constructor(hub: WatchHub, outbox: WatchOutbox, client: Flow, quota: QuotaAccount) {
    this.#quota = quota;
    this.#hub = hub;
    this.outbox = outbox;
    this.#share = new SharedBlocks(hub.memory, client, bounds.watchBlockBytes);
  }

  /** Returns how far the watches are behind `revision`. */
  lagBehind(revision: Revision): Pick<ClientDetails, 'watches' | 'watchesBehind' | 'revisionsBehind'> {
    const unsynced = [...this.#watches.values()].filter(({ phase }) => phase !== 'live');
    const revisionsBehind = unsynced.reduce((max, { next }) => Math.max(max, revision + 1 - next), 0);
    return { watches: this.#watches.size, watchesBehind: unsynced.length, revisionsBehind };
  }

  get isCongested(): boolean {
    return this.outbox.isCongested || (this.#hasLargeFanout && !this.outbox.budget.allows(0));
  }

  /** Records that one revision was sent to this many watches of the connection. */
  notified(watches: number): void {
    this.#hasLargeFanout = watches > bounds.maxUnthrottledFanOut;
    if (this.#hasLargeFanout) this.outbox.budget.charge(watches * costMs.notification);
  }

  /** Returns the error with which the watch was refused, or `null` if it was created. */
  create(message: WatchCreate): ProtocolError | null {
    if (this.#watches.has(message.watch)) {
      throw new ProtocolError('PROTOCOL', `watchCreate: watch ${message.watch} already exists`);
    }
    if (this.#watches.size >= wireLimits.maxWatchesPerConnection) {
      throw new ProtocolError(
        'PROTOCOL',
        `watchCreate: the limit of ${wireLimits.maxWatchesPerConnection} watches is reached`,
      );
    }
    const refusal = this.#quota.refusal() ?? this.#checkMemory(message);
    if (refusal !== null) {
      this.outbox.add({ type: 'watchEnded', watch: message.watch, error: toErrorBody(refusal) });
      return refusal;
    }
    const watch = this.#hub.create(this, message);
    this.#watches.set(message.watch, watch);
    this.#updateUsage(estimateMemory(watch.filter));
    return null;
  }

  #checkMemory(message: WatchCreate): ProtocolError | null {
    if (this.#share.hasRoom(this.#bytes + estimateMemory(message))) return null;
    const reason = `the ${this.#watches.size} watches on this connection have used up the client's memory quota`;
    return new ProtocolError('OVERLOADED', reason);
  }

  /** Accounts for watches that were added or removed. `bytes` is the change in their memory usage. */
  #updateUsage(bytes: number): void {
    this.#bytes += bytes;
    this.#share.use(this.#bytes);
    this.#quota.use(this.#watches.size);
  }

  credit({ bytes, watch: id }: WatchCredit): void {
    // The watch may have ended while the credit was in flight.
    const watch = this.#watches.get(id);
    if (watch !== undefined) this.#hub.credit(watch, bytes);
  }

  progress({ revision, watches }: ProgressRequest): void {
    for (const id of watches) {
      const watch = this.#watches.get(id);
      if (watch !== undefined) this.#hub.requestProgress(watch, revision);
    }
  }

  cancel({ watch: id }: WatchCancel): void {
    const watch = this.#watches.get(id);
    if (watch !== undefined) this.#hub.end(watch, null);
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
    this.#updateUsage(-this.#bytes);
  }
}

/** Estimated memory of a watch and of each selector, excluding keys. */
const overheadBytes = 512;

function estimateMemory({ selectors }: Pick<WatchCreate, 'selectors'>): number {
  const keys = selectors.reduce((bytes, { end, key }) => bytes + key.length + (end?.length ?? 0), 0);
  // Each key is stored as bytes and as a string.
  return overheadBytes * (1 + selectors.length) + 2 * keys;
}
