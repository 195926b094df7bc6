import { UsageError } from '../exit.ts';
import { quoteForShell } from '../output.ts';

/**
 * Returns the error for a line without `-- COMMAND…`, which shows the corrected line.
 *
 * @param surplus The words after the `operands` that `command` expects. They are probably the child command.
 * @param alternative Advice for a user who did not mean to run a command.
 */
export function missingCommand(
  command: string,
  operands: readonly string[],
  surplus: readonly string[] = [],
  alternative = '',
): UsageError {
  const words = [...operands, '--', ...(surplus.length === 0 ? ['COMMAND'] : surplus)];
  const corrected = `conclave ${command} ${words.map(quoteForShell).join(' ')}`;
  return new UsageError(`missing -- and a command. Did you mean \`${corrected}\`? ${alternative}`.trim());
}
