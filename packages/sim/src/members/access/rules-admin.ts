import { createHash } from 'node:crypto';
import type { Random, VirtualProcess } from '@conclave/member/in-memory';
import type { Grant, KeyRange, Permission, RuleChange } from '@conclave/protocol';
import type { SocketWorld } from '../client-socket.ts';
import type { MemberHost } from '../host.ts';
import type { AccessSettings } from '../settings.ts';
import type { AccessHistory } from './history.ts';
import { tokensOf } from './naive-rules.ts';
import { WireClient } from './wire-client.ts';

export interface ActorWorld {
  readonly settings: AccessSettings;
  readonly random: Random;
  readonly process: VirtualProcess;
  readonly sockets: SocketWorld;
  readonly hosts: readonly MemberHost[];
  readonly history: AccessHistory;
}

/** The name and token of a principal that always has the admin role, so its clients must never be refused. */
export const root = 'root';
/** The principals of restricted SDK clients. They get all permissions when the faults stop. */
export const applications: readonly string[] = ['ana', 'bob'];
/** A principal that only the intruder uses. It is blocked when the faults stop. */
const outsider = 'eve';
export const principals: readonly string[] = [...applications, outsider];

const roles = ['r0', 'r1', 'r2'];
const writeEveryMs = 100;
const onKeys: readonly Permission[] = ['keys read', 'keys write'];
const onLocks = (['locks', 'semaphores', 'elections'] as const).flatMap((area) =>
  (['read', 'hold', 'hold', 'revoke'] as const).map((action): Permission => `${area} ${action}`),
);
const unscoped: readonly Permission[] = ['sessions read', 'sessions revoke', 'cluster operate'];

/** Returns one key, a short range or an open-ended range. There are few bounds, so ranges often touch or overlap. */
export function randomRange(random: Random, prefix: string): KeyRange {
  const first = random.integer(0, 3);
  const end = random.pick([null, null, `${prefix}${first + 1}`, `${prefix}${first + 2}`, '']);
  return { key: Buffer.from(`${prefix}${first}`), end: end === null ? null : Buffer.from(end) };
}

/** A host administrator who keeps changing the access rules. */
export class RulesAdmin {
  readonly #world: ActorWorld;
  #client: WireClient | null = null;
  #tokenCount = 0;
  #phase: 'changing' | 'restoring' | 'stopped' = 'changing';

  constructor(world: ActorWorld) {
    this.#world = world;
    this.#tick();
  }

  /** Whether the final rules are in force. Earlier changes that are still in flight then fail their `ifIndex`. */
  get isRestored(): boolean {
    return this.#world.history.current.roles.has('final');
  }

  restore(): void {
    this.#phase = 'restoring';
    // A silent crash leaves the connection half-open, and a wire client has no timeout that would notice.
    this.#client?.socket.close();
    this.#client = null;
  }

  stop(): void {
    this.#phase = 'stopped';
  }

  #tick(): void {
    if (this.#phase === 'stopped') return;
    const { history, hosts, process, random, sockets } = this.#world;
    process.after(writeEveryMs, () => this.#tick());
    const client = this.#client;
    if (client?.isReady === true) {
      const changes = this.#nextChanges();
      if (changes.length > 0) client.mutate({ type: 'rulesSet', changes, ifIndex: history.current.index });
      // A write without effect still shows `TimelyExpiry` that the leader can commit.
      else client.mutate({ type: 'delete', range: { key: Buffer.from('none'), end: null }, returnPrevious: false });
    }
    // Follow the leader, so that the rules keep changing while other members are cut off.
    const leaders = hosts.filter(({ isLeader, isPaused }) => isLeader && !isPaused);
    if (leaders.length === 0 || (client?.isOpen === true && leaders.includes(client.host))) return;
    client?.socket.close();
    const sender = { author: null, credentials: null };
    this.#client = new WireClient(random.pick(leaders), process, { ...sockets, isHostAdmin: true }, sender);
  }

  #nextChanges(): RuleChange[] {
    const { history, random, settings } = this.#world;
    if (!history.current.principals.has(root)) return this.#initialRules();
    if (this.#phase === 'restoring') return this.isRestored ? [] : this.#finalRules();
    return random.chance(settings.changeShare) ? this.#randomChanges() : [];
  }

  #initialRules(): RuleChange[] {
    return [
      ...roles.map((name) => this.#randomRole(name)),
      setRoles(root, ['admin']),
      addToken(root, root),
      ...principals.flatMap((name) => [setRoles(name, roles), this.#newToken(name), this.#newToken(name)]),
      { type: 'modeSet', mode: this.#world.settings.initialMode },
    ];
  }

  #finalRules(): RuleChange[] {
    return [
      { type: 'roleSet', role: { name: 'final', grants: [{ permission: 'admin', range: null }] } },
      ...applications.flatMap((name) => [setRoles(name, ['final']), setBlocked(name, false)]),
      setBlocked(outsider, true),
      { type: 'modeSet', mode: 'enforce' },
    ];
  }

  #randomChanges(): RuleChange[] {
    const { history, random, settings } = this.#world;
    const rules = history.current;
    const name = random.pick(principals);
    if (rules.blocked.has(name) && random.chance(0.5)) return [setBlocked(name, false)];
    if (rules.mode !== 'enforce' && random.chance(0.1)) return [{ type: 'modeSet', mode: 'enforce' }];
    const roll = random.next();
    if (roll < 0.1) return [setBlocked(name, true)];
    if (roll < 0.22) return [{ type: 'tokenRevoke', id: random.pick(tokensOf(rules, name)) }, this.#newToken(name)];
    if (roll < 0.25) return [{ type: 'principalDelete', name }, setRoles(name, roles), this.#newToken(name)];
    if (roll < 0.3 && settings.exposure !== 'enforced')
      return [{ type: 'modeSet', mode: random.pick(['off', 'observe'] as const) }];
    if (roll < 0.35) return [setRoles(name, ['admin'])];
    if (roll < 0.6) return [setRoles(name, random.shuffle(roles).slice(random.integer(0, roles.length + 1)))];
    const role = random.pick(roles);
    if (roll < 0.85) return [this.#randomRole(role)];
    const added: Grant = { permission: random.pick(onKeys), range: randomRange(random, 'k') };
    return [{ type: 'roleSet', role: { name: role, grants: [...(rules.roles.get(role) ?? []), added] } }];
  }

  #randomRole(name: string): RuleChange {
    const { random } = this.#world;
    const some = (permissions: readonly Permission[], share: number, prefix: string | null): Grant[] =>
      permissions
        .filter(() => random.chance(share))
        .map((permission) => ({
          permission,
          range: prefix === null || random.chance(0.4) ? null : randomRange(random, prefix),
        }));
    const grants = [...some(onKeys, 0.7, 'k'), ...some(onLocks, 0.4, 'l'), ...some(unscoped, 0.15, null)];
    return { type: 'roleSet', role: { name, grants } };
  }

  #newToken(principal: string): RuleChange {
    return addToken(`${principal}-${++this.#tokenCount}`, principal);
  }
}

export function setRoles(name: string, names: readonly string[]): RuleChange {
  return { type: 'principalSet', principal: { name, roles: names } };
}

function setBlocked(principal: string, blocked: boolean): RuleChange {
  return { type: 'blockSet', principal, blocked };
}

export function addToken(id: string, principal: string): RuleChange {
  const hash = createHash('sha256').update(id).digest();
  return { type: 'tokenAdd', id, principal, hash, note: '', expiresAtMs: null };
}
