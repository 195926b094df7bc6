import type { FlagTable } from './flag.ts';

/** A node of the command tree, from which the parser, the help, shell completion and the reference are derived. */
export interface Command<Values = Record<string, unknown>, Arguments extends readonly string[] = readonly string[]> {
  /** One short sentence, which also appears in the parent's list of commands. */
  readonly summary: string;
  /** The heading under which the parent's help lists the command. */
  readonly group?: string;
  /** Further lines of help. */
  readonly details?: readonly string[];
  /** The shape of the output under `--json`. */
  readonly json?: string;
  /** Marks a diagnostic command, whose JSON is exempt from the promises of docs/reference/stability.md. */
  readonly isJsonExperimental?: true;
  /**
   * Positional arguments: `NAME` is required, `[NAME]` optional and `NAME…` one or more. A final `[-- COMMAND…]`
   * receives the words after `--`, which otherwise count as positional arguments.
   */
  readonly arguments?: Arguments;
  /** Replaces the list of arguments in the help. */
  readonly usage?: string;
  /** The only argument that may be empty. Other empty arguments are usually unset variables. */
  readonly mayBeEmpty?: Arguments[number];
  /** The path argument for which `run` reads standard input if it is `-`. Every other path refuses `-`. */
  readonly mayBeStdin?: Arguments[number];
  readonly flags?: FlagTable<Values>;
  /** Keeps the caller's umask for the programs that the command runs. `[-- COMMAND…]` implies this. */
  readonly keepsUmask?: true;
  /** A command has either these or `run`, so that a new subcommand never takes away an argument. */
  readonly subcommands?: Readonly<Record<string, Command>>;
  /** Runs the command. It may return an exit code, which defaults to 0. */
  run?(flags: Values, ...values: ArgumentValues<Arguments>): Promise<number | void>;
}

type ArgumentValues<Arguments extends readonly string[]> = {
  [Index in keyof Arguments]: Arguments[Index] extends `${string}…${string}`
    ? string[]
    : Arguments[Index] extends `[${string}]`
      ? string | undefined
      : string;
};

/** Declares a command, and infers the parameters of its `run` from its flags and arguments. */
export function command<Values, const Arguments extends readonly string[] = []>(
  declaration: Command<Values, Arguments>,
): Command {
  return declaration as Command;
}

export const childArgument = '[-- COMMAND…]';

export function takesChild(node: Command): boolean {
  return node.arguments?.includes(childArgument) === true;
}

export interface Located {
  /** The words that name the command, such as `['token', 'list']`. */
  readonly path: readonly string[];
  readonly node: Command;
}

/** Returns a command and all commands below it, parents first. */
export function listCommands(node: Command, path: readonly string[] = []): Located[] {
  const below = Object.entries(node.subcommands ?? {}).flatMap(([name, child]) => listCommands(child, [...path, name]));
  return [{ path, node }, ...below];
}

export function formatUsage({ node, path }: Located): string {
  const operands = node.usage ?? node.arguments?.join(' ') ?? (node.run === undefined ? '<command>' : '');
  return ['conclave', ...path, operands].join(' ').trim();
}

export function formatDescription({ details, isJsonExperimental, json, summary }: Command): string {
  const warning = isJsonExperimental && 'The JSON is experimental: a minor version can change it.';
  return [summary, details?.join('\n'), json && `JSON: ${json}`, warning].filter(Boolean).join('\n\n');
}
