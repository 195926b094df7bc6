// Parses a command line with commander. It adds the rule that no part of the line may be ignored or misread.
import { Command as Commander, CommanderError, Option } from 'commander';
import { formatExitCodes, UsageError } from '../exit.ts';
import { assertCanSupervise } from '../platform.ts';
import {
  type Command,
  childArgument,
  formatDescription,
  formatUsage,
  type Located,
  listCommands,
  takesChild,
} from './command.ts';
import { checkPath, emptyError, type Flag, type FlagTable, flagName } from './flag.ts';
import { missingCommand } from './missing-command.ts';

/** The help texts are wrapped by hand. */
const helpWidth = 120;

/** A command line that is split into the command and its other words. */
export interface CommandLine extends Located {
  readonly program: Command;
  readonly words: readonly string[];
}

/** Returns the index of the first word that is neither one of the flags nor its value. */
export function findOperand(words: readonly string[], tables: readonly FlagTable[]): number {
  let index = 0;
  for (let word = words[0]; word !== undefined; word = words[index]) {
    const flag = tables.map((table) => findFlag(table, word)).find((found) => found !== undefined);
    if (flag === undefined && word !== '--') break;
    index += flag?.placeholder === undefined || word.includes('=') ? 1 : 2;
  }
  return index;
}

function findFlag(table: FlagTable, word: string): Flag<unknown> | undefined {
  const [name] = word.split('=');
  return Object.entries(table).find(([key, { short }]) => name === flagName(key) || name === short)?.[1];
}

/** Finds the command that the words name. Unlike commander, it lets a subcommand's flags come before its name. */
export function locate(program: Command, allWords: readonly string[]): CommandLine {
  let line: CommandLine = { program, node: program, path: [], words: allWords };
  for (;;) {
    const { node, path, words } = line;
    const index = findOperand(words, leadingFlags(line));
    const name = words[index] ?? '';
    const subcommand = Object.entries(node.subcommands ?? {}).find(([key]) => key === name)?.[1];
    if (subcommand === undefined) return line;
    line = { program, node: subcommand, path: [...path, name], words: words.toSpliced(index, 1) };
  }
}

/** Returns the flags that may precede the next subcommand. Only the global ones may precede the first. */
function leadingFlags({ node, path }: Located): FlagTable[] {
  return path.length === 0 ? [node.flags ?? {}] : listCommands(node).map((below) => below.node.flags ?? {});
}

/** Returns the help of a command. Throws `UsageError` if the line names a subcommand that does not exist. */
export function formatHelp(line: CommandLine): string {
  if (line.node.run === undefined) rejectUnknownSubcommand(line);
  const help = toCommander(line).helpInformation();
  return line.path.length === 0 ? `${help}\n${formatExitCodes()}` : help.trimEnd();
}

function rejectUnknownSubcommand(line: CommandLine): void {
  const word = line.words[findOperand(line.words, leadingFlags(line))];
  if (word === undefined) return;
  if (line.path.length === 0 && word.startsWith('-') && findFlagOwners(line, word).length > 0)
    throw new UsageError(`${word.split('=')[0]} is not a global flag, so it cannot come before the command`);
  runCommander(toCommander(line), { ...line, words: [word] });
}

export interface Invocation {
  readonly flags: Record<string, unknown>;
  /** One value per declared argument. */
  readonly values: readonly unknown[];
  readonly run: () => Promise<number | void>;
}

