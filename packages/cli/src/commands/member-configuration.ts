import {
  type ConfigurationLayer,
  type MemberConfiguration,
  mergeConfiguration,
  readConfigurationFile,
} from '@conclave/server';
import { Arguments, type Option } from '../command.ts';
import { UsageError } from '../exit.ts';
import {
  allowOptions,
  logFormat,
  logFormatOption,
  logLevel,
  logLevelOption,
  parseMember,
  timeOptions,
} from './member-flags.ts';

/** Each of them can also stand in the environment, and in a file. */
export const memberOptions: Readonly<Record<string, Option>> = {
  data: { type: 'string', value: 'DIR', help: 'its directory' },
  id: { type: 'string', value: 'N', help: 'which of the members it is' },
  cluster: { type: 'string', value: 'NAME', help: 'name of the cluster, the same for all members' },
  member: {
    type: 'string',
    multiple: true,
    value: 'ID=C,P',
    help: 'each founding member: URL for clients, URL for peers',
  },
  join: { type: 'string', value: 'TOKEN', help: 'instead of them: what `conclave member add` printed' },
  listen: { type: 'string', value: 'H:P', help: 'address for clients', default: 'that of its URL' },
  'listen-peer': { type: 'string', value: 'H:P', help: 'address for peers', default: 'that of its URL' },
  ...allowOptions,
  ...timeOptions,
  ...logLevelOption('info'),
  ...logFormatOption,
  'no-throttle': { type: 'boolean', help: 'never slow down a client address that causes most of the load' },
  insecure: { type: 'boolean', help: 'listen beyond this machine without encryption and authentication' },
};

/** Where an option stands in a file. */
export function fileNameOf(flag: string): string {
  const name = flag.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return memberOptions[flag]?.multiple === true ? `${name}s` : name;
}

export function variableOf(flag: string): string {
  const plural = memberOptions[flag]?.multiple === true ? 's' : '';
  return `CONCLAVE_${`${flag}${plural}`.replaceAll('-', '_').toUpperCase()}`;
}

/** The command line goes before the environment, and that before the file. Throws UsageError or OptionError. */
export function configurationOf(
  parsed: Arguments,
  environment: Readonly<Record<string, string | undefined>>,
): MemberConfiguration {
  const file = parsed.text('config') ?? environment['CONCLAVE_CONFIG'] ?? '';
  return mergeConfiguration([
    layerOf(parsed),
    layerOfEnvironment(environment),
    // As every variable of a member, an empty one counts as unset.
    file === '' ? {} : readConfigurationFile(file),
  ]);
}

function layerOfEnvironment(environment: Readonly<Record<string, string | undefined>>): ConfigurationLayer {
  const values: Record<string, unknown> = {};
  for (const [flag, { multiple, type }] of Object.entries(memberOptions)) {
    const text = environment[variableOf(flag)];
    if (text === undefined || text === '') continue;
    if (multiple === true) values[flag] = text.split(/\s+/).filter((one) => one !== '');
    else values[flag] = type === 'boolean' ? booleanOf(flag, text) : text;
  }
  try {
    return layerOf(new Arguments(values, [], []));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(error.message.replace(/^--([\w-]+)/, (_, flag: string) => `$${variableOf(flag)}`));
  }
}

function booleanOf(flag: string, text: string): boolean {
  if (text === 'true' || text === '1') return true;
  if (text === 'false' || text === '0') return false;
  throw new UsageError(`$${variableOf(flag)} ${JSON.stringify(text)}: true or false`);
}

function layerOf(parsed: Arguments): ConfigurationLayer {
  const layer: Record<string, unknown> = {};
  for (const name of ['data', 'cluster', 'join', 'listen', 'listen-peer']) layer[fileNameOf(name)] = parsed.text(name);
  layer['id'] = parsed.number('id', 1, 2 ** 32 - 1);
  layer['heartbeatMs'] = parsed.number('heartbeat-ms', 5, 60_000);
  layer['electionMs'] = parsed.number('election-ms', 10, 60_000);
  if (parsed.has('member')) layer['members'] = parsed.texts('member').map(parseMember);
  for (const flag of Object.keys(allowOptions)) if (parsed.has(flag)) layer[fileNameOf(flag)] = parsed.texts(flag);
  if (parsed.has('log-level')) layer['logLevel'] = logLevel(parsed, 'info');
  if (parsed.has('log-format')) layer['logFormat'] = logFormat(parsed);
  for (const flag of ['no-throttle', 'insecure']) if (parsed.has(flag)) layer[fileNameOf(flag)] = parsed.flag(flag);
  return layer;
}
