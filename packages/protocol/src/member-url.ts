// The grammar of a member's address. Every URL parser must accept what it accepts, and read the same host from it.
// The state machine checks addresses too, so this cannot use `URL`, whose verdict depends on the Node.js version.

/** The scheme must be lowercase, because clients decide by it whether a connection may carry credentials. */
const urlPattern = /^wss?:\/\/(?<host>\[[^\]]*\]|[^:/]+):(?<port>[1-9]\d{0,4})\/?$/;
/** Excludes leading zeros, which make a number octal. */
const ipv4Pattern = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;
const ipv6Groups = 8;
const maxHostNameLength = 253;

/** Returns why `url` is not a valid member address, or `null` if it is. An address has a port and no path. */
export function memberUrlProblem(url: string): string | null {
  const { host, port } = urlPattern.exec(url)?.groups ?? {};
  const problem = `${JSON.stringify(url)} is not a URL with a host and port, like ws://127.0.0.1:7401`;
  if (host === undefined || Number(port) > 0xffff) return problem;
  const isValid = host.startsWith('[') ? isIpv6(host.slice(1, -1)) : ipv4Pattern.test(host) || isHostName(host);
  return isValid ? null : `${JSON.stringify(url)} has no valid IP address or ASCII host name`;
}

function isIpv6(text: string): boolean {
  // An IPv4 address at the end stands for two groups.
  const halves = text.replace(/(?<=:)[\d.]+$/, (tail) => (ipv4Pattern.test(tail) ? '0:0' : tail)).split('::');
  const groups = halves.flatMap((half) => (half === '' ? [] : half.split(':')));
  const isComplete = halves.length === 1 ? groups.length === ipv6Groups : groups.length < ipv6Groups;
  return halves.length <= 2 && isComplete && groups.every((group) => /^[\da-f]{1,4}$/i.test(group));
}

function isHostName(text: string): boolean {
  const name = text.replace(/\.$/, '');
  // A parser reads a name that ends with a number as an IPv4 address.
  if (name.length > maxHostNameLength || /(?:^|\.)(?:\d+|0x[\da-f]*)$/i.test(name)) return false;
  // Whether an internationalized label (`xn--`) is valid depends on the parser's Unicode version.
  return name.split('.').every((label) => /^(?!xn--)[\w-]{1,63}$/i.test(label));
}
