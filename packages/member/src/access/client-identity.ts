/**
 * Returns the name under which a client's use of shared resources is counted: its remote address.
 *
 * All connections from one address count as one client, and so do all addresses of an IPv6 /64, because one machine
 * can use any of them. An IPv4 address is the same client whether it arrives over an IPv4 or an IPv6 socket.
 */
export function clientIdentity(remoteAddress: string | undefined): string {
  if (remoteAddress === undefined) return 'local';
  const address = remoteAddress.toLowerCase().replace(/^::ffff:(?=\d+\.)/, '');
  if (!address.includes(':')) return address;
  const [head = '', tail] = address.replace(/%.*$/, '').split('::');
  const groups = head === '' ? [] : head.split(':');
  const missing = tail === undefined ? 0 : 8 - groups.length - (tail === '' ? 0 : tail.split(':').length);
  const network = [...groups, ...Array.from({ length: missing }, () => '0'), ...(tail ?? '').split(':')].slice(0, 4);
  return `${network.map((group) => Number.parseInt(group, 16).toString(16)).join(':')}::/64`;
}
