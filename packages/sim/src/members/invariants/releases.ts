import { assertInvariant } from '../../violation.ts';
import { describeRequest, type LockEntry, type LockHistory, type LockStep } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** A canceled, rejected or released request is never granted. A release or cancel ends exactly the request it names. */
export class Releases implements MemberObserver {
  readonly name = 'releases are final';
  readonly #history: LockHistory;
  /** Canceled requests, including those canceled before their acquire arrived. */
  readonly #canceled = new Set<string>();

  constructor(history: LockHistory) {
    this.#history = history;
  }

  onLockChange({ command, entry, steps }: LockEntry): void {
    for (const step of steps) {
      const { request, type } = step;
      if (type === 'granted') {
        const isValid =
          request.state === 'held' &&
          !this.#canceled.has(`${request.session}/${request.sequence}`) &&
          request.claims.every(({ lock }) => lock.holders.has(request));
        assertInvariant(isValid, this.name, () => `${describeRequest(request)} was granted at ${entry.index}`);
      } else if (type === 'released' || type === 'cancelled') {
        assertInvariant(
          isNamed(step, command),
          this.name,
          () => `${describeRequest(request)} was ${type} at ${entry.index} by ${command?.operation.type}`,
        );
      }
    }
  }

  onApply({ applied: { repeated, response }, command, entry }: AppliedCommand): void {
    if (command === null || repeated || response === null) return;
    const { identity, operation } = command;
    if (identity.by !== 'session') return;
    const endsRequest =
      (response.type === 'lockRelease' && response.outcome !== 'kept') || response.type === 'lockCancel';
    if (!endsRequest || (operation.type !== 'lockRelease' && operation.type !== 'lockCancel')) return;
    if (response.type === 'lockCancel') this.#canceled.add(`${identity.session}/${operation.sequence}`);
    const request = this.#history.request(identity.session, operation.sequence);
    if (request === null) return;
    const isFenceMismatch = operation.type === 'lockRelease' && request.fence !== operation.fence;
    const hasEnded = request.state === 'over' || request.state === 'delayed' || isFenceMismatch;
    assertInvariant(
      hasEnded,
      this.name,
      () => `${describeRequest(request)} outlived ${operation.type} at ${entry.index}`,
    );
  }
}

/** Returns whether the command names the request by session and sequence, and also by fence for a release. */
function isNamed({ request }: LockStep, command: AppliedCommand['command']): boolean {
  if (command === null || command.identity.by !== 'session') return false;
  const { operation } = command;
  if (command.identity.session !== request.session) return false;
  if (operation.type === 'lockRelease')
    return operation.sequence === request.sequence && operation.fence === request.fence;
  return operation.type === 'lockCancel' && operation.sequence === request.sequence;
}
