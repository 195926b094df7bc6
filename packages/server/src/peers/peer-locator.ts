import { ADDRCONFIG, type LookupAddress, lookup } from 'node:dns';
import { isIP, isIPv4, type LookupFunction } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { bounds } from '../bounds.ts';
import { parseEndpoint } from '../config/options.ts';
import { presentedCertificate } from '../tls/presented-certificate.ts';
import { encodePublicKey } from './member-key.ts';
import { type DialerOptions, dial, secure } from './peer-tls.ts';

/** The other end of an admitted connection from a peer. */
export interface PeerSource {
  readonly address: string;
  readonly key: string;
}

/** The IP addresses at which to dial a URL. */
export interface PeerLocation {
  readonly addresses: readonly LookupAddress[];
  /** True if the address is the one that the peer has connected from, and did not come from DNS. */
  readonly isSource: boolean;
}

/**
 * Finds the IP addresses of one peer: the address that it has connected from if it also listens there, and otherwise
 * those in DNS. See docs/decisions/peer-addresses.md.
 */
export class PeerLocator {
  readonly #tls: DialerOptions;
  readonly #onFound: (address: string) => void;
  /** Unfinished lookups, by host name. Each occupies a thread of libuv's pool, and cannot be canceled. */
  readonly #lookups = new Map<string, Promise<LookupAddress[]>>();
  #probe: { readonly address: string; readonly socket: TLSSocket } | null = null;
  #found: { readonly url: string; readonly location: PeerLocation } | null = null;

  /** `onFound` is called when the peer turns out to listen at an address that it has connected from. */
  constructor(tls: DialerOptions, onFound: (address: string) => void) {
    this.#tls = tls;
    this.#onFound = onFound;
  }

  /** Takes as long as the resolver does. One that has to skip a dead name server outlasts a connection's timeout. */
  async locate(url: string): Promise<PeerLocation> {
    if (this.#found?.url === url) return this.#found.location;
    const { host } = parseEndpoint(url);
    const addresses = this.#lookups.getOrInsertComputed(host, () =>
      lookUp(host).finally(() => this.#lookups.delete(host)),
    );
    return { addresses: await addresses, isSource: false };
  }

  /**
   * Checks whether the peer listens at its source address, on the port of `url`. Behind NAT or a proxy it does not, so
   * the check has a connection of its own, which delays no other and whose failure means nothing.
   */
  probe(url: string, source: PeerSource): void {
    const { host, port } = parseEndpoint(url);
    const address = withoutIpv6Prefix(source.address);
    if (isIP(host) !== 0 || this.#probe?.address === address) return;
    this.#probe?.socket.destroy();
    const location = { addresses: [{ address, family: isIP(address) }], isSource: true };
    const socket = secure(dial(host, port, lookupOf(location)), host, this.#tls, () => false);
    const timer = setTimeout(() => socket.destroy(), bounds.peerSilenceMs);
    this.#probe = { address, socket };
    // Every error is followed by `close`.
    socket.on('error', () => {});
    socket.on('close', () => {
      clearTimeout(timer);
      if (this.#probe?.socket === socket) this.#probe = null;
    });
    socket.once('secureConnect', () => {
      const isPeer = encodePublicKey(presentedCertificate(socket)) === source.key;
      socket.destroySoon();
      if (!isPeer) return;
      this.#found = { url, location };
      this.#onFound(address);
    });
  }

  /** Returns to DNS, because the peer is no longer at `location`. */
  forget(location: PeerLocation): void {
    if (this.#found?.location === location) this.#found = null;
  }

  /** Returns to DNS, and abandons any probe. */
  reset(): void {
    this.#found = null;
    this.#probe?.socket.destroy();
  }
}

/** Returns a socket's `lookup` option. The URL keeps its host name, by which a proxy may route the connection. */
export function lookupOf({ addresses }: PeerLocation): LookupFunction {
  const [{ address, family }] = addresses as [LookupAddress];
  return (_host, { all }, done) => process.nextTick(() => done(null, all === true ? [...addresses] : address, family));
}

/** Uses the options of `net.connect`. An IP address is returned as it is. */
async function lookUp(host: string): Promise<LookupAddress[]> {
  return new Promise((resolve, reject) => {
    lookup(host, { all: true, hints: ADDRCONFIG }, (error, found) => (error === null ? resolve(found) : reject(error)));
  });
}

/** Connections use TLS whatever the scheme of the peer URL. */
export function secureUrl(url: string): URL {
  return new URL(url.replace(/^ws:/i, 'wss:'));
}

/** A port that listens on `::` reports an IPv4 address as `::ffff:10.0.0.1`. */
function withoutIpv6Prefix(address: string): string {
  const rest = address.replace(/^::ffff:/, '');
  return isIPv4(rest) ? rest : address;
}
