// The settings of a member. Their types, flags, environment variables and file fields all derive from this schema.

import { durationProblem, parseBytes } from '@conclave/formats';
import { memoryBudgets } from '@conclave/member';
import { z } from 'zod';

const maxMemberId = 2 ** 32 - 1;
const maxElectionMs = 60_000;
const maxWebhooks = 8;
const maxPrefixLength = 1_024;

/** How a setting appears on the command line. */
interface Usage {
  readonly help: string;
  /** Stands for the value. `FILE` and `DIR` mark paths. A setting without one is `true` or `false`. */
  readonly placeholder?: string;
  readonly defaultHelp?: string;
  readonly choices?: readonly string[];
}

export const settingUsage = z.registry<Usage>();

function setting<Schema extends z.ZodType>(schema: Schema, placeholder: string, help: string, more?: Partial<Usage>) {
  settingUsage.add<z.ZodType>(schema, { placeholder, help, ...more });
  return schema;
}

function toggle(help: string, byDefault = false) {
  return z.boolean().default(byDefault).register(settingUsage, { help });
}

const localPath = z
  .string()
  .min(1)
  .refine((text) => !/^[a-z][\w+.-]+:\/\//i.test(text), 'must be a local path, got a URL');

function path(placeholder: 'FILE' | 'DIR', help: string) {
  return setting(localPath.optional(), placeholder, help);
}

function list<Item extends z.ZodType>(item: Item, placeholder: string, help: string) {
  return setting(z.array(item).readonly().default([]), placeholder, help);
}

function choice<const Choice extends string>(choices: [Choice, ...Choice[]], placeholder: string, help: string) {
  return setting(z.enum(choices).prefault(choices[0] as never), placeholder, help, { choices });
}

/** A string with a unit. A bare number in the file gets the same advice as one in a flag. */
function quantity(findProblem: (text: string) => string | null) {
  const error = ({ input }: { readonly input?: unknown }) => findProblem(String(input));
  return z.string({ error }).refine((text) => findProblem(text) === null, { error });
}

function duration(minMs: number, byDefault: string, help: string) {
  return setting(quantity((text) => durationProblem(text, minMs, maxElectionMs)).default(byDefault), 'DURATION', help);
}

function budgetProblem(text: string): string | null {
  const { max, min } = memoryBudgets;
  if (/[MG]iB$/.test(text) && parseBytes(text) >= min && parseBytes(text) <= max) return null;
  return `must be from ${min / 2 ** 20}MiB to ${max / 2 ** 30}GiB, got ${JSON.stringify(text)}`;
}

const memberId = z.int().refine((id) => id >= 1 && id <= maxMemberId, {
  error: ({ input }) => `must be from 1 to ${maxMemberId}, got ${String(input)}`,
});
const urls = z.strictObject({ clientUrl: z.string(), peerUrl: z.string() });

const eventTypes = [
  'release.proposed',
  'release.approved',
  'release.completed',
  'release.rolled-back',
  'policy.changed',
  'alarm.raised',
  'alarm.cleared',
] as const;

const webhook = z.strictObject({
  name: z.string().regex(/^[a-z0-9-]{1,32}$/, 'must be 1 to 32 lowercase letters, digits or dashes'),
  urlFile: localPath,
  secretFile: localPath.optional(),
  events: z.array(z.enum(eventTypes)).min(1).readonly().default(eventTypes),
  prefix: z.string().max(maxPrefixLength).default(''),
});

export type WebhookSettings = Readonly<z.output<typeof webhook>>;

const webhooks = z
  .array(webhook)
  .max(maxWebhooks)
  .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, 'must have different names');

const dashboardUrl = z.url({
  protocol: /^https?$/,
  error: ({ input }) => `must be an https:// or http:// URL, got ${JSON.stringify(input)}`,
});

export const settingsSchema = z.strictObject({
  data: path('DIR', 'data directory'),
  id: setting(memberId.optional(), 'N', 'ID of this founding member'),
  advertise: setting(urls.optional(), 'C,P', 'client URL and peer URL of this server, instead of --id'),
  cluster: setting(z.string().optional(), 'NAME', 'cluster name, the same on all members'),
  members: list(
    z.strictObject({ id: memberId, ...urls.shape }),
    'ID=C,P',
    'ID, client URL and peer URL of a founding member',
  ),
  foundingSecret: path('FILE', 'secret that all founding members share, required beyond loopback'),
  join: setting(z.string().optional(), 'TOKEN', 'join an existing cluster with a token from `conclave member add`'),
  repair: toggle('let a damaged member rejoin under a new ID', true),
  rejoinSecret: path('FILE', 'secret that all members share, with which one that lost its disk rejoins'),
  listen: setting(z.string().optional(), 'HOST:PORT', 'address for clients', { defaultHelp: 'from the client URL' }),
  listenPeer: setting(z.string().optional(), 'HOST:PORT', 'address for peers', { defaultHelp: 'from the peer URL' }),
  tlsCert: path('FILE', 'TLS certificate chain for the client port, in PEM format'),
  tlsKey: path('FILE', 'private key of that certificate'),
  etcdClientCa: path('FILE', 'CAs whose certificates identify clients of the etcd API'),
  plaintext: toggle('also accept clients without TLS, during a migration to TLS'),
  enforceAccess: toggle('enforce access rules even on loopback or with --insecure'),
  etcd: toggle('also serve the etcd v3 API on the client port'),
  allowHosts: list(z.string(), 'NAME', 'allow this HTTP host name, or .NAME to include subdomains'),
  allowOrigins: list(z.string(), 'URL', 'allow web pages from this origin'),
  heartbeatInterval: duration(5, '100ms', 'Raft heartbeat interval'),
  electionTimeout: duration(10, '1s', 'Raft election timeout'),
  logLevel: choice(['info', 'warn', 'error', 'silent'], 'LEVEL', 'info, warn, error or silent'),
  logFormat: choice(['json', 'text'], 'FORMAT', 'json or text'),
  auditLog: path('FILE', 'append sign-ins, refusals and admin actions to this file'),
  webhooks: setting(webhooks.readonly().default([]), 'JSON', 'send releases and alarms to this webhook'),
  dashboardUrl: setting(dashboardUrl.optional(), 'URL', 'address of the dashboard, for the links in webhooks', {
    defaultHelp: 'from the client URL',
  }),
  memoryBudget: setting(quantity(budgetProblem).optional(), 'SIZE', 'memory for buffers, connections and the state', {
    defaultHelp: "the container's limit",
  }),
  insecure: toggle('allow non-loopback addresses without TLS or authentication'),
});

/** The settings with their defaults. See docs/reference/server-configuration.md. */
export type Settings = Readonly<z.output<typeof settingsSchema>>;
