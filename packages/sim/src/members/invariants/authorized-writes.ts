import type { ClientMessage } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import { type AccessHistory, principalOf } from '../access/history.ts';
import { type Need, needsOf, tokensOf, toUseLock } from '../access/naive-rules.ts';
import type { TappedConnection, WireObserver } from '../access/wiretap.ts';
import type { LockHistory } from '../lock-history.ts';
import { type AppliedCommand, type DecodedCommand, textOf } from '../oracle.ts';

/** This many bytes of an operation include the unique part of its value. */
const fingerprintBytes = 96;

/** Every command that took effect was allowed by the rules before it, and came with a token that was still valid. */
export class AuthorizedWrites implements WireObserver {
  readonly name = 'authorized writes';
  /** A revocation overtook the outdated writes. The revoked ones are those that it also forbade. */
  readonly counts = { writesChecked: 0, writesOutdated: 0, writesRevoked: 0 };
  readonly #history: AccessHistory;
  readonly #locks: LockHistory;
  /** The tokens with which each operation was sent. The log records only the principal. */
  readonly #senders = new Map<string, Set<string | null>>();

  constructor(history: AccessHistory, locks: LockHistory) {
    this.#history = history;
    this.#locks = locks;
  }

  onReceived({ token }: TappedConnection, message: ClientMessage): void {
    if (message.type !== 'mutate') return;
    const key = fingerprintOf(message.operation);
    this.#senders.getOrInsertComputed(key, () => new Set()).add(token);
  }

  onApply(logged: AppliedCommand): void {
    const { applied, command, entry } = logged;
    const { response } = applied;
    // Every simulated client has a name, so a command without an author is the leader's own.
    if (command === null || command.author === null) return;
    const principal = principalOf(command);
    if (principal?.startsWith('host/') === true) return;
    const refusal = this.#refusal(command, entry.index, [...needsOf(command.operation), ...this.#toUpgrade(logged)]);
    if (response?.type === 'error') {
      if (response.code !== 'UNAUTHENTICATED') return;
      this.counts.writesOutdated++;
      if (refusal !== null) this.counts.writesRevoked++;
      return;
    }
    this.counts.writesChecked++;
    assertInvariant(
      refusal === null,
      this.name,
      () => `${command.operation.type} succeeded at ${entry.index}, but ${refusal}`,
    );
  }

  #refusal(command: DecodedCommand, index: number, needs: readonly Need[]): string | null {
    const principal = principalOf(command);
    const before = index - 1;
    if (principal === null) return this.#history.refusal(before, null, needs);
    // Members build `sessionOpen` and `sessionAttach` themselves, so these have no recorded sender.
    const senders = this.#senders.get(fingerprintOf(command.encodedOperation));
    const token = tokensOf(this.#history.rulesAt(before), principal).find((valid) => senders?.has(valid) ?? true);
    return token === undefined
      ? `${principal} sent it with no valid token`
      : this.#history.refusal(before, token, needs);
  }

  #toUpgrade({ applied: { repeated, response }, command }: AppliedCommand): Need[] {
    const [operation, identity] = [command?.operation, command?.identity];
    if (operation?.type !== 'lockConvert' || operation.mode !== 'exclusive' || identity?.by !== 'session') return [];
    if (repeated || response?.type !== 'lockConvert' || response.outcome === 'ended') return [];
    const claims = this.#locks.request(identity.session, operation.sequence)?.claims ?? [];
    return claims.map(({ lock }) =>
      toUseLock('hold', { kind: 'lock', name: Buffer.from(lock.name.slice('lock/'.length)) }),
    );
  }
}

function fingerprintOf(operation: Uint8Array): string {
  return textOf(operation.subarray(0, fingerprintBytes));
}
