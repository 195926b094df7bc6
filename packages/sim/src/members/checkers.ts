import type { ClientProcess } from './client-process.ts';
import { Deduplication } from './invariants/deduplication.ts';
import { Elections } from './invariants/elections.ts';
import { EndedSessions } from './invariants/ended-sessions.ts';
import { Epochs } from './invariants/epochs.ts';
import { EtcdLocks } from './invariants/etcd-locks.ts';
import { ExactlyOnce } from './invariants/exactly-once.ts';
import { Exclusion } from './invariants/exclusion.ts';
import { Fences } from './invariants/fences.ts';
import { GrantOrder } from './invariants/grant-order.ts';
import { Guards } from './invariants/guards.ts';
import { Holds } from './invariants/holds.ts';
import { InspectionChecker } from './invariants/inspections.ts';
import { LinearizableKeys } from './invariants/linearizable-keys.ts';
import { Releases } from './invariants/releases.ts';
import { SessionExpiry } from './invariants/session-expiry.ts';
import { WatchChecker } from './invariants/watches.ts';
import { LockHistory } from './lock-history.ts';
import type { MemberObserver } from './observer.ts';
import type { Oracle } from './oracle.ts';

/** How many events of each kind were checked. A zero means that an invariant was never exercised. */
export interface CheckCounts {
  readonly grants: number;
  readonly expired: number;
  /** Leader changes delivered to election observers. */
  readonly observed: number;
  /** Duplicate requests. */
  readonly repeated: number;
  /** Requests with a stale session epoch. */
  readonly fenced: number;
  readonly guarded: number;
  readonly inspected: number;
  readonly delivered: number;
  readonly checked: number;
}

/** The invariants of a whole-member run. */
export class Checkers {
  readonly keys: LinearizableKeys = new LinearizableKeys();
  readonly history: LockHistory;
  readonly watches: WatchChecker;
  readonly #fences = new Fences();
  readonly #sessionExpiry: SessionExpiry;
  readonly #elections: Elections;
  readonly #epochs: Epochs;
  readonly #guards: Guards;
  readonly #inspections: InspectionChecker;
  readonly #deduplication = new Deduplication();

  /** Adds the invariants to `observers`. The lock history comes first, because others read it. */
  constructor(
    observers: MemberObserver[],
    clients: readonly ClientProcess[],
    oracle: Pick<Oracle, 'index'>,
    elections: readonly string[],
  ) {
    const history = new LockHistory((entry) => {
      for (const observer of observers) observer.onLockChange?.(entry);
    });
    this.history = history;
    this.watches = new WatchChecker(this.keys);
    this.#sessionExpiry = new SessionExpiry(clients);
    this.#elections = new Elections(history, elections);
    this.#epochs = new Epochs(history);
    this.#guards = new Guards(history);
    this.#inspections = new InspectionChecker(() => oracle.index);
    observers.push(history, this.keys, new ExactlyOnce(), this.#deduplication, this.#sessionExpiry, this.watches);
    observers.push(new Exclusion(), new GrantOrder(), this.#fences, new Holds(clients, history), new Releases(history));
    observers.push(new EndedSessions(history), this.#epochs, this.#guards, this.#elections, this.#inspections);
    observers.push(new EtcdLocks());
  }

  get counts(): CheckCounts {
    return {
      grants: this.#fences.grants,
      expired: this.#sessionExpiry.expired,
      observed: this.#elections.observed,
      repeated: this.#deduplication.repeats,
      fenced: this.#epochs.fenced,
      guarded: this.#guards.checked,
      inspected: this.#inspections.checked,
      delivered: this.watches.delivered,
      checked: this.keys.checked,
    };
  }
}
