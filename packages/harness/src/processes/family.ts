// A family is a process and all its descendants. They are marked by an inherited environment variable, so they can be
// found after they change their process group, session or parent. Jenkins' ProcessTreeKiller works the same way.
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { waitFor } from './wait-for.ts';

const variable = 'CONCLAVE_TEST_FAMILIES';
const separator = ',';

const killTimeoutMs = 5_000;

export function newFamily(): string {
  return randomUUID();
}

/** Returns the variable that puts a child process into `family`, in addition to the families of this process. */
export function familyEnvironment(family: string): Record<string, string> {
  const outer = process.env[variable];
  return { [variable]: outer === undefined ? family : `${outer}${separator}${family}` };
}

/** Returns the environment for a process that must survive when any family is killed. */
export function environmentWithoutFamily(): NodeJS.ProcessEnv {
  const { [variable]: _families, ...environment } = process.env;
  return environment;
}

/** Adds everything that this process starts from now on to a new family. */
export function startFamily(): string {
  const family = newFamily();
  Object.assign(process.env, familyEnvironment(family));
  return family;
}

/** Returns the pids that belong to the family. Excludes this process and zombies. */
export function findProcesses(family: string): number[] {
  const isMember = (environment: string): boolean => {
    const value = new RegExp(`(?:^|[\\0 ])${variable}=([^\\0 ]*)`).exec(environment)?.[1];
    return value?.split(separator).includes(family) ?? false;
  };
  return readEnvironments()
    .filter(([pid, environment]) => pid !== process.pid && isMember(environment))
    .map(([pid]) => pid);
}

/** Sends SIGKILL to the family until it is empty, because a process may fork between the scan and the signal. */
export async function killFamily(family: string): Promise<void> {
  await waitFor(
    () => {
      const runningPids = findProcesses(family);
      for (const pid of runningPids) killIfRunning(pid);
      return runningPids.length === 0;
    },
    killTimeoutMs,
    () => `still running after SIGKILL: ${findProcesses(family).map(describeProcess).join('; ')}`,
  );
}

/** Returns the pid and the command line. */
export function describeProcess(pid: number): string {
  if (process.platform !== 'linux') return `${pid} ${readWithPs(pid, 'command')}`.trim();
  try {
    return `${pid} ${readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ').trim()}`;
  } catch {
    return `${pid}`;
  }
}

export function killIfRunning(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

function readEnvironments(): (readonly [pid: number, environment: string])[] {
  if (process.platform !== 'linux') return readEnvironmentsWithPs();
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((name) => [Number(name), readProcEnvironment(name)]);
}

function readProcEnvironment(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1');
  } catch {
    // The process has exited or belongs to another user.
    return '';
  }
}

/** On BSD and macOS, `ps -E` prints the environment after the command line. */
function readEnvironmentsWithPs(): (readonly [number, string])[] {
  const table = execFileSync('ps', ['axEww', '-o', 'pid=,command='], {
    encoding: 'utf8',
    maxBuffer: 64 * 1024 * 1024,
    // Otherwise ps would find itself, and the family would never be empty.
    env: environmentWithoutFamily(),
  });
  return table.split('\n').map((line) => [Number.parseInt(line, 10), line]);
}

/** Returns an empty string if the process does not exist. */
function readWithPs(pid: number, column: 'command' | 'stat'): string {
  return spawnSync('ps', ['-ww', '-o', `${column}=`, '-p', `${pid}`], { encoding: 'utf8' }).stdout.trim();
}

/** Returns whether the process exists and is not a zombie. */
export function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch {
    return false;
  }
  if (process.platform !== 'linux') return /^[^Z]/.test(readWithPs(pid, 'stat'));
  try {
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    // The process has just exited.
    return false;
  }
}
