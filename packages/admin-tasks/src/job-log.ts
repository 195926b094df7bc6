// A log of operator actions on jobs. A job's own history is filled with its runs, and is deleted with the job.
import { type Client, ConclaveError, type Entry, type WriteOptions } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { pickCallOptions, unwrap } from '@conclave/client/internal';
import { type JobName, jobFolders } from '@conclave/formats';

/** The roles that can change jobs can already write here. `@` is escaped in job names, so none can collide. */
export const jobLogFolder: string = `${jobFolders.runs}@actions/`;
/** In each namespace. */
export const maxLoggedActions = 100;

const actions = ['run', 'withdraw', 'stop', 'pause', 'resume', 'delete'] as const;

export interface LoggedAction extends JobName {
  readonly action: (typeof actions)[number];
  readonly at: Date;
  readonly by: string | null;
  readonly reason: string | null;
  /** The last failure of a job that was deleted. */
  readonly failure: string | null;
}

/** The action has already happened, so this gives up silently without the permission or the room. */
export async function logAction(
  client: Client,
  what: Pick<LoggedAction, 'action' | 'kind' | 'name'> & Partial<Pick<LoggedAction, 'failure'>>,
  options: WriteOptions,
): Promise<void> {
  const [call, { author, environment }] = [pickCallOptions(options), unwrap(client)];
  const folder = { prefix: jobLogFolder };
  try {
    const { allows, principal } = await whoami(client, call);
    if (!allows('keys read', folder) || !allows('keys write', folder)) return;
    const at = new Date(environment.clock.wallMs());
    const logged: LoggedAction = {
      failure: null,
      ...what,
      at,
      by: principal ?? author,
      reason: options.reason ?? null,
    };
    const { entries } = await client.list(folder, { ...call, keysOnly: true, reverse: true });
    const trims = entries.slice(maxLoggedActions - 1).map(({ keyBytes }) => ({ delete: keyBytes }));
    const put = `${jobLogFolder}${at.toISOString()} ${what.action} ${encodeURIComponent(what.name)}`;
    await client.txn({ then: [...trims, { put, value: JSON.stringify(logged) }] }, call);
  } catch (error) {
    if (!ConclaveError.is(error)) throw error;
  }
}

/** Returns `null` for an invalid record. Any application can write one. */
export function parseLoggedAction(entry: Entry): LoggedAction | null {
  try {
    const logged = entry.json() as LoggedAction;
    const { action, by, failure, kind, name, reason } = logged;
    const at = new Date(logged.at);
    const hasTexts = [by, failure, reason].every((text) => text === null || typeof text === 'string');
    const isValid = actions.includes(action) && (kind === 'cron' || kind === 'once') && typeof name === 'string';
    return hasTexts && isValid && !Number.isNaN(at.getTime()) ? { action, at, by, failure, kind, name, reason } : null;
  } catch {
    return null;
  }
}
