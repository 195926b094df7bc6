import type { LeaseId } from '@conclave/protocol';

/** Overdue leases that wait for the expiry rate limit. Owners take turns, so a backlog delays only its owner. */
export class OverdueLeases {
  /** The first owner in the map is served next. No set is empty. */
  readonly #byOwner = new Map<string | null, Set<LeaseId>>();
  readonly #owners = new Map<LeaseId, string | null>();

  get size(): number {
    return this.#owners.size;
  }

  /** The lease must not be in the queue. */
  add(lease: LeaseId, owner: string | null): void {
    this.#owners.set(lease, owner);
    this.#byOwner.getOrInsertComputed(owner, () => new Set()).add(lease);
  }

  delete(lease: LeaseId): void {
    const owner = this.#owners.get(lease);
    if (owner === undefined) return;
    this.#owners.delete(lease);
    const leases = this.#byOwner.get(owner)!;
    leases.delete(lease);
    if (leases.size === 0) this.#byOwner.delete(owner);
  }

  /** Removes and returns up to `max` leases. Each owner's leases leave in the order in which they were added. */
  take(max: number): LeaseId[] {
    const taken: LeaseId[] = [];
    // An owner with leases left moves to the end of the map, where the loop reaches it again.
    for (const [owner, leases] of this.#byOwner) {
      const [lease] = leases;
      if (lease === undefined || taken.length >= max) break;
      taken.push(lease);
      this.delete(lease);
      if (this.#byOwner.delete(owner)) this.#byOwner.set(owner, leases);
    }
    return taken;
  }
}
