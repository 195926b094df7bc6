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
  negative: 'Negative result: not found, condition failed, lock not acquired or data corrupt',
  usage: 'Invalid usage',
  unavailable: 'Unavailable: no connection, no leader or timed out',
  outcomeUnknown: 'Outcome unknown: the write may have been applied',
  limitExceeded: 'Limit exceeded',
  holdLost: 'Lock, leadership or session lost',
  denied: 'Access denied: missing or invalid credentials, or a missing permission',
  notExecutable: 'COMMAND is not executable',
  notFound: 'COMMAND not found',
  brokenPipe: 'Broken pipe',
};

/** The child command after `--` failed to start. */
export class CommandNotStarted extends Error {
  override readonly name = 'CommandNotStarted';
  readonly exitCode: number;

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

/** An invalid command line. The process prints the message and exits with code 2. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
