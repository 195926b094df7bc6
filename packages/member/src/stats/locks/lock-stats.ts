import type { Entry } from '@conclave/core';
import { endOfPrefix, inFairOrder, toLatin1 } from '@conclave/formats';
import {
  type ContentionEpisode,
  type EpisodesQuery,
  type EpisodesResult,
  type LockActivityQuery,
  type LockActivityResult,
  type LockFigures,
  type LockName,
  lockStatsLimits,
  type RankedLock,
  type RecentEpisodesQuery,
  type RecentEpisodesResult,
  type TopLocksQuery,
  type TopLocksResult,
} from '@conclave/protocol';
import {
  type Applied,
  type Backlog,
  isElection,
  isStandby,
  type LockTransition,
  lockKey,
  processIn,
} from '@conclave/state-machine';
import { seesLock, type Viewer, visibleRequester } from '../../access/visibility.ts';
import type { Component, MemberContext } from '../../component.ts';
import { Histogram } from '../../meters.ts';
import { endsHold, endsWait, type Figures, isHarmful, isLoss, isSameStep, isTimeout } from './figures.ts';
import { patternKeyOf } from './open-episode.ts';
import { patternOf, prefixOfPattern, widestPattern } from './pattern.ts';
import { startOf } from './periods.ts';
import { Tracker } from './tracker.ts';
import type { Usage } from './usage.ts';

/** What a viewer must be allowed to read: one name, or the names from there up to `end`. */
interface Scope {
  readonly start: LockName;
  readonly end: Uint8Array | null;
}

/** The figures of a lock or a pattern. */
interface Summary {
  readonly name: LockName;
  readonly scope: Scope;
  readonly figures: Figures;
}

/**
 * Statistics and metrics about the locks of the whole cluster, derived from the applied entries. Times come from the
 * entries, so a member that replays its log or catches up counts each event when it happened.
 */
export class LockStats implements Component {
  /** Called with the transitions of a command that are `isHarmful`, if there are any, and with all of them. */
  onHarm: ((harmful: readonly LockTransition[], all: readonly LockTransition[]) => void) | null = null;
  /** Called with a prefix whose past the cluster has forgotten. */
  onCleared: ((prefix: string) => void) | null = null;
  readonly #context: MemberContext;
  /** The previous process has counted the entries up to here in its metrics. */
  readonly #replayedIndex: number;
  #meters = new Map<string, LockMeters>();
  #tracker = new Tracker();
  #cleared: readonly { readonly prefix: string }[] = [];
  /** Wall-clock time of the last command that this member has not counted, or 0 if it has counted all. */
  sinceMs = 0;

  constructor(context: MemberContext) {
    this.#context = context;
    this.#replayedIndex = context.raft.status().lastIndex;
    this.#addCurrentWaits();
  }

