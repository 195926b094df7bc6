import { isIPv6 } from 'node:net';
import { certificateName } from '../../certificate-directory.ts';

const clientPort = 7400;
const peerPort = 7500;

/** How a server enters its cluster: as one of the founders, or with a join token. */
export type Place =
  | { readonly host: string; readonly cluster: string; readonly founders: readonly string[] }
  | { readonly host: string; readonly token: string };

/** The fields of a configuration file. Relative paths start at its directory. */
export type Fields = Readonly<Record<string, unknown>>;

const identityFields = new Set(['id', 'advertise', 'cluster', 'members', 'foundingSecret', 'join']);

/** Returns the configuration for a server at `place`. It keeps all previous settings except the server's identity. */
export function configure(place: Place, previous: Fields): Fields {
  // The host itself may be behind NAT, or resolve to loopback on its own server.
  const everyAddress = isIPv6(place.host) ? '[::]' : '0.0.0.0';
  return {
    ...identityOf(place),
    data: '/var/lib/conclave/member',
    listen: `${everyAddress}:${clientPort}`,
    listenPeer: `${everyAddress}:${peerPort}`,
    tlsCert: `${certificateName(place.host)}.crt`,
    tlsKey: `${certificateName(place.host)}.key`,
    ...Object.fromEntries(Object.entries(previous).filter(([name]) => !identityFields.has(name))),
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
