import { dirname, resolve } from 'node:path';
import { readTextSync } from '@conclave/files/input';
import { parseBytes, parseDuration } from '@conclave/formats';
import { parseJsonInput } from './json-input.ts';
import { type MemberOptions, OptionError, type ServerUrls } from './options.ts';
import { parseAllowed } from './origin-policy.ts';
import { type Settings, settingsSchema, settingUsage } from './settings.ts';

const heartbeatsPerElection = 3;
const maxFileBytes = 1_048_576;

/** A member's configuration, merged from the command line, the environment and a file. */
export type MemberConfiguration = Settings & { readonly data: string };

/** The settings from one of those sources, without defaults. */
type ConfigurationLayer = Record<string, unknown>;

/**
 * Reads a JSON file. Relative paths in it start at its directory. Throws an OptionError that names the file and
 * everything that is wrong in it.
 */
export function readConfigurationFile(path: string): ConfigurationLayer {
  const layer = readJson(path) as ConfigurationLayer;
  const { webhooks } = validate(layer, path);
  const locate = (file: string): string => resolve(dirname(path), file);
  for (const [name, schema] of Object.entries(settingsSchema.shape)) {
    const isPath = /^(?:FILE|DIR)$/.test(settingUsage.get(schema)?.placeholder ?? '');
    if (isPath && typeof layer[name] === 'string') layer[name] = locate(layer[name]);
  }
  layer['webhooks'] &&= webhooks.map(({ secretFile, urlFile, ...rest }) => ({
    ...rest,
    urlFile: locate(urlFile),
    secretFile: secretFile && locate(secretFile),
  }));
  return layer;
}

function readJson(path: string): unknown {
  try {
    return parseJsonInput(readTextSync(path, { maxBytes: maxFileBytes }));
  } catch (error) {
    throw new OptionError(`${path}: ${(error as Error).message}`, { cause: error });
  }
}

/** Merges the layers and validates each setting. Earlier layers take precedence. Throws OptionError. */
export function mergeSettings(layers: readonly ConfigurationLayer[]): Settings {
  const merged: ConfigurationLayer = {};
  for (const source of layers.toReversed()) {
    for (const [name, value] of Object.entries(source)) if (value !== undefined) merged[name] = value;
  }
  return validate(merged, 'configuration');
}

/** Like `mergeSettings`, but also checks that the settings together describe a member. */
export function mergeConfiguration(layers: readonly ConfigurationLayer[]): MemberConfiguration {
  const validated = mergeSettings(layers);
  if (validated.data === undefined) throw new OptionError(describeMissing('data'));
  const configuration = { ...validated, data: validated.data };
  parseAllowed(configuration);
  const { advertise, cluster, electionTimeout, heartbeatInterval, id, join } = configuration;
  if (parseDuration(electionTimeout) < parseDuration(heartbeatInterval) * heartbeatsPerElection) {
    const minimum = `${heartbeatsPerElection} times the heartbeat interval (${heartbeatInterval})`;
    throw new OptionError(`the election timeout must be at least ${minimum}, got ${electionTimeout}`);
  }
  if (advertise !== undefined) return { ...configuration, id: findFounder(configuration, advertise) };
  if (join === undefined && (id === undefined || cluster === undefined)) {
    throw new OptionError(`${describeMissing(id === undefined ? 'id' : 'cluster')}, or use a join token`);
  }
  return configuration;
}

/** Returns the ID of the founding member at the advertised address, if there is one. */
function findFounder({ cluster, id, members }: MemberConfiguration, { peerUrl }: ServerUrls): number | undefined {
  if (cluster === undefined) throw new OptionError(describeMissing('cluster'));
  const found = members.find((member) => member.peerUrl === peerUrl)?.id;
  if (id === undefined || id === found) return found;
  throw new OptionError(`id is ${id}, but that member is not at the advertised ${peerUrl}: set only one of the two`);
}

function describeMissing(name: 'data' | 'id' | 'cluster'): string {
  return `${name} is required: set --${name}, $CONCLAVE_${name.toUpperCase()} or "${name}" in the --config file`;
}

export function toMemberOptions(configuration: MemberConfiguration): MemberOptions {
  const { advertise, cluster, data, electionTimeout, heartbeatInterval, id, join, members, memoryBudget, ...rest } =
    configuration;
  const runOptions = {
    ...rest,
    directory: data,
    heartbeatMs: parseDuration(heartbeatInterval),
    electionMs: parseDuration(electionTimeout),
    memoryBudgetMib: memoryBudget === undefined ? undefined : parseBytes(memoryBudget) / 2 ** 20,
  };
  if (advertise !== undefined && id === undefined) {
    return { ...runOptions, advertise, cluster: cluster ?? '', members, ...(join === undefined ? {} : { join }) };
  }
  if (join === undefined) return { ...runOptions, id: id ?? 0, cluster: cluster ?? '', members };
  return {
    ...runOptions,
    join,
    members,
    ...(id === undefined ? {} : { id }),
    ...(cluster === undefined ? {} : { cluster }),
  };
}

function validate(value: unknown, source: string): Settings {
  const result = settingsSchema.safeParse(value);
  if (result.success) return result.data;
  const issues = result.error.issues.map(({ message, path }) =>
    path.length === 0 ? message : `${path.map(String).join('.')}: ${message}`,
  );
  throw new OptionError(`${source}: ${issues.join('; ')}`);
}
