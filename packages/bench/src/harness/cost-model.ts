/** CPU time per put, in microseconds. */
export interface PutCost {
  readonly members: number;
  readonly valueBytes: number;
  /** All threads of the leader. */
  readonly leader: number;
  /** The leader's JavaScript thread, which is the bottleneck on a dedicated machine. */
  readonly leaderMain: number;
  /** Mean over all followers, or `null` in a single-member cluster. */
  readonly follower: number | null;
  /** The load generator. */
  readonly client: number;
}

export type Predicted = Omit<PutCost, 'follower'> & { readonly follower: number };

/**
 * A linear model of the cost of a put. The leader has a fixed and a per-follower cost, both of which grow with the
 * value size. Follower and client costs depend only on the value size.
 */
export class CostModel {
  readonly #leader: readonly number[];
  readonly #leaderMain: readonly number[];
  readonly #follower: readonly number[];
  readonly #client: readonly number[];

  constructor(measured: readonly PutCost[]) {
    const fit = (toFactors: (cost: PutCost) => number[], select: (cost: PutCost) => number | null): number[] => {
      const observations: Observation[] = [];
      for (const cost of measured) {
        const value = select(cost);
        if (value !== null) observations.push({ factors: toFactors(cost), measured: value });
      }
      return leastSquares(observations);
    };
    this.#leader = fit(leaderFactors, ({ leader }) => leader);
    this.#leaderMain = fit(leaderFactors, ({ leaderMain }) => leaderMain);
    this.#follower = fit(followerFactors, ({ follower }) => follower);
    this.#client = fit(followerFactors, ({ client }) => client);
  }

  predict(members: number, valueBytes: number): Predicted {
    const shape = { members, valueBytes };
    return {
      ...shape,
      leader: dotProduct(leaderFactors(shape), this.#leader),
      leaderMain: dotProduct(leaderFactors(shape), this.#leaderMain),
      follower: dotProduct(followerFactors(shape), this.#follower),
      client: dotProduct(followerFactors(shape), this.#client),
    };
  }
}

type Shape = Pick<PutCost, 'members' | 'valueBytes'>;

function leaderFactors({ members, valueBytes }: Shape): number[] {
  const [followers, kibibytes] = [members - 1, valueBytes / 1_024];
  return [1, followers, kibibytes, followers * kibibytes];
}

function followerFactors({ valueBytes }: Shape): number[] {
  return [1, valueBytes / 1_024];
}

function dotProduct(factors: readonly number[], weights: readonly number[]): number {
  return factors.reduce((total, factor, i) => total + factor * weights[i]!, 0);
}

/** Predicts throughput when the members and the client share `cores` saturated cores. */
export function perSecondShared({ client, follower, leader, members }: Predicted, cores: number): number {
  return (cores * 1_000_000) / (client + leader + (members - 1) * follower);
}

/** Predicts throughput when each member has its own multicore machine. */
export function perSecondDedicated({ leaderMain }: Predicted): number {
  return 1_000_000 / leaderMain;
}

/** A measured value, modeled as a weighted sum of `factors`. */
export interface Observation {
  readonly factors: readonly number[];
  readonly measured: number;
}

/**
 * Returns the weights that minimize the squared relative error.
 * @throws RangeError if the factors are linearly dependent.
 */
export function leastSquares(observations: readonly Observation[]): number[] {
  const count = observations[0]?.factors.length ?? 0;
  const rows = Array.from({ length: count }, () => Array.from({ length: count + 1 }, () => 0));
  for (const { factors, measured } of observations) {
    const scaled = [...factors, measured].map((value) => value / measured);
    rows.forEach((row, i) => scaled.forEach((value, j) => (row[j] = row[j]! + scaled[i]! * value)));
  }
  return solve(rows);
}

/** Solves an augmented matrix by Gauss-Jordan elimination with partial pivoting. */
function solve(rows: number[][]): number[] {
  const largest = Math.max(...rows.flat().map(Math.abs));
  for (let column = 0; column < rows.length; column++) {
    const pivot = rows.reduce(
      (best, row, i) => (i >= column && Math.abs(row[column]!) > Math.abs(rows[best]![column]!) ? i : best),
      column,
    );
    [rows[column], rows[pivot]] = [rows[pivot]!, rows[column]!];
    const divisor = rows[column]![column]!;
    if (Math.abs(divisor) <= largest * 1e-12) throw new RangeError('the factors are linearly dependent');
    rows[column] = rows[column]!.map((value) => value / divisor);
    rows.forEach((row, i) => {
      if (i !== column) rows[i] = row.map((value, j) => value - row[column]! * rows[column]![j]!);
    });
  }
  return rows.map((row) => row.at(-1)!);
}
