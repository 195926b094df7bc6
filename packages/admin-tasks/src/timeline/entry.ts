import { inFairOrder, type JobName } from '@conclave/formats';
import type { LockKind } from '@conclave/protocol';

/** The thing whose page says more. Locks and documents have whole names. */
type Target =
  | { readonly type: 'lock'; readonly kind: LockKind; readonly name: string }
  | ({ readonly type: 'job'; readonly namespace: string } & JobName)
  | { readonly type: 'document'; readonly key: string }
  | { readonly type: 'member'; readonly id: number };

export interface TimelineEntry {
  readonly kind:
    | 'outage'
    | 'election'
    | 'member-down'
    | 'alarm'
    | 'repair'
    | 'contention'
    | 'action'
    | 'setup'
    | 'lost-lock'
    | 'job'
    | 'leader'
    | 'release';
  readonly tone: 'bad' | 'warn' | '';
  readonly at: Date;
  /** `null` for a moment. While it is ongoing, this is its latest occurrence, or `null` if it is continuous. */
  readonly until: Date | null;
  readonly isOngoing: boolean;
  /** Empty for the root, and `null` for the cluster. */
  readonly namespace: string | null;
  readonly title: string;
  readonly detail: string;
  readonly target: Target | null;
}

export interface Timeline {
  readonly entries: TimelineEntry[];
  /** Whether a limit may have left entries out. */
  readonly more: boolean;
}

/** Returns the namespace that a whole name is in. */
export type NamespaceOf = (name: string) => string;

/**
 * Returns the first `limit` items, in their order. If some must go, the namespaces get equal shares, and so do the
 * kinds of entries within a namespace. The cluster counts as one namespace.
 */
export function keepFairShares<T>(items: readonly T[], limit: number, entryOf: (item: T) => TimelineEntry): T[] {
  const kept = new Set(inFairOrder(items, (item) => [entryOf(item).namespace, entryOf(item).kind]).slice(0, limit));
  return items.filter((item) => kept.has(item));
}

/** Applications date their own records. One that lies further in the future is ignored, or it would stay on top. */
const maxClockErrorMs = 600_000;

export function isPlausible({ at, until }: TimelineEntry): boolean {
  return Math.max(at.getTime(), until?.getTime() ?? 0) <= Date.now() + maxClockErrorMs;
}

export function moment(at: Date): Pick<TimelineEntry, 'at' | 'until' | 'isOngoing'> {
  return { at, until: null, isOngoing: false };
}

/** Joins the parts that are not empty, each as a sentence. */
export function sentences(...parts: readonly string[]): string {
  return parts
    .filter((part) => part !== '')
    .map((part) => part.charAt(0).toUpperCase() + part.slice(1) + (/[.!?]$/.test(part) ? '' : '.'))
    .join(' ');
}

/** Returns a text such as " by ana: it is stuck", without the parts that are unknown. */
export function attribution(author: string | null, reason: string | null): string {
  return (author === null ? '' : ` by ${author}`) + (reason ? `: ${reason}` : '');
}