  applied({ index }: Pick<Entry, 'index'>, { transitions }: Pick<Applied, 'transitions'>): void {
    this.#forgetCleared();
    let harmful: LockTransition[] | null = null;
    for (const transition of transitions) {
      const namespace = this.#context.machine.locks.namespaceOf(transition.key);
      const standby = isStandby(transition.key);
      if (!standby && isHarmful(transition)) {
        harmful ??= [];
        harmful.push(transition);
      }
      this.#tracker.record(transition, namespace, standby);
      if (index <= this.#replayedIndex) continue;
      (this.#meters.get(namespace) ?? this.meters().get(namespace))?.count(transition, standby);
    }
    if (harmful !== null) this.onHarm?.(harmful, transitions);
  }

  #forgetCleared(): void {
    const { cleared } = this.#context.machine.locks;
    if (cleared === this.#cleared) return;
    const known = new Set(this.#cleared);
    this.#cleared = cleared;
    for (const { prefix } of cleared.filter((each) => !known.has(each))) {
      this.#tracker.forget(prefix);
      this.#meters.delete(prefix);
      this.onCleared?.(prefix);
    }
  }

  get tracked(): readonly Usage[] {
    return this.#tracker.locks.all;
  }

  /** Starts over, because figures with a gap would mislead. */
  snapshotInstalled(): void {
    this.#tracker = new Tracker();
    this.#addCurrentWaits();
  }

  #addCurrentWaits(): void {
    const { lastCommandWallMs, locks } = this.#context.machine;
    this.sinceMs = lastCommandWallMs;
    this.#cleared = locks.cleared;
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
    const rank = (usages: readonly Usage[], isPattern: boolean): Map<string, Summary> =>
      new Map(
        usages
          .filter(({ key, name }) => key.startsWith(start, 1) && sees(viewer, scopeOf(name, isPattern)))
          .map((usage) => ({ usage, figures: usage.figures(fromMs, nowMs) }))
          .filter(({ figures }) => figures.waits > 0)
          .toSorted((a, b) => b.figures.waitMs - a.figures.waitMs)
          .slice(0, limit)
          .map(({ usage: { key, name }, figures }) => [key, { name, scope: scopeOf(name, isPattern), figures }]),
      );
    const { tracked } = this;
    const locks = rank(tracked, false);
    const patterns = rank(this.#tracker.patterns.all, true);
    for (const usage of tracked) {
      const pattern = patternOf(usage.key, this.#context.machine.locks.namespaceOf(usage.key));
      for (const summary of [locks.get(usage.key), patterns.get(pattern)])
        if (summary !== undefined) this.#addCurrentHolds(summary.figures, usage, nowMs);
    }
    const list = (summaries: Map<string, Summary>): RankedLock[] =>
      Array.from(summaries.values(), (summary) => ({ name: summary.name, figures: describe(viewer, summary) }));
    return {
      about: 'topLocks',
      sinceMs: this.#startFrom(fromMs),
      locks: list(locks),
      patterns: list(patterns),
    };
  }

  activity(viewer: Viewer, { name, span }: LockActivityQuery): LockActivityResult {
    const nowMs = this.#nowMs;
    const fromMs = startOf(span, nowMs);
    const sinceMs = this.#startFrom(fromMs);
    const isVisible = seesLock(viewer, name);
    const episodes = isVisible ? visibleEpisodes(viewer, this.#episodesOf(lockKey(name))) : [];
    const usage = isVisible ? this.#tracker.find(lockKey(name)) : null;
    if (usage === null) return { about: 'lockActivity', sinceMs, figures: null, requests: [], episodes };
    const figures = usage.figures(fromMs, nowMs);
    this.#addCurrentHolds(figures, usage, nowMs);
    const requests = usage.requests.map((request) => visibleRequester(viewer, name, request));
    const summary = { name, scope: scopeOf(name, false), figures };
    return { about: 'lockActivity', sinceMs, figures: describe(viewer, summary), requests, episodes };
  }

  episodes(viewer: Viewer, { namespace }: EpisodesQuery): EpisodesResult {
    const recorded = this.#context.machine.locks.episodes(toLatin1(namespace));
    return { about: 'episodes', episodes: visibleEpisodes(viewer, recorded) };
  }

  recentEpisodes(viewer: Viewer, { sinceMs }: RecentEpisodesQuery): RecentEpisodesResult {
    const { locks } = this.#context.machine;
    const found = ['', ...locks.namespaces].flatMap((namespace) => {
      const recent = locks.episodes(namespace).filter((each) => each.isOngoing || each.untilMs >= sinceMs);
      return visibleEpisodes(viewer, recent).map((episode) => ({ namespace, episode }));
    });
    const kept = inFairOrder(found, ({ namespace }) => [namespace]).slice(0, lockStatsLimits.maxEpisodes);
    return { about: 'recentEpisodes', episodes: kept.map(({ episode }) => episode) };
  }

  #episodesOf(key: string): ContentionEpisode[] {
    const { locks } = this.#context.machine;
    const namespace = locks.namespaceOf(key);
    const subjects = new Set([key, patternOf(key, namespace), widestPattern(key, namespace)]);
    return locks.episodes(namespace).filter((each) => subjects.has(patternKeyOf(each) ?? lockKey(each.lock)));
  }

  #startFrom(fromMs: number): number {
    return Math.max(fromMs, this.sinceMs, this.#context.machine.foundedAtMs ?? 0);
  }

  /** Without its current holds, a stuck lock would not name its holder. Its waiters may all have given up. */
  #addCurrentHolds(figures: Figures, usage: Usage, nowMs: number): void {
    if (usage.isStandby) return;
    const { locks } = this.#context.machine;
    for (const hold of locks.holds(usage.key, lockStatsLimits.maxHolders, nowMs)) figures.addHold(hold);
  }

  get #nowMs(): number {
    return Math.floor(this.#context.clock.wallMs());
  }
}

function scopeOf({ kind, name }: LockName, isPattern: boolean): Scope {
  const start = isPattern ? prefixOfPattern(name) : name;
  return { start: { kind, name: start }, end: isPattern ? endOfPrefix(start) : null };
}

function sees(viewer: Viewer, { end, start }: Scope): boolean {
  return seesLock(viewer, start, end);
}

function visibleEpisodes(viewer: Viewer, oldestFirst: readonly ContentionEpisode[]): ContentionEpisode[] {
  return oldestFirst.toReversed().flatMap((episode) => {
    const { holder, lock, pattern } = episode;
    if (!sees(viewer, scopeOf({ kind: lock.kind, name: pattern ?? lock.name }, pattern !== null))) return [];
    return { ...episode, holder: holder && visibleRequester(viewer, lock, holder) };
  });
}

function describe(viewer: Viewer, { figures, scope: { end, start } }: Summary): LockFigures {
  const { grants, holders, ...totals } = figures;
  const longest = holders
    .toSorted((a, b) => b.maxHoldMs - a.maxHoldMs)
    .map(({ metadata, ...holder }) =>
      visibleRequester(viewer, start, { ...holder, process: processIn(metadata) }, end),
    );
  return { grants: Math.max(0, grants), ...totals, holders: longest };
}

/** The lock metrics of one namespace, since the start of the member. */
export class LockMeters {
  readonly waits: Histogram = new Histogram();
  readonly holds: Histogram = new Histogram();
  timeouts = 0;
  losses = 0;
  #last: LockTransition | null = null;

  count(transition: LockTransition, isOfStandby: boolean): void {
    if (isSameStep(this.#last, transition)) return;
    this.#last = transition;
    if (isLoss(transition) && (!isOfStandby || isElection(transition.key))) this.losses++;
    if (isOfStandby) return;
    const ms = transition.atMs - transition.sinceMs;
    if (isTimeout(transition)) this.timeouts++;
    if (endsHold(transition)) this.holds.record(ms);
    else if (transition.type === 'taken' || endsWait(transition)) this.waits.record(ms);
  }
}
