import { electionKey } from '@conclave/formats';
import { assertInvariant } from '../../violation.ts';
import type { LockEntry, LockHistory } from '../lock-history.ts';
import type { LeaderRecord, MemberObserver, ObservedLeader } from '../observer.ts';
import { type AppliedCommand, textOf } from '../oracle.ts';

/** What an election publishes: its leader and value, or null if it has no leader. */
type ElectionState = ObservedLeader | null;

/**
 * An election publishes its leader's value for exactly as long as it has a leader. Observers see every change in order,
 * except after a reported gap or a compaction.
 */
export class Elections implements MemberObserver {
  readonly name = 'elections publish their leader';
  readonly #history: LockHistory;
  readonly #elections: ReadonlyMap<string, string>;
  readonly #states = new Map<string, ElectionState[]>();
  /** The value each candidate publishes when elected, by session and sequence. */
  readonly #values = new Map<string, string>();
  #isCompacted = false;
  readonly counts = { observed: 0 };

  constructor(history: LockHistory, names: readonly string[]) {
    this.#history = history;
    this.#elections = new Map(names.map((name) => [textOf(electionKey(Buffer.from(name))), `election/${name}`]));
  }

  onApply({ applied: { repeated }, changes, command, entry }: AppliedCommand): void {
    const operation = command?.operation;
    const identity = command?.identity;
    if (operation?.type === 'compact' && !repeated) this.#isCompacted = true;
    if (operation !== undefined && 'claims' in operation && operation.value !== null && identity?.by === 'session')
      this.#values.set(`${identity.session}/${identity.sequence}`, textOf(operation.value));
    for (const { key, value } of changes) {
      const election = this.#elections.get(key);
      if (election === undefined) continue;
      const leader = this.#leader(election);
      assertInvariant(
        (leader === null) === (value === null),
        this.name,
        () => `${election} publishes ${value} at ${entry.index}, but its leader is ${leader?.session ?? 'none'}`,
      );
      const isNew = leader !== null && leader.fence !== this.#last(election)?.fence;
      const initial = leader === null ? null : this.#values.get(`${leader.session}/${leader.sequence}`);
      const proclaimed = operation?.type === 'proclaim' ? textOf(operation.value) : null;
      assertInvariant(
        value === null || value === (isNew ? initial : proclaimed),
        this.name,
        () => `${election} publishes ${value} at ${entry.index}, expected ${isNew ? initial : proclaimed}`,
      );
      const state = leader === null ? null : { fence: leader.fence, session: leader.session, value: value ?? '' };
      this.#statesOf(election).push(state);
    }
  }

  /** Checks that the published leader is the holder of the election's lock. */
  onLockChange({ entry, touched }: LockEntry): void {
    for (const { name } of touched) {
      if (!this.#elections.values().some((election) => election === name)) continue;
      const leader = this.#leader(name);
      const last = this.#last(name);
      assertInvariant(
        leader?.fence === last?.fence && leader?.session === last?.session,
        this.name,
        () => `${name} publishes fence ${last?.fence} at ${entry.index}, but its leader has fence ${leader?.fence}`,
      );
    }
  }

  #leader(election: string): { readonly fence: number; readonly session: number; readonly sequence: number } | null {
    for (const request of this.#history.locks.get(election)?.holders ?? []) {
      if (request.state === 'held') return request;
    }
    return null;
  }

  #statesOf(election: string): ElectionState[] {
    // An election starts without a leader.
    return this.#states.getOrInsertComputed(election, () => [null]);
  }

  #last(election: string): ElectionState {
    return this.#states.get(election)?.at(-1) ?? null;
  }

  /** The observer must begin with a state that exists by now, or it would miss a change. */
  onObserverStarted(record: LeaderRecord): void {
    record.positions = this.#statesOf(record.lock).map((_, position) => position - 1);
  }

  onLeaderObserved(record: LeaderRecord, leader: ElectionState, gap: boolean): void {
    this.counts.observed++;
    const states = this.#statesOf(record.lock);
    const matchesAt = (position: number): boolean =>
      position < states.length && isSame(states[position] ?? null, leader);
    const [first = 0] = record.positions;
    // After a gap, the observer may see its last state again.
    const mayJump = gap || (leader === null && this.#isCompacted);
    const candidates = mayJump
      ? Array.from(states.keys()).slice(Math.max(0, first))
      : record.positions.map((position) => position + 1);
    const positions = candidates.filter(matchesAt);
    const describeAt = (position: number): string => `#${position} (${formatState(states[position] ?? null)})`;
    assertInvariant(
      positions.length > 0,
      this.name,
      () =>
        `${record.name} saw ${formatState(leader)} in ${record.lock} after ${record.positions.map(describeAt).join(' or ')}, ` +
        `expected ${describeAt(candidates[0] ?? -1)}`,
    );
    record.positions = positions;
  }
}

function isSame(a: ElectionState, b: ElectionState): boolean {
  return a?.fence === b?.fence && a?.session === b?.session && a?.value === b?.value;
}

function formatState(state: ElectionState): string {
  return state === null ? 'no leader' : `session ${state.session}, fence ${state.fence}, value ${state.value}`;
}
