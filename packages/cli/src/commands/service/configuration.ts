import { isIPv6 } from 'node:net';
import { resolve } from 'node:path';
import { CertificateChain } from '@conclave/server';
import { certificateName } from '../../certificate-directory.ts';
import { UsageError } from '../../exit.ts';
import { formatError } from '../../output.ts';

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
export function configure(place: Place, previous: Fields): Fields {
  // The host itself may be behind NAT, or resolve to loopback on its own server.
  const everyAddress = isIPv6(place.host) ? '[::]' : '0.0.0.0';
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

function identityOf(place: Place): Fields {
  if ('token' in place) return { join: place.token };
  const { cluster, founders, host } = place;
  const members = founders.map((founder, index) => {
    const origin = `wss://${isIPv6(founder) ? `[${founder}]` : founder}`;
    return { id: index + 1, clientUrl: `${origin}:${clientPort}`, peerUrl: `${origin}:${peerPort}` };
  });
  return { id: founders.indexOf(host) + 1, cluster, members, foundingSecret: 'founding.secret' };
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
      problems.add(formatError(error));
    }
  }
  throw new UsageError(`${[...problems].join(', and ')}. Copy the files from \`conclave cert create\` to ${directory}`);
}
