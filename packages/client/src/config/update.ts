import type { Revision } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import { toCallOptions, toDeadline, type WriteOptions } from '../call.ts';
import type { ClientCore } from '../client-core.ts';
import { ConclaveError } from '../error.ts';
import type { KeySpace } from '../keys/key-space.ts';
import { type TxnGet, type TxnPut, txn } from '../keys/txn.ts';
import type { Versions } from './cache.ts';
import type { ConfigUpdate } from './config.ts';
import { type Document, formatIssues, readDocument, type Shape } from './document.ts';
import { Drafts } from './drafts.ts';

/**
 * Runs the read-modify-write loop of `Config.update`. Returns the revision that holds the result. If a stored document
 * is missing or invalid, the update starts from `lastValid`, or else from the default.
 */
export async function updateDocuments<T>(
  core: ClientCore,
  space: KeySpace,
  shape: Shape<T>,
  lastValid: () => Versions,
  change: ConfigUpdate<T>,
  options: WriteOptions,
): Promise<Revision> {
  const { documents: specs } = shape;
  const deadline = toDeadline(core.environment, options);
  for (let attempt = 1; attempt <= bounds.maxUpdateAttempts; attempt++) {
    const callOptions = { ...options, ...toCallOptions(core.environment, deadline) };
    const gets = specs.map(({ key }): TxnGet => ({ get: key }));
    const { results: entries } = await txn(core, space, { then: gets, else: [] }, callOptions);
    const storedDocuments = await Promise.all(
      specs.map((spec, index) => readDocument(entries[index]?.value ?? null, spec)),
    );
    const drafts = new Drafts(
      specs.map(({ fallback, name }, index) => {
        const stored = storedDocuments[index] as Document;
        const base = stored.issues === null ? stored : lastValid()[index];
        return { name, text: base?.text ?? null, value: (base ?? fallback)?.value };
      }),
    );
    const argument = shape.assemble(drafts.values);
    const returned = await change(argument);
    const next = shape.split(returned === undefined ? argument : returned);
    const puts: TxnPut[] = [];
    for (const [index, spec] of specs.entries()) {
      const stored = storedDocuments[index] as Document;
      const text = drafts.write(index, next[index]);
      if (stored.issues === null && stored.text === text) continue;
      const written = await readDocument(text, spec);
      if (written.issues !== null) {
        throw new ConclaveError('INVALID_ARGUMENT', `config ${spec.name}: ${formatIssues(written.issues)}`);
      }
      drafts.verify(index, text, written.value);
      // Keep the document attached to its lease or session.
      const lease = entries[index]?.lease ?? null;
      puts.push({ put: spec.key, value: text, ...(lease === null ? {} : { lease }) });
    }
    const revisions = specs.map((_, index) => entries[index]?.modRevision ?? 0);
    if (puts.length === 0) return Math.max(...revisions);
    const compares = specs.map(
      ({ key }, index) => ({ key, target: 'mod', op: '=', value: revisions[index] ?? 0 }) as const,
    );
    const written = await txn(core, space, { if: compares, then: puts }, callOptions);
    if (written.ok) return written.revision;
  }
  const limit = bounds.maxUpdateAttempts;
  throw new ConclaveError('OVERLOADED', `config: the update conflicted with other writers ${limit} times`, {
    details: { limit },
  });
}
