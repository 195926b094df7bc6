import type { Random, VirtualProcess } from '@conclave/member/in-memory';
import type { Grant, RuleChange } from '@conclave/protocol';
import type { AccessHistory } from '../access/history.ts';
import { addToken, root, setRoles } from '../access/rules-admin.ts';
import { WireClient } from '../access/wire-client.ts';
import type { SocketWorld } from '../client-socket.ts';
import type { MemberHost } from '../host.ts';

/** The role that policies require for approval. It has no grants. */
export const reviewer = 'reviewer';
/** The principal of all applications. */
export const application = 'app';
/** The editors, of whom the first always has the role `reviewer`. The others gain and lose it. */
export const editors = ['ana', 'bob', 'cy'] as const;

const retryMs = 20;

interface World {
  readonly process: VirtualProcess;
  readonly random: Random;
  readonly sockets: SocketWorld;
  readonly hosts: readonly MemberHost[];
  readonly access: AccessHistory;
}

/** Sends the initial rules as a host administrator until they are committed. A token is its principal's name. */
export function createPrincipals(isEnforced: boolean, world: World, previous: WireClient | null = null): void {
  const { access, hosts, process, random, sockets } = world;
  if (access.current.principals.has(root)) return previous?.socket.close();
  let client = previous;
  const leaders = hosts.filter(({ isLeader }) => isLeader);
  if (client?.isReady === true) client.mutate({ type: 'rulesSet', changes: initialRules(isEnforced), ifIndex: 0 });
  if (leaders.length > 0 && !(client?.isOpen === true && leaders.includes(client.host))) {
    client?.socket.close();
    const sender = { author: null, credentials: null };
    client = new WireClient(random.pick(leaders), process, { ...sockets, isHostAdmin: true }, sender);
  }
  process.after(retryMs, () => createPrincipals(isEnforced, world, client));
}

/** Editors and applications get only the grants that the documentation lists for them. */
function initialRules(isEnforced: boolean): RuleChange[] {
  const [read, write] = [grantsOn('keys read'), grantsOn('keys write')];
  const roles = {
    [reviewer]: [],
    editor: [...read('config/', 'conclave/'), ...write('config/', 'conclave/release/')],
    instance: [...read('config/', 'conclave/release/', 'conclave/instances/'), ...write('conclave/instances/')],
  };
  return [
    ...Object.entries(roles).map(([name, grants]): RuleChange => ({ type: 'roleSet', role: { name, grants } })),
    setRoles(root, ['admin']),
    setRoles(application, ['instance']),
    ...editors.map((name, i) => setRoles(name, i < 2 ? ['editor', reviewer] : ['editor'])),
    ...[root, application, ...editors].map((name) => addToken(name, name)),
    { type: 'modeSet', mode: isEnforced ? 'enforce' : 'off' },
  ];
}

/** Each prefix must end in a slash. */
function grantsOn(permission: Grant['permission']): (...prefixes: string[]) => Grant[] {
  const rangeOf = (prefix: string): Grant['range'] => ({
    key: Buffer.from(prefix),
    end: Buffer.from(prefix.replace(/\/$/, '0')),
  });
  return (...prefixes) => prefixes.map((prefix) => ({ permission, range: rangeOf(prefix) }));
}
