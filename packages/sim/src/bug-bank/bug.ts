/** An exact-text replacement in one file. */
export interface Edit {
  /** Path relative to `packages/`. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

/**
 * A kind of run that a bug needs. Other seeds are skipped to save time but still count as unsuccessful, so the reported
 * number of seeds is never too low.
 */
export type Precondition =
  | 'stale leaders with leases'
  | 'leader churn'
  | 'changes under leader churn'
  | 'busy clients'
  | 'disks that stall for good'
  /** Whole members only: clients also use the HTTP and etcd APIs. */
  | 'adapters'
  /** Whole members only: clients also use `withLock`, `once` and `cron`. */
  | 'tasks'
  | 'writes that race with expiries'
  | 'lost revocations'
  | 'exits'
  | 'shards'
  | 'state mutations'
  | 'full memory'
  | 'large values'
  | 'upgrades'
  /** Whole members only: a leader loses its peer links but keeps serving clients for a long election timeout. */
  | 'severed leaders';

/** A known bug, expressed as a patch to a copy of the sources. Production code has no switch for it. */
export interface Bug {
  readonly name: string;
  /** What goes wrong, in one line. */
  readonly what: string;
  /** The project that had this bug, or the rule it breaks. */
  readonly seenIn: string;
  readonly edits: readonly Edit[];
  /** Restricts the search to one kind of run. */
  readonly onlyWith?: Precondition;
  /** Replaces the bank's limit for each search, if `onlyWith` skips most seeds. */
  readonly maxSeeds?: number;
  /** The simulation mode. Defaults to core alone. */
  readonly mode?: 'whole members' | 'changing rules' | 'configuration' | 'repairs';
}

/** The patched source has changed, and the patch must be updated. */
export class PatchDoesNotApply extends Error {
  override readonly name = 'PatchDoesNotApply';
}

/** Returns the edited source. Throws PatchDoesNotApply unless the search text occurs exactly once. */
export function applyEdit(edit: Edit, source: string, bug: string): string {
  const parts = source.split(edit.find);
  if (parts.length !== 2)
    throw new PatchDoesNotApply(
      `${bug}: ${edit.file} must contain the search text once, found it ${parts.length - 1} times:\n${edit.find}`,
    );
  return parts.join(edit.replace);
}
