import { type ClientMessage, decodeOperation, type MemberMessage, type Mutate } from '@conclave/protocol';
import { assertInvariant } from '../../violation.ts';
import type { TappedConnection, WireObserver } from '../access/wiretap.ts';

/** However full the members are, they accept the release of a lock and the close of a session. */
export class WaysOut implements WireObserver {
  readonly name = 'a full cluster accepts releases';
  /** Requests of any kind that were rejected for lack of memory. */
  readonly counts = { memoryRefusals: 0 };
  readonly #pending = new WeakMap<TappedConnection, Map<number, Mutate>>();

  onReceived(from: TappedConnection, message: ClientMessage): void {
    if (message.type === 'mutate') this.#pending.getOrInsertComputed(from, () => new Map()).set(message.id, message);
  }

  onSent(to: TappedConnection, message: MemberMessage): void {
    if (message.type !== 'result' && message.type !== 'error') return;
    const request = this.#pending.get(to)?.get(message.id);
    this.#pending.get(to)?.delete(message.id);
    if (message.type !== 'error' || message.error.code !== 'NO_SPACE') return;
    this.counts.memoryRefusals++;
    const type = request === undefined ? null : decodeOperation(request.operation).type;
    const isWayOut = type === 'lockRelease' || type === 'sessionClose';
    assertInvariant(!isWayOut, this.name, () => `${type} was rejected: ${message.error.message}`);
  }
}
