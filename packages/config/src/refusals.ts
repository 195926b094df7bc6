// The documents that applications refuse, as their readers report it.
import type { CallOptions, Client } from '@conclave/client';
import { unwrap } from '@conclave/client/internal';
import { configKeys, type Refusal, readRefusal, refusalLifetimeMs, refusalSuffix } from '@conclave/formats';
import { limits } from '@conclave/protocol';

export const refusalKey = (key: string): string => configKeys.instances + key + refusalSuffix;

/** Returns the refusal of the stored version of a document, or `null` if none is recent. Takes its whole key. */
export async function findRefusal(root: Client, key: string, options: CallOptions): Promise<Refusal | null> {
  const refusal = readRefusal((await root.get(refusalKey(key), options))?.value);
  if (refusal === null || unwrap(root).environment.clock.wallMs() - refusal.atMs > refusalLifetimeMs) return null;
  const { entries } = await root.list({ key }, { ...options, keysOnly: true });
  return entries[0]?.modRevision === refusal.revision ? refusal : null;
}

/** Yields the whole key of each document that has ever been refused, among those whose keys start with `prefix`. */
export async function* listRefused(root: Client, prefix: string, options: CallOptions): AsyncGenerator<string, void> {
  const start = configKeys.instances + prefix;
  // The prefix ends in a slash, which sorts just before this digit.
  const to = start.replace(/\/$/, '0');
  for (let from = start; ;) {
    const { entries, more } = await root.list(
      { from, to },
      { ...options, keysOnly: true, limit: limits.maxRangeEntries },
    );
    for (const { key } of entries)
      if (key.endsWith(refusalSuffix)) yield key.slice(configKeys.instances.length, -refusalSuffix.length);
    const last = entries.at(-1)?.key;
    if (!more || last === undefined) return;
    // Skips the other instances of a large fleet, which sort before its refusal.
    from = /@(?:live|\d+)\//.test(last) ? last.replace(/@(?:live|\d+)\/.*/s, refusalSuffix) : `${last}\0`;
  }
}
