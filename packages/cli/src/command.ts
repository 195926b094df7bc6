import { type ParseArgsConfig, parseArgs } from 'node:util';
import { UsageError } from './exit.ts';

export interface Option {
  readonly type: 'string' | 'boolean';
  readonly short?: string;
  readonly multiple?: boolean;
  /** Placeholder shown in the help, such as `DIR`. */
  readonly value?: string;
  readonly help: string;
  /** Default shown in the help. The command applies the actual default. */
  readonly default?: string;
  /** Environment variable that supplies the value if the flag is absent. */
  readonly variable?: string;
  /** Flags that cannot be combined with this one. */
  readonly conflicts?: readonly string[];
}

export interface Command {
  readonly name: string;
  /** Synopsis of the arguments. Shell completion extracts the subcommands from it. */
  readonly usage: string;
  /** Help text. The first line also appears in the command list, so keep it short. */
  readonly summary: string;
  readonly options: Readonly<Record<string, Option>>;
  /** The flags that each subcommand reads. The others refuse them. A flag that is not listed applies to all. */
  readonly subcommandFlags?: Readonly<Record<string, readonly string[]>>;
  /** Returns the key in `subcommandFlags` for a command line. Default: the first positional argument. */
  readonly subcommandOf?: (parsed: Arguments) => string | undefined;
  /** Treats everything after `--` as a child command instead of as positional arguments. */
  readonly takesCommand?: true;
  /** Index of the only positional argument that may be empty. Other empty arguments are usually unset variables. */
  readonly allowEmptyAt?: number;
  /** Runs the command and returns its exit code. */
  readonly run: (parsed: Arguments) => Promise<number>;
}

/** A parsed command line. Accessors throw `UsageError` for invalid values. */
export class Arguments {
  readonly positionals: readonly string[];
  /** The child command after `--`. */
  readonly childCommand: readonly string[];
  readonly #values: Readonly<Record<string, unknown>>;

  constructor(
    values: Readonly<Record<string, unknown>>,
    positionals: readonly string[],
    childCommand: readonly string[],
  ) {
    this.#values = values;
    this.positionals = positionals;
    this.childCommand = childCommand;
  }

  has(name: string): boolean {
    return this.#values[name] !== undefined;
  }

  flag(name: string): boolean {
    return this.#values[name] === true;
  }

  text(name: string): string | undefined {
    const value = this.#values[name];
    return typeof value === 'string' ? value : undefined;
  }

  texts(name: string): readonly string[] {
    const value = this.#values[name];
    return Array.isArray(value) ? value.filter((item): item is string => typeof item === 'string') : [];
  }

  required(name: string): string {
    const value = this.text(name);
    if (value === undefined) throw new UsageError(`--${name} is required`);
    return value;
  }

  choice<const T extends string>(name: string, choices: readonly T[]): T | undefined {
    const text = this.text(name);
    const choice = choices.find((candidate) => candidate === text);
    if (choice === text) return choice;
    throw new UsageError(`--${name} must be one of ${choices.join(', ')}, got ${JSON.stringify(text)}`);
  }

  /** Returns an integer from `min` to `max`, inclusive. */
  number(name: string, min: number, max: number, fallback: number): number;
  number(name: string, min: number, max: number): number | undefined;
  number(name: string, min: number, max: number, fallback?: number): number | undefined {
    const text = this.text(name);
    if (text === undefined) return fallback;
    return parseInteger(`--${name}`, text, min, max);
  }
}

/** Parses a decimal integer. `label` identifies the argument in the error message. */
export function parseInteger(label: string, text: string, min: number, max: number = Number.MAX_SAFE_INTEGER): number {
  const value = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (value >= min && value <= max) return value;
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  throw new UsageError(`${label} must be an integer ${range}, got ${JSON.stringify(text)}`);
}

