import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { OptionError } from './option-error.ts';
import type { GivenMember, MemberOptions } from './options.ts';
import { parseAllowed } from './origin-policy.ts';

const logFormats = ['json', 'text'] as const;
const logLevels = ['debug', 'info', 'warn', 'error', 'silent'] as const;

const maxMemberId = 2 ** 32 - 1;
const maxElectionMs = 60_000;
const heartbeatsPerElection = 3;

const givenMember = z.strictObject({
  id: z.int().min(1).max(maxMemberId),
  clientUrl: z.string(),
  peerUrl: z.string(),
});

/** What a member is told, wherever it stands: in a file, in the environment, on the command line. */
export interface MemberConfiguration {
  readonly data: string;
  readonly id?: number | undefined;
  readonly cluster?: string | undefined;
  readonly members: readonly GivenMember[];
  readonly join?: string | undefined;
  readonly listen?: string | undefined;
  readonly listenPeer?: string | undefined;
  readonly allowHosts: readonly string[];
  readonly allowOrigins: readonly string[];
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly logLevel: (typeof logLevels)[number];
  readonly logFormat: (typeof logFormats)[number];
  readonly noThrottle: boolean;
  readonly insecure: boolean;
}

/** One place that says some of it. */
export type ConfigurationLayer = {
  readonly [Name in keyof MemberConfiguration]?: MemberConfiguration[Name] | undefined;
};

const layer = z
  .strictObject({
    data: z.string().min(1),
    id: z.int().min(1).max(maxMemberId),
    cluster: z.string(),
    members: z.array(givenMember),
    join: z.string(),
    listen: z.string(),
    listenPeer: z.string(),
    allowHosts: z.array(z.string()),
    allowOrigins: z.array(z.string()),
    heartbeatMs: z.int().min(5).max(maxElectionMs),
    electionMs: z.int().min(10).max(maxElectionMs),
    logLevel: z.enum(logLevels),
    logFormat: z.enum(logFormats),
    noThrottle: z.boolean(),
    insecure: z.boolean(),
  })
  .partial();

const defaults = {
  members: [],
  allowHosts: [],
  allowOrigins: [],
  heartbeatMs: 100,
  electionMs: 1_000,
  logLevel: 'info',
  logFormat: 'json',
  noThrottle: false,
  insecure: false,
} as const;

/** Reads a JSON file. Throws an OptionError that names the file and everything that is wrong in it. */
export function readConfigurationFile(path: string): ConfigurationLayer {
  let text: string;
  try {
    // Not 'utf8': that would keep a byte order mark, which editors on Windows write and JSON.parse rejects.
    text = new TextDecoder().decode(readFileSync(path));
  } catch (error) {
    throw new OptionError(`${path}: ${(error as NodeJS.ErrnoException).code ?? String(error)}`, { cause: error });
  }
  try {
    return checked(JSON.parse(text), path);
  } catch (error) {
    if (error instanceof SyntaxError) throw new OptionError(`${path}: ${error.message}`, { cause: error });
    throw error;
  }
}

/** Who a member is, is said in one place: a token beside the name of a cluster from another place would be a contradiction. */
const identity = ['id', 'cluster', 'join'] as const;

/** The first layer that says something has it. Throws OptionError. */
export function mergeConfiguration(layers: readonly ConfigurationLayer[]): MemberConfiguration {
  const who = layers.find((one) => identity.some((name) => one[name] !== undefined)) ?? {};
  const merged: Record<string, unknown> = { ...defaults };
  for (const one of layers.toReversed()) {
    for (const [name, value] of Object.entries(one)) if (value !== undefined) merged[name] = value;
  }
  if (who.join !== undefined && who.id === undefined && who.cluster === undefined) {
    delete merged['id'];
    delete merged['cluster'];
  } else if (who.join === undefined) delete merged['join'];
  const known = checked(merged, 'configuration');
  if (known.data === undefined) throw new OptionError(missing('data'));
  // Everything else that must be there has a default.
  const whole = known as MemberConfiguration;
  parseAllowed(whole);
  const { cluster, electionMs, heartbeatMs, id, join } = whole;
  if (electionMs < heartbeatMs * heartbeatsPerElection) {
    const least = `at least ${heartbeatsPerElection} times heartbeatMs, which is ${heartbeatMs}`;
    throw new OptionError(`electionMs ${electionMs}: ${least}`);
  }
  if (join !== undefined && (id !== undefined || cluster !== undefined)) {
    throw new OptionError(`${id === undefined ? 'cluster' : 'id'}: the join token says it`);
  }
  if (join === undefined && (id === undefined || cluster === undefined)) {
    throw new OptionError(`${missing(id === undefined ? 'id' : 'cluster')}, and there is no join token`);
  }
  return whole;
}

/** With all the places where it could have been said. */
function missing(name: 'data' | 'id' | 'cluster'): string {
  return `${name}: it is missing (--${name}, $CONCLAVE_${name.toUpperCase()}, or ${name} in the file of --config)`;
}

export function toMemberOptions(configuration: MemberConfiguration): MemberOptions {
  const { cluster, data, id, join, listen, listenPeer, members, ...rest } = configuration;
  const run = {
    ...rest,
    directory: data,
    ...(listen === undefined ? {} : { listen }),
    ...(listenPeer === undefined ? {} : { listenPeer }),
  };
  if (join !== undefined) return { ...run, join, members };
  return { ...run, id: id ?? 0, cluster: cluster ?? '', members };
}

function checked(value: unknown, where: string): ConfigurationLayer {
  const result = layer.safeParse(value);
  if (result.success) return result.data;
  const issues = result.error.issues.map(({ message, path }) => `${path.map(String).join('.') || 'it'}: ${message}`);
  throw new OptionError(`${where}: ${issues.join('; ')}`);
}
