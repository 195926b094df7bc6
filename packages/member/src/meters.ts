import type { ErrorBody, ErrorCode, PrefixResource, PrincipalResource, Timings } from '@conclave/protocol';

type QuotaResource = PrefixResource | PrincipalResource;

export interface OpenRelease {
  readonly state: 'proposed' | 'rolling';
  /** Wall-clock time of the proposal, or `null` if it has been compacted. */
  readonly sinceMs: number | null;
}

type DeliveryCounts = Record<'delivered' | 'failed' | 'dropped', number>;

/** Counters and histograms since the start of the member. The server package exports them as metrics. */
export class Meters {
  /** Latency of the writes and reads of this member's clients. */
  readonly writes: Histogram = new Histogram();
  readonly reads: Histogram = new Histogram();
  /** Duration of synced log writes. */
  readonly syncs: Histogram = new Histogram();
  /** Rejected requests and connections. Regular outcomes, such as a missing lease, do not count. */
  refused = 0;
  readonly refusals: Map<ErrorCode, number> = new Map();
  /** Refusals by access control. See `AuditEvent`. */
  readonly accessRefusals = { unauthenticated: 0, denied: 0, observed: 0 };
  /** Requests and connections of this member's clients that exceeded a quota. */
  readonly quotaRejections: Record<QuotaResource, number> = {
    keys: 0,
    bytes: 0,
    connections: 0,
    watches: 0,
    sessions: 0,
    waiters: 0,
  };
  /** Events sent, once for each watch. */
  events = 0;
  /** Batches that this member proposed as leader, their writes, and how often it lingered. See `BatchPacer`. */
  readonly batches = { count: 0, writes: 0, lingers: 0 };
  /** Configuration releases, which only the leader counts. */
  openReleases: readonly OpenRelease[] = [];
  readonly endedReleases = { completed: 0, 'rolled-back': 0 };
  /** Attempts to send an event, by webhook. */
  readonly deliveries: Map<string, DeliveryCounts> = new Map();
  readonly failingTasks: FailingTasks = new FailingTasks();

  deliveriesTo(webhook: string): DeliveryCounts {
    return this.deliveries.getOrInsertComputed(webhook, () => ({ delivered: 0, failed: 0, dropped: 0 }));
  }

  /** Counts the error if a quota caused it. Only those errors name a `resource`. */
  countIfOverQuota({ details: { resource = '' } }: Pick<ErrorBody, 'details'>): void {
    if (Object.hasOwn(this.quotaRejections, resource)) this.quotaRejections[resource as QuotaResource]++;
  }

  countRejection(code: ErrorCode): void {
    this.refused++;
    this.refusals.set(code, (this.refusals.get(code) ?? 0) + 1);
  }
}

/** Buckets per power of two of microseconds. The relative error is at most 1/16. */
const bucketsPerDoubling = 16;
const subBits = 4;
/** Longer durations are clamped to this value, about 35 minutes. */
const maxMicroseconds = 0x7fff_ffff;
const buckets = (31 - subBits + 1) * bucketsPerDoubling;

/** A cumulative histogram of durations. Recording does not allocate. */
export class Histogram {
  readonly counts: Float64Array = new Float64Array(buckets);
  count = 0;
  sumMs = 0;

  record(ms: number): void {
    const bucket = bucketOf(ms);
    this.counts[bucket] = (this.counts[bucket] ?? 0) + 1;
    this.count++;
    this.sumMs += ms;
  }

  /** Returns the number of durations up to and including the bucket of `ms`. */
  atMost(ms: number): number {
    let count = 0;
    for (let bucket = bucketOf(ms); bucket >= 0; bucket--) count += this.counts[bucket] ?? 0;
    return count;
  }
}

function bucketOf(ms: number): number {
  const microseconds = Math.min(Math.max(0, ms) * 1_000, maxMicroseconds) | 0;
  if (microseconds < bucketsPerDoubling) return microseconds;
  const shift = 31 - Math.clz32(microseconds) - subBits;
  return (shift + 1) * bucketsPerDoubling + ((microseconds >>> shift) & (bucketsPerDoubling - 1));
}

/** Returns the midpoint of a bucket. */
function microsecondsOf(bucket: number): number {
  if (bucket < bucketsPerDoubling) return bucket;
  const shift = Math.floor(bucket / bucketsPerDoubling) - 1;
  const lowest = (bucketsPerDoubling + (bucket % bucketsPerDoubling)) * 2 ** shift;
  return lowest + Math.floor(2 ** shift / 2);
}

/** Computes the quantiles of the durations that a histogram recorded between two calls of `take`. */
export class HistogramWindow {
  readonly #histogram: Histogram;
  readonly #previousCounts: Float64Array = new Float64Array(buckets);
  #previousCount = 0;

  constructor(histogram: Histogram) {
    this.#histogram = histogram;
  }

  take(): Timings {
    const { count: totalCount, counts } = this.#histogram;
    const count = totalCount - this.#previousCount;
    this.#previousCount = totalCount;
    if (count === 0) return { count, p50Us: null, p99Us: null };
    let [cumulative, p50Us, p99Us] = [0, null as number | null, null as number | null];
    for (let bucket = 0; bucket < buckets && p99Us === null; bucket++) {
      cumulative += (counts[bucket] ?? 0) - (this.#previousCounts[bucket] ?? 0);
      if (p50Us === null && cumulative >= count * 0.5) p50Us = microsecondsOf(bucket);
      if (cumulative >= count * 0.99) p99Us = microsecondsOf(bucket);
    }
    this.#previousCounts.set(counts);
    return { count, p50Us, p99Us };
  }
}

/** Background work that the member retries by itself, and that has no alarm of its own. */
type RetriedTask =
  | 'advancing releases'
  | 'changing the membership'
  | 'loading the keys of a JWT issuer'
  | 'measuring free space'
  | 'scrubbing'
  | 'sending a snapshot'
  | 'writing roster.json';

/** A task needs an operator once it has kept failing for this long. */
const patienceMs = 300_000;
/** A task has recovered if it has not failed for this long. The longest pause between retries is a minute. */
const recoveryMs = 180_000;

/** Tells failures that persist from those that pass, for the alarm `taskFailing`. */
export class FailingTasks {
  readonly #failures = new Map<RetriedTask, { firstMs: number; lastMs: number; reason: string }>();

  record(task: RetriedTask, reason: string, nowMs: number): void {
    const known = this.#failures.get(task);
    const firstMs = known !== undefined && nowMs - known.lastMs < recoveryMs ? known.firstMs : nowMs;
    this.#failures.set(task, { firstMs, lastMs: nowMs, reason });
  }

  /** Returns the detail of the alarm, or `null`. */
  describe(nowMs: number): string | null {
    const lasting = [...this.#failures].filter(
      ([, { firstMs, lastMs }]) => lastMs - firstMs >= patienceMs && nowMs - lastMs < recoveryMs,
    );
    return lasting.map(([task, { reason }]) => `${task}: ${reason}`).join('; ') || null;
  }
}
