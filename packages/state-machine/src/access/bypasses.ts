// Finds the writes that go around an approval. The review allows them, so this only makes sure that they leave a trace.

import { configKeys, fromLatin1, toLatin1 } from '@conclave/formats';
import { type Operation, type Put, printable } from '@conclave/protocol';
import { reviewedWrites } from '../keys/review.ts';
import type { State } from '../state.ts';

export interface Bypass {
  readonly document: Uint8Array;
  readonly details: readonly string[];
}

/** The fields of a policy that say whose consent a change needs. */
const approvalFields = ['approval', 'people', 'allowedAuthors'];
const byteOrderMark = /^\xef\xbb\xbf/;

/** Returns the documents whose approval the operation bypasses. Call it before the operation runs. */
export function findBypasses(state: State, operation: Operation): Bypass[] {
  // A document's own value is never read, so it stays compressed.
  const written = new Map<string, Put | null>();
  for (const write of reviewedWrites(state, operation)) {
    if (write.type === 'put') written.set(toLatin1(write.key), write);
    else if (write.range.end === null) written.set(toLatin1(write.range.key), null);
  }
  // A document that requires approval changes only together with its policy or its release.
  const keys = [...written.keys()].flatMap((key) => {
    if (key.startsWith(configKeys.policy)) return key.slice(configKeys.policy.length);
    return written.has(configKeys.release + key) ? key : [];
  });
  return [...new Set(keys)].flatMap((key) => describeBypass(state, key, written) ?? []);
}

function describeBypass({ keys }: State, key: string, written: ReadonlyMap<string, Put | null>): Bypass | null {
  const stored = keys.get(fromLatin1(configKeys.policy + key));
  const before = parseRecord(stored === null ? null : keys.entry(stored).value);
  if (before['approval'] === undefined) return null;
  const document = fromLatin1(key);
  const name = printable(document);
  const policy = written.get(configKeys.policy + key);
  const after = policy === undefined ? before : parseRecord(policy?.value ?? null);
  const changed = approvalFields.filter((field) => JSON.stringify(before[field]) !== JSON.stringify(after[field]));
  const details: string[] = [];
  if (after['approval'] === undefined) details.push(`remove the approval of ${name}`);
  else if (changed.length > 0) details.push(`change ${changed.join(' and ')} in the policy of ${name}`);
  if (written.has(key) && parseRecord(written.get(configKeys.release + key)?.value ?? null)['state'] !== 'completed') {
    const verb = written.get(key) === null ? 'delete' : policy === undefined ? 'roll back' : 'write';
    details.push(`${verb} ${name} without approval`);
  }
  return details.length === 0 ? null : { document, details };
}

/**
 * Leaves the UTF-8 of strings undecoded, which is enough to compare them. The review accepts only valid records, but
 * the state machine must not stop if it has missed one.
 */
function parseRecord(value: Uint8Array | null): Readonly<Record<string, unknown>> {
  try {
    return value === null ? {} : (JSON.parse(toLatin1(value).replace(byteOrderMark, '')) ?? {});
  } catch {
    return {};
  }
}
