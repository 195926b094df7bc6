import type { Selector, WatchBatch } from '@conclave/client';
import { ConclaveError, electionKey } from '@conclave/formats';
import type { Random } from '@conclave/member/in-memory';
import type { Item } from '../history/key-history.ts';
import { itemsOf } from './calls.ts';
import type { ClientProcess } from './client-process.ts';
import type { WatchChecker } from './invariants/watches.ts';
import type { WatchRecord } from './observer.ts';
import { textOf } from './oracle.ts';

export interface WatchSettings {
  readonly selectors: readonly Selector[];
  readonly selects: (key: string) => boolean;
  readonly maxBufferedBytes: number;
  /** The first revision to deliver, or null to start with a snapshot. */
  readonly from: number | null;
  readonly onCompacted: 'throw' | 'resync';
  /** Maximum time the application spends on one batch. */
  readonly maxProcessingMs: number;
}

const progressMs = 300;
const maxBacklog = 100;
/** Fraction of batches after which the application closes the watch and resumes it. */
const reopenShare = 0.01;
/** Fraction of watches that start from "now" instead. */
const fromNowShare = 0.3;
/** Fraction of batches after which it requests a progress notification for a nearby revision. */
const progressRequestShare = 0.1;
const maxAhead = 5;

/** The key under which election `l0` publishes its leader's value. */
const firstElectionKey: Uint8Array = electionKey(Buffer.from('l0'));

/** Picks a random watch: on all keys, on one key, or on an election plus overlapping ranges. */
export function watchSettings(random: Random, maxBufferedBytes: number, revision: number): WatchSettings {
  const from = random.pick([1, Math.max(1, revision - random.integer(0, maxBacklog)), null]);
  const onCompacted = random.pick(['throw', 'resync', 'resync'] as const);
  const chosen = random.pick([
    { selectors: [{ from: '' }], selects: (key: string) => key >= '\u0001' },
    { selectors: ['k0'], selects: (key: string) => key === 'k0' },
    {
      selectors: [{ from: 'k1', to: 'l' }, firstElectionKey, { from: 'k', to: 'k3' }],
      selects: (key: string) => (key >= 'k' && key < 'l') || key === textOf(firstElectionKey),
    },
  ]);
  return { ...chosen, from, onCompacted, maxBufferedBytes, maxProcessingMs: random.pick([0, 5, 5, 50]) };
}

/** An application that consumes a watch, possibly slowly, and reports each batch to the invariants. */
export class WatchReader {
  readonly record: WatchRecord;
  readonly counts = { snapshots: 0, compacted: 0 };
  readonly #client: ClientProcess;
  readonly #settings: WatchSettings;
  readonly #random: Random;
  readonly #watches: WatchChecker;
  #items: Item[] = [];
  #hasState: boolean;
  #isFinishing = false;
  /** Whether a watch from "now" has yet to show where it began. On a lagging member, that is before `record.next`. */
  #mayBeginEarlier = false;

  constructor(client: ClientProcess, settings: WatchSettings, random: Random, watches: WatchChecker) {
    this.#client = client;
    this.#settings = settings;
    this.#random = random;
    this.#watches = watches;
    this.#hasState = settings.from !== null;
    this.record = {
      name: client.name,
      selects: settings.selects,
      next: settings.from ?? 1,
      delivered: new Set(),
      resyncsByDiff: false,
    };
    watches.add(this.record, client.process);
    client.loopUntilClosed(() => this.#watch());
  }

  /** Stops delaying between batches. */
  finish(): void {
    this.#isFinishing = true;
  }

  async #watch(): Promise<void> {
    const client = await this.#client.client();
    const { maxBufferedBytes, maxProcessingMs, onCompacted, selectors } = this.#settings;
    const from = this.#hasState ? ({ from: this.record.next } as const) : ({ initial: 'snapshot' } as const);
    const isFromNow = this.#random.chance(fromNowShare);
    try {
      const options = { ...(!isFromNow && from), maxBufferedBytes, onCompacted, progressMs, previous: true };
      const watcher = await client.watch(selectors, { ...options, timeoutMs: Number.POSITIVE_INFINITY });
      if (isFromNow) {
        this.#watches.onWatchStarted(this.record);
        this.#mayBeginEarlier = true;
      }
      for await (const batch of watcher) {
        this.#handleBatch(batch);
        if (this.#random.chance(progressRequestShare))
          watcher.requestProgress(batch.revision + this.#random.integer(0, maxAhead));
        if (this.#random.chance(reopenShare)) return;
        if (maxProcessingMs > 0 && !this.#isFinishing)
          await this.#client.process.sleep(this.#random.between(0, maxProcessingMs));
      }
    } catch (error) {
      if (onCompacted === 'resync' || !ConclaveError.is(error, 'COMPACTED')) throw error;
      this.counts.compacted++;
      this.#hasState = false;
    }
  }

  #handleBatch(batch: WatchBatch): void {
    const { record } = this;
    if (this.#mayBeginEarlier) record.next = Math.min(record.next, batch.revision + (batch.type === 'events' ? 0 : 1));
    this.#mayBeginEarlier = false;
    switch (batch.type) {
      case 'events': {
        const { author, events, revision } = batch;
        const changes = events.map((event) => ({
          key: event.key,
          value: event.type === 'put' ? event.entry.text() : null,
          previous: event.previous?.text() ?? null,
        }));
        this.#watches.onWatchEvents(record, revision, changes, author);
        break;
      }
      case 'progress':
        this.#watches.onWatchProgress(record, batch.revision);
        break;
      case 'snapshot':
        if (batch.first) this.#items = [];
        this.#items.push(...itemsOf(batch.entries));
        if (!batch.last) return;
        this.counts.snapshots++;
        this.#watches.onWatchSnapshot(record, batch.revision, this.#items);
        this.#items = [];
        this.#hasState = true;
        break;
    }
    this.#client.seenRevision = Math.max(this.#client.seenRevision, batch.revision);
  }
}
