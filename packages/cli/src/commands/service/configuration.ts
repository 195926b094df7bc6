import dns from 'node:dns/promises';
import { once } from 'node:events';
import { createServer, isIP, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '@conclave/formats';
import {
  CertificateChain,
  checkPlace,
  checkStart,
  type FoundingOptions,
  findDirectoryConflict,
  isLoopback,
  type JoiningOptions,
  listenAddresses,
  mergeConfiguration,
  parseEndpoint,
  toMemberOptions,
} from '@conclave/server';
import { certificateName } from '../../certificate-directory.ts';
import { UsageError } from '../../exit.ts';

const clientPort = 7400;
const peerPort = 7500;

/** How a server enters its cluster: as one of the founders, or with a join token. */
export type Place =
  | { readonly host: string; readonly cluster: string; readonly founders: readonly string[] }
  | { readonly host: string; readonly token: string };

/** The fields of a configuration file. Relative paths start at its directory. */
export type Fields = Readonly<Record<string, unknown>>;

const identityFields = new Set(['id', 'advertise', 'cluster', 'members', 'foundingSecret', 'join']);

/** The values of `listen` and `listenPeer` that `configure` has chosen itself. */
const ownAddress = new RegExp(`^(?:0\\.0\\.0\\.0|\\[::\\]):(?:${clientPort}|${peerPort})$`);

/** Returns the names of the files that `cert create` writes for a host. */
function certificateOf(host: string): { readonly tlsCert: string; readonly tlsKey: string } {
  return { tlsCert: `${certificateName(host)}.crt`, tlsKey: `${certificateName(host)}.key` };
}

/** Returns the configuration for a server at `place`. It keeps the operator's previous settings. */
export function configure(place: Place, previous: Fields, hasIpv6: boolean = isIpv6Enabled()): Fields {
  // The host itself may be behind NAT, or resolve to loopback on its own server. `[::]` also accepts IPv4.
  const everyAddress = isIPv6(place.host) || (isIP(place.host) === 0 && hasIpv6) ? '[::]' : '0.0.0.0';
  const isKept = ([name, value]: [string, unknown]): boolean =>
    !identityFields.has(name) && !(name.startsWith('listen') && ownAddress.test(String(value)));
  return {
    ...identityOf(place),
    data: '/var/lib/conclave/member',
    listen: `${everyAddress}:${clientPort}`,
    listenPeer: `${everyAddress}:${peerPort}`,
    ...certificateOf(place.host),
    ...Object.fromEntries(Object.entries(previous).filter(isKept)),
  };
}

/** Any address counts, because the public one may be on the loopback interface, or be assigned later. */
function isIpv6Enabled(): boolean {
  return Object.values(networkInterfaces()).some((addresses = []) => addresses.some(({ family }) => family === 'IPv6'));
}

/** Returns `false` for a name that does not resolve yet. */
async function hasOnlyIpv6(host: string): Promise<boolean> {
  const addresses = await dns.lookup(host, { all: true }).catch(() => []);
  return addresses.length > 0 && addresses.every(({ family }) => family === 6);
}

function identityOf(place: Place): Fields {
  if ('token' in place) return { join: place.token };
  const { cluster, founders, host } = place;
  const members = founders.map((founder, index) => {
    const origin = `wss://${isIPv6(founder) ? `[${founder}]` : founder}`;
    return { id: index + 1, clientUrl: `${origin}:${clientPort}`, peerUrl: `${origin}:${peerPort}` };
  });
  return { id: founders.indexOf(host) + 1, cluster, members, foundingSecret: 'founding.secret' };
}

/** Wildcards, and link-local and multicast addresses. */
const unreachableHost = /^(?:\*|0\.0\.0\.0$|::$|(?:fe[89ab]|ff[\da-f])[\da-f]:)/;

/** Rejects with `UsageError` or `OptionError` unless a member with `fields` can start, and be reached at its host. */
export async function assertReachable(fields: Fields, place: Place): Promise<void> {
  const hosts = 'founders' in place ? place.founders : [place.host];
  const unreachable = hosts.find((host) => unreachableHost.test(host) || (isLoopback(host) && hosts.length > 1));
  if (unreachable !== undefined)
    throw new UsageError(`a host must be a name or an address at which other servers reach one, got ${unreachable}`);
  const options = optionsOf(fields);
  const own = checkPlace(options);
  if (parseEndpoint(own.clientUrl).host !== place.host || !own.clientUrl.startsWith('wss:'))
    throw new UsageError(`the token must be for a client URL at wss://${place.host}, got one for ${own.clientUrl}`);
  const { clients, peers } = listenAddresses(options, own);
  for (const [name, { host, port }, url] of [
    ['listen', clients, own.clientUrl],
    ['listenPeer', peers, own.peerUrl],
  ] as const) {
    const refuse = (problem: string): UsageError =>
      new UsageError(`the member would listen on ${String(fields[name])}, ${problem}: set "${name}" in the file`);
    const advertised = parseEndpoint(url);
    // With any other address, the operator may have put a proxy in between.
    if (isWildcard(host) && port !== advertised.port) throw refuse(`but its URL is ${url}`);
    if (host === '0.0.0.0' && (await hasOnlyIpv6(advertised.host))) throw refuse(`but ${url} has no IPv4 address`);
    const probe = createServer().listen(0, host);
    await once(probe, 'listening').catch(({ code }: NodeJS.ErrnoException) => {
      throw refuse(`which fails on this server with ${code}`);
    });
    probe.close();
  }
  const isOverlapping = clients.host === peers.host || isWildcard(clients.host) || isWildcard(peers.host);
  if (isOverlapping && clients.port === peers.port)
    throw new UsageError(`"listen" and "listenPeer" must differ in their ports, got ${clients.port} for both`);
}

function isWildcard(host: string): boolean {
  return host === '::' || host === '0.0.0.0';
}

/** Rejects with `OptionError` if the member would refuse to start with `fields`, whose file is in `directory`. */
export async function assertCanStart(fields: Fields, directory: string): Promise<void> {
  const options = optionsOf(fields);
  const foundingSecret = options.foundingSecret && resolve(directory, options.foundingSecret);
  await checkStart({ ...options, foundingSecret });
}

/** Rejects with `UsageError` if the place changes to one that the member in the data directory cannot take. */
export async function assertFitsData(fields: Fields, previous: Fields): Promise<void> {
  if (['id', 'cluster', 'members', 'join'].every((name) => isDeepStrictEqual(fields[name], previous[name]))) return;
  const conflict = await findDirectoryConflict(optionsOf(fields));
  if (conflict === null) return;
  throw new UsageError(
    `${conflict}. Pass the values that it was installed with, or stop the service and move the directory away`,
  );
}

/** `configure` drops `advertise`, so the options are those of a founder or have a token. */
function optionsOf(fields: Fields): FoundingOptions | JoiningOptions {
  return toMemberOptions(mergeConfiguration([fields])) as FoundingOptions | JoiningOptions;
}

/**
 * Returns `fields` if their certificate is valid for the host, and otherwise switches to the host's own files in
 * `directory`. Rejects with `UsageError` if those are no better.
 */
export async function withValidCertificate(fields: Fields, host: string, directory: string): Promise<Fields> {
  const problems = new Set<string>();
  for (const candidate of [fields, { ...fields, ...certificateOf(host) }]) {
    const [cert = '', key = ''] = ['tlsCert', 'tlsKey'].map((name) => resolve(directory, String(candidate[name])));
    try {
      const problem = await (await CertificateChain.read(cert, key)).findProblem(host);
      if (problem === null) return candidate;
      problems.add(`the certificate in ${cert} ${problem}`);
    } catch (error) {
      problems.add(messageOf(error));
    }
  }
  throw new UsageError(`${[...problems].join(', and ')}. Copy the files from \`conclave cert create\` to ${directory}`);
}
