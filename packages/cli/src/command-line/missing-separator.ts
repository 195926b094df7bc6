// Without `--`, the words of a child command would be taken for lock names or an election value. The CLI would then
// hold them forever and run nothing.
import { stat } from 'node:fs/promises';
import { UsageError } from '../exit.ts';
import { quoteForShell } from '../output.ts';

/**
 * Throws a `UsageError` with the corrected command line if the operands seem to include a child command.
 *
 * @param placeholders The arguments that `command` expects before `--`.
 * @param alternative Advice for a user who did not mean to run a command.
 */
export async function rejectMissingSeparator(
  command: string,
  placeholders: readonly string[],
  operands: readonly string[],
  alternative = '',
): Promise<void> {
  const areProgramPaths = await Promise.all(operands.map(isProgramPath));
  const start = areProgramPaths.findIndex((isProgram, index) => isProgram || index >= placeholders.length);
  if (start === -1) return;
  const words = [...operands.slice(0, start), ...placeholders.slice(start), '--', ...operands.slice(start)];
  const corrected = `conclave ${command} ${words.map(quoteForShell).join(' ')}`;
  throw new UsageError(`missing -- before the command. Did you mean \`${corrected}\`? ${alternative}`.trim());
}

/** Does not search the PATH, because `test` and `sync` are ordinary lock names. */
async function isProgramPath(word: string): Promise<boolean> {
  if (/^\.\.?\//.test(word)) return true;
  const stats = word.includes('/') ? await stat(word).catch(() => null) : null;
  return stats?.isFile() === true && (stats.mode & 0o111) !== 0;
}
