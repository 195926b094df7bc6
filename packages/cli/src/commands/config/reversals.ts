// A directory lags behind what people do in an emergency. Applying it must not bring the bad value back.
import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import { unwrap } from '@conclave/client/internal';
import { type Difference, listConfigHistory, type StoredDocument } from '@conclave/config';
import { differences, isOpen, policyKey, readReleased } from '@conclave/config/internal';
import { findRepeatedField } from '@conclave/formats';
import type { Connection } from '../../client.ts';

/**
 * Returns how the directory would undo an emergency change of a document, or `null` if it would not. `texts`
 * has the directory's values by their whole keys.
 */
export async function findReversal(
  connection: Connection,
  name: string,
  stored: StoredDocument,
  texts: ReadonlyMap<string, string | null>,
): Promise<string | null> {
  const { key, release } = stored;
  const text = texts.get(key) ?? null;
  if (text === null || text === stored.text || (isOpen(release) && text === release?.text)) return null;
  if (stored.text === null) return null;
  if (release?.state === 'rolled-back' && isSame(text, release.text)) {
    // The fix for a release of several documents may be in just one of them.
    const released = await readReleased(unwrap(connection.client).root, stored, connection.call);
    const isRepeated = released.every((other) => {
      const candidate = other.release?.text ?? null;
      return (
        other.revisions.release !== stored.revisions.release || isSame(texts.get(other.key) ?? candidate, candidate)
      );
    });
    if (isRepeated) return `its last release had this same value, and was rolled back (${release.outcome})`;
  }
  return findInHistory(connection, name, stored, text);
}

/** Looks at the emergency changes since the last ordinary change. */
async function findInHistory(
  { call, client }: Connection,
  name: string,
  stored: StoredDocument,
  text: string,
): Promise<string | null> {
  const { revisions } = await listConfigHistory(client, name, call);
  for (const [index, change] of revisions.entries()) {
    const { emergency, entry, revision, time } = change;
    const [after, before] = [entry?.text() ?? null, revisions[index + 1]?.entry?.text() ?? null];
    if (time === null && revision === stored.revisions.policy) {
      // The document has no extended retention. A forced change also writes the policy, whose history is kept longer.
      const [policy] = (await listKeyHistory(unwrap(client).root, policyKey(stored.key), { ...call, limit: 1 }))
        .revisions;
      if (policy !== undefined && policy.emergency !== null)
        return `it replaces the value of revision ${revision} (${formatReason(policy)})`;
    }
    if (emergency === null && after !== before) break;
    // The release that this change has rolled back, if any.
    const candidate =
      revision === stored.revisions.release && stored.release?.state === 'rolled-back' ? stored.release.text : null;
    // A fix may keep parts of a value that was rolled back, but every field of a forced change was deliberate.
    const undoes =
      emergency === 'forced'
        ? [before, candidate].some((replaced) => replaced !== null && sharesChange(after, replaced, text))
        : emergency === 'rollback' && isSame(text, before) && (candidate === null || !isSame(candidate, before));
    if (undoes) return `it undoes the change of revision ${revision} (${formatReason(change)})`;
  }
  return null;
}

/** Returns the reason of a change behind its emergency, such as `forced: outage`. */
export function formatReason({ emergency, reason }: Pick<KeyRevision, 'emergency' | 'reason'>): string | null {
  return emergency === null || !reason ? (emergency ?? reason) : `${emergency}: ${reason}`;
}

/** Returns whether two texts have the same value, however they are formatted. */
export function isSame(a: string | null, b: string | null): boolean {
  return a === b || differences(a, b).length === 0;
}

/** Like `isSame`. But programs disagree on the value of a text with a repeated field, so removing one is a change. */
export function hasValue(stored: string | null, text: string): boolean {
  return stored !== null && isSame(stored, text) && findRepeatedField(stored) === null;
}

/** Returns whether `a` and `b` change some field of `base` in the same way. */
function sharesChange(base: string | null, a: string, b: string): boolean {
  const resultOf = (change: Difference): string | null => ('valueText' in change ? change.valueText : null);
  const results = new Map<string, (string | null)[]>();
  for (const change of differences(base, a)) results.getOrInsert(change.path, []).push(resultOf(change));
  return differences(base, b).some((change) => results.get(change.path)?.some((one) => isSame(one, resultOf(change))));
}