/** Checks the whole line and converts its words. Throws `UsageError`. */
export function parse(line: CommandLine): Invocation {
  const { node, words } = line;
  // Node.js replaces invalid UTF-8 with U+FFFD, which would silently select a different key or file.
  const invalid = words.find((word) => word.includes('\u{FFFD}'));
  if (invalid !== undefined)
    throw new UsageError(`${JSON.stringify(invalid)} is not valid UTF-8: use --base64 for binary keys`);
  if (node.run === undefined) {
    rejectUnknownSubcommand(line);
    throw new UsageError(`expected a subcommand: ${formatSubcommands(line)}`);
  }
  const separator = words.includes('--') ? words.indexOf('--') : words.length;
  rejectStrayDashes(line, words.slice(0, separator));
  const child = takesChild(node) && separator < words.length ? words.slice(separator + 1) : null;
  if (child !== null && (child[0] ?? '') === '') throw new UsageError('missing command after --');
  if (child !== null) assertCanSupervise();

  const commander = toCommander(line);
  const texts = new Map<string, string[]>();
  for (const key of Object.keys(node.flags ?? {})) {
    // Commander's own values would hide a repeated flag, and read `--no-repair` as the negation of `--repair`.
    commander.on(`option:${flagName(key).slice(2)}`, (text = '') => texts.getOrInsert(key, []).push(text));
  }
  runCommander(commander, child === null ? line : { ...line, words: words.slice(0, separator) });
  const flags = readFlags(node.flags ?? {}, texts);
  const values = readArguments(line, commander.args, child ?? []);
  return { flags, values, run: async () => node.run?.(flags, ...(values as string[])) };
}

/** Commander would take `--reason --json` for a reason, and `list -1` for a prefix. */
function rejectStrayDashes(line: CommandLine, words: readonly string[]): void {
  for (const [index, word] of words.entries()) {
    if (/^-[\d.]/.test(word)) throw unknownFlagError(line, word, '');
    if (word.includes('=') || findFlag(line.node.flags ?? {}, word)?.placeholder === undefined) continue;
    const value = words[index + 1];
    if (value === undefined) throw new UsageError(`${word} needs a value`);
    if (/^-./.test(value)) throw new UsageError(`${word} needs a value: write ${word}=VALUE if it starts with a dash`);
  }
}

function readFlags(table: FlagTable, texts: ReadonlyMap<string, readonly string[]>): Record<string, unknown> {
  const entries = Object.entries(table).map(([key, { conflicts = [], read, variable }]) => {
    const conflict = texts.has(key) ? conflicts.find((other) => texts.has(other)) : undefined;
    if (conflict !== undefined) throw new UsageError(`${flagName(key)} cannot be combined with ${flagName(conflict)}`);
    const inherited = texts.has(key) || variable === undefined ? undefined : process.env[variable];
    if (inherited === '') throw new UsageError(`$${variable} must not be empty: give it a value or unset it`);
    return [
      key,
      inherited === undefined ? read(flagName(key), texts.get(key) ?? []) : read(`$${variable}`, [inherited]),
    ];
  });
  return Object.fromEntries(entries);
}

function readArguments(line: CommandLine, operands: readonly string[], child: string[]): unknown[] {
  const { node, path } = line;
  const usage = `(usage: ${formatUsage(line)})`;
  const rest = [...operands];
  const values = (node.arguments ?? []).map((name) => {
    if (name === childArgument) return child;
    const taken = rest.splice(0, name.includes('…') ? rest.length : 1);
    if (taken.length === 0 && !name.startsWith('[')) throw new UsageError(`missing ${name} ${usage}`);
    const label = name.replaceAll(/[[\]…]/g, '');
    if (taken.includes('') && name !== node.mayBeEmpty) throw emptyError(label);
    for (const value of taken) if (value !== '-' || name !== node.mayBeStdin) checkPath(label, label, value);
    return name.includes('…') ? taken : taken[0];
  });
  if (rest.length === 0) return values;
  if (takesChild(node) && child.length === 0)
    throw missingCommand(path.join(' '), operands.slice(0, -rest.length), rest);
  if (operands.length === rest.length) throw new UsageError(`unexpected argument ${JSON.stringify(rest[0])} ${usage}`);
  // The surplus may be part of a secret value.
  const expected = operands.length - rest.length;
  throw new UsageError(`got ${operands.length} arguments instead of ${expected}: are quotes missing? ${usage}`);
}

function formatSubcommand({ subcommands }: Command, name: string): string {
  return [name, ...(subcommands?.[name]?.arguments ?? [])].join(' ');
}

function formatSubcommands({ node, path }: Located): string {
  const names = Object.keys(node.subcommands ?? {});
  return names.map((name) => `${path.at(-1)} ${formatSubcommand(node, name)}`).join(' | ');
}

