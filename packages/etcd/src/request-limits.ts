import { overClusterQuota } from '@conclave/protocol';
import type { Host } from './host.ts';
import { etcdLimits } from './limits.ts';
import type { Method } from './methods.ts';
import { maxRequestFields } from './schema/codec.ts';
import { errors } from './status.ts';

/** Limits on the requests of one call, which follow from the quotas of the cluster when it starts. */
export interface RequestLimits {
  readonly maxFields: number;
  /** Throws if a request of this size is too large. */
  checkBytes(bytes: number): void;
}

export function requestLimits({ member }: Host, { kind }: Method, format: 'binary' | 'json'): RequestLimits {
  const { fieldsPerOperation, jsonExpansion, maxAuthenticateBytes, requestSlackBytes } = etcdLimits;
  const { requestBytes, txnOps } = member.service.cluster.quotas;
  const maxBytes = Math.ceil((requestBytes + requestSlackBytes) * (format === 'json' ? jsonExpansion : 1));
  return {
    maxFields: Math.max(maxRequestFields, txnOps * fieldsPerOperation),
    checkBytes(bytes) {
      if (kind === 'authenticate' && bytes > maxAuthenticateBytes) throw errors.requestTooLarge;
      if (bytes > maxBytes) throw overClusterQuota('requestBytes', `the request has at least ${bytes} bytes`, maxBytes);
    },
  };
}
