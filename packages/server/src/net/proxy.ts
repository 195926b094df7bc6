import { BlockList, isIP } from 'node:net';

/** Returns the proxy for an HTTPS URL, or `null` to connect directly. Reads the variables as curl and Go do. */
export function proxyFor(url: URL, environment: NodeJS.ProcessEnv): URL | null {
  const read = (name: string): string => (environment[name.toLowerCase()] || environment[name] || '').trim();
  const setting = read('HTTPS_PROXY');
  const exceptions = read('NO_PROXY').toLowerCase();
  if (setting === '' || exceptions.split(/[\s,]+/).some((exception) => covers(exception, url))) return null;
  const proxy = setting.includes('://') ? setting : `http://${setting}`;
  // With an unescaped `/`, `?` or `#` in the password, the credentials would count as the host and appear in errors.
  if (/^https?:\/\/[^/?#]+\/?$/i.test(proxy) && URL.canParse(proxy)) return new URL(proxy);
  // The value may contain a password.
  throw new Error('HTTPS_PROXY must have the form http[s]://[USER:PASSWORD@]HOST[:PORT], with URL-encoded credentials');
}

/** An exception is `*`, a network, or an address or domain with an optional port. A domain covers its subdomains. */
function covers(exception: string, { hostname, port }: URL): boolean {
  const address = hostname.replace(/^\[|\]$/g, '');
  if (exception === '*' || exception === address) return true;
  if (exception.includes('/')) return isInNetwork(address, exception);
  const suffix = `.${exception.replace(/^\*?\.|\.$/g, '')}`;
  const domain = `.${hostname.replace(/\.$/, '')}`;
  return [domain, `${domain}:${port || 443}`].some((name) => name.endsWith(suffix));
}

function isInNetwork(address: string, cidr: string): boolean {
  const [, network = '', prefix] = /^(.+)\/(\d+)$/.exec(cidr) ?? [];
  const version = isIP(address);
  if (version === 0 || version !== isIP(network) || Number(prefix) > (version === 4 ? 32 : 128)) return false;
  const family = version === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  list.addSubnet(network, Number(prefix), family);
  return list.check(address, family);
}
