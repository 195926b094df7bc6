// Lets the `member` commands name a server by its host. A repair changes a member's ID, but not its host.
import { isIP } from 'node:net';
import type { MemberInfo } from '@conclave/client/admin';
import { suggestName } from '@conclave/formats';
import { parseInteger } from './command-line/flag.ts';
import { NegativeResult, UsageError } from './exit.ts';
import { parseUrls, type Urls } from './member-urls.ts';

type Member = Pick<MemberInfo, 'id' | 'role'> & Urls;

const maxMemberId = 2 ** 32 - 1;
/** Splits a member's URL into its scheme, its host, and the rest. `URL` would drop a default port. */
const urlPattern = /^(\w+:\/\/)(\[.*\]|[^:/]*)(.*)$/;

/** Returns the ID that `operand` is, or that of the only current member on that host. */
export function resolveMember(operand: string, members: readonly Member[]): number {
  if (/^\d+$/.test(operand)) return parseInteger('ID', operand, 1, maxMemberId);
  const wanted = toUrlHost(operand).toLowerCase();
  const isOnHost = (url: string): boolean => {
    const host = url.replace(urlPattern, '$2').toLowerCase();
    return host === wanted || (isIP(host) === 0 && host.split('.')[0] === wanted);
  };
  const ids = current(members)
    .filter(({ clientUrl, peerUrl }) => isOnHost(clientUrl) || isOnHost(peerUrl))
    .map(({ id }) => id);
  const [id] = ids;
  if (id === undefined) {
    const hosts = current(members).map(({ peerUrl }) => peerUrl.replace(urlPattern, '$2'));
    const hint = suggestName(operand, hosts) || ': see `conclave member list`';
    throw new NegativeResult(`no member has the host ${operand}${hint}`);
  }
  if (ids.length > 1) throw new UsageError(`the members ${ids.join(', ')} all have the host ${operand}: pass an ID`);
  return id;
}

/** Returns the ID of the last removed member that had the address of member `id`, or `null`. */
export function findPredecessor(id: number, members: readonly Member[]): number | null {
  const { peerUrl } = members.find((member) => member.id === id) ?? {};
  return members.findLast((member) => member.role === 'removed' && member.peerUrl === peerUrl)?.id ?? null;
}

/** Parses `CLIENT_URL,PEER_URL`, or gives a host the schemes and ports that all current members share. */
export function resolveUrls(operand: string, members: readonly Member[]): Urls {
  if (isIP(operand) === 0 && !/^[\w.-]+$/.test(operand)) return parseUrls('ADDRESS', operand);
  const moved = (url: string): string => url.replace(urlPattern, `$1${toUrlHost(operand)}$3`);
  const choices = new Set(current(members).map(({ clientUrl, peerUrl }) => `${moved(clientUrl)},${moved(peerUrl)}`));
  const [urls = ''] = choices;
  if (choices.size === 1) return parseUrls('ADDRESS', urls);
  throw new UsageError(
    `the members differ in their schemes or ports, so ADDRESS must be CLIENT_URL,PEER_URL such as ${urls}`,
  );
}

function current(members: readonly Member[]): Member[] {
  return members.filter(({ role }) => role !== 'removed');
}

function toUrlHost(host: string): string {
  return isIP(host) === 6 ? `[${host}]` : host;
}
