// Searches for a sequential order of operations that respects real time. This is the algorithm of Wing and Gong (1993)
// with Lowe's memoization (2017), as in Porcupine. Four pruning rules make long histories with many unknown outcomes
// tractable:
//
//  - A read that is possible now is taken without backtracking, because moving it earlier keeps any order valid. This
//    does not hold for a delete of an absent key, which might delete something later.
//  - Unknown operations with the same effect are interchangeable, so only the earliest one is tried.
//  - An unknown operation is used only right before an operation that needs it. It can always be postponed until then.
//  - A configuration is skipped if the same state and completed operations were reached with fewer unknown operations.

/** One operation in the search. States are numbers, so that they are cheap to memoize. */
export interface Move {
  readonly callNs: number;
  /** Infinity for an optional move. */
  readonly returnNs: number;
  /** Set if the outcome is unknown, so the move may be skipped. Equal strings mean equal effects. */
  readonly optionalEffect: string | undefined;
  /** The only state that allows this move, if there is just one. Used to index the optional moves. */
  readonly onlyFrom?: number;
  /** Whether the move leaves the state unchanged. */
  readonly isRead: boolean;
  /** Returns the next state, or `undefined` if the recorded result is impossible in `state`. */
  apply(state: number): number | undefined;
}

export interface Outcome {
  readonly kind: 'explained' | 'impossible' | 'undecided';
  readonly configurations: number;
}

/** A possible next move: an index into either the required moves or the effect groups. The other index is -1. */
interface Choice {
  readonly required: number;
  readonly effect: number;
  readonly state: number;
}

interface Frame {
  /** All required moves below this index are done. */
  readonly done: number;
  /** Completed moves above `done`, ascending. Only concurrent moves appear here, so the list stays short. */
  readonly ahead: readonly number[];
  /** Number of optional moves used, per effect. */
  readonly spent: readonly number[];
  readonly choices: readonly Choice[];
  next: number;
}

export const defaultMaxConfigurations = 1_000_000;

/** Returns `undecided` after exploring `maxConfigurations`. */
export function search(moves: readonly Move[], initial: number, maxConfigurations: number): Outcome {
  const required = moves.filter((move) => move.optionalEffect === undefined).toSorted(byCall);
  const effects = new Effects(moves);
  const visited = new Configurations();
  const noneSpent = effects.groups.map(() => 0);
  const stack: Frame[] = [frameAt(required, effects, 0, [], noneSpent, initial)];
  let configurations = 1;

  while (stack.length > 0) {
    const frame = stack.at(-1) as Frame;
    if (frame.done === required.length) return { kind: 'explained', configurations };
    const choice = frame.choices[frame.next++];
    if (choice === undefined) {
      stack.pop();
      continue;
    }
    let { done, ahead, spent } = frame;
    if (choice.effect >= 0) spent = spent.map((count, effect) => (effect === choice.effect ? count + 1 : count));
    else if (choice.required === done) [done, ahead] = skipDone(done + 1, ahead);
    else ahead = [...ahead, choice.required].toSorted((a, b) => a - b);

    if (!visited.add(`${done} ${choice.state} ${ahead.join(' ')}`, spent)) continue;
    if (++configurations > maxConfigurations) return { kind: 'undecided', configurations };
    stack.push(frameAt(required, effects, done, ahead, spent, choice.state));
  }
  return { kind: 'impossible', configurations };
}

