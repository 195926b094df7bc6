import { isUtf8 } from 'node:buffer';
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { findRepeatedField } from '@conclave/protocol';
import { z } from 'zod';
import { memoryBudgetsMib } from './memory-budget.ts';
import { type MemberOptions, type MemberUrls, OptionError, type ServerUrls } from './options.ts';
import { parseAllowed } from './origin-policy.ts';

const logFormats = ['json', 'text'] as const;
const logLevels = ['debug', 'info', 'warn', 'error', 'silent'] as const;

const maxMemberId = 2 ** 32 - 1;
const maxElectionMs = 60_000;
const heartbeatsPerElection = 3;

const memberUrlsSchema = z.strictObject({
  id: z.int().min(1).max(maxMemberId),
  clientUrl: z.string(),
  peerUrl: z.string(),
});

/** A member's configuration, merged from the command line, the environment and a file. */
export interface MemberConfiguration {
  readonly data: string;
  readonly id?: number | undefined;
  readonly advertise?: ServerUrls | undefined;
  readonly cluster?: string | undefined;
  readonly members: readonly MemberUrls[];
  readonly join?: string | undefined;
  readonly foundingSecret?: string | undefined;
  readonly listen?: string | undefined;
  readonly listenPeer?: string | undefined;
  readonly tlsCert?: string | undefined;
  readonly tlsKey?: string | undefined;
  readonly etcd: boolean;
  readonly etcdClientCa?: string | undefined;
  readonly plaintext: boolean;
  readonly enforceAccess: boolean;
  readonly allowHosts: readonly string[];
  readonly allowOrigins: readonly string[];
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly logLevel: (typeof logLevels)[number];
  readonly logFormat: (typeof logFormats)[number];
  readonly auditLog?: string | undefined;
  readonly memoryBudgetMib?: number | undefined;
  readonly noThrottle: boolean;
  readonly insecure: boolean;
}

/** The settings from one of those sources. */
export type ConfigurationLayer = {
  readonly [Name in keyof MemberConfiguration]?: MemberConfiguration[Name] | undefined;
};

const localPath = z
  .string()
  .min(1)
  .refine((text) => !/^[a-z][\w+.-]+:\/\//i.test(text), 'must be a local path, got a URL');

const layerSchema = z
  .strictObject({
    data: localPath,
    id: z.int().min(1).max(maxMemberId),
    advertise: memberUrlsSchema.omit({ id: true }),
    cluster: z.string(),
    members: z.array(memberUrlsSchema),
    join: z.string(),
    foundingSecret: localPath,
    listen: z.string(),
    listenPeer: z.string(),
    tlsCert: localPath,
    tlsKey: localPath,
    etcd: z.boolean(),
    etcdClientCa: localPath,
    plaintext: z.boolean(),
    enforceAccess: z.boolean(),
    allowHosts: z.array(z.string()),
    allowOrigins: z.array(z.string()),
    heartbeatMs: z.int().min(5).max(maxElectionMs),
    electionMs: z.int().min(10).max(maxElectionMs),
    logLevel: z.enum(logLevels),
    logFormat: z.enum(logFormats),
    auditLog: localPath,
    memoryBudgetMib: z.int().min(memoryBudgetsMib.min).max(memoryBudgetsMib.max),
    noThrottle: z.boolean(),
    insecure: z.boolean(),
  })
  .partial();

const defaults = {
  members: [],
  etcd: false,
  plaintext: false,
  enforceAccess: false,
  allowHosts: [],
  allowOrigins: [],
  heartbeatMs: 100,
  electionMs: 1_000,
  logLevel: 'info',
  logFormat: 'json',
  noThrottle: false,
  insecure: false,
} as const;

const pathSettings = ['data', 'foundingSecret', 'tlsCert', 'tlsKey', 'etcdClientCa', 'auditLog'] as const;

/**
 * Reads a JSON file. Relative paths in it start at its directory. Throws an OptionError that names the file and
 * everything that is wrong in it.
 */
export function readConfigurationFile(path: string): ConfigurationLayer {
  const layer = { ...validateLayer(readJson(path), path) };
  for (const name of pathSettings) if (layer[name] !== undefined) layer[name] = resolve(dirname(path), layer[name]);
  return layer;
}

function readJson(path: string): unknown {
  try {
    const bytes = readFileSync(path);
    if (!isUtf8(bytes)) throw new Error('the file must be UTF-8');
    // Not toString(): that would keep a byte order mark, which editors on Windows write and JSON.parse rejects.
    const text = new TextDecoder().decode(bytes);
    const value: unknown = JSON.parse(text);
    const repeated = findRepeatedField(text);
    if (repeated !== null) throw new Error(`${JSON.stringify(repeated)} is set twice`);
    return value;
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new OptionError(`${path}: ${code ?? message}`, { cause: error });
  }
}

/** Merges and validates the layers. Earlier layers take precedence. Throws OptionError. */
export function mergeConfiguration(layers: readonly ConfigurationLayer[]): MemberConfiguration {
  const merged: Record<string, unknown> = { ...defaults };
  for (const source of layers.toReversed()) {
    for (const [name, value] of Object.entries(source)) if (value !== undefined) merged[name] = value;
  }
  const validated = validateLayer(merged, 'configuration');
  if (validated.data === undefined) throw new OptionError(describeMissing('data'));
  // All other required settings have defaults.
  const configuration = validated as MemberConfiguration;
  parseAllowed(configuration);
  const { advertise, cluster, electionMs, heartbeatMs, id, join } = configuration;
  if (electionMs < heartbeatMs * heartbeatsPerElection) {
    const minimum = `${heartbeatsPerElection} times heartbeatMs (${heartbeatMs})`;
    throw new OptionError(`electionMs must be at least ${minimum}, got ${electionMs}`);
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
  const { advertise, cluster, data, id, join, listen, listenPeer, members, ...rest } = configuration;
  const runOptions = {
    ...rest,
    directory: data,
    ...(listen === undefined ? {} : { listen }),
    ...(listenPeer === undefined ? {} : { listenPeer }),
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

function validateLayer(value: unknown, source: string): ConfigurationLayer {
  const result = layerSchema.safeParse(value);
  if (result.success) return result.data;
  const issues = result.error.issues.map(({ message, path }) =>
    path.length === 0 ? message : `${path.map(String).join('.')}: ${message}`,
  );
  throw new OptionError(`${source}: ${issues.join('; ')}`);
}
