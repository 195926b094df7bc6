import { unnumbered } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import { assertInvariant } from '../../violation.ts';
import { principalOf } from '../access/history.ts';
import type { MemberObserver } from '../observer.ts';
import { type AppliedCommand, textOf } from '../oracle.ts';

/** A request takes effect once per sequence number or idempotency key, and a duplicate gets the same response. */
export class Deduplication implements MemberObserver {
  readonly name = 'a request takes effect once';
  /** The revision in each request's first response, or null if it had none. */
  readonly #revisions = new Map<string, number | null>();
  readonly counts = { repeated: 0 };

  onApply({ applied: { repeated, response }, command, entry }: AppliedCommand): void {
    if (command === null || response === null || response.type === 'error') return;
    const { identity } = command;
    if (identity.by === 'none' || (identity.by === 'session' && identity.sequence === unnumbered)) return;
    const request =
      identity.by === 'session'
        ? `${identity.session}/${identity.sequence}`
        : `${principalOf(command)}/${textOf(identity.key)}`;
    const revision = revisionOf(response);
    const first = this.#revisions.get(request);
    const label = (): string => `${command.operation.type} ${request} at ${entry.index}`;
    if (!repeated) {
      assertInvariant(first === undefined, this.name, () => `${label()} took effect again`);
      this.#revisions.set(request, revision);
      return;
    }
    this.counts.repeated++;
    assertInvariant(
      first === undefined || first === revision,
      this.name,
      () => `${label()} returned revision ${revision}, originally ${first}`,
    );
  }
}

/** Returns the revision a duplicate must repeat. A duplicate acquire reports the current state instead. */
function revisionOf(response: Response): number | null {
  return 'revision' in response && response.type !== 'lockAcquire' ? response.revision : null;
}
