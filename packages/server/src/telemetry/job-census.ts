// Counts the jobs for which `conclave jobs check` would fail, and the failing elections, from one member's own state.
import {
  assessJob,
  ConclaveError,
  compareBytes,
  endOfPrefix,
  findFailure,
  isFailing,
  type JobName,
  jobFolders,
  parseFailedTerms,
  parseJob,
  parseJobName,
  runsForStatus,
  runsPrefix,
  type StoredRecord,
} from '@conclave/formats';
import type { Member } from '@conclave/member';
import {
  type KeyValue,
  type LockListResult,
  type NamespaceListResult,
  type NamespacesInUseResult,
  noConnection,
  ProtocolError,
  type RangeResult,
  type Revision,
  rangeQuery,
} from '@conclave/protocol';

export interface JobCounts {
  failed: number;
  overdue: number;
  failingElections: number;
  /** Jobs that the limits left out. */
  unchecked: number;
}

export const censusLimits = {
  /** The search for namespaces that nobody created ends once there are this many in all. */
  namespaces: 2_000,
  jobsPerNamespace: 10_000,
  bytesPerNamespace: 16_777_216,
  /** Twice the largest result of a job. Parsing a larger record would block the event loop. */
  recordBytes: 131_072,
  minCacheMs: 10_000,
  /** A count is also kept for this many times its duration, which bounds its share of the member's time. */
  cacheFactor: 20,
  /** After this long, a scrape gets the previous counts of the namespaces that have not finished. */
  waitMs: 1_000,
} as const;

/** The one-time jobs that a scan has found to be done. Time cannot change that, so the next scan skips them. */
interface Settled {
  /** Records that are newer than this are not settled. */
  readonly revision: Revision;
  /** The scan has not looked at this key, or any after it. */
  readonly end: Uint8Array;
  /** The revisions of the records that are not settled either. */
  readonly exceptions: ReadonlySet<Revision>;
}

interface Cached {
  settled?: Settled | undefined;
  counts: JobCounts | null;
  /** Monotonic time. Infinite while a count is in progress. */
  expiresMs: number;
}

/** All namespaces take turns within the share of one client. */
const flow = { client: 'job census', connection: noConnection };
const skippedPerStep = 64;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Works only when asked. Each namespace has its own limits and cache, so that none can hide another's jobs. */
export class JobCensus {
  readonly #member: Member;
  #cache = new Map<string, Cached>();

  constructor(member: Member) {
    this.#member = member;
  }

  /** Returns the counts by namespace, with `''` for the root. A member whose state may be stale returns none. */
  async count(): Promise<ReadonlyMap<string, JobCounts>> {
    const { clock, raft, timers, unready } = this.#member;
    if (raft.leader === null || unready !== null) return new Map();
    const { isComplete, prefixes } = this.#listNamespaces();
    const all = prefixes.map(
      (prefix) => [prefix, this.#cache.get(prefix) ?? { counts: null, expiresMs: clock.nowMs() }] as const,
    );
    this.#cache = new Map(all);
    const expired = all.filter(([, { expiresMs }]) => expiresMs <= clock.nowMs());
    await new Promise((resolve, reject) => {
      const cancel = timers.after(censusLimits.waitMs, () => resolve(null));
      Promise.all(expired.map(async (each) => this.#refresh(...each)))
        .finally(cancel)
        .then(resolve, reject);
    });
    const found = new Map(all.flatMap(([prefix, { counts }]) => (counts === null ? [] : [[prefix, counts] as const])));
    const root = found.get('');
    // Each namespace that was left out has at least one job.
    return isComplete || root === undefined ? found : found.set('', { ...root, unchecked: root.unchecked + 1 });
  }

  /** Returns the root, the namespaces that were created, and the other prefixes that have jobs. */
  #listNamespaces(): { readonly prefixes: string[]; readonly isComplete: boolean } {
    const { namespaces } = this.#member.queryLocally({ type: 'namespaces' }) as NamespaceListResult;
    const prefixes = new Set(['', ...namespaces.map(({ prefix }) => decoder.decode(prefix))]);
    let after: Uint8Array | null = null;
    do {
      const page = this.#member.queryLocally({
        type: 'namespacesInUse',
        content: 'jobs',
        after,
      }) as NamespacesInUseResult;
      for (const prefix of page.prefixes) prefixes.add(decoder.decode(prefix));
      after = page.more ? page.prefixes.at(-1)! : null;
    } while (after !== null && prefixes.size < censusLimits.namespaces);
    return { prefixes: [...prefixes], isComplete: after === null };
  }

  async #refresh(namespace: string, cached: Cached): Promise<void> {
    const { admission, clock } = this.#member;
    const { cacheFactor, minCacheMs, recordBytes } = censusLimits;
    const startedMs = clock.nowMs();
    cached.expiresMs = Number.POSITIVE_INFINITY;
    try {
      const scan = new Scan(this.#member, namespace, cached.settled);
      while (!scan.isDone) await admission.scheduler.inTurn(flow, recordBytes, () => scan.step());
      cached.counts = scan.counts;
      cached.settled = scan.settled;
    } catch (error) {
      cached.counts = null;
      // The member refuses reads once it stops, or installs a snapshot.
      if (!(error instanceof ProtocolError)) throw error;
    } finally {
      cached.expiresMs = clock.nowMs() + Math.max(minCacheMs, cacheFactor * (clock.nowMs() - startedMs));
    }
  }
}

