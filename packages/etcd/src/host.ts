import type { Logger, Member } from '@conclave/member';

/** The member that the adapter serves. */
export interface Host {
  readonly member: Pick<Member, 'admission' | 'clock' | 'isStopping' | 'service' | 'timers' | 'unready'>;
  readonly log: Logger;
  /** The `cluster_id` of responses. */
  readonly clusterId: number;
}
