import { existsSync } from 'node:fs';

/** Exit codes shared by all commands. */
export const exitCode = {
  ok: 0,
  negative: 1,
  usage: 2,
  unavailable: 3,
  outcomeUnknown: 4,
  limitExceeded: 5,
  holdLost: 6,
  denied: 7,
  /** 126 and 127 follow the shell convention. */
  notExecutable: 126,
  notFound: 127,
  /** 128 + SIGPIPE. */
  brokenPipe: 141,
} as const;

export const exitDescriptions: Readonly<Record<keyof typeof exitCode, string>> = {
  ok: 'Success',
  negative: 'Negative result: not found, condition failed, policy violated, lock not acquired or data corrupt',
  usage: 'Invalid usage, or a wrong path on this machine',
  unavailable: 'Unavailable: no connection, no leader or timed out',
  outcomeUnknown: 'Outcome unknown: the write may have been applied',
  limitExceeded: 'Limit exceeded',
  holdLost: 'Lock, leadership or session lost',
  denied: 'Access denied: missing or invalid credentials, or a missing permission',
  notExecutable: 'COMMAND is not executable',
  notFound: 'COMMAND not found',
  brokenPipe: 'Broken pipe',
};

export function formatExitCodes(): string {
  const lines = Object.entries(exitCode).map(([name, code]) => {
    return `  ${String(code).padEnd(5)}${exitDescriptions[name as keyof typeof exitCode]}`;
  });
  return ['Exit codes (lock, elect and once also pass on the exit code of their COMMAND):', ...lines].join('\n');
}

/** Ends a command. The process prints the message after the command's name, and exits with `exitCode`. */
export abstract class CommandError extends Error {
  abstract readonly exitCode: number;
}

/** An invalid command line. */
export class UsageError extends CommandError {
  override readonly name = 'UsageError';
  override readonly exitCode: number = exitCode.usage;
}

/** The command worked, and its answer is no: for example, the key does not exist. */
export class NegativeResult extends CommandError {
  override readonly exitCode: number = exitCode.negative;
}

/** Input is too large, or nested too deeply. */
export class LimitExceeded extends CommandError {
  override readonly exitCode: number = exitCode.limitExceeded;
}

/** The user has no valid credentials. */
export class AccessDenied extends CommandError {
  override readonly exitCode: number = exitCode.denied;
}

/** The child command after `--` has failed. It has explained that itself, and its exit code is passed on. */
export class CommandFailed extends Error {
  override readonly name = 'CommandFailed';
}

/** The child command after `--` failed to start. */
export class CommandNotStarted extends CommandError {
  override readonly name = 'CommandNotStarted';
  override readonly exitCode: number;

  constructor(command: string, { code, message }: NodeJS.ErrnoException) {
    super(`${command}: ${describeSpawnError(command, code, message)}`);
    this.exitCode = code === 'ENOENT' ? exitCode.notFound : exitCode.notExecutable;
  }
}

function describeSpawnError(command: string, code: string | undefined, message: string): string {
  if (code !== 'ENOENT') return `failed to start: ${message}`;
  return command.includes('/') && existsSync(command)
    ? 'interpreter not found (check the #! line)'
    : 'command not found';
}

/** The codes of Node.js for a path that is wrong, or that this user may not use. */
const wrongPath = /^E(?:ACCES|EXIST|ISDIR|LOOP|NAMETOOLONG|NOENT|NOTDIR|NOTEMPTY|PERM|ROFS)$/;
/** The codes of `StorageError` for a directory that is not the one that the command needs. */
const wrongDirectory: ReadonlySet<string> = new Set([
  'already-initialized',
  'foreign-directory',
  'needs-migration',
  'not-initialized',
  'unknown-format',
  'wrong-member',
  'wrong-owner',
]);

/** Returns whether the error or one of its causes is a mistake on this machine, which no retry would cure. */
export function isLocalMistake(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const { code = '', syscall } = error as NodeJS.ErrnoException;
  // A firewall also answers a connection with EACCES or EPERM.
  return (wrongPath.test(code) && syscall !== 'connect') || wrongDirectory.has(code) || isLocalMistake(error.cause);
}
