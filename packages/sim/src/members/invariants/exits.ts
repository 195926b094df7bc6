import { assertInvariant } from '../../violation.ts';
import { describeRequest, type LockEntry } from '../lock-history.ts';
import type { MemberObserver } from '../observer.ts';

const promisedDelayMs = 500;

/** After a process has exited, its locks stay occupied for half a second, because its last requests may still land. */
export class Exits implements MemberObserver {
  readonly name = 'an exit delays the next grant';
  readonly counts = { exitedHolds: 0 };

  onLockChange({ applied: { deadlines }, command, entry, steps }: LockEntry): void {
    if (command?.operation.type !== 'sessionExit') return;
    const delays = deadlines.filter((change) => change.type === 'delayStarted');
    for (const { request, type } of steps) {
      if (type !== 'lost' || request.fence === 0) continue;
      this.counts.exitedHolds++;
      const delayMs = delays.find(({ sequence }) => sequence === request.sequence)?.delayMs ?? 0;
      const describe = (): string => `${describeRequest(request)} got a delay of ${delayMs} ms at ${entry.index}`;
      assertInvariant(delayMs >= promisedDelayMs, this.name, describe);
    }
  }
}
