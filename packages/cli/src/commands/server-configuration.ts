// Derives the flags and environment variables of `conclave server` from the server's settings.
import {
  type MemberConfiguration,
  mergeConfiguration,
  readConfigurationFile,
  settingsSchema,
  settingUsage,
} from '@conclave/server';
import { choice, type Flag, parsed, parseInteger, repeatable, text, toggle } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { parseUrls } from '../member-urls.ts';

type SettingName = keyof typeof settingsSchema.shape;

const settingNames = Object.keys(settingsSchema.shape) as SettingName[];

/** Parsers for the values that are not strings in the file, by placeholder. */
const parsers: Readonly<Record<string, (label: string, value: string) => unknown>> = {
  N: (label, value) => parseInteger(label, value, 1),
  'C,P': parseUrls,
  'ID=C,P': parseMember,
  JSON: parseObject,
};

/**
 * Returns the key of a setting's flag, and the flag. A list has a repeatable flag in the singular, and a setting that
 * is on by default has a `--no-` flag. An absent flag yields `undefined`, so that the other sources apply.
 */
function toFlag(name: SettingName): [key: string, flag: Flag<unknown>] {
  const schema = settingsSchema.shape[name];
  const byDefault = schema.parse(undefined);
  const { help, placeholder, ...usage } = settingUsage.get(schema)!;
  const optional = (flag: Flag<unknown>, read = flag.read): Flag<unknown> => ({
    ...flag,
    read: (label, texts) => (texts.length === 0 ? undefined : read(label, texts)),
  });
  if (byDefault === true)
    return [`no${name[0]?.toUpperCase()}${name.slice(1)}`, optional(toggle(`do not ${help}`), () => false)];
  if (placeholder === undefined) return [name, optional(toggle(help))];
  const parse = parsers[placeholder] ?? ((_label, value) => value);
  if (Array.isArray(byDefault)) return [name.slice(0, -1), optional(repeatable(parsed(placeholder, help, parse)))];
  const check = (label: string, value: string): unknown => {
    const { data, error } = schema.safeParse(parse(label, value));
    if (error !== undefined) throw new UsageError(`${label} ${error.issues[0]?.message}`);
    return data;
  };
  const flag = usage.choices ? choice(placeholder, help, usage.choices) : parsed(placeholder, help, check);
  return [name, { ...flag, ...usage, ...(typeof byDefault === 'string' ? { defaultHelp: byDefault } : {}) }];
}

/** Returns the flags of the named settings. */
export function settingFlags(names: readonly SettingName[] = settingNames): Record<string, Flag<unknown>> {
  return Object.fromEntries(names.map(toFlag));
}

export const configFlag: Flag<string | undefined> = {
  ...text('FILE', 'JSON configuration file (see docs/reference/server-configuration.md)'),
  defaultHelp: '$CONCLAVE_CONFIG',
};

function parseMember(label: string, value: string): object {
  const [, id, clientUrl, peerUrl] = /^(\d+)=([^,]+),([^,]+)$/.exec(value) ?? [];
  if (id !== undefined) return { id: Number(id), clientUrl, peerUrl };
  const example = '1=ws://127.0.0.1:7401,ws://127.0.0.1:7501';
  throw new UsageError(`${label} must be ID=CLIENT_URL,PEER_URL such as ${example}, got ${JSON.stringify(value)}`);
}

/** The error leaves out the value, in which someone may have put a webhook's URL. */
function parseObject(label: string, value: string): unknown {
  try {
    return JSON.parse(value);
  } catch {
    throw new UsageError(`${label} must be JSON without spaces, such as {"name":"slack","urlFile":"slack.url"}`);
  }
}

function toVariable(name: string): string {
  return `CONCLAVE_${name.replaceAll(/[A-Z]/g, '_$&').toUpperCase()}`;
}

export const serverVariables: readonly string[] = [...settingNames, 'config'].map(toVariable);

type ServerFlags = { readonly config: string | undefined; readonly [key: string]: unknown };

/** Merges flags, environment and file. Throws `UsageError` or `OptionError`. */
export function loadConfiguration(flags: ServerFlags, environment: NodeJS.ProcessEnv): MemberConfiguration {
  return mergeConfiguration(readLayers(flags, environment));
}

/** Returns the settings from flags and environment, and then those from the file, in their order of precedence. */
export function readLayers(flags: ServerFlags, environment: NodeJS.ProcessEnv): Record<string, unknown>[] {
  // An empty variable counts as unset.
  const file = flags.config ?? environment['CONCLAVE_CONFIG'] ?? '';
  const settings = settingNames.map((name) => {
    const [key, flag] = toFlag(name);
    const inherited = readVariable(flag, `$${toVariable(name)}`, environment[toVariable(name)] ?? '');
    return [name, flags[key] ?? inherited];
  });
  return [Object.fromEntries(settings), file === '' ? {} : readConfigurationFile(file)];
}

function readVariable({ isRepeatable, placeholder, read }: Flag<unknown>, label: string, value: string): unknown {
  if (value === '') return undefined;
  if (placeholder !== undefined) return read(label, isRepeatable ? (value.match(/\S+/g) ?? []) : [value]);
  if (value === 'true' || value === '1') return true;
  if (value === 'false' || value === '0') return false;
  throw new UsageError(`${label} must be true or false, got ${JSON.stringify(value)}`);
}