/** Parses a number of bytes, such as 4096 or 64MiB. */
export function parseSize(label: string, text: string): number {
  const [, digits, unit = ''] = /^(\d+)([KMG]iB)?$/.exec(text) ?? [];
  const bytes = Number(digits) * 1_024 ** ['', 'KiB', 'MiB', 'GiB'].indexOf(unit);
  if (Number.isSafeInteger(bytes)) return bytes;
  throw new UsageError(`${label} must be an integer with optional KiB, MiB or GiB, got ${text}`);
}

/** Finds the command name: the first word that is not a global flag or its value. `argv` has all other words. */
export function splitCommandLine(
  words: readonly string[],
  globalOptions: Command['options'],
): { readonly name: string | undefined; readonly argv: readonly string[] } {
  const { tokens } = parseArgs({
    args: [...words],
    options: toParserOptions(globalOptions),
    strict: false,
    tokens: true,
  });
  const first = tokens.find((token) => token.kind !== 'option' || !Object.hasOwn(globalOptions, token.name));
  const index = first?.index ?? words.length;
  return { name: words[index], argv: words.toSpliced(index, 1) };
}

function toParserOptions(options: Command['options']): NonNullable<ParseArgsConfig['options']> {
  return Object.fromEntries(
    Object.entries(options).map(([name, { multiple, short, type }]) => [
      name,
      { type, multiple: multiple === true, ...(short === undefined ? {} : { short }) },
    ]),
  );
}

/** Throws `UsageError` for a command line of which the command would ignore a part. */
export function parse(command: Command, argv: readonly string[]): Arguments {
  // Node.js replaces invalid UTF-8 with U+FFFD, which would silently select a different key or file.
  const invalidIndex = argv.findIndex((text) => text.includes('\u{FFFD}'));
  if (invalidIndex !== -1)
    throw new UsageError(`${JSON.stringify(argv[invalidIndex])} is not valid UTF-8: use --base64 for binary keys`);
  const separatorIndex = argv.indexOf('--');
  const leading = separatorIndex === -1 ? argv : argv.slice(0, separatorIndex);
  const trailing = separatorIndex === -1 ? [] : argv.slice(separatorIndex + 1);
  const takesCommand = command.takesCommand === true;
  if (takesCommand && separatorIndex !== -1 && (trailing[0] ?? '') === '')
    throw new UsageError('missing command after --');
  const options = toParserOptions(command.options);
  const { positionals, tokens, values } = withUsageErrors(command, () => {
    return parseArgs({ args: [...leading], options, allowPositionals: true, strict: true, tokens: true });
  });
  const allPositionals = takesCommand ? positionals : [...positionals, ...trailing];
  rejectEmpty(command, values, allPositionals);
  rejectRepeated(
    command,
    tokens.filter((token) => token.kind === 'option'),
  );
  for (const [name, { variable }] of Object.entries(command.options))
    if (variable !== undefined) values[name] ??= readVariable(variable);
  const parsed = new Arguments(values, allPositionals, takesCommand ? trailing : []);
  rejectIneffective(command, parsed);
  return parsed;
}

/** `parseArgs` would keep only the last value. */
function rejectRepeated({ options }: Command, flags: readonly { name: string; value?: string | undefined }[]): void {
  for (const [name, { multiple }] of Object.entries(options)) {
    const { size } = new Set(flags.filter((flag) => flag.name === name).map(({ value }) => value));
    if (size > 1 && multiple !== true) throw new UsageError(`--${name} takes one value, but was given ${size}`);
  }
}

function readVariable(name: string): string | undefined {
  const text = process.env[name];
  if (text === '') throw new UsageError(`$${name} must not be empty: give it a value or unset it`);
  return text;
}