/** One pass over the jobs of a namespace. Each step reads at most one job, and keeps none of its values. */
class Scan {
  readonly counts: JobCounts = { failed: 0, overdue: 0, failingElections: 0, unchecked: 0 };
  settled: Settled | undefined;
  readonly #member: Member;
  readonly #namespace: string;
  /** The kinds that are left. One-time jobs go last, because they accumulate. */
  readonly #kinds: (JobName['kind'] | 'terms')[] = ['cron', 'terms', 'once'];
  #from: Uint8Array | null = null;
  #jobs = 0;
  #bytes = 0;
  readonly #previous: Settled | undefined;
  readonly #revision: Revision;
  readonly #exceptions = new Set<Revision>();

  constructor(member: Member, namespace: string, previous: Settled | undefined) {
    this.#previous = previous;
    this.#revision = member.stats.contents.revision;
    this.#member = member;
    this.#namespace = namespace;
  }

  get isDone(): boolean {
    return this.#kinds.length === 0;
  }

  step(): void {
    const [kind = 'once'] = this.#kinds;
    const folder = encoder.encode(this.#namespace + jobFolders[kind]);
    if (kind === 'once' && this.#skipSettled(folder)) return;
    const countOnly = this.#jobs >= censusLimits.jobsPerNamespace || this.#bytes >= censusLimits.bytesPerNamespace;
    const { count, entries } = this.#read(
      { key: this.#from ?? folder, end: endOfPrefix(folder) },
      { countOnly, limit: 1 },
    );
    const [stored] = entries;
    if (stored === undefined) {
      this.counts.unchecked += count;
      if (kind === 'once' && this.#from !== null)
        this.settled = { revision: this.#revision, end: this.#from, exceptions: this.#exceptions };
      this.#kinds.shift();
      this.#from = null;
      return;
    }
    this.#from = Uint8Array.of(...stored.key, 0);
    this.#jobs++;
    const name = parseJobName(decoder.decode(stored.key.subarray(folder.length)));
    if (name === null) return;
    if (kind === 'terms') return this.#assessTerms(stored);
    const runs = kind === 'cron' ? this.#readLastRuns(name) : [];
    const isTooLarge = [stored, ...runs].some(({ value }) => (value?.length ?? 0) > censusLimits.recordBytes);
    if (isTooLarge) this.counts.unchecked++;
    if (isTooLarge || !this.#assess(kind, stored, runs)) this.#exceptions.add(stored.modRevision);
  }

  /** Moves past some settled jobs without reading their values. Returns whether more of them may follow. */
  #skipSettled(folder: Uint8Array): boolean {
    const limit = Math.min(skippedPerStep, censusLimits.jobsPerNamespace - this.#jobs);
    const key = this.#from ?? folder;
    if (this.#previous === undefined || limit <= 0 || compareBytes(key, this.#previous.end) >= 0) return false;
    const { end, exceptions, revision } = this.#previous;
    const { entries, more } = this.#read({ key, end }, { keysOnly: true, limit });
    const index = entries.findIndex(({ modRevision }) => modRevision > revision || exceptions.has(modRevision));
    const skipped = index < 0 ? entries : entries.slice(0, index);
    this.#jobs += skipped.length;
    if (skipped.length > 0) this.#from = Uint8Array.of(...skipped.at(-1)!.key, 0);
    return index < 0 && more;
  }

  /** Counts the job. Returns whether it has succeeded and is not running. */
  #assess(kind: JobName['kind'], stored: KeyValue, runs: readonly KeyValue[]): boolean {
    try {
      const parsed = parseJob(kind, toRecord(stored), runs.map(toRecord));
      const job = { ...parsed, isInterrupted: parsed.running !== null && !this.#isHeld(stored.key) };
      if (findFailure(job) !== null) this.counts.failed++;
      const { advice, tone } = assessJob(job, this.#member.clock.wallMs());
      if (advice !== undefined) this.counts.overdue++;
      return tone === 'good';
    } catch (error) {
      if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
      this.counts.failed++;
      return false;
    }
  }

  #assessTerms(stored: KeyValue): void {
    const terms = parseFailedTerms(toRecord(stored));
    if (terms !== null && isFailing(terms, this.#member.clock.wallMs())) this.counts.failingElections++;
  }

  #readLastRuns(name: string): readonly KeyValue[] {
    const key = encoder.encode(this.#namespace + runsPrefix(name));
    return this.#read({ key, end: endOfPrefix(key) }, { order: 'descending', limit: runsForStatus }).entries;
  }

  #read(...query: Parameters<typeof rangeQuery>): RangeResult {
    const result = this.#member.queryLocally(rangeQuery(...query)) as RangeResult;
    for (const { value } of result.entries) this.#bytes += value?.length ?? 0;
    return result;
  }

  /** Uses a listing, because the query for one lock describes every waiter. */
  #isHeld(name: Uint8Array): boolean {
    const query = { type: 'locks', kind: 'lock', prefix: name, after: null, limit: 1 } as const;
    const [lock] = (this.#member.queryLocally(query) as LockListResult).locks;
    return lock?.name.name.length === name.length && lock.holding > 0;
  }
}

function toRecord({ key, value }: KeyValue): StoredRecord {
  return { key: decoder.decode(key), value: value ?? new Uint8Array(0) };
}
