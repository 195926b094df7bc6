import { ConclaveError, callback, check, checkArgumentCount, object, type Rule } from '@conclave/formats';
import { onAbort, sleep, waitFor } from '../call/call.ts';
import { describeError } from '../jobs/describe-error.ts';
import { realEnvironment } from '../platform/real-environment.ts';
import { type Claim, type FencedBy, toClaim } from './claim.ts';
import { cancelStatement, claimStatement, stalePattern } from './statements.ts';

/** The part of a `PoolClient` of `pg` that `withFence` uses. */
export interface PostgresConnection {
  /** Runs one statement. */
  query(sql: string): Promise<{ readonly command: string }>;
  /** Listens for the loss of the connection. */
  on(event: 'error', listener: () => void): unknown;
  /** Stops listening. */
  off(event: 'error', listener: () => void): unknown;
  /** Returns the connection to the pool, or closes it. */
  release(destroy?: boolean): void;
}

/** The part of a `Pool` of `pg` that `withFence` uses. */
export interface PostgresPool<Connection extends PostgresConnection> {
  /** Takes a connection for the transaction. */
  connect(): Promise<Connection>;
  /** @hidden Lets TypeScript infer the connection from `pg`, which has this overload too. */
  connect(callback: never): void;
  /** Runs one statement on any free connection. */
  query(sql: string): Promise<unknown>;
}

/** How `fenceTransaction` runs SQL through an ORM. Each function gets one statement without parameters. */
export interface SqlRunners {
  /** Runs the statement in the transaction. */
  readonly inside: (sql: string) => PromiseLike<unknown>;
  /** Runs it in the same database, to cancel the transaction's statement. Needs a pool of its own. */
  readonly outside: (sql: string) => PromiseLike<unknown>;
}

/** A cancel misses a transaction that is between two statements, so it is repeated. */
const cancelEveryMs = 250;

const poolRule: Rule = {
  expected: 'a Pool of pg. In the transaction of an ORM, use fenceTransaction()',
  accepts: (value) => object.accepts(value) && 'totalCount' in (value as object),
};

/**
 * Runs `work` in a transaction, and commits it unless a newer holder has used this database. The fence is stored first,
 * so no earlier holder can change what `work` reads. See docs/guides/fencing.md.
 *
 * If the signal of `held` aborts before the commit, the transaction rolls back at once, and the call rejects with the
 * signal's reason. If the connection fails during the commit, the outcome is unknown.
 * @throws `LOCK_LOST` if the hold has ended, or if the database has seen a larger fence.
 * @throws `INVALID_ARGUMENT` for a shared lock or a semaphore.
 */
export async function withFence<Connection extends PostgresConnection, T>(
  pool: PostgresPool<Connection>,
  held: FencedBy,
  work: (connection: Connection) => Promise<T>,
): Promise<T> {
  checkArgumentCount('withFence', arguments, 3);
  check('pool', pool, poolRule);
  check('work', work, callback);
  const claim = toClaim(held);
  const connection = await connectWhileHeld(pool, claim);
  // Without a listener, a connection error between statements would crash the process. The next query reports it.
  const ignore = (): void => {};
  connection.on('error', ignore);
  let isReleased = false;
  const release = (isDone: boolean): void => {
    if (isReleased) return;
    isReleased = true;
    // Closing a connection rolls it back, and can still emit errors.
    if (isDone) connection.off('error', ignore);
    connection.release(!isDone);
  };
  const runners: SqlRunners = {
    inside: async (sql) => connection.query(`BEGIN ISOLATION LEVEL READ COMMITTED; ${sql}`),
    outside: async (sql) => {
      // The pool may have no other connection to spare.
      release(false);
      await pool.query(sql);
    },
  };
  try {
    const result = await runFenced(runners, claim, async () => work(connection));
    if ((await connection.query('COMMIT')).command !== 'COMMIT')
      throw new ConclaveError('INVALID_ARGUMENT', 'the transaction has rolled back, because work ignored an SQL error');
    release(true);
    return result;
  } finally {
    release(false);
  }
}

async function connectWhileHeld<Connection extends PostgresConnection>(
  pool: PostgresPool<Connection>,
  { assertHeld, signal }: Claim,
): Promise<Connection> {
  const connecting = pool.connect();
  try {
    const deadline = { atMs: Number.POSITIVE_INFINITY, signal };
    return await waitFor(realEnvironment, connecting, { label: 'withFence', deadline });
  } catch (error) {
    void connecting.then((connection) => connection.release()).catch(() => {});
    assertHeld();
    throw error;
  }
}

/**
 * Like `withFence`, within a transaction that an ORM has begun. Put all of the transaction's statements into `work`,
 * and let an error of this call reach the ORM, which then rolls back.
 */
export async function fenceTransaction<T>(runners: SqlRunners, held: FencedBy, work: () => PromiseLike<T>): Promise<T> {
  checkArgumentCount('fenceTransaction', arguments, 3);
  check('runners', runners, object);
  for (const name of ['inside', 'outside'] as const) check(`runners.${name}`, runners[name], callback);
  check('work', work, callback);
  return runFenced(runners, toClaim(held), work);
}

/** Always waits for `work`, so that a lock is never released while the work under it goes on. */
async function runFenced<T>(runners: SqlRunners, claim: Claim, work: () => PromiseLike<T>): Promise<T> {
  const { assertHeld, names, signal } = claim;
  assertHeld();
  const id = realEnvironment.random.bytes(6).toHex();
  const ended = new AbortController();
  const cancel = async (): Promise<void> => {
    while (!ended.signal.aborted) {
      try {
        await runners.outside(cancelStatement(claim, id));
      } catch {
        // The database may be unreachable. The next holder stops the transaction too.
      }
      await sleep(realEnvironment, cancelEveryMs, ended.signal);
    }
  };
  const stopListening = onAbort(signal, () => void cancel());
  try {
    await storeFence(runners, claim, names.length === 0 ? 'SELECT' : claimStatement(claim, id));
    assertHeld();
    const result = await work();
    assertHeld();
    return result;
  } catch (error) {
    assertHeld();
    throw error;
  } finally {
    stopListening();
    ended.abort();
  }
}

async function storeFence({ inside }: SqlRunners, { fence, names }: Claim, statement: string): Promise<void> {
  try {
    await inside(statement);
  } catch (cause) {
    const [, newest] = stalePattern.exec(describeError(cause)) ?? [];
    if (newest === undefined) throw cause;
    const name = names.join(', ');
    const message = `${name} (fence ${fence}) is no longer held: the database has seen fence ${newest}`;
    throw new ConclaveError('LOCK_LOST', message, { details: { fence, name, cause: 'stale-fence' }, cause });
  }
}