function rejectIneffective({ name, options, subcommandFlags = {}, subcommandOf }: Command, parsed: Arguments): void {
  const subcommand = subcommandOf?.(parsed) ?? parsed.positionals[0] ?? '';
  for (const [flag, { conflicts = [] }] of Object.entries(options)) {
    if (!parsed.has(flag)) continue;
    const readers = Object.keys(subcommandFlags).filter((other) => subcommandFlags[other]?.includes(flag));
    // The command itself reports an unknown subcommand.
    if (Object.hasOwn(subcommandFlags, subcommand) && readers.length > 0 && !readers.includes(subcommand))
      throw new UsageError(`--${flag} does not apply to ${name} ${subcommand}, only to ${name} ${readers.join(', ')}`);
    const conflict = conflicts.find((other) => parsed.has(other));
    if (conflict !== undefined) throw new UsageError(`--${flag} cannot be combined with --${conflict}`);
  }
}

function rejectEmpty({ name, usage, allowEmptyAt }: Command, values: object, positionals: readonly string[]): void {
  const hint = 'is a shell variable unset?';
  for (const [option, value] of Object.entries(values)) {
    if ([value].flat().includes('')) throw new UsageError(`--${option} must not be empty: ${hint}`);
  }
  const emptyIndex = positionals.findIndex((text, index) => text === '' && index !== allowEmptyAt);
  if (emptyIndex === -1) return;
  throw new UsageError(
    `argument ${emptyIndex + 1} of \`conclave ${`${name} ${usage}`.trim()}\` must not be empty: ${hint}`,
  );
}

function withUsageErrors<T>(command: Command, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw new UsageError(describeParseError(error, command));
  }
}

function describeParseError(error: unknown, { name, takesCommand }: Command): string {
  if (!(error instanceof Error)) return String(error);
  const unknown = /^Unknown option '([^']*)'/.exec(error.message)?.[1];
  if (unknown === undefined) return error.message.replaceAll('\n', ' ');
  if (unknown === '--namespace') return `--namespace does not apply to ${name}, which is not limited to a namespace`;
  const misplaced = takesCommand === true ? 'COMMAND and its flags' : 'arguments that start with a dash';
  return `unknown flag ${unknown} (see \`conclave ${name} --help\`); put ${misplaced} after --`;
}

/** Formats a flag for the help, such as `-w, --watch` or `--data DIR`. */
export function formatFlag(long: string, { short, value }: Option): string {
  return `${short === undefined ? '' : `-${short}, `}--${long}${value === undefined ? '' : ` ${value}`}`;
}

export function describeFlag({ help, multiple }: Option): string {
  return multiple === true ? `${help} (repeatable)` : help;
}

/** Returns one line of help for each flag. */
export function formatFlags(options: Command['options']): string[] {
  return Object.entries(options).map(([long, option]) => {
    const flag = `${option.short === undefined ? '    ' : ''}${formatFlag(long, option)}`;
    return `  ${flag.padEnd(28)} ${describeFlag(option)}${option.default === undefined ? '' : ` (default: ${option.default})`}`;
  });
}

export function formatHelp({ name, options, summary, usage }: Command): string {
  const lines = formatFlags(options);
  const flags = lines.length === 0 ? [] : ['', 'Flags:', ...lines];
  return [`Usage: conclave ${name} ${usage}`.trim(), '', summary, ...flags].join('\n');
}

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

export function expectNoPositionals({ positionals: [first] }: Arguments): void {
  if (first !== undefined) throw new UsageError(`unexpected argument ${JSON.stringify(first)}`);
}

export function expectNoArguments(command: string, { positionals, childCommand }: Arguments): void {
  if (positionals.length !== 1 || childCommand.length > 0)
    throw new UsageError(`usage: conclave ${command} ${positionals[0]}`);
}

/** Returns the single argument of a subcommand. */
export function expectArgument(command: string, placeholder: string, { positionals, childCommand }: Arguments): string {
  const [subcommand, argument, ...extra] = positionals;
  if (argument === undefined || extra.length > 0 || childCommand.length > 0) {
    throw new UsageError(`usage: conclave ${command} ${subcommand} ${placeholder}`);
  }
  return argument;
}

/** Returns the single argument of a subcommand as a lease or session ID. */
export function expectId(command: string, parsed: Arguments): number {
  return parseInteger('ID', expectArgument(command, 'ID', parsed), 1);
}
