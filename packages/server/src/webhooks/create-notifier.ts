import { Notifier, type Summarize } from '@conclave/config-server';
import type { Logger, Member } from '@conclave/member';
import { clusterName } from '../config/cluster-id.ts';
import type { MemberOptions } from '../config/options.ts';
import { clock, random, timers } from '../system-time.ts';
import { post } from './post.ts';

/** Links lead to this member's own `clientUrl`, unless the options name another address of the dashboard. */
export function createNotifier(
  options: MemberOptions,
  member: Member,
  clientUrl: string,
  log: Logger,
  summarize: Summarize,
): Notifier {
  const { dashboardUrl = clientUrl.replace(/^ws/, 'http'), webhooks = [] } = options;
  return new Notifier(
    webhooks.map((webhook) => ({ ...webhook, post: async (message, signal) => post(webhook, message, signal) })),
    {
      clock,
      timers,
      random,
      log,
      member,
      summarize,
      clusterName: clusterName(member.status.clusterId),
      dashboardUrl,
      startRevision: member.stats.contents.revision,
    },
  );
}
