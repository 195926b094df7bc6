import type { Revision } from '@conclave/protocol';

/** Counts the swept changes at exactly the compacted revision. Those stay in the timeline for watches. */
export class SweepCursor {
  revision: Revision = 0;
  handled = 0;

  moveTo(revision: Revision): void {
    if (revision === this.revision) return;
    this.revision = revision;
    this.handled = 0;
  }
}
