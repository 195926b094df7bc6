import type { Revision } from '@conclave/protocol';
import type { Mark } from './marks.ts';

/** A key prefix with long retention. */
export interface LongerPrefix {
  /** Latin-1. */
  readonly text: string;
  /** The compacted revision when the prefix was added. Earlier versions may already have been swept. */
  readonly from: Revision;
}

const dayMs = 86_400_000;

/** Retention rules and their progress. Inactive and not stored until the first retention command. */
export class RetentionRecord {
  readonly table = 'retention';
  isActive = false;
  /** For all four limits, 0 means unlimited. */
  ageMs: number = dayMs;
  revisions = 500_000;
  longerAgeMs: number = 90 * dayMs;
  longerChanges = 50_000;
  prefixes: readonly LongerPrefix[] = [];
  marks: readonly Mark[] = [];
  longerMarks: readonly Mark[] = [];
  /** Number of changes to long-retention keys since activation. */
  counted = 0;
  /** The compacted revision for long-retention keys. */
  longerFrom: Revision = 0;

  high = 0;
  low = 0;
  stored = false;
}

/** By default, the documents of `client.config` have long retention. */
export const firstPrefix = 'config/';
