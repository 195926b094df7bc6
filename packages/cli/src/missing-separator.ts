// Without `--`, the words of a child command would be taken for lock names or an election value. The CLI would then
// hold them forever and run nothing.
import { statSync } from 'node:fs';
import type { Arguments, Option } from './command.ts';
import { UsageError } from './exit.ts';

export const holdOption: Readonly<Record<string, Option>> = {
  hold: { type: 'boolean', help: 'confirm that there is no COMMAND, and hold until interrupted' },
};

/**
 * Throws a `UsageError` with the corrected command line if the positional arguments seem to include a child command.
 *
 * @param placeholders The arguments that `command` expects before `--`.
 * @param alternative Advice for a user who did not mean to run a command.
 */
export function rejectMissingSeparator(
  parsed: Arguments,
  command: string,
  placeholders: readonly string[],
  alternative = '',
): void {
  const { childCommand, positionals } = parsed;
  if (parsed.flag('hold') && childCommand.length > 0) throw new UsageError('--hold cannot be combined with a command');
  if (parsed.flag('hold') || childCommand.length > 0) return;
  const start = positionals.findIndex((word, index) => index >= placeholders.length || isProgramPath(word));
  if (start === -1) return;
  const words = [...positionals.slice(0, start), ...placeholders.slice(start), '--', ...positionals.slice(start)];
  const corrected = `conclave ${command} ${words.map(quote).join(' ')}`;
  throw new UsageError(`missing -- before the command. Did you mean \`${corrected}\`? ${alternative}`.trim());
}

/** Does not search the PATH, because `test` and `sync` are ordinary lock names. */
function isProgramPath(word: string): boolean {
  if (/^\.\.?\//.test(word)) return true;
  if (!word.includes('/')) return false;
  try {
    const stats = statSync(word);
    return stats.isFile() && (stats.mode & 0o111) !== 0;
  } catch {
    return false;
  }
}

function quote(word: string): string {
  return /^[\w./:=,@-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
}
