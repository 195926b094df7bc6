import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import type { Applicant, AuditEvent, Member } from '@conclave/member';
import type { MemberCluster } from '@conclave/member/in-memory';
import type { ClientMessage, Grant, KeyRange, Permission, RuleChange, WatchCreate } from '@conclave/protocol';
import { type ClusterSettings, startMembers, type startMembersInRealTime } from './cluster.ts';
import { bytes, RawClient } from './raw-client.ts';
import { until } from './until.ts';

export function sha256(input: Uint8Array): Uint8Array {
  return new Uint8Array(createHash('sha256').update(input).digest());
}

/** Returns a prefix if `text` ends with a slash, and otherwise a single key or name. */
export function scope(text: string): KeyRange {
  return { key: bytes(text), end: text.endsWith('/') ? bytes(`${text.slice(0, -1)}0`) : null };
}

export function grant(permission: Permission, text?: string): Grant {
  return { permission, range: text === undefined ? null : scope(text) };
}

/** Builds a `watchCreate` for `RawClient.request`. */
export function watch(...selectors: readonly KeyRange[]): (id: number) => WatchCreate {
  const options = { keysOnly: false, previous: false, events: 'all', progressMs: null, onCompaction: 'error' } as const;
  return (id) => ({
    type: 'watchCreate',
    isPacked: null,
    watch: id,
    selectors,
    from: { at: 'now' },
    creditBytes: 65_536,
    ...options,
  });
}

/** Sends a request. Returns its error code, or the type of its response if it succeeds. */
export async function outcomeOf(client: RawClient, build: (id: number) => ClientMessage): Promise<string> {
  const response = await client.request(build);
  return 'error' in response && response.error !== null ? response.error.code : response.type;
}

/** Returns `welcome`, or the code with which the member refused the handshake. */
export async function handshakeOf(client: RawClient): Promise<string> {
  const first = await Promise.race([client.wait('welcome'), client.wait('goodbye')]);
  return first.type === 'welcome' ? first.type : first.error.code;
}

export async function grantLease(client: RawClient): Promise<number> {
  const result = await client.call({ type: 'leaseGrant', ttlMs: 60_000 });
  return result.type === 'leaseGrant' ? result.lease : assert.fail(result.type);
}

/** A principal with a connection. Its role and its token ID are both `name`. */
export interface User {
  readonly name: string;
  readonly token: string;
  readonly client: RawClient;
}

/** An in-memory cluster that enforces access rules, unless the options say otherwise. */
export class SecureMembers {
  readonly members: MemberCluster;
  readonly audit: readonly AuditEvent[];
  #users = 0;

  static async start(
    size: number,
    options: ClusterSettings = {},
    start: typeof startMembersInRealTime = startMembers,
  ): Promise<SecureMembers> {
    const audit: AuditEvent[] = [];
    const defaults = {
      access: 'enforced',
      hash: sha256,
      audit: (event: AuditEvent) => void audit.push(event),
    } as const;
    const members = await start(size, undefined, { ...defaults, ...options });
    await until(() => members.ids.every((id) => members.member(id)?.status.hasQuorum === true));
    return new SecureMembers(members, audit);
  }

  private constructor(members: MemberCluster, audit: readonly AuditEvent[]) {
    this.members = members;
    this.audit = audit;
  }

  member(id = 1): Member {
    return this.members.member(id) ?? assert.fail(`member ${id} is not running`);
  }

  connect(applicant: Partial<Applicant> = {}, id = 1): RawClient {
    return new RawClient(this.member(id), applicant);
  }

  admin(id = 1): RawClient {
    return this.connect({ isHostAdmin: true }, id);
  }

  async change(...changes: readonly RuleChange[]): Promise<void> {
    await this.admin().call({ type: 'rulesSet', changes, ifIndex: null });
  }

  /** Creates a principal with these grants and built-in roles, and connects it to member 1. */
  async user(...rights: readonly (Grant | string)[]): Promise<User> {
    const name = `user-${++this.#users}`;
    const token = `secret-${this.#users}`;
    await this.change(
      { type: 'roleSet', role: { name, grants: rights.filter((right) => typeof right !== 'string') } },
      {
        type: 'principalSet',
        principal: { name, roles: [name, ...rights.filter((right) => typeof right === 'string')] },
      },
      { type: 'tokenAdd', id: name, principal: name, hash: sha256(bytes(token)), note: '', expiresAtMs: null },
    );
    return { name, token, client: this.connect({ credentials: token, address: '192.0.2.1' }) };
  }

  async setGrants({ name }: User, ...grants: readonly Grant[]): Promise<void> {
    await this.change({ type: 'roleSet', role: { name, grants } });
  }
}
