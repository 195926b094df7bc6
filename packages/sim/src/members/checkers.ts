import { type Counts, sumCounts } from '../counts.ts';
import type { ClientProcess } from './client-process.ts';
import { Deduplication } from './invariants/deduplication.ts';
import { Elections } from './invariants/elections.ts';
import { EndedSessions } from './invariants/ended-sessions.ts';
import { Epochs } from './invariants/epochs.ts';
import { EtcdLocks } from './invariants/etcd-locks.ts';
import { ExactlyOnce } from './invariants/exactly-once.ts';
import { Exclusion } from './invariants/exclusion.ts';
import { Exits } from './invariants/exits.ts';
import { Fences } from './invariants/fences.ts';
import { FinishedJobs } from './invariants/finished-jobs.ts';
import { Firings } from './invariants/firings.ts';
import { GrantOrder } from './invariants/grant-order.ts';
import { Guards } from './invariants/guards.ts';
import { Holds } from './invariants/holds.ts';
import { InspectionChecker } from './invariants/inspections.ts';
import { LinearizableKeys } from './invariants/linearizable-keys.ts';
import { LoggedTtl } from './invariants/logged-ttl.ts';
import { Releases } from './invariants/releases.ts';
import { SafeRetries } from './invariants/safe-retries.ts';
import { SessionExpiry } from './invariants/session-expiry.ts';
import { WatchChecker } from './invariants/watches.ts';
import { LockHistory } from './lock-history.ts';
import type { MemberObserver } from './observer.ts';
import type { Oracle } from './oracle.ts';

/** The invariants of a whole-member run. */
export class Checkers {
  readonly keys: LinearizableKeys = new LinearizableKeys();
  readonly history: LockHistory;
  readonly watches: WatchChecker;
  readonly #invariants: readonly (MemberObserver & { readonly counts?: Counts })[];

  /** Adds the invariants to `observers`. The lock history comes first, because others read it. */
  constructor(
    observers: MemberObserver[],
    clients: readonly ClientProcess[],
    oracle: Pick<Oracle, 'index'>,
    lockCount: number,
  ) {
    const history = new LockHistory((entry) => {
      for (const observer of observers) observer.onLockChange?.(entry);
    });
    this.history = history;
    this.watches = new WatchChecker(this.keys.history);
    this.#invariants = [
      this.keys,
      new ExactlyOnce(),
      new Deduplication(),
      new SessionExpiry(clients),
      this.watches,
      new Exclusion(),
      new GrantOrder(),
      new Fences(),
      new Holds(clients, history),
      new Releases(history),
      new EndedSessions(history),
      new Exits(),
      new Epochs(history),
      new Guards(history),
      new Elections(history, electionNames(lockCount)),
      new InspectionChecker(() => oracle.index),
      new EtcdLocks(),
      new LoggedTtl(),
      new SafeRetries(),
      new FinishedJobs(),
      new Firings(),
    ];
    observers.push(history, ...this.#invariants);
  }

  get counts(): Counts {
    return sumCounts(this.#invariants);
  }
}

/** Returns the election names that `randomIntent` uses. */
function electionNames(count: number): string[] {
  return Array.from({ length: count }, (_, i) => `l${i}`);
}
