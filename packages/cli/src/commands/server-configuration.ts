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
  logFormatOption,
  logLevelOption,
  parseLogFormat,
  parseLogLevel,
  parseMember,
  timeOptions,
} from './server-flags.ts';

/** Server flags that can also be set in the environment or the configuration file. */
export const memberOptions: Readonly<Record<string, Option>> = {
  data: { type: 'string', value: 'DIR', help: 'data directory' },
  id: { type: 'string', value: 'N', help: 'ID of this founding member' },
  cluster: { type: 'string', value: 'NAME', help: 'cluster name, the same on all members' },
  member: {
    type: 'string',
    multiple: true,
    value: 'ID=C,P',
    help: 'ID, client URL and peer URL of a founding member',
  },
  'founding-secret': {
    type: 'string',
    value: 'FILE',
    help: 'secret that all founding members share, required beyond loopback',
  },
  join: { type: 'string', value: 'TOKEN', help: 'join an existing cluster with a token from `conclave member add`' },
  listen: { type: 'string', value: 'HOST:PORT', help: 'address for clients', default: 'from the client URL' },
  'listen-peer': { type: 'string', value: 'HOST:PORT', help: 'address for peers', default: 'from the peer URL' },
  'tls-cert': { type: 'string', value: 'FILE', help: 'TLS certificate chain for the client port, in PEM format' },
  'tls-key': { type: 'string', value: 'FILE', help: 'private key of that certificate' },
  plaintext: { type: 'boolean', help: 'also accept clients without TLS, during a migration to TLS' },
  'enforce-access': { type: 'boolean', help: 'enforce access rules even on loopback or with --insecure' },
  ...allowOptions,
  ...timeOptions,
  ...logLevelOption('info'),
  ...logFormatOption,
  'audit-log': { type: 'string', value: 'FILE', help: 'append sign-ins, refusals and admin actions to this file' },
  'no-throttle': { type: 'boolean', help: 'do not throttle client addresses that cause most of the load' },
  insecure: { type: 'boolean', help: 'allow non-loopback addresses without TLS or authentication' },
};

export function toFileKey(flag: string): string {
  const name = flag.replaceAll(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  return memberOptions[flag]?.multiple === true ? `${name}s` : name;
}

export function toVariableName(flag: string): string {
  const plural = memberOptions[flag]?.multiple === true ? 's' : '';
  return `CONCLAVE_${`${flag}${plural}`.replaceAll('-', '_').toUpperCase()}`;
}

/** Merges flags, environment and file, in that order of precedence. Throws `UsageError` or `OptionError`. */
export function loadConfiguration(
  parsed: Arguments,
  environment: Readonly<Record<string, string | undefined>>,
): MemberConfiguration {
  const file = parsed.text('config') ?? environment['CONCLAVE_CONFIG'] ?? '';
  return mergeConfiguration([
    readFlags(parsed),
    readEnvironment(environment),
    // An empty variable counts as unset.
    file === '' ? {} : readConfigurationFile(file),
  ]);
}

function readEnvironment(environment: Readonly<Record<string, string | undefined>>): ConfigurationLayer {
  const values: Record<string, unknown> = {};
  for (const [flag, { multiple, type }] of Object.entries(memberOptions)) {
    const text = environment[toVariableName(flag)];
    if (text === undefined || text === '') continue;
    if (multiple === true) values[flag] = text.split(/\s+/).filter((item) => item !== '');
    else values[flag] = type === 'boolean' ? parseBoolean(flag, text) : text;
  }
  try {
    return readFlags(new Arguments(values, [], []));
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    throw new UsageError(error.message.replace(/^--([\w-]+)/, (_, flag: string) => `$${toVariableName(flag)}`));
  }
}

function parseBoolean(flag: string, text: string): boolean {
  if (text === 'true' || text === '1') return true;
  if (text === 'false' || text === '0') return false;
  throw new UsageError(`$${toVariableName(flag)} must be true or false, got ${JSON.stringify(text)}`);
}

function readFlags(parsed: Arguments): ConfigurationLayer {
  const layer: Record<string, unknown> = {};
  for (const name of ['data', 'cluster', 'founding-secret', 'join', 'listen', 'listen-peer', 'tls-cert', 'tls-key'])
    layer[toFileKey(name)] = parsed.text(name);
  layer['auditLog'] = parsed.text('audit-log');
  layer['id'] = parsed.number('id', 1, 2 ** 32 - 1);
  layer['heartbeatMs'] = parsed.number('heartbeat-ms', 5, 60_000);
  layer['electionMs'] = parsed.number('election-ms', 10, 60_000);
  if (parsed.has('member')) layer['members'] = parsed.texts('member').map(parseMember);
  for (const flag of Object.keys(allowOptions)) if (parsed.has(flag)) layer[toFileKey(flag)] = parsed.texts(flag);
  if (parsed.has('log-level')) layer['logLevel'] = parseLogLevel(parsed, 'info');
  if (parsed.has('log-format')) layer['logFormat'] = parseLogFormat(parsed);
  for (const flag of ['plaintext', 'enforce-access', 'no-throttle', 'insecure'])
    if (parsed.has(flag)) layer[toFileKey(flag)] = parsed.flag(flag);
  return layer;
}
