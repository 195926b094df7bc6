import { list, nullable, oneOf, struct, text, uint } from '@conclave/formats/fields';
import { type PrincipalLimit, type PrincipalResource, ProtocolError } from '@conclave/protocol';
import { isHostAdmin } from '../access/host-admin.ts';
import { leaseAdvice } from '../bounds.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { Hash64 } from '../encoding/hash.ts';
import type { QuotaGauge } from './gauge.ts';

export const principalResources: readonly PrincipalResource[] = ['connections', 'watches', 'sessions', 'waiters'];

/** The wildcard name that holds the default limits. */
export const everyPrincipal = '*';

/** How an error names what is counted, and what it tells the client to do. */
interface Wording {
  readonly noun: string;
  readonly advice?: string;
}

/** These affect the result of applying an entry, so changing one requires a new command version. */
const builtIn: Readonly<Record<PrincipalResource, Wording & { readonly limit: number }>> = {
  connections: { limit: 2_000, noun: 'connections to this member' },
  watches: { limit: 20_000, noun: 'watches on this member' },
  sessions: { limit: 10_000, noun: 'sessions and leases', advice: leaseAdvice },
  waiters: { limit: 10_000, noun: 'waiting lock requests' },
};

/** The limits of all principals. They are one record, stored on first use. */
export class PrincipalQuotas implements StoredRecord {
  readonly table = 'principalQuotas';
  checksum: Hash64 | null = null;
  readonly #limits = new Map<string, Map<PrincipalResource, number>>();

  /** The sorted names of the principals that have their own limits. */
  get names(): string[] {
    return [...this.#limits.keys()].toSorted();
  }

  get size(): number {
    return this.#limits.size;
  }

  has(principal: string): boolean {
    return this.#limits.has(principal);
  }

  /** The limits that admins have set, sorted by principal and resource. */
  get limits(): PrincipalLimit[] {
    return this.names.flatMap((principal) => {
      const limits = [...this.#limits.get(principal)!].toSorted(([a], [b]) => (a < b ? -1 : 1));
      return limits.map(([resource, limit]) => ({ principal, resource, limit }));
    });
  }

  /** Returns `null` for host administrators. They have no limits, so that they can correct one that is too low. */
  limitOf(principal: string, resource: PrincipalResource): number | null {
    if (isHostAdmin(principal)) return null;
    const own = this.#limits.get(principal)?.get(resource);
    return own ?? this.#limits.get(everyPrincipal)?.get(resource) ?? builtIn[resource].limit;
  }

  /** Returns whether the limit changed. */
  set({ limit, principal, resource }: PrincipalLimit): boolean {
    const limits = this.#limits.get(principal) ?? new Map<PrincipalResource, number>();
    const changed = limit !== (limits.get(resource) ?? null);
    if (limit === null) limits.delete(resource);
    else limits.set(resource, limit);
    if (limits.size === 0) this.#limits.delete(principal);
    else this.#limits.set(principal, limits);
    return changed;
  }
}

export const principalQuotasTable: Table<{ readonly principalQuotas: PrincipalQuotas }> = defineTable({
  name: 'principalQuotas',
  prefix: 0x0d,
  fields: struct({
    limits: list(struct({ principal: text, resource: oneOf(...principalResources), limit: nullable(uint) })),
  }),
  load: ({ principalQuotas }, { limits }) => {
    for (const limit of limits) principalQuotas.set(limit);
    return principalQuotas;
  },
});

/** Every JWT subject is a principal, so metrics name only a few, and only if they use this fraction of their limit. */
const minGaugedFraction = 0.5;
const maxGaugedPrincipals = 10;

/** Counts one resource by principal. Clients without credentials (`null`) are limited only by fair shares. */
export class PrincipalCounter {
  readonly #resource: PrincipalResource;
  readonly #wording: Wording;
  readonly #used = new Map<string, number>();

  constructor(resource: PrincipalResource, wording: Wording = builtIn[resource]) {
    this.#resource = resource;
    this.#wording = wording;
  }

  usedBy(principal: string): number {
    return this.#used.get(principal) ?? 0;
  }

  /** Returns the usage of the principals that are closest to their limits. */
  gauges(quotas: Pick<PrincipalQuotas, 'limitOf'>): QuotaGauge[] {
    const resource = this.#resource;
    const gauges: QuotaGauge[] = [];
    for (const [name, used] of this.#used) {
      const limit = quotas.limitOf(name, resource);
      if (limit !== null && used >= limit * minGaugedFraction) gauges.push({ resource, name, used, limit });
    }
    return gauges.toSorted((a, b) => a.limit / a.used - b.limit / b.used).slice(0, maxGaugedPrincipals);
  }

  /** `amount` can be negative. */
  add(principal: string | null, amount: number): void {
    if (principal === null) return;
    const used = this.usedBy(principal) + amount;
    if (used === 0) this.#used.delete(principal);
    else this.#used.set(principal, used);
  }

  /** Returns a LIMIT_EXCEEDED error if the principal has reached its limit, and otherwise `null`. */
  refusal(principal: string | null, quotas: Pick<PrincipalQuotas, 'limitOf'>): ProtocolError | null {
    if (principal === null) return null;
    const resource = this.#resource;
    const [used, limit] = [this.usedBy(principal), quotas.limitOf(principal, resource)];
    if (limit === null || used < limit) return null;
    const { advice, noun } = this.#wording;
    const problem = `${principal} would have ${used + 1} ${noun}; the quota is ${limit}`;
    const message = advice === undefined ? problem : `${problem}. ${advice}`;
    return new ProtocolError('LIMIT_EXCEEDED', message, 'not-applied', { resource, used, limit });
  }
}
