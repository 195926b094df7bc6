import { assertInvariant } from '../../../violation.ts';
import { isOpen, type LoggedRevision } from '../history.ts';
import type { ConfigObserver } from '../observer.ts';
import { satisfies } from '../values.ts';

/** At every revision, a managed document and its candidate satisfy the schema, and none of its keys has a lease. */
export class ValidDocuments implements ConfigObserver {
  readonly name = 'managed documents are valid';

  onRevision({ documents, revision }: LoggedRevision): void {
    for (const { after, name } of documents) {
      const { hasLease, policy, record, text } = after;
      if (policy === null) continue;
      assertInvariant(!hasLease, this.name, () => `${name} has a lease at ${revision}`);
      for (const value of [text, record !== null && isOpen(record) ? record.text : null]) {
        assertInvariant(
          value === null || satisfies(value, policy.schema),
          this.name,
          () => `${name} has ${value} at ${revision}, under the policy ${JSON.stringify(policy)}`,
        );
      }
    }
  }
}
