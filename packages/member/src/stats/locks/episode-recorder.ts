import { fromLatin1 } from '@conclave/formats';
import { type EpisodeHolder, lockStatsLimits } from '@conclave/protocol';
import { type LockTransition, lockKey, processIn } from '@conclave/state-machine';
import type { InternalProposer, MemberContext } from '../../component.ts';
import { endsHold, isTimeout } from './figures.ts';
import { isLonger, OpenEpisode, patternKeyOf } from './open-episode.ts';
import { patternOf, widestPattern } from './pattern.ts';
import type { Usage } from './usage.ts';

/** An episode ends once no request has suffered for this long. */
const quietMs = 30_000;
/** Time between two records of an episode that goes on. */
const refreshMs = 5_000;
/** The requests that have waited for a new leader reach it together, and many have little of their time left. */
const backlogMs = 2_000;
/** Open episodes of one namespace. Further patterns share one episode for locks, and one for semaphores. */
const maxOpenEpisodes = 6;

interface EpisodeSources {
  readonly leaderRole: { readonly current: { readonly term: number; readonly hasStarted: boolean } | null };
  readonly proposer: InternalProposer;
}

/** A request's wait for one of its locks. */
type Wait = Pick<LockTransition, 'key' | 'request' | 'sinceMs' | 'atMs'>;
type Blamed<T> = readonly [wait: T, holder: EpisodeHolder | null];

/**
 * Groups the requests that time out or wait for long into episodes, and records those while this member leads. The next
 * leader continues from the last record, so a change of leader loses the counts of a few seconds.
 */
export class EpisodeRecorder {
  readonly #context: MemberContext;
  readonly #sources: EpisodeSources;
  /** By namespace, and then by pattern. */
  readonly #open = new Map<string, Map<string, OpenEpisode>>();
  /** The term that `#open` belongs to. */
  #term: number | null = null;
  #nextId = 1;
  /** Monotonic time until which a timeout says more about the change of leader than about the lock. */
  #backlogEndMs = 0;

  constructor(context: MemberContext, sources: EpisodeSources) {
    this.#context = context;
    this.#sources = sources;
  }

