// The records of namespaces. Every function ignores the client's own namespace.

import { ConclaveError, toBytes, toText } from '@conclave/formats';
import type { NamespaceContent, NamespacesInUseResult, NamespaceUsage } from '@conclave/protocol';
import type { WriteOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { ReadOptions } from '../keys/read.ts';
import { perform } from './perform.ts';
import { finishCounting } from './quotas.ts';

export interface NamespaceInfo {
  /** Ends with `/`. */
  readonly prefix: string;
  /** The start of the names of its roles, such as `prod-shop`. */
  readonly rolePrefix: string;
  /** `null` unless the client may read all its keys, or has `cluster read` and may read all its locks. */
  readonly usage: NamespaceUsage | null;
}

/** Returns the namespaces in which the client may read any key or lock, by prefix. */
export async function listNamespaces(client: Client, options: ReadOptions = {}): Promise<NamespaceInfo[]> {
  const { namespaces } = await perform(client, { type: 'namespaces' }, options);
  return namespaces.map((namespace) => ({ ...namespace, prefix: toText(namespace.prefix) }));
}

export interface NamespacesInUse {
  /** In order, with an empty string for the root. */
  readonly namespaces: readonly string[];
  /** Whether the list is cut off at `maxPages`. */
  readonly more: boolean;
}

/** Returns the namespaces, created or not, in which the client may read documents or jobs. A page has 1,000. */
export async function listNamespacesInUse(
  client: Client,
  content: NamespaceContent,
  { maxPages = Number.POSITIVE_INFINITY, ...options }: ReadOptions & { readonly maxPages?: number } = {},
): Promise<NamespacesInUse> {
  const namespaces: string[] = [];
  let after: Uint8Array | null = null;
  try {
    for (let pages = 1; ; pages++) {
      const page: NamespacesInUseResult = await perform(client, { type: 'namespacesInUse', content, after }, options);
      namespaces.push(...page.prefixes.map(toText));
      if (!page.more || pages >= maxPages) return { namespaces, more: page.more };
      after = page.prefixes.at(-1)!;
    }
  } catch (error) {
    if (!ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
    // A member that speaks protocol version 1 lacks the query, and knows only the namespaces that were created.
    return { namespaces: ['', ...(await listNamespaces(client, options)).map(({ prefix }) => prefix)], more: false };
  }
}

/**
 * Creates a namespace, or deletes it if `rolePrefix` is `null`. Requires `admin`. Resolves once the
 * existing keys are counted, with whether the record changed.
 */
export async function setNamespace(
  client: Client,
  prefix: string,
  rolePrefix: string | null,
  options: WriteOptions = {},
): Promise<boolean> {
  const operation = { type: 'namespaceSet', prefix: toBytes(prefix, 'namespace'), rolePrefix } as const;
  const { changed, counting } = await perform(client, operation, options);
  if (counting) await finishCounting(getCore(client), 'setNamespace', options);
  return changed;
}
