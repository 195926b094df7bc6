import { assertInvariant } from '../../../violation.ts';
import { type DocumentChange, isOpen, isUndo, type LoggedRevision } from '../history.ts';
import type { ConfigObserver } from '../observer.ts';

/** A document that requires releases changes only by a completion, by its undoing, or together with its policy. */
export class RequiredReleases implements ConfigObserver {
  readonly name = 'documents change only by releases';
  /** For each document whose last change was a completion, the value that it replaced. */
  readonly #replaced = new Map<string, string | null>();

  onRevision({ documents, principal, revision }: LoggedRevision): void {
    for (const change of documents) {
      const { after, before, name, writes } = change;
      if (!writes.text) continue;
      const isCompletion =
        isOpen(before.record) &&
        after.record?.state === 'completed' &&
        after.text === before.record?.text &&
        principal?.startsWith('host/') === true;
      const isExempt = writes.policy || (before.policy?.approval ?? before.policy?.rollout) === undefined;
      assertInvariant(
        isExempt || isCompletion || this.#isUndo(change),
        this.name,
        () => `${principal} changed ${name} from ${before.text} to ${after.text} at ${revision}`,
      );
      if (isCompletion) this.#replaced.set(name, before.text);
      else this.#replaced.delete(name);
    }
  }

  #isUndo({ after, before, name }: DocumentChange): boolean {
    return isUndo(before.record, after.record) && after.text === this.#replaced.get(name);
  }
}
