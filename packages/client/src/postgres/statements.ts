// The SQL of fencing. No statement takes parameters or returns a result, because those differ from one ORM to the next.
//
// Other connections cannot see who has locked a row. A fenced transaction therefore also takes an advisory lock for
// each of its names, and labels itself with its fence through `application_name`.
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
const pollMs = 10;
/** Ends a transaction that has paused, if the next holder could not, unless the database has a limit of its own. */
const maxIdleMs = 30_000;

const idleLimit = 'idle_in_transaction_session_timeout';

/** Hexadecimal digits are safe under any setting, and contain nothing that an ORM takes for a placeholder. */
function literal(text: string): string {
  return `convert_from(decode('${new TextEncoder().encode(text).toHex()}', 'hex'), 'UTF8')`;
}

function label({ fence }: Claim, id: string): string {
  return `'conclave ${fence} ${id}'`;
}

/** PostgreSQL lets a role stop its own backends. */
const ownBackends = `pg_stat_get_activity(NULL)
  WHERE pg_get_userbyid(usesysid) = current_user
    AND datid = (SELECT oid FROM pg_database WHERE datname = current_database())`;

/**
 * Locks the rows and raises their fences. A stale fence fails the statement, so the transaction cannot commit even if
 * the application ignores the error.
 *
 * While it waits for an earlier holder, whose process may be frozen or gone, it stops that transaction. Only an idle
 * one loses its connection, because a cancel would not reach it. Within a savepoint, that takes both steps.
 */
export function claimStatement(claim: Claim, id: string): string {
  const { fence, names } = claim;
  return `DO $fence$
DECLARE
  names text[] := ARRAY[${names.map(literal).join(', ')}];
  claimed text;
  hash bigint;
  earlier record;
BEGIN
  PERFORM set_config('application_name', ${label(claim, id)}, true),
    CASE WHEN current_setting('${idleLimit}') = '0' THEN set_config('${idleLimit}', '${maxIdleMs}', true) END;
  FOREACH claimed IN ARRAY names LOOP
    hash := hashtextextended(claimed, 'fences'::regclass::bigint);
    WHILE NOT pg_try_advisory_xact_lock(hash) LOOP
      PERFORM pg_stat_clear_snapshot();
      SELECT pid, state, state_change INTO earlier FROM ${ownBackends}
        AND substring(application_name FROM '^conclave ([0-9]{1,16}) ')::bigint < ${fence}
        AND pid IN (SELECT pid FROM pg_locks
          WHERE locktype = 'advisory' AND granted AND (classid::bigint << 32) | objid::bigint = hash);
      IF NOT FOUND THEN
        PERFORM pg_advisory_xact_lock(hash);
        EXIT;
      END IF;
      IF earlier.state_change < clock_timestamp() - interval '${graceMs} ms' THEN
        PERFORM CASE earlier.state WHEN 'active' THEN pg_cancel_backend(earlier.pid)
          ELSE pg_terminate_backend(earlier.pid) END;
      END IF;
      PERFORM pg_sleep(${pollMs / 1_000});
    END LOOP;
  END LOOP;
  INSERT INTO fences (lock, fence) SELECT unnest(names), ${fence}
  ON CONFLICT (lock) DO UPDATE SET fence = CASE WHEN fences.fence <= excluded.fence THEN excluded.fence
    ELSE ('the fence is stale, the newest is ' || fences.fence)::bigint END;
END $fence$`;
}

/** Cancels the running statement of one transaction, from another connection. Does nothing once that has ended. */
export function cancelStatement(claim: Claim, id: string): string {
  return `SELECT pg_cancel_backend(pid) FROM ${ownBackends} AND application_name = ${label(claim, id)}`;
}
