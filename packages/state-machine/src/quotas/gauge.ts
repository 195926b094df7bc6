import type { PrefixResource, PrincipalResource } from '@conclave/protocol';

/** The usage of one limit, for metrics. */
export interface QuotaGauge {
  readonly resource: PrefixResource | PrincipalResource | 'memory';
  /** The principal, or the prefix with unprintable bytes escaped. */
  readonly name: string;
  readonly used: number;
  readonly limit: number;
}
