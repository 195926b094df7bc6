import type { IncomingHttpHeaders } from 'node:http';
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { type AllowOptions, isLoopback, OptionError } from './options.ts';

/**
 * Decides which web pages may use this member, so that an arbitrary site cannot reach it through a user's browser.
 *
 * A browser names the page in the `Origin` header of each WebSocket upgrade and of each request that is not a
 * same-origin GET. The `Host` header stops DNS rebinding, where a page makes its own name resolve to this member and
 * so becomes same-origin. WebSocket clients other than browsers are not restricted.
 */
export class OriginPolicy {
  readonly #clientUrls: () => readonly string[];
  readonly #allowedHosts: readonly string[];
  readonly #allowedOrigins: readonly string[];

  /** `clientUrls` returns the client URLs of all current members. Throws OptionError like `parseAllowed`. */
  constructor(clientUrls: () => readonly string[], options: AllowOptions) {
    const { hosts, origins } = parseAllowed(options);
    this.#clientUrls = clientUrls;
    this.#allowedOrigins = origins;
    this.#allowedHosts = [...hosts, ...origins.map((origin) => new URL(origin.replace(anyPort, '')).hostname)];
  }

  /** Returns why an HTTP request is rejected, or `null`. Always checks `Host`, to prevent DNS rebinding. */
  checkRequest({ host, origin }: IncomingHttpHeaders): string | null {
    // Browsers always send Host. Health checks that speak HTTP/1.0 do not.
    if (host !== undefined && !this.#allowsHost(hostnameOf(host))) {
      const name = JSON.stringify(host);
      return `Host ${name} is not an address or a known name of this member. Allow it with --allow-host`;
    }
    if (origin === undefined || this.#allowsOrigin(origin, host)) return null;
    return `Origin ${JSON.stringify(origin)} is not allowed. Allow it with --allow-origin`;
  }

  /** Returns why a WebSocket upgrade is rejected, or `null`. An upgrade without `Origin` is not from a browser. */
  checkUpgrade(headers: IncomingHttpHeaders): string | null {
    return headers.origin === undefined ? null : this.checkRequest(headers);
  }

  #allowsHost(name: string): boolean {
    if (isIP(name) !== 0 || name === 'localhost') return true;
    if (this.#clientUrls().some((url) => hostnameOf(new URL(url).host) === name)) return true;
    return this.#allowedHosts.some((allowed) => allowed === name || matchesDomain(name, allowed));
  }

  #allowsOrigin(origin: string, host: string | undefined): boolean {
    if (this.#allowedOrigins.includes(origin)) return true;
    if (this.#allowedOrigins.includes(`${origin.replace(/:\d+$/, '')}:*`)) return true;
    const memberHosts = this.#clientUrls().flatMap((url) => hostsOf(new URL(url)));
    return [...memberHosts, host].some((name) => origin === `http://${name}` || origin === `https://${name}`);
  }
}

/** Returns whether `allowed` starts with a dot and `name` is that domain or a subdomain. */
function matchesDomain(name: string, allowed: string): boolean {
  return allowed.startsWith('.') && `.${name}`.endsWith(allowed) && hostNamePattern.test(name);
}

/** Returns the hosts under which a member serves its page. For a loopback address, they include `localhost`. */
function hostsOf({ host, port }: URL): string[] {
  return isLoopback(hostnameOf(host)) ? [host, `localhost:${port}`] : [host];
}

function hostnameOf(host: string): string {
  return host
    .replace(/:\d*$/, '')
    .replaceAll(/^\[|\]$|\.$/g, '')
    .toLowerCase();
}

const hostNamePattern = /^[\w-]+(?:\.[\w-]+)*$/;

/** Normalizes the options to the form that browsers send. Throws OptionError if one is malformed. */
export function parseAllowed({ allowHosts = [], allowOrigins = [] }: AllowOptions): {
  readonly hosts: readonly string[];
  readonly origins: readonly string[];
} {
  return { hosts: allowHosts.map(parseHost), origins: allowOrigins.map(parseOrigin) };
}

function parseHost(text: string): string {
  const name = /[/\\?#]/.test(text) ? '' : domainToASCII(text).replace(/\.$/, '');
  if (hostNamePattern.test(name.replace(/^\./, ''))) return name;
  const form = 'a host name without a port, such as conclave.example, or .conclave.example to include subdomains';
  throw new OptionError(`allowed host must be ${form}, got ${JSON.stringify(text)}`);
}

/** Ends an allowed origin that matches every port, such as `http://localhost:*`. */
const anyPort = /:\*$/;

function parseOrigin(text: string): string {
  const address = text.replace(anyPort, ':1');
  const url = URL.parse(address);
  // The origin of other schemes serializes as "null", which is also the Origin of every sandboxed page.
  // Browsers send no path, so one cannot narrow the rule.
  if (url !== null && /^https?:\/\/[^*/@]+\/$/.test(url.href)) {
    return address === text ? url.origin : `${url.protocol}//${url.hostname}:*`;
  }
  const form = 'an origin such as https://app.example, without a path or wildcard host';
  throw new OptionError(`allowed origin must be ${form}, got ${JSON.stringify(text)}`);
}
