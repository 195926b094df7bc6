import { type Arguments, parseInteger } from '../command.ts';
import { UsageError } from '../exit.ts';

export type Subcommand = (parsed: Arguments) => Promise<number>;

/** Runs the subcommand named by the first positional argument. */
export async function runSubcommand(
  subcommands: Readonly<Record<string, Subcommand>>,
  parsed: Arguments,
): Promise<number> {
  const [name = ''] = parsed.positionals;
  const subcommand = Object.hasOwn(subcommands, name) ? subcommands[name] : undefined;
  if (subcommand === undefined) throw new UsageError(`expected a subcommand: ${Object.keys(subcommands).join(', ')}`);
  return subcommand(parsed);
}

export function expectNoArguments(command: string, { positionals, childCommand }: Arguments): void {
  if (positionals.length !== 1 || childCommand.length > 0)
    throw new UsageError(`usage: conclave ${command} ${positionals[0]}`);
}

/** Returns the single argument of a subcommand. */
export function expectArgument(command: string, placeholder: string, { positionals, childCommand }: Arguments): string {
  const [subcommand, argument, ...more] = positionals;
  if (argument === undefined || more.length > 0 || childCommand.length > 0) {
    throw new UsageError(`usage: conclave ${command} ${subcommand} ${placeholder}`);
  }
  return argument;
}

/** Returns the single argument of a subcommand as a lease or session ID. */
export function expectId(command: string, parsed: Arguments): number {
  return parseInteger('ID', expectArgument(command, 'ID', parsed), 1);
}