  /** Counts the `harmful` ones among the transitions of a command. */
  count(harmful: readonly LockTransition[], transitions: readonly LockTransition[]): void {
    if (!this.#followLeadership()) return;
    // The hold that a granted request has waited for is no longer in the state.
    const ended = new Map(transitions.filter(endsHold).map((hold) => [hold.key, hold]));
    const isBacklog = this.#context.clock.nowMs() < this.#backlogEndMs;
    for (const [wait, holder] of this.#blame(harmful, ended)) {
      // Such a request may hardly have waited for the lock, so it joins an episode but starts none.
      const isDoubtful = wait.type === 'declined' || (isTimeout(wait) && isBacklog);
      if (isDoubtful && !this.#hasEpisode(wait.key)) continue;
      const episode = this.#addWait(wait, holder);
      if (isTimeout(wait)) episode.timeouts++;
      else episode.longWaits++;
    }
  }

  /** Called once a second with the tracked locks. */
  check(locks: readonly Usage[]): void {
    if (!this.#followLeadership()) return;
    const atMs = Math.floor(this.#context.clock.wallMs());
    const waits: Wait[] = [];
    for (const { isStandby, key, waiting } of locks) {
      if (isStandby) continue;
      for (const [request, sinceMs] of waiting)
        if (atMs - sinceMs >= lockStatsLimits.longWaitMs) waits.push({ key, request, sinceMs, atMs });
    }
    for (const episodes of this.#open.values()) for (const episode of episodes.values()) episode.waiting = 0;
    for (const [wait, holder] of this.#blame(waits, new Map())) this.#addWait(wait, holder).waiting++;
    for (const [namespace, episodes] of this.#open) {
      for (const [pattern, episode] of episodes) if (!this.#record(namespace, episode)) episodes.delete(pattern);
      if (episodes.size === 0) this.#open.delete(namespace);
    }
  }

  /** Drops the open episodes of a prefix, which would otherwise be recorded again. */
  forget(prefix: string): void {
    for (const episodes of this.#open.values())
      for (const pattern of episodes.keys()) if (pattern.startsWith(prefix, 1)) episodes.delete(pattern);
  }

  /** Proposes the episode if that is due, and returns whether it goes on. */
  #record(namespace: string, open: OpenEpisode): boolean {
    const { leaderRole, proposer } = this.#sources;
    const nowMs = this.#context.clock.nowMs();
    const { harmedMs, proposedMs } = open;
    const isOngoing = nowMs - harmedMs < quietMs;
    if (isOngoing && proposedMs !== null && (nowMs - proposedMs < refreshMs || proposedMs > harmedMs)) return true;
    open.proposedMs = nowMs;
    const term = this.#term;
    const operation = {
      type: 'episodeSet',
      namespace: fromLatin1(namespace),
      episode: open.describe(isOngoing),
    } as const;
    proposer.proposeInternal(() => (leaderRole.current?.term === term ? operation : null));
    return isOngoing;
  }

  /** Returns whether this member leads. In a new term, it first resumes the episodes that are ongoing. */
  #followLeadership(): boolean {
    const leader = this.#sources.leaderRole.current;
    const term = leader?.hasStarted === true ? leader.term : null;
    if (term !== this.#term) {
      this.#term = term;
      this.#open.clear();
      if (term !== null) this.#resume();
      if (term !== null && term > 1) this.#backlogEndMs = this.#context.clock.nowMs() + backlogMs;
    }
    return term !== null;
  }

  #resume(): void {
    const { clock, machine } = this.#context;
    for (const namespace of ['', ...machine.locks.namespaces]) {
      for (const recorded of machine.locks.episodes(namespace)) {
        this.#nextId = Math.max(this.#nextId, recorded.id + 1);
        if (!recorded.isOngoing) continue;
        const pattern = patternKeyOf(recorded) ?? groupOf(lockKey(recorded.lock), namespace);
        const episode = new OpenEpisode(recorded.id, pattern);
        episode.resume(recorded);
        episode.harmedMs = clock.nowMs();
        episode.proposedMs = clock.nowMs();
        const episodes = this.#episodesOf(namespace);
        // An episode that cannot be continued must still end.
        episodes.set(episodes.has(pattern) ? `${recorded.id}` : pattern, episode);
      }
    }
  }

  /** Pairs each request with the longest hold that blocks it. A request for several locks counts for only that lock. */
  #blame<T extends Wait>(waits: readonly T[], ended: ReadonlyMap<string, LockTransition>): Iterable<Blamed<T>> {
    const { locks } = this.#context.machine;
    const longest = new Map<string, EpisodeHolder | null>();
    const byRequest = new Map<number, Blamed<T>>();
    for (const wait of waits) {
      const { atMs, key, request } = wait;
      const holder = longest.getOrInsertComputed(key, () => {
        const holds = locks.holds(key, lockStatsLimits.maxHolders, atMs);
        const oldest = holds.reduce(older, ended.get(key) ?? null);
        return oldest && describeHolder(oldest);
      });
      const previous = byRequest.get(request)?.[1];
      if (previous === undefined || isLonger(holder, previous)) byRequest.set(request, [wait, holder]);
    }
    return byRequest.values();
  }

  #hasEpisode(key: string): boolean {
    const namespace = this.#context.machine.locks.namespaceOf(key);
    return this.#open.get(namespace)?.has(groupOf(key, namespace)) === true;
  }

  #addWait({ atMs, key, sinceMs }: Wait, holder: EpisodeHolder | null): OpenEpisode {
    const episode = this.#episodeOf(key);
    episode.addWait(key, holder, sinceMs, atMs);
    episode.harmedMs = this.#context.clock.nowMs();
    return episode;
  }

  #episodeOf(key: string): OpenEpisode {
    const namespace = this.#context.machine.locks.namespaceOf(key);
    const episodes = this.#episodesOf(namespace);
    const [own, widest] = [groupOf(key, namespace), widestPattern(key, namespace)];
    const found = episodes.get(own) ?? episodes.get(widest);
    if (found !== undefined) return found;
    const pattern = episodes.size < maxOpenEpisodes ? own : widest;
    const episode = new OpenEpisode(this.#nextId++, pattern);
    // Unrelated names that begin to suffer in the same second make one episode.
    for (const [other, open] of pattern === widest ? episodes : []) {
      if (open.proposedMs !== null || other[0] !== key[0]) continue;
      episode.resume(open.describe(true));
      episode.waiting += open.waiting;
      episodes.delete(other);
    }
    episodes.set(pattern, episode);
    return episode;
  }

  #episodesOf(namespace: string): Map<string, OpenEpisode> {
    return this.#open.getOrInsertComputed(namespace, () => new Map());
  }
}

function groupOf(key: string, namespace: string): string {
  return patternOf(key, namespace) || key;
}

function older(a: LockTransition | null, b: LockTransition): LockTransition | null {
  return a === null || b.sinceMs < a.sinceMs ? b : a;
}

function describeHolder({ atMs, metadata, mode, owner, sinceMs }: LockTransition): EpisodeHolder {
  return { owner, process: processIn(metadata), mode, heldMs: atMs - sinceMs };
}