function toCommander({ node, path }: Located): Commander {
  const commander = new Commander(path.at(-1))
    .summary(node.summary)
    .helpGroup(`${node.group ?? 'Commands'}:`)
    .description(formatDescription(node))
    .optionsGroup(path.length === 0 ? 'Global flags, for the commands that use them:' : 'Flags:')
    .helpOption('-h, --help', 'show this help')
    .helpCommand(false)
    .allowExcessArguments()
    .exitOverride()
    .configureOutput({ outputError: () => {} })
    .configureHelp({
      helpWidth,
      commandUsage: () => formatUsage({ node, path }),
      subcommandTerm: (below) => (path.length === 0 ? below.name() : formatSubcommand(node, below.name())),
      optionTerm: ({ flags }) => flags.replaceAll(/[<>]/g, ''),
    });
  for (const [key, { defaultHelp, help, placeholder, short }] of Object.entries(node.flags ?? {})) {
    const term = [short && `${short},`, flagName(key), placeholder && `<${placeholder}>`].filter(Boolean).join(' ');
    commander.addOption(new Option(term, defaultHelp === undefined ? help : `${help} (default: ${defaultHelp})`));
  }
  for (const [name, subcommand] of Object.entries(node.subcommands ?? {}))
    commander.addCommand(toCommander({ node: subcommand, path: [...path, name] }));
  return commander;
}

/** Lets commander read the words. Its only errors are then an unknown flag and an unknown command. */
function runCommander(commander: Commander, line: CommandLine): void {
  const separator = line.words.includes('--') ? line.words.indexOf('--') : line.words.length;
  // Commander finds no similar flag if the unknown one has a value attached. The value may also be a secret.
  const words = line.words.map((word, index) => {
    const isUnknown = index < separator && findFlag(line.node.flags ?? {}, word) === undefined;
    return isUnknown ? word.replace(/^(--[^=]+)=.*/s, '$1') : word;
  });
  try {
    commander.helpOption(false).parse(words, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    const [, word = '', similar] = /'(.*)'(?:\n\((Did you mean .*)\))?$/s.exec(error.message) ?? [];
    const suggestion = similar === undefined ? '' : `. ${similar}`;
    if (error.code === 'commander.unknownOption') throw unknownFlagError(line, word, suggestion);
    throw new UsageError(`unknown command ${JSON.stringify(word)}${suggestCommands(line, word, suggestion)}`);
  }
}

/** Answers a wrong guess. A word that is a subcommand of other commands, such as `whoami`, probably lacks its noun. */
function suggestCommands(line: CommandLine, word: string, similar: string): string {
  if (line.path.length > 0) return similar || `. Expected ${formatSubcommands(line)}`;
  const found = listCommands(line.program).filter(({ path }) => path.at(-1) === word);
  if (found.length === 0) return similar || ` ${seeHelp(line)}`;
  return `. Did you mean ${found.map(({ path }) => path.join(' ')).join(', ')}?`;
}

function unknownFlagError(line: CommandLine, given: string, suggestion: string): UsageError {
  // A short flag can have a secret attached, as in `mysql -pSECRET`.
  const word = given.startsWith('--') ? given : given.slice(0, 2);
  const name = line.path.join(' ');
  if (findFlag(line.node.flags ?? {}, word) !== undefined)
    return new UsageError(`${word.split('=')[0]} takes no value`);
  if (word === '--namespace')
    return new UsageError(`${word} does not apply to ${name}, which is not limited to a namespace`);
  const owners = findFlagOwners(line, word);
  if (owners.length > 0) return new UsageError(`${word} does not apply to ${name}, only to ${owners.join(', ')}`);
  const misplaced = takesChild(line.node) ? 'COMMAND and its flags' : 'arguments that start with a dash';
  return new UsageError(`unknown flag ${word}${suggestion || ` ${seeHelp(line)}; put ${misplaced} after --`}`);
}

/** Returns the related commands that have the flag. */
function findFlagOwners({ path: [first], program }: CommandLine, word: string): string[] {
  return listCommands(program)
    .filter(({ node, path }) => (first === undefined || path[0] === first) && findFlag(node.flags ?? {}, word))
    .map(({ path }) => path.join(' '));
}

function seeHelp({ path }: Located): string {
  return `(see \`${['conclave', ...path, '--help'].join(' ')}\`)`;
}
