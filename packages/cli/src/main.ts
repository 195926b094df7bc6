import { readFileSync } from 'node:fs';
import { ConclaveError, clientOptions, toExitCode } from './client.ts';
import { type Command, formatFlags, formatHelp, parse, splitCommandLine } from './command.ts';
import { allCommands, loadCommand } from './commands.ts';
import { environmentWarnings } from './environment.ts';
import { CommandNotStarted, exitCode, exitDescriptions, UsageError } from './exit.ts';
import { namespaceOption } from './namespace.ts';
import { printError, warnOnce } from './output.ts';
import { flushAndExit, handleSignals } from './signals.ts';

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // The reader has closed the pipe, as `head` does.
  if (error.code === 'EPIPE') process.exit(exitCode.brokenPipe);
  printError(`conclave: cannot write to standard output: ${error.message}`);
  process.exit(exitCode.unavailable);
});
process.stderr.on('error', () => {});
handleSignals();
await flushAndExit(await main(process.argv.slice(2)));

async function main(words: readonly string[]): Promise<number> {
  const globalOptions = { ...clientOptions, ...namespaceOption };
  const { argv, name } = splitCommandLine(words, globalOptions);
  if (name === undefined || name === 'help' || name === '--help' || name === '-h') {
    const topic = splitCommandLine(argv, globalOptions).name;
    const described = await loadCommand(topic ?? '');
    console.log(described === null ? await formatOverview() : formatHelp(described));
    return name === undefined ? exitCode.usage : exitCode.ok;
  }
  if (name === 'version' || name === '--version') {
    if (argv.length > 0) {
      printError(`conclave: ${name} takes no arguments, got ${JSON.stringify(argv[0])}`);
      return exitCode.usage;
    }
    console.log(version());
    return exitCode.ok;
  }
  const command = await loadCommand(name);
  if (command === null) {
    const problem = name.startsWith('-')
      ? `${name.split('=')[0]} is not a global flag, so it cannot come before the command`
      : `unknown command ${JSON.stringify(name)}`;
    printError(`conclave: ${problem} (see \`conclave help\`)`);
    return exitCode.usage;
  }
  const ownArguments = argv.includes('--') ? argv.slice(0, argv.indexOf('--')) : argv;
  if (ownArguments.includes('--help') || ownArguments.includes('-h')) {
    console.log(formatHelp(command));
    return exitCode.ok;
  }
  for (const warning of environmentWarnings(process.env)) warnOnce(warning);
  // Keeps data and backups private. A child command would inherit the mask, so it keeps the caller's.
  if (command.takesCommand !== true) process.umask(0o077);
  try {
    return await command.run(parse(command, argv));
  } catch (error) {
    return reportError(command, error);
  }
}

function version(): string {
  const { version: packageVersion } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
  return String(packageVersion);
}

async function formatOverview(): Promise<string> {
  const lines = (await allCommands()).map(({ name, summary }) => `  ${name.padEnd(10)} ${summary.split('\n')[0]}`);
  const codes = Object.entries(exitCode).map(([name, code]) => {
    return `  ${`${code}`.padEnd(10)} ${exitDescriptions[name as keyof typeof exitCode]}`;
  });
  return [
    'Usage: conclave [global flags] <command> [flags]',
    '',
    'Commands:',
    ...lines,
    '',
    'Global flags, for commands that connect to a cluster:',
    ...formatFlags(clientOptions),
    '',
    'Global flag, for commands that name keys, locks, elections, documents or jobs:',
    ...formatFlags(namespaceOption),
    '',
    'Exit codes (lock, elect and once also pass on the exit code of their COMMAND):',
    ...codes,
    '',
    'Run `conclave <command> --help` for details.',
  ].join('\n');
}

function reportError(command: Command, error: unknown): number {
  if (error instanceof UsageError || isNamed(error, 'OptionError')) {
    printError(`conclave ${command.name}: ${error.message}`);
    return exitCode.usage;
  }
  if (error instanceof CommandNotStarted) {
    printError(`conclave ${command.name}: ${error.message}`);
    return error.exitCode;
  }
  if (isNamed(error, 'StorageError')) {
    printError(`conclave ${command.name}: ${error.message}`);
    return exitCode.unavailable;
  }
  if (ConclaveError.is(error)) {
    // The SDK wraps a refusal to add advice about connect(). The command line gives its own advice below.
    const { message } = error.code === 'UNAUTHENTICATED' && ConclaveError.is(error.cause) ? error.cause : error;
    printError(
      `conclave ${command.name}: ${message} (${error.code}${error.outcome === 'unknown' ? ', outcome unknown' : ''})`,
    );
    if (error.code === 'UNAUTHENTICATED') printError('Pass a valid token with --token-file FILE or $CONCLAVE_TOKEN.');
    return toExitCode(error);
  }
  // FILE was a pipe, and its reader has closed it.
  if (error instanceof Error && isBrokenPipe(error.cause ?? error)) return exitCode.brokenPipe;
  const { code, message } =
    error instanceof Error ? (error as NodeJS.ErrnoException) : { code: undefined, message: String(error) };
  printError(
    `conclave ${command.name}: ${code === 'EADDRINUSE' ? `${message}: is another member running there?` : message}`,
  );
  return exitCode.unavailable;
}

function isBrokenPipe(error: unknown): boolean {
  return error instanceof Error && (error as NodeJS.ErrnoException).code === 'EPIPE';
}

/** Matches by name, because `instanceof` would load the server packages for every command. */
function isNamed(error: unknown, name: 'OptionError' | 'StorageError'): error is Error {
  return error instanceof Error && error.name === name;
}
