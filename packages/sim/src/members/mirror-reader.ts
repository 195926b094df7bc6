import type { Mirror, MirrorChange, Selector } from '@conclave/client';
import type { Random } from '@conclave/member/in-memory';
import { itemsOf } from './calls.ts';
import type { ClientProcess } from './client-process.ts';
import type { WatchChecker } from './invariants/watches.ts';
import type { WatchRecord } from './observer.ts';

const meanCheckIntervalMs = 150;
/** Mean time until a mirror is closed and a new one is opened. */
const meanLifetimeMs = 3_000;

/** Deliberately overlapping selectors. */
const selectors: readonly Selector[] = [{ from: 'k1', to: 'l' }, 'k0', { from: 'k', to: 'k3' }];
const selects = (key: string): boolean => key >= 'k' && key < 'l';

/** An application that keeps a mirror and checks it after every change and at random times. */
export class MirrorReader {
  readonly record: WatchRecord;
  /** States compared with the history, changes that came from a resync, and completed `waitFor` calls. */
  readonly counts = { mirrored: 0, resynced: 0, awaited: 0 };
  readonly #client: ClientProcess;
  readonly #random: Random;
  readonly #watches: WatchChecker;
  #isFinishing = false;

  constructor(client: ClientProcess, random: Random, watches: WatchChecker) {
    this.#client = client;
    this.#random = random;
    this.#watches = watches;
    this.record = { name: `${client.name}'s mirror`, selects, next: 1, delivered: new Set(), resyncsByDiff: true };
    watches.add(this.record, client.process);
    client.loopUntilClosed(() => this.#runMirror());
  }

  /** Keeps the current mirror open for the rest of the run. */
  finish(): void {
    this.#isFinishing = true;
  }

  async #runMirror(): Promise<void> {
    const client = await this.#client.client();
    const { seenRevision } = this.#client;
    await using mirror = await client.mirror(selectors, { timeoutMs: Number.MAX_SAFE_INTEGER });
    // A new mirror must include everything its client has seen, whichever member serves it.
    this.record.next = seenRevision + 1;
    this.#checkContents(mirror);
    mirror.on('change', (change) => this.#onChange(mirror, change));
    const { process } = this.#client;
    const untilMs = process.clock.now() + this.#random.exponential(meanLifetimeMs);
    while (process.clock.now() < untilMs || this.#isFinishing) {
      await process.sleep(this.#random.exponential(meanCheckIntervalMs));
      this.#checkContents(mirror);
      const targetRevision = this.#client.seenRevision;
      await mirror.waitFor(targetRevision, { timeoutMs: Number.MAX_SAFE_INTEGER });
      this.counts.awaited++;
      this.record.next = Math.max(this.record.next, targetRevision + 1);
      this.#checkContents(mirror);
    }
  }

  /** Checks the mirror's full contents against the history at the mirror's revision. */
  #checkContents(mirror: Mirror): void {
    const { revision } = mirror;
    this.#watches.onWatchSnapshot(this.record, revision, itemsOf(mirror.list()));
    this.counts.mirrored++;
    this.#client.seenRevision = Math.max(this.#client.seenRevision, revision);
  }

  #onChange(mirror: Mirror, { author, events, revision, synthetic }: MirrorChange): void {
    if (synthetic === null) {
      const changes = events.map((event) => ({
        key: event.key,
        value: event.type === 'put' ? event.entry.text() : null,
      }));
      this.#watches.onWatchEvents(this.record, revision, changes, author);
    } else this.counts.resynced++;
    this.#checkContents(mirror);
  }
}
