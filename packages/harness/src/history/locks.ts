// Checks that each lock is linearizable, allowing a hold to end once its lease may have expired. Also checks that
// tokens only grow, and that a holder learns of its loss before the next grant.
import { withHighestEarlier } from './real-time.ts';
import type { CrashRecord, HistoryRecord, LapseRecord, LostRecord, OperationRecord } from './record.ts';
import { defaultMaxConfigurations, type Move, search } from './search.ts';
import { shortestFailingPrefix, shrink } from './shrink.ts';
import { formatRecord, formatRecords, type Verdict, type Violation } from './verdict.ts';

export interface LockOptions {
  /** Search budget per lock. A lock that exceeds it is reported as undecided. */
  readonly maxConfigurations?: number;
  /** Clients that were paused (SIGSTOP) for longer than their TTL and so could not be notified in time. */
  readonly stoppedClients?: ReadonlySet<string>;
}

type LockRecord = OperationRecord<'acquire' | 'release' | 'holder'> | LapseRecord;
type Acquired = Extract<OperationRecord<'acquire'>, { status: 'ok' }>;

export function checkLocks(records: readonly HistoryRecord[], options: LockOptions = {}): Verdict {
  const maxConfigurations = options.maxConfigurations ?? defaultMaxConfigurations;
  const violations: Violation[] = [];
  const undecided: string[] = [];
  let checked = 0;
  for (const [lock, history] of lockHistories(records)) {
    checked += history.length;
    const acquired = history.filter(isAcquired).toSorted((a, b) => a.call_ns - b.call_ns);
    const tokenViolations = [...checkTokensGrow(acquired), ...checkTokensIssued(history)];
    violations.push(...tokenViolations.map(({ rule, message }) => ({ rule, message: `${lock}: ${message}` })));
    violations.push(...checkLossNotifications(acquired, history, records, options.stoppedClients ?? new Set()));
    // The search orders holds by token, so it needs valid tokens.
    if (tokenViolations.length > 0) continue;
    const fails = (subset: readonly LockRecord[]): boolean =>
      search(movesOfLock(subset), 0, maxConfigurations).kind === 'impossible';
    const outcome = search(movesOfLock(history), 0, maxConfigurations);
    if (outcome.kind === 'undecided')
      undecided.push(`${lock}: undecided after ${outcome.configurations} configurations`);
    if (outcome.kind === 'impossible') violations.push(explain(lock, history, fails));
  }
  return { checker: 'locks', checked, violations, undecided };
}

function lockHistories(records: readonly HistoryRecord[]): Map<string, LockRecord[]> {
  const histories = new Map<string, LockRecord[]>();
  for (const record of records) {
    if (record.op !== 'acquire' && record.op !== 'release' && record.op !== 'holder' && record.op !== 'lapse') continue;
    const history = histories.get(record.key);
    if (history === undefined) histories.set(record.key, [record]);
    else history.push(record);
  }
  return histories;
}

function isAcquired(record: HistoryRecord): record is Acquired {
  return record.op === 'acquire' && record.status === 'ok';
}

function* checkTokensGrow(acquired: readonly Acquired[]): Generator<Violation> {
  const byToken = new Map<number, Acquired>();
  for (const next of acquired) {
    const duplicate = byToken.get(next.out.token);
    if (duplicate !== undefined) {
      yield {
        rule: 'token-reused',
        message: `two holds have token ${next.out.token}\n${formatRecords([duplicate, next])}`,
      };
    }
    byToken.set(next.out.token, next);
  }
  for (const [next, largest] of withHighestEarlier(acquired, ({ out }) => out.token)) {
    if (largest.out.token > next.out.token) {
      const message = `token ${next.out.token} was issued after token ${largest.out.token}`;
      yield { rule: 'token-order', message: `${message}\n${formatRecords([largest, next])}` };
    }
  }
}

/** Reports observed or released holds whose token no acquire can have returned. */
function* checkTokensIssued(records: readonly LockRecord[]): Generator<Violation> {
  const granted = new Set(records.filter(isAcquired).map(({ in: { owner }, out }) => holdId(owner, out.token)));
  for (const record of records) {
    const hold = provenHold(record);
    if (hold === undefined || granted.has(holdId(hold.owner, hold.token))) continue;
    if (possibleGrants(records, hold.owner).some(({ call_ns }) => call_ns <= hold.byNs)) continue;
    yield { rule: 'token-invented', message: `a hold has no matching acquire\n  ${formatRecord(record)}` };
  }
}

