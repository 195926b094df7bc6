import type { MemberInfo } from '@conclave/client/admin';
import { UsageError } from './exit.ts';

export type Urls = Pick<MemberInfo, 'clientUrl' | 'peerUrl'>;

export function parseUrls(label: string, value: string): Urls {
  const [clientUrl, peerUrl, ...extra] = value.split(',');
  if (clientUrl !== undefined && peerUrl !== undefined && extra.length === 0) return { clientUrl, peerUrl };
  const example = 'ws://10.0.0.4:7400,ws://10.0.0.4:7500';
  throw new UsageError(`${label} must be CLIENT_URL,PEER_URL such as ${example}, got ${JSON.stringify(value)}`);
}
