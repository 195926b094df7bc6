import { limits, type Range, type RangeResult, type Revision, rangeQuery } from '@conclave/protocol';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getInternals } from '../client-handle.ts';
import { type Entry, toEntry } from '../entries/entry.ts';
import type { Selector } from '../entries/key-space.ts';
import type { ReadOptions } from '../keys/read.ts';

export interface RangeRequest {
  /** A plain string is one key. */
  readonly select: Selector;
  /** Default: 1. */
  readonly limit?: number;
  readonly reverse?: boolean;
  /** Default: the option of the call. */
  readonly keysOnly?: boolean;
}

export interface RangePage {
  readonly entries: readonly Entry[];
  readonly more: boolean;
  readonly revision: Revision;
}

/** Leaves room for the encoding within `limits.maxOperationBytes`. */
const maxKeyBytesPerRequest = 1_048_576;

/** Returns the first page of each range. It reads up to a thousand ranges with one request. */
export async function listEach(
  client: Client,
  requests: readonly RangeRequest[],
  { keysOnly: allKeysOnly = false, ...read }: Omit<ReadOptions, 'revision'> & { readonly keysOnly?: boolean },
): Promise<RangePage[]> {
  const { core, space } = getInternals(client);
  const steps = requests.map(({ keysOnly = allKeysOnly, limit = 1, reverse, select }) =>
    rangeQuery(space.range(select), { keysOnly, limit, order: reverse ? 'descending' : 'ascending' }),
  );
  const pages: RangePage[] = [];
  while (pages.length < steps.length) {
    const then = takeBatch(steps, pages.length);
    const { result } = await core.query('list', { type: 'txn', compares: [], then, else: [] }, read);
    for (const [index, { entries, more, revision }] of (result.results as readonly RangeResult[]).entries()) {
      // Earlier results have left no room for this one, so it starts the next request.
      if (index > 0 && more && entries.length < then[index]!.limit) break;
      pages.push({ entries: entries.map((entry) => toEntry(entry, space)), more, revision });
    }
  }
  return pages;
}

function takeBatch(steps: readonly Range[], start: number): Range[] {
  let bytes = 0;
  return steps.slice(start, start + limits.maxTxnOperations).filter(({ range }) => {
    bytes += range.key.length + (range.end?.length ?? 0);
    return bytes <= maxKeyBytesPerRequest;
  });
}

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
