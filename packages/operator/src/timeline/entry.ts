import type { JobName } from '@conclave/client/internal';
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
    | 'lost-lock'
    | 'job'
    | 'release';
  readonly tone: 'bad' | 'warn' | '';
  readonly at: Date;
  /** `null` for a moment, and while it is ongoing. */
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
