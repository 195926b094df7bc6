import { limits, type Revision } from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import type { Entry } from './entry.ts';
import { listEach } from './list-each.ts';

interface WholeRange {
  readonly select: { readonly key: string } | { readonly prefix: string };
  readonly keysOnly?: boolean;
}

export interface GroupLists {
  readonly revision: Revision;
  /** All entries of each range of the group. */
  readonly lists: readonly (readonly Entry[])[];
}

/**
 * Reads whole ranges, with about one request for a thousand ranges or a megabyte. The ranges of a group are read at one
 * revision. Each group needs at least one.
 */
export async function listGroups(
  client: Client,
  groups: readonly (readonly WholeRange[])[],
  call: CallOptions,
): Promise<GroupLists[]> {
  const requests = groups.flat().map((range) => ({ ...range, limit: limits.maxRangeEntries }));
  const pages = await listEach(client, requests, call);
  const results: GroupLists[] = [];
  let next = 0;
  for (const group of groups) {
    const { revision } = pages[next]!;
    const lists: (readonly Entry[])[] = [];
    for (const { keysOnly = false, select } of group) {
      const page = pages[next++]!;
      // A group can span two requests, and only a plain list can read at an earlier revision.
      const isUsable = !page.more && page.revision === revision;
      lists.push((isUsable ? page : await client.list(select, { ...call, keysOnly, revision })).entries);
    }
    results.push({ revision, lists });
  }
  return results;
}
