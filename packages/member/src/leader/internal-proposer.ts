import type { Operation } from '@conclave/protocol';

/** Proposes the leader's own commands. */
export interface InternalProposer {
  /** `build` runs for each attempt, and can return `null` to drop the command. */
  proposeInternal(build: () => Operation | null): void;
}
