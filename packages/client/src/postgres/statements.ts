// The SQL of fencing. No statement takes parameters or returns a result, because those differ from one ORM to the next.
//
// A fenced transaction labels itself through `application_name`, by which other connections find it. The label names
// the table and the lock by a hash, then the fence, and then the transaction.
import type { Claim } from './claim.ts';

/**
 * The SQL that creates the table `fences`. Run it once, or add it to your migrations. Never delete its rows, or stale
 * writers will be accepted again.
 */
export const createFences = 'CREATE TABLE IF NOT EXISTS fences (lock text PRIMARY KEY, fence bigint NOT NULL)';

/** Finds the newest fence in the error of a stale claim. The statement itself, which ORMs quote, does not match. */
export const stalePattern: RegExp = /the fence is stale, the newest is (\d+)/;

/** An earlier holder that has done something this recently may be about to commit. An exit takes twice as long. */
const graceMs = 250;
/** Ends a transaction that has paused, if the next holder could not, unless the database has a limit of its own. */
const maxIdleMs = 30_000;

const idleLimit = 'idle_in_transaction_session_timeout';

/** Hexadecimal digits are safe under any setting, and contain nothing that an ORM takes for a placeholder. */
function literal(text: string): string {
  return `convert_from(decode('${new TextEncoder().encode(text).toHex()}', 'hex'), 'UTF8')`;
}

function labelPrefix({ names: [first = ''] }: Claim): string {
  return `'conclave ' || hashtextextended(${literal(first)}, 'fences'::regclass::bigint) || ' '`;
}

function label(claim: Claim, id: string): string {
  return `${labelPrefix(claim)} || '${claim.fence} ${id}'`;
}

/** PostgreSQL lets a role stop its own backends. */
const ownBackends = `pg_stat_get_activity(NULL)
  WHERE pg_get_userbyid(usesysid) = current_user
    AND datid = (SELECT oid FROM pg_database WHERE datname = current_database())`;

/**
 * Locks the rows and raises their fences. A stale fence fails the statement, so the transaction cannot commit even if
 * the application ignores the error.
 *
 * A hold's first claim also stops the transactions of earlier holders, whose processes may be frozen or gone. Only an
 * idle one loses its connection, because a cancel would not reach it.
 */
export function claimStatement(claim: Claim, id: string): string {
  const { fence, names } = claim;
  return `INSERT INTO fences (lock, fence)
SELECT lock, ${fence} FROM (
  SELECT set_config('application_name', ${label(claim, id)}, true),
    CASE WHEN current_setting('${idleLimit}') = '0' THEN set_config('${idleLimit}', '${maxIdleMs}', true) END,
    CASE WHEN NOT EXISTS (SELECT FROM fences WHERE lock = ${literal(names[0] ?? '')} AND fence >= ${fence}) THEN (
      SELECT count(CASE WHEN state = 'active' THEN pg_cancel_backend(pid) ELSE pg_terminate_backend(pid) END)
      FROM ${ownBackends}
        AND substring(application_name FROM '^' || ${labelPrefix(claim)} || '([0-9]{1,16}) ')::bigint < ${fence}
        AND state_change < clock_timestamp() - interval '${graceMs} ms'
    ) END
) AS prepared, unnest(ARRAY[${names.map(literal).join(', ')}]) AS lock
ON CONFLICT (lock) DO UPDATE SET fence = CASE WHEN fences.fence <= excluded.fence THEN excluded.fence
  ELSE ('the fence is stale, the newest is ' || fences.fence)::bigint END`;
}

/** Cancels the running statement of one transaction, from another connection. Does nothing once that has ended. */
export function cancelStatement(claim: Claim, id: string): string {
  return `SELECT pg_cancel_backend(pid) FROM ${ownBackends} AND application_name = ${label(claim, id)}`;
}
