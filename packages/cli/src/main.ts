import { ConclaveError } from '@conclave/client';
import { firstError, messageOf } from '@conclave/formats';
import { suggestLocalCluster, toExitCode } from './client.ts';
import { takesChild } from './command-line/command.ts';
import { formatHelp, parse } from './command-line/parser.ts';
import { locateCommand } from './commands.ts';
import { environmentWarnings } from './environment.ts';
import { CommandError, exitCode, isLocalMistake } from './exit.ts';
import { printError, warnOnce } from './output.ts';
import { flushAndExit, handleSignals } from './signals.ts';
import { repairFileHandles } from './yarn.ts';

process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  // The reader has closed the pipe, as `head` does.
  if (error.code === 'EPIPE') process.exit(exitCode.brokenPipe);
  printError(`conclave: cannot write to standard output: ${error.message}`);
  process.exit(exitCode.unavailable);
});
process.stderr.on('error', () => {});
handleSignals();
await repairFileHandles();
await flushAndExit(await main(process.argv.slice(2)));

async function main(words: readonly string[]): Promise<number> {
  const line = await locateCommand(words);
  try {
    if (line.path.length === 0) {
      console.log(formatHelp(line));
      return exitCode.usage;
    }
    for await (const warning of environmentWarnings(process.env)) warnOnce(warning);
    // Keeps data and backups private. A child command would inherit the mask, so it keeps the caller's.
    if (!takesChild(line.node) && !line.node.keepsUmask) process.umask(0o077);
    const { run } = parse(line);
    return (await run()) ?? exitCode.ok;
  } catch (error) {
    const code = reportError(line.path[0], firstError(error));
    const advice = suggestLocalCluster(messageOf(error));
    if (advice !== null) printError(advice);
    return code;
  }
}

function reportError(command: string | undefined, error: unknown): number {
  const title = command === undefined ? 'conclave' : `conclave ${command}`;
  if (ConclaveError.is(error)) {
    // The SDK wraps a refusal to add advice about connect(). The command line gives its own advice below.
    const { message } = error.code === 'UNAUTHENTICATED' && ConclaveError.is(error.cause) ? error.cause : error;
    printError(`${title}: ${message} (${error.code}${error.outcome === 'unknown' ? ', outcome unknown' : ''})`);
    if (error.code === 'UNAUTHENTICATED')
      printError('Run `conclave login`, or pass a valid token with --token-file FILE or $CONCLAVE_TOKEN.');
    return toExitCode(error);
  }
  const { cause, code, name } = Object(error) as NodeJS.ErrnoException;
  // FILE was a pipe, and its reader has closed it.
  if (name !== 'StorageError' && ((cause as NodeJS.ErrnoException | undefined)?.code ?? code) === 'EPIPE')
    return exitCode.brokenPipe;
  printError(`${title}: ${messageOf(error)}${code === 'EADDRINUSE' ? ': is another member running there?' : ''}`);
  if (error instanceof CommandError) return error.exitCode;
  // Matches by name, because `instanceof` would load the server for every command.
  if (name === 'StorageError' && code === 'bad-snapshot') return exitCode.negative;
  // A member's volume may be mounted late, and systemd does not restart it after a usage error.
  const isMistake = name === 'OptionError' || (command !== 'server' && isLocalMistake(error));
  return isMistake ? exitCode.usage : exitCode.unavailable;
}
