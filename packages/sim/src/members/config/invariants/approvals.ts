import { assertInvariant } from '../../../violation.ts';
import type { AccessHistory } from '../../access/history.ts';
import { isOpen, type LoggedRevision, type Texts } from '../history.ts';
import { type ConfigObserver, formatTexts } from '../observer.ts';

/**
 * Under `approval`, a candidate rolls or completes only if a second principal with the role has approved its exact
 * text. The principals come from the log's commands, because the names in a record could be forged.
 */
export class Approvals implements ConfigObserver {
  readonly name = 'a second principal approves';
  readonly #access: AccessHistory;
  /** The author of each document's latest proposal, and its text if that was properly approved. */
  readonly #proposals = new Map<string, { readonly author: string | null; approved: string | null }>();
  /** The candidates of the records that each revision wrote. */
  readonly #written = new Map<number, Texts>();

  constructor(access: AccessHistory) {
    this.#access = access;
  }

  onRevision({ documents, principal, revision }: LoggedRevision): void {
    const written = new Map<string, string>();
    for (const { after, before, name, writes } of documents) {
      if (!writes.record || after.record === null) continue;
      const { approver, state, text } = after.record;
      this.#written.set(revision, written.set(name, text));
      if (!isOpen(before.record)) this.#proposals.set(name, { author: principal, approved: null });
      const proposal = this.#proposals.get(name);
      const role = before.policy?.approval;
      if (role === undefined || proposal === undefined || state === 'rolled-back') continue;
      if (state !== 'proposed') {
        const released = state === 'completed' ? after.text : text;
        assertInvariant(
          released === proposal.approved,
          this.name,
          () => `${name} is ${state} with ${released} at ${revision}, but the approved text is ${proposal.approved}`,
        );
      } else if (approver !== undefined && proposal.author !== null && this.#mayApprove(principal, role)) {
        if (principal !== proposal.author) proposal.approved = before.record?.text ?? null;
      }
    }
  }

  #mayApprove(principal: string | null, role: string): boolean {
    return principal !== null && this.#access.current.principals.get(principal)?.includes(role) === true;
  }

  onApproved(revision: number, texts: Texts): void {
    const written = this.#written.get(revision) ?? new Map<string, string>();
    assertInvariant(
      written.size === texts.size && [...texts].every(([name, text]) => written.get(name) === text),
      this.name,
      () => `the approver read ${formatTexts(texts)}, but approved ${formatTexts(written)} at ${revision}`,
    );
  }
}
