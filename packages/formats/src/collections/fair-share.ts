/** A client and one of its connections. */
interface Flow {
  readonly client: string;
  readonly connection: number;
}

/**
 * Divides the slots of a shared table, such as connections or lock waiters, fairly among clients.
 *
 * A client may hold 2 × free² / limit slots. One greedy client therefore gets half of the table, and two competing ones
 * get 30% each. A client that holds nothing can take any free slot. The square leaves room for latecomers: after 100
 * greedy clients in a row, 500 of 100,000 slots are still free. See docs/internals/overload.md.
 */
export class FairShare {
  /** Number of slots in the table. */
  readonly limit: number;
  readonly #heldBy = new Map<string, number>();
  #taken = 0;

  constructor(limit: number) {
    this.limit = limit;
  }

  /** Number of slots that are taken, by all clients together. */
  get taken(): number {
    return this.#taken;
  }

  /** Number of slots that one client may hold at present. */
  get share(): number {
    return fairShare(this.limit, this.#taken);
  }

  /** Returns how many slots `client` holds. */
  heldBy(client: string): number {
    return this.#heldBy.get(client) ?? 0;
  }

  /** Returns how many slots `client` may still take. */
  roomFor(client: string): number {
    const held = this.heldBy(client);
    return held === 0 ? this.limit - this.#taken : Math.max(0, this.share - held);
  }

  /** Returns whether `client` may take `slots` more. */
  hasRoom(client: string, slots = 1): boolean {
    return slots <= this.roomFor(client);
  }

  /** Takes slots for `client` without checking the share: call `hasRoom` first, unless the slots are reserved. */
  take(client: string, slots = 1): void {
    this.#heldBy.set(client, this.heldBy(client) + slots);
    this.#taken += slots;
  }

  release(client: string, slots = 1): void {
    const left = this.heldBy(client) - slots;
    if (left < 0) throw new Error(`${client} released ${slots} slots, but held ${left + slots}`);
    if (left === 0) this.#heldBy.delete(client);
    else this.#heldBy.set(client, left);
    this.#taken -= slots;
  }
}

/** Returns how many slots one client may hold when `taken` of `limit` slots are in use. */
export function fairShare(limit: number, taken: number): number {
  const free = Math.max(0, limit - taken);
  return (2 * free * free) / limit;
}

/** Fraction of the table that must stay free when a connection's first slot exceeds its client's share. */
export const reservedFraction: number = 1 / 4;

/**
 * Divides a shared table fairly among clients and, within a client, among connections.
 *
 * Programs behind one proxy are one client, so the `FairShare` rule is applied again within each client. A
 * connection gets its first slot even if its client's share is used up, as long as a quarter of the table is free.
 */
export class FlowShare {
  readonly #clients: FairShare;
  /** Slots held, by client and connection. */
  readonly #connections = new Map<string, Map<number, number>>();

  constructor(limit: number) {
    this.#clients = new FairShare(limit);
  }

  /** Number of slots in the table. */
  get limit(): number {
    return this.#clients.limit;
  }

  /** Number of slots that are taken, by all clients together. */
  get taken(): number {
    return this.#clients.taken;
  }

  /** Returns how many slots all connections of `client` hold together. */
  heldBy(client: string): number {
    return this.#clients.heldBy(client);
  }

  /** Returns whether the connection may take `slots` more. */
  hasRoom({ client, connection }: Flow, slots = 1): boolean {
    const clients = this.#clients;
    const held = this.#connections.get(client)?.get(connection) ?? 0;
    if (held === 0)
      return (
        clients.hasRoom(client, slots) || clients.limit - clients.taken - slots >= clients.limit * reservedFraction
      );
    return clients.hasRoom(client, slots) && held + slots <= fairShare(clients.share, clients.heldBy(client));
  }

  /** Takes slots without checking the share: call `hasRoom` first. */
  take({ client, connection }: Flow, slots = 1): void {
    this.#clients.take(client, slots);
    const connections = this.#connections.get(client) ?? new Map<number, number>();
    this.#connections.set(client, connections.set(connection, (connections.get(connection) ?? 0) + slots));
  }

  release({ client, connection }: Flow, slots = 1): void {
    const connections = this.#connections.get(client);
    const held = connections?.get(connection);
    if (connections === undefined || held === undefined || held < slots)
      throw new Error(`${client}:${connection} released a slot that it did not hold`);
    this.#clients.release(client, slots);
    if (held > slots) connections.set(connection, held - slots);
    else connections.delete(connection);
    if (connections.size === 0) this.#connections.delete(client);
  }
}