/** Returns the hold whose existence the record proves. An unsuccessful release proves nothing. */
function provenHold(record: LockRecord): { owner: string; token: number; byNs: number } | undefined {
  if (record.op === 'holder' && record.status === 'ok') {
    const { owner, token } = record.out;
    return owner === undefined || token === undefined ? undefined : { owner, token, byNs: record.return_ns };
  }
  if (record.op === 'release' && record.status === 'ok' && record.out.released) {
    return { ...record.in, byNs: record.return_ns };
  }
  return undefined;
}

function possibleGrants(records: readonly LockRecord[], owner: string): OperationRecord<'acquire'>[] {
  return records.filter(
    (record) => record.op === 'acquire' && record.status === 'unknown' && record.in.owner === owner,
  ) as OperationRecord<'acquire'>[];
}

interface KnownHold {
  readonly owner: string;
  readonly token: number;
  callNs: number;
  returnNs: number;
  /** The acquire's response was lost. No client relies on this hold, so it may end at any time. */
  readonly isUnacknowledged: boolean;
}

/**
 * Translates a lock's records into moves. Holds are ranked by token and must be granted in that order. The state is `2
 * * rank + 1` during a hold and `2 * rank` after it.
 */
function movesOfLock(records: readonly LockRecord[]): Move[] {
  const holds = knownHolds(records);
  const rankOf = new Map(holds.map((hold, index) => [holdId(hold.owner, hold.token), index + 1]));
  const moves: Move[] = [];
  const addRequired = (callNs: number, returnNs: number, apply: Move['apply'], isRead = false): void => {
    moves.push({ callNs, returnNs, optionalEffect: undefined, isRead, apply });
  };
  const addOptionalEnd = (rank: number, callNs: number): void => {
    const held = 2 * rank + 1;
    const apply: Move['apply'] = (state) => (state === held ? 2 * rank : undefined);
    const returnNs = Number.POSITIVE_INFINITY;
    moves.push({ callNs, returnNs, optionalEffect: `end ${rank}`, isRead: false, onlyFrom: held, apply });
  };
  for (const [index, { callNs, returnNs, isUnacknowledged }] of holds.entries()) {
    const rank = index + 1;
    addRequired(callNs, returnNs, (state) => (state % 2 === 0 && state < 2 * rank ? 2 * rank + 1 : undefined));
    if (isUnacknowledged) addOptionalEnd(rank, callNs);
  }
  for (const record of records) {
    if (record.op === 'lapse') {
      const { owner, token } = record.in;
      for (const [index, hold] of holds.entries()) {
        if (hold.owner === owner && (token ?? hold.token) === hold.token) addOptionalEnd(index + 1, record.call_ns);
      }
      continue;
    }
    if (record.op === 'acquire' || record.status === 'fail') continue;
    if (record.op === 'release') {
      const rank = rankOf.get(holdId(record.in.owner, record.in.token));
      if (rank === undefined) continue;
      if (record.status !== 'ok') {
        addOptionalEnd(rank, record.call_ns);
        continue;
      }
      const [held, free] = [2 * rank + 1, 2 * rank];
      const { released } = record.out;
      const apply: Move['apply'] = (state) => {
        if (released) return state === held ? free : undefined;
        return state === held ? undefined : state;
      };
      addRequired(record.call_ns, record.return_ns, apply, !released);
    } else if (record.status === 'ok') {
      const { owner, token } = record.out;
      const rank = owner === undefined || token === undefined ? undefined : rankOf.get(holdId(owner, token));
      const isExplained = (state: number): boolean => (rank === undefined ? state % 2 === 0 : state === 2 * rank + 1);
      addRequired(record.call_ns, record.return_ns, (state) => (isExplained(state) ? state : undefined), true);
    }
  }
  return moves;
}

