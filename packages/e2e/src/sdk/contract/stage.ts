import type { TestContext } from 'node:test';
import type { Client } from '@conclave/client';
import { createToken, type LeaseInfo, listSessions } from '@conclave/client/admin';
import { startSecured } from '@conclave/client/testing/secured.ts';
import { review } from '@conclave/config-server/src/review.ts';
import { validate } from '@conclave/config-server/src/validate.ts';
import type { VirtualCluster } from '@conclave/member/testing/cluster.ts';

/** The cluster that all cells of a test share. */
export interface Stage {
  readonly cluster: VirtualCluster;
  readonly admin: Client;
  /** The token of the cells' clients. */
  readonly credentials: string;
  /** The broken rules. A test collects them all before it fails. */
  readonly faults: string[];
  /** Whether the clients were without responses for longer than a cleanup waits. */
  hadOutage: boolean;
}

export async function startStage(context: TestContext, members = 1): Promise<Stage> {
  const urls = Array.from({ length: members }, (_, i) => `wss://m${i + 1}:1`);
  const { admin, harness } = await startSecured(context, urls, {
    heartbeatMs: 200,
    electionMs: 1_000,
    review: async (request) => review(request, validate),
  });
  const { token } = await createToken(admin, 'caller', { roles: ['admin'] });
  return { cluster: harness.cluster, admin, credentials: token, faults: [], hadOutage: false };
}

/** Returns the sessions of the cells' clients. */
export async function findSessions({ admin }: Stage): Promise<LeaseInfo[]> {
  const sessions: LeaseInfo[] = [];
  for await (const session of listSessions(admin)) if ('cell' in session.metadata) sessions.push(session);
  return sessions;
}
