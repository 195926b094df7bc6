import {
  type ClientAddress,
  type ClientDetails,
  type ConnectionShare,
  type ProgressRequest,
  ProtocolError,
  type Revision,
  toErrorBody,
  type WatchCancel,
  type WatchCreate,
  type WatchCredit,
  wireLimits,
} from '@conclave/protocol';
import { costMs } from '../admission/cost.ts';
import { SharedBlocks } from '../admission/shared-blocks.ts';
import type { Outbox } from '../gateway/outbox.ts';
import { bounds } from '../settings.ts';
import type { Watch } from './watch.ts';
import type { WatchHub } from './watch-hub.ts';

/** How far a client is behind what it watches. */
export type WatchStanding = Pick<ClientDetails, 'watches' | 'watchesBehind' | 'revisionsBehind'>;

export const noWatches: WatchStanding = { watches: 0, watchesBehind: 0, revisionsBehind: 0 };

/** The watches of one connection, by the ids that the client chose. */
export class WatchClient {
  readonly outbox: Outbox;
  readonly #hub: WatchHub;
  readonly #watches = new Map<number, Watch>();
  readonly #share: SharedBlocks;
  #bytes = 0;
  /** Its watches overlap so much that they multiply the work for a revision. Only then are live events throttled. */
  #isAmplifying = false;

  /** `table` counts the memory that the watches of all clients take, in blocks. */
  constructor(hub: WatchHub, outbox: Outbox, table: ConnectionShare, client: ClientAddress) {
    this.#hub = hub;
    this.outbox = outbox;
    this.#share = new SharedBlocks(table, client, bounds.watchBlockBytes);
  }

  /** `revision`: what the state has. */
  standing(revision: Revision): WatchStanding {
    const behind = [...this.#watches.values()].filter(({ phase }) => phase !== 'live');
    const revisionsBehind = behind.reduce((most, { next }) => Math.max(most, revision + 1 - next), 0);
    return { watches: this.#watches.size, watchesBehind: behind.length, revisionsBehind };
  }

  get isCongested(): boolean {
    return this.outbox.isCongested || (this.#isAmplifying && !this.outbox.budget.allows(0));
  }

  /** Records that one revision was sent to this many watches of the connection. */
  notified(watches: number): void {
    this.#isAmplifying = watches > bounds.maxUnthrottledFanOut;
    if (this.#isAmplifying) this.outbox.budget.charge(watches * costMs.notification);
  }

  create(message: WatchCreate): void {
    if (this.#watches.has(message.watch)) {
      throw new ProtocolError('PROTOCOL', `watchCreate: watch ${message.watch} exists already`);
    }
    if (this.#watches.size >= wireLimits.maxWatchesPerConnection) {
      throw new ProtocolError(
        'PROTOCOL',
        `watchCreate: the limit of ${wireLimits.maxWatchesPerConnection} watches is reached`,
      );
    }
    if (!this.#share.hasRoom(this.#bytes + weightOf(message))) {
      const reason = `the ${this.#watches.size} watches of this connection take all the memory that its client may use`;
      const error = toErrorBody(new ProtocolError('OVERLOADED', reason));
      return this.outbox.add({ type: 'watchEnded', watch: message.watch, error });
    }
    const watch = this.#hub.create(this, message);
    this.#watches.set(message.watch, watch);
    this.#use(weightOf(watch.interest));
  }

  /** Counts memory that watches take now, or no longer if `bytes` is negative. */
  #use(bytes: number): void {
    this.#bytes += bytes;
    this.#share.use(this.#bytes);
  }

  credit({ bytes, watch: id }: WatchCredit): void {
    // It may have ended while the credit was on its way.
    const watch = this.#watches.get(id);
    if (watch !== undefined) this.#hub.credit(watch, bytes);
  }

  progress({ revision, watches }: ProgressRequest): void {
    for (const id of watches) {
      const watch = this.#watches.get(id);
      if (watch !== undefined) this.#hub.ask(watch, revision);
    }
  }

  cancel({ watch: id }: WatchCancel): void {
    const watch = this.#watches.get(id);
    if (watch !== undefined) this.#hub.end(watch, null);
  }

  ended(watch: Watch): void {
    if (this.#watches.delete(watch.id)) this.#use(-weightOf(watch.interest));
  }

  close(): void {
    for (const watch of this.#watches.values()) this.#hub.forget(watch);
    this.#watches.clear();
    this.#use(-this.#bytes);
  }
}

/** Memory that a watch and each of its selectors take, beside the keys. */
const overheadBytes = 512;

function weightOf({ selectors }: Pick<WatchCreate, 'selectors'>): number {
  const keys = selectors.reduce((bytes, { end, key }) => bytes + key.length + (end?.length ?? 0), 0);
  // Keys are kept as bytes and as text.
  return overheadBytes * (1 + selectors.length) + 2 * keys;
}
