// The tokens that `conclave login` has saved, and their use by other commands.
import { mkdir, readFile, rm, stat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { type Login, refreshLogin } from '@conclave/admin-tasks/sign-in';
import type { Credentials } from '@conclave/client';
import { makeDirectory, temporaryPath, writeOutputFile } from '@conclave/files/output';
import { formatDuration, messageOf } from '@conclave/formats';
import { AccessDenied } from './exit.ts';
import { warnOnce } from './output.ts';

export interface SavedLogin extends Login {
  /** The only addresses to which a command may present the ID token. */
  readonly endpoints: readonly string[];
}

/** A lock this old belongs to a process that was killed, because a refresh times out much earlier. */
const staleLockMs = 30_000;
const lockRetryMs = 50;

/** The file is not under `~/.config`, which many people keep in Git. */
function loginsPath(): string {
  const { XDG_STATE_HOME: state = '' } = process.env;
  return join(isAbsolute(state) ? state : join(homedir(), '.local', 'state'), 'conclave', 'logins.json');
}

export async function readLogins(): Promise<readonly SavedLogin[]> {
  let text: string;
  try {
    text = await readFile(loginsPath(), 'utf8');
  } catch {
    // A service may have no home directory, or that of another user.
    return [];
  }
  try {
    return JSON.parse(text) as SavedLogin[];
  } catch {
    // The SyntaxError could quote a token.
    warnOnce(`ignoring ${loginsPath()}, which is damaged`);
    return [];
  }
}

/** Replaces the saved logins with the result of `change`, while no other process can do so. */
export async function updateLogins(
  change: (logins: readonly SavedLogin[]) => Promise<readonly SavedLogin[]>,
): Promise<readonly SavedLogin[]> {
  const path = loginsPath();
  await makeDirectory(dirname(path));
  await using _lock = await lock(`${path}.lock`);
  const logins = await change(await readLogins());
  if (logins.length === 0) await rm(path, { force: true });
  else await writeOutputFile(path, `${JSON.stringify(logins, null, 2)}\n`);
  return logins;
}

/** Node.js has no `flock`, so the lock is a directory. */
async function lock(path: string): Promise<AsyncDisposable> {
  for (let waitedMs = 0; waitedMs < 2 * staleLockMs; waitedMs += lockRetryMs) {
    try {
      await mkdir(path);
      return temporaryPath(path);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    }
    const held = await stat(path).catch(() => null);
    if (held !== null && Math.abs(Date.now() - held.mtimeMs) > staleLockMs)
      await rm(path, { recursive: true, force: true });
    await delay(lockRetryMs);
  }
  throw new Error(`other commands have held ${path} for ${formatDuration(2 * staleLockMs)}`);
}

/** Returns whether the login was made for this endpoint. */
export function covers({ endpoints }: SavedLogin, endpoint: string): boolean {
  return endpoints.some((saved) => new URL(saved).href === new URL(endpoint).href);
}

/** Returns the credentials of the login that covers all of the endpoints, if there is one. */
export async function loginCredentials(endpoints: readonly string[]): Promise<Credentials | undefined> {
  const matches = (login: SavedLogin): boolean => endpoints.every((endpoint) => covers(login, endpoint));
  if (!(await readLogins()).some(matches)) return undefined;
  // The first call happens here, so that an expired login fails the command with its own advice.
  let first: string | null = await currentToken(matches);
  return async () => {
    const token = first ?? (await currentToken(matches));
    first = null;
    return token;
  };
}

async function currentToken(matches: (login: SavedLogin) => boolean): Promise<string> {
  const isDue = (login: SavedLogin): boolean =>
    matches(login) && login.refreshToken !== null && Date.now() >= login.refreshAtMs;
  let logins = await readLogins();
  if (logins.some(isDue)) {
    try {
      // Another command may have refreshed the login while this one waited for the lock.
      logins = await updateLogins(async (saved) =>
        Promise.all(saved.map(async (login) => (isDue(login) ? refresh(login) : login))),
      );
    } catch (error) {
      // The ID token may outlast the provider's outage.
      warnOnce(messageOf(error));
    }
  }
  const login = logins.find(matches);
  if (login !== undefined && Date.now() < login.expiresAtMs) return login.idToken;
  if (login !== undefined && login.refreshToken !== null)
    throw new AccessDenied('your login could not be refreshed: try again later, or run `conclave login`');
  if (login?.refusal !== undefined)
    throw new AccessDenied(
      `your login has ended, because ${login.provider.name} did not extend it: ${login.refusal}. ` +
        'Some providers, such as Dex, end a login when you sign in on another machine or open the dashboard. ' +
        'Run `conclave login` again, or `conclave logout` to forget it',
    );
  throw new AccessDenied('your login has ended: run `conclave login` again, or `conclave logout` to forget it');
}

async function refresh(login: SavedLogin): Promise<SavedLogin> {
  const next = { ...login, ...(await refreshLogin(login)) };
  const { expiresAtMs, provider, refusal } = next;
  if (refusal !== undefined)
    warnOnce(`${provider.name} will not extend this login beyond ${new Date(expiresAtMs).toISOString()}: ${refusal}`);
  return next;
}
