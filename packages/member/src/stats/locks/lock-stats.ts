import type { Entry } from '@conclave/core';
import {
  endOfPrefix,
  type LockActivityQuery,
  type LockActivityResult,
  type LockFigures,
  type LockName,
  lockStatsLimits,
  type RankedLock,
  type TopLocksQuery,
  type TopLocksResult,
} from '@conclave/protocol';
import { type Applied, type Backlog, isStandby, lockKey, processIn, toLatin1 } from '@conclave/state-machine';
import { seesLock, type Viewer, visibleRequester } from '../../access/visibility.ts';
import type { Component, MemberContext } from '../../component.ts';
import type { Figures } from './figures.ts';
import { LockMeters } from './lock-meters.ts';
import { startOf } from './periods.ts';
import { prefixOf, Tracker } from './tracker.ts';
import type { Usage } from './usage.ts';

/** The figures of one name, or of the names from there up to `end`. */
interface Summary {
  readonly name: LockName;
  readonly end: Uint8Array | null;
  readonly figures: Figures;
}

/**
 * Statistics and metrics about the locks of the whole cluster, derived from the applied entries. Times come from the
 * entries, so a member that replays its log or catches up counts each event when it happened.
 */
export class LockStats implements Component {
  readonly #context: MemberContext;
  /** The previous process has counted the entries up to here in its metrics. */
  readonly #replayedIndex: number;
  #meters = new Map<string, LockMeters>();
  #tracker = new Tracker();
  /** Wall-clock time since which no transition was missed. */
  #sinceMs = 0;

  constructor(context: MemberContext) {
    this.#context = context;
    this.#replayedIndex = context.raft.status().lastIndex;
    this.#addCurrentWaits();
  }

  applied({ index }: Pick<Entry, 'index'>, { transitions }: Pick<Applied, 'transitions'>): void {
    for (const transition of transitions) {
      const namespace = this.#context.machine.locks.namespaceOf(transition.key);
      const standby = isStandby(transition.key);
      if (transition.atMs < this.#sinceMs) this.#sinceMs = transition.atMs;
      this.#tracker.record(transition, namespace, standby);
      if (index <= this.#replayedIndex) continue;
      (this.#meters.get(namespace) ?? this.meters().get(namespace))?.count(transition, standby);
    }
  }

  /** Starts over, because figures with a gap would mislead. */
  snapshotInstalled(): void {
    this.#tracker = new Tracker();
    this.#addCurrentWaits();
  }

  #addCurrentWaits(): void {
    const { locks } = this.#context.machine;
    this.#sinceMs = this.#nowMs;
    for (const wait of [...locks.waits()].toSorted((a, b) => a.atMs - b.atMs))
      this.#tracker.record(wait, locks.namespaceOf(wait.key), isStandby(wait.key));
  }

  /** Returns the metrics of the root and of every namespace, and forgets those of deleted namespaces. */
  meters(): ReadonlyMap<string, LockMeters> {
    const namespaces = ['', ...this.#context.machine.locks.namespaces];
    this.#meters = new Map(namespaces.map((name) => [name, this.#meters.get(name) ?? new LockMeters()]));
    return this.#meters;
  }

  /** Returns nothing without a leader, because a member that is cut off never learns that a wait has ended. */
  backlogs(): ReadonlyMap<string, Backlog> {
    const { machine, raft } = this.#context;
    return raft.status().leader === null ? new Map() : machine.locks.backlogs(this.#nowMs);
  }

  top(viewer: Viewer, { limit, prefix, span }: TopLocksQuery): TopLocksResult {
    const nowMs = this.#nowMs;
    const fromMs = startOf(span, nowMs);
    const start = toLatin1(prefix);
    const rank = (usages: readonly Usage[], endOf: (name: Uint8Array) => Summary['end']): Map<string, Summary> =>
      new Map(
        usages
          .filter(({ key, name }) => key.startsWith(start, 1) && seesLock(viewer, name, endOf(name.name)))
          .map((usage) => ({ usage, figures: usage.figures(fromMs, nowMs) }))
          .filter(({ figures }) => figures.waits > 0)
          .toSorted((a, b) => b.figures.waitMs - a.figures.waitMs)
          .slice(0, limit)
          .map(({ usage: { key, name }, figures }) => [key, { name, end: endOf(name.name), figures }]),
      );
    const tracked = this.#tracker.locks.all;
    const locks = rank(tracked, () => null);
    const prefixes = rank(this.#tracker.prefixes.all, endOfPrefix);
    for (const usage of tracked) {
      for (const summary of [locks.get(usage.key), prefixes.get(prefixOf(usage.key))])
        if (summary !== undefined) this.#addBlockingHolds(summary.figures, usage, nowMs);
    }
    const list = (summaries: Map<string, Summary>): RankedLock[] =>
      Array.from(summaries.values(), (summary) => ({ name: summary.name, figures: describe(viewer, summary) }));
    return {
      about: 'topLocks',
      sinceMs: Math.max(fromMs, this.#sinceMs),
      locks: list(locks),
      prefixes: list(prefixes),
    };
  }

  activity(viewer: Viewer, { name, span }: LockActivityQuery): LockActivityResult {
    const nowMs = this.#nowMs;
    const fromMs = startOf(span, nowMs);
    const sinceMs = Math.max(fromMs, this.#sinceMs);
    const usage = seesLock(viewer, name) ? this.#tracker.find(lockKey(name)) : null;
    if (usage === null) return { about: 'lockActivity', sinceMs, figures: null, requests: [] };
    const figures = usage.figures(fromMs, nowMs);
    this.#addBlockingHolds(figures, usage, nowMs);
    const requests = usage.requests.map((request) => visibleRequester(viewer, name, request));
    return { about: 'lockActivity', sinceMs, figures: describe(viewer, { name, end: null, figures }), requests };
  }

  /** Without the holds that others are waiting for, a stuck lock would not name its holder. */
  #addBlockingHolds(figures: Figures, usage: Usage, nowMs: number): void {
    if (usage.isStandby || usage.waiting.size === 0) return;
    const { locks } = this.#context.machine;
    for (const hold of locks.holds(usage.key, lockStatsLimits.maxHolders, nowMs)) figures.addHold(hold);
  }

  get #nowMs(): number {
    return Math.floor(this.#context.clock.wallMs());
  }
}

function describe(viewer: Viewer, { end, figures, name }: Summary): LockFigures {
  const { grants, holders, ...totals } = figures;
  const longest = holders
    .toSorted((a, b) => b.maxHoldMs - a.maxHoldMs)
    .map(({ metadata, ...holder }) => visibleRequester(viewer, name, { ...holder, process: processIn(metadata) }, end));
  return { grants: Math.max(0, grants), ...totals, holders: longest };
}
