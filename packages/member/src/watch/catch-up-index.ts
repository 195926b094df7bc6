import type { Revision } from '@conclave/protocol';
import type { HistoryDemand, Need } from '@conclave/state-machine';
import { bounds } from '../settings.ts';
import type { Watch } from './watch.ts';
import type { WatchFilter } from './watch-filter.ts';
import { WatchIndex } from './watch-index.ts';

/** Finds the filters of the watches that catch up, so that they read only the history that they select. */
export class CatchUpIndex {
  #index = new WatchIndex<WatchFilter>();
  readonly #filters = new Set<WatchFilter>();
  /** Counts down from half of the indexed selectors as their watches leave. */
  #selectorsUntilReset = 0;

  /** Plans a page for the watches. The first is always included, and the others as far as one step can index them. */
  plan(watches: readonly Watch[], maxChecks: number): PageDemand {
    const starts = new Map<WatchFilter, Revision>();
    let added = 0;
    for (const { filter, next } of watches) {
      if (!this.#filters.has(filter)) {
        if (added >= bounds.indexedSelectorsPerStep) continue;
        added += filter.selectors.length;
        this.#filters.add(filter);
        for (const range of filter.selectors) this.#index.add(range, filter);
      }
      starts.set(filter, Math.min(next, starts.get(filter) ?? next));
    }
    this.#selectorsUntilReset += added / 2;
    return new PageDemand(this.#index, starts, maxChecks);
  }

  /** Notes that a watch has left. Unused filters are dropped together, because thousands can leave in one turn. */
  release({ filter }: Watch): void {
    if (!this.#filters.has(filter)) return;
    this.#selectorsUntilReset -= filter.selectors.length;
    if (this.#selectorsUntilReset > 0) return;
    this.#index = new WatchIndex();
    this.#filters.clear();
    this.#selectorsUntilReset = 0;
  }
}

/** The events that one page of history must contain. */
export class PageDemand implements HistoryDemand {
  readonly #index: WatchIndex<WatchFilter>;
  /** The first revision that each filter needs. */
  readonly #starts: ReadonlyMap<WatchFilter, Revision>;
  #checksLeft: number;

  constructor(index: WatchIndex<WatchFilter>, starts: ReadonlyMap<WatchFilter, Revision>, maxChecks: number) {
    this.#index = index;
    this.#starts = starts;
    this.#checksLeft = maxChecks;
  }

  get isExhausted(): boolean {
    return this.#checksLeft <= 0;
  }

  /** Returns whether the page has the events of the filter in this revision and all later ones. */
  covers(filter: WatchFilter, revision: Revision): boolean {
    return revision >= (this.#starts.get(filter) ?? Number.POSITIVE_INFINITY);
  }

  needs(key: string, isPut: boolean, revision: Revision): Need {
    // Reading the rest of the last revision takes less time than matching it against so many filters.
    if (this.isExhausted) return 'value';
    let need: Need = 'nothing';
    this.#index.matchKey(key, (filters) => {
      this.#checksLeft -= filters.size;
      for (const filter of filters) {
        const own = this.covers(filter, revision) ? filter.needs(isPut) : 'nothing';
        if (own === 'value' || need === 'nothing') need = own;
      }
    });
    return need;
  }

  /** Returns the filters that select one of the Latin-1 keys, and need that revision. */
  filtersFor(keys: readonly string[], revision: Revision): Set<WatchFilter> {
    const filters = new Set<WatchFilter>();
    this.#index.match(keys, (filter) => {
      if (this.covers(filter, revision)) filters.add(filter);
    });
    return filters;
  }
}