/** Computes the possible next moves. A move cannot precede one that returned strictly before it was called. */
function frameAt(
  required: readonly Move[],
  effects: Effects,
  done: number,
  ahead: readonly number[],
  spent: readonly number[],
  state: number,
): Frame {
  const pending: number[] = [];
  let skipped = 0;
  let firstReturnNs = Number.POSITIVE_INFINITY;
  for (let index = done; index < required.length; index++) {
    const move = required[index] as Move;
    if (move.callNs > firstReturnNs) break;
    if (ahead[skipped] === index) {
      skipped++;
      continue;
    }
    pending.push(index);
    firstReturnNs = Math.min(firstReturnNs, move.returnNs);
  }
  const choices: Choice[] = [];
  const frame = (list: readonly Choice[]): Frame => ({ done, ahead, spent, choices: list, next: 0 });
  for (const index of pending) {
    const move = required[index] as Move;
    if (move.callNs > firstReturnNs) continue;
    const next = move.apply(state);
    if (next === undefined) continue;
    const choice = { required: index, effect: -1, state: next };
    if (move.isRead && next === state) return frame([choice]);
    choices.push(choice);
  }
  // Try the move that returned first, because it most likely took effect first.
  choices.sort((a, b) => (required[a.required] as Move).returnNs - (required[b.required] as Move).returnNs);
  const candidates = pending.map((index) => required[index] as Move).filter(({ callNs }) => callNs <= firstReturnNs);
  const unspent = (effect: number): Move | undefined => {
    const move = effects.groups[effect]?.[spent[effect] as number];
    return move !== undefined && move.callNs <= firstReturnNs ? move : undefined;
  };
  for (const effect of effects.possibleFrom(state)) {
    const next = unspent(effect)?.apply(state);
    if (next === undefined || next === state) continue;
    const isNeeded = (other: Move | undefined): boolean => {
      const after = other?.apply(state) === undefined ? other?.apply(next) : undefined;
      return after !== undefined && (other?.optionalEffect === undefined || after !== state);
    };
    if (candidates.some(isNeeded) || effects.possibleFrom(next).some((other) => isNeeded(unspent(other)))) {
      choices.push({ required: -1, effect, state: next });
    }
  }
  return frame(choices);
}

function skipDone(done: number, ahead: readonly number[]): [number, readonly number[]] {
  let count = 0;
  while (ahead[count] === done) {
    done++;
    count++;
  }
  return [done, count === 0 ? ahead : ahead.slice(count)];
}

/** The optional moves, grouped by effect and sorted by call time. */
class Effects {
  readonly groups: readonly (readonly Move[])[];
  readonly #fromAny: number[] = [];
  readonly #fromOne = new Map<number, number[]>();

  constructor(moves: readonly Move[]) {
    const groups = new Map<string, Move[]>();
    for (const move of moves) {
      if (move.optionalEffect === undefined) continue;
      const group = groups.get(move.optionalEffect);
      if (group === undefined) groups.set(move.optionalEffect, [move]);
      else group.push(move);
    }
    this.groups = [...groups.values()].map((group) => group.toSorted(byCall));
    for (const [effect, group] of this.groups.entries()) {
      const from = group[0]?.onlyFrom;
      if (from === undefined) this.#fromAny.push(effect);
      else this.#fromOne.getOrInsert(from, []).push(effect);
    }
  }

  possibleFrom(state: number): readonly number[] {
    const fromOne = this.#fromOne.get(state);
    return fromOne === undefined ? this.#fromAny : [...this.#fromAny, ...fromOne];
  }
}

function byCall(a: Move, b: Move): number {
  return a.callNs - b.callNs;
}

/** Visited configurations, each with the minimal counts of optional moves that reached it. */
class Configurations {
  readonly #spentBy = new Map<string, (readonly number[])[]>();

  /** Returns false if the configuration was already reached with the same optional moves or a subset of them. */
  add(configuration: string, spent: readonly number[]): boolean {
    const previous = this.#spentBy.get(configuration);
    if (previous === undefined) {
      this.#spentBy.set(configuration, [spent]);
      return true;
    }
    if (previous.some((other) => isAtMost(other, spent))) return false;
    const minimal = previous.filter((other) => !isAtMost(spent, other));
    minimal.push(spent);
    this.#spentBy.set(configuration, minimal);
    return true;
  }
}

function isAtMost(a: readonly number[], b: readonly number[]): boolean {
  return a.every((count, index) => count <= (b[index] as number));
}
