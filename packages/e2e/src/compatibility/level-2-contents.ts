// The part of a frozen cluster that a release with level 1 cannot store.

import { createNamespace } from '@conclave/admin-tasks';
import { createToken } from '@conclave/client/admin';
import { deleteConfig, updatePolicy } from '@conclave/config';
import type { LoneMember } from './lone-member.ts';

/** Commands that show this part. */
export const level2Queries: readonly string[] = [
  'config history banner --namespace uncreated/',
  'config policy deleted --namespace uncreated/',
];

/** Stores a namespace that nobody created, a policy without a document, a reader, and a reason for pausing `report`. */
export async function storeLevel2Contents(member: LoneMember, token: string): Promise<void> {
  await using client = await member.connect(token);
  const uncreated = client.namespace('uncreated/');
  for (const value of ['1', '2']) await uncreated.put('config/banner', value);
  await updatePolicy(uncreated, 'deleted', () => ({ schema: { type: 'integer' } }), { initialText: '1' });
  await deleteConfig(uncreated, 'deleted');
  await createNamespace(client, 'shop/');
  await createToken(client, 'ci', { roles: ['shop-reader'], ttlMs: null });
  await member.run(token, ['jobs', 'pause', 'report', '--reason', 'is paused']);
}
