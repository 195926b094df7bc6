import type { LeaseId, Revision } from '@conclave/protocol';

export class Counters {
  readonly table = 'counters';
  revision: Revision = 0;
  /** Oldest readable revision, or 0 if nothing has been compacted. */
  compacted: Revision = 0;
  /** The last revision that changed a key. */
  lastChange: Revision = 0;
  clusterTimeMs = 0;
  nextLease: LeaseId = 1;
  /** Increases with each restore from a backup. History does not continue across incarnations. */
  incarnation = 1;

  high = 0;
  low = 0;
  stored = false;
}