/** Returns the holds that were acknowledged or observed, sorted by token. */
function knownHolds(records: readonly LockRecord[]): KnownHold[] {
  const holds = new Map<string, KnownHold>();
  for (const record of records.filter(isAcquired)) {
    const { owner } = record.in;
    const { token } = record.out;
    const [callNs, returnNs] = [record.call_ns, record.return_ns];
    holds.set(holdId(owner, token), { owner, token, callNs, returnNs, isUnacknowledged: false });
  }
  for (const record of records) {
    const proven = provenHold(record);
    if (proven === undefined) continue;
    const known = holds.get(holdId(proven.owner, proven.token));
    if (known?.isUnacknowledged === true) known.returnNs = Math.min(known.returnNs, proven.byNs);
    if (known !== undefined) continue;
    const calls = possibleGrants(records, proven.owner).map(({ call_ns }) => call_ns);
    if (calls.length === 0) continue;
    const { owner, token, byNs: returnNs } = proven;
    holds.set(holdId(owner, token), { owner, token, callNs: Math.min(...calls), returnNs, isUnacknowledged: true });
  }
  const ordered = [...holds.values()].toSorted((a, b) => a.token - b.token);
  // Any of the owner's unacknowledged acquires may have created the hold, but only after all holds with smaller tokens.
  let latestCallNs = 0;
  for (const hold of ordered) {
    if (hold.isUnacknowledged) hold.callNs = Math.max(hold.callNs, latestCallNs);
    latestCallNs = Math.max(latestCallNs, hold.callNs);
  }
  return ordered;
}

/** Shrinks a violation by removing whole holds, which cannot make a valid history invalid. */
function explain(
  lock: string,
  records: readonly LockRecord[],
  fails: (subset: readonly LockRecord[]) => boolean,
): Violation {
  const groups = new Map<string, LockRecord[]>();
  for (const record of shortestFailingPrefix(records, fails)) {
    const hold = isAcquired(record) ? { owner: record.in.owner, token: record.out.token } : provenHold(record);
    const group = hold === undefined ? groupOf(record) : holdId(hold.owner, hold.token);
    groups.getOrInsert(group, []).push(record);
  }
  const shown = shrink([...groups.values()], (subset) => fails(subset.flat())).flat();
  const rule = shown.filter(isAcquired).length > 1 ? 'two-holders' : 'not-a-lock';
  return { rule, message: `${lock}: no order of holds explains these operations\n${formatRecords(shown)}` };
}

function groupOf(record: LockRecord): string {
  if (record.op === 'release' || record.op === 'lapse') return holdId(record.in.owner, record.in.token ?? 0);
  if (record.op === 'acquire') return `acquire of ${record.in.owner}`;
  return `${record.op} ${record.call_ns}`;
}

/**
 * Checks that a holder that neither released nor crashed was notified before the next acquire returned. A stricter
 * check is impossible, because the exact time of the grant is not observable.
 */
function* checkLossNotifications(
  acquired: readonly Acquired[],
  lockRecords: readonly LockRecord[],
  records: readonly HistoryRecord[],
  stopped: ReadonlySet<string>,
): Generator<Violation> {
  const lock = acquired[0]?.key;
  const lost = new Map<string, LostRecord>();
  for (const record of records) {
    if (record.op === 'lost' && record.key === lock) lost.set(holdId(record.in.owner, record.in.token), record);
  }
  const released = new Map<string, number>();
  for (const record of lockRecords) {
    if (record.op !== 'release') continue;
    const hold = holdId(record.in.owner, record.in.token);
    released.set(hold, Math.min(released.get(hold) ?? Number.POSITIVE_INFINITY, record.call_ns));
  }
  const crashes = records.filter((record): record is CrashRecord => record.op === 'crash');
  const byToken = acquired.toSorted((a, b) => a.out.token - b.out.token);
  for (const [index, hold] of byToken.entries()) {
    const next = byToken[index + 1];
    if (next === undefined || stopped.has(hold.client)) continue;
    const id = holdId(hold.in.owner, hold.out.token);
    const deadlineNs = next.return_ns;
    if ((released.get(id) ?? Number.POSITIVE_INFINITY) <= deadlineNs) continue;
    if (crashes.some(({ client, call_ns }) => client === hold.client && call_ns <= deadlineNs)) continue;
    const notification = lost.get(id);
    if (notification !== undefined && notification.call_ns <= deadlineNs) continue;
    const problem = notification === undefined ? 'was never notified' : 'was notified too late';
    const shown = formatRecords(notification === undefined ? [hold, next] : [hold, next, notification]);
    yield { rule: 'lost-late', message: `${hold.key}: a holder ${problem} that it lost the lock\n${shown}` };
  }
}

function holdId(owner: string, token: number): string {
  return `${token} ${owner}`;
}
