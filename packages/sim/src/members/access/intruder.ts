import { electionKey } from '@conclave/formats';
import {
  auditKey,
  type ClientMutation,
  encodeMetadata,
  encodeOperation,
  type KeyRange,
  type Put,
  type Query,
  type Range,
  wireLimits,
} from '@conclave/protocol';
import { repeat } from '../../repeat.ts';
import { tokensOf } from './naive-rules.ts';
import { type ActorWorld, principals, randomRange } from './rules-admin.ts';
import { WireClient } from './wire-client.ts';

/** A session whose secret all of the intruder's connections know. */
interface SharedSession {
  readonly secret: Uint8Array;
  /** `null` until an open has succeeded. */
  id: number | null;
  epoch: number;
  /** The epoch with which each connection last tried to claim the session. */
  readonly users: Map<WireClient, number>;
  /** The mutations sent so far, in order of sequence number. */
  readonly sent: ClientMutation[];
}

/** No other client uses this TTL, so it identifies the intruder's leases. */
export const intruderTtlMs = 1_100;
const maxConnections = 6;
const maxWatches = 2;
/** Fraction of steps that replace a working connection. */
const reconnectShare = 0.01;
const reservedKeys = [auditKey('rules'), electionKey(Buffer.from('l0'))];

/**
 * A client that ignores its permissions. It connects to several members as different principals, with old tokens or
 * with none, and shares session secrets, idempotency keys and lease IDs among these connections. It stays with a
 * member that lags or is cut off, which the SDK would leave.
 */
export class Intruder {
  readonly #world: ActorWorld;
  readonly #clients: (WireClient | undefined)[] = [];
  readonly #watches = new WeakMap<WireClient, number[]>();
  #session: SharedSession;
  #keyed: { readonly key: Uint8Array; readonly mutation: ClientMutation } | null = null;
  #serial = 0;
  #isStopped = false;

  constructor(world: ActorWorld) {
    this.#world = world;
    this.#session = this.#newSession();
    const timing = { scheduler: world.process, random: world.random, isOver: () => this.#isStopped };
    repeat(timing, world.settings.intrudeEveryMs, () => this.#step());
  }

  /** Stops sending. The connections and their watches stay open. */
  stop(): void {
    this.#isStopped = true;
  }

  #step(): void {
    const { random } = this.#world;
    const slot = random.integer(0, maxConnections);
    const client = this.#clients[slot];
    if (client?.socket.isOpen !== true || random.chance(reconnectShare)) this.#connect(slot);
    else if (client.isReady) this.#sendRandomRequest(client);
  }

  #connect(slot: number): void {
    const { history, hosts, process, random, sockets } = this.#world;
    const reachable = hosts.filter(({ isPresent, isUp }) => isPresent && isUp);
    if (reachable.length === 0) return;
    // A client without credentials also claims the name of a principal.
    const author = random.pick(principals);
    const rules = random.chance(0.2) ? history.rulesAt(random.integer(0, history.index + 1)) : history.current;
    const tokens = tokensOf(rules, author);
    const credentials = random.chance(0.3) ? null : tokens.length === 0 ? 'unknown' : random.pick(tokens);
    this.#clients[slot]?.socket.close();
    this.#clients[slot] = new WireClient(random.pick(reachable), process, sockets, { author, credentials });
  }

  #sendRandomRequest(client: WireClient): void {
    const { random } = this.#world;
    const roll = random.next();
    if (roll < 0.25) this.#query(client);
    else if (roll < 0.37) this.#watch(client);
    else if (roll < 0.5) client.mutate(this.#randomMutation());
    else if (roll < 0.6) this.#mutateWithKey(client);
    else if (roll < 0.62) client.mutate({ type: 'leaseGrant', ttlMs: intruderTtlMs });
    else if (roll < 0.66) client.send((id) => ({ type: 'keepalive', id, leases: [this.#randomLease()], holds: [] }));
    else if (roll < 0.68) this.#abandonSession(client);
    else if (roll < 0.8) this.#claimSession(client);
    else this.#mutateInSession();
  }

  #query(client: WireClient): void {
    const { random } = this.#world;
    const others: Query[] = [
      { type: 'lease', lease: this.#randomLease() },
      { type: 'leaseKeys', lease: this.#randomLease(), after: null, limit: 0 },
      { type: 'lock', name: { kind: 'lock', name: Buffer.from('l0') } },
      { type: 'rules' },
    ];
    const operation = encodeOperation(random.chance(0.7) ? this.#read() : random.pick(others));
    const consistency = random.chance(0.7) ? 'linearizable' : 'local';
    client.send((id) => ({ type: 'query', id, consistency, minRevision: 0, deadlineMs: 3_000, operation }));
  }

  #watch(client: WireClient): void {
    const { random } = this.#world;
    const watch = ++this.#serial;
    const watches = [watch, ...(this.#watches.get(client) ?? [])];
    for (const oldest of watches.splice(maxWatches)) client.send(() => ({ type: 'watchCancel', watch: oldest }));
    this.#watches.set(client, watches);
    client.send(() => ({
      type: 'watchCreate',
      isPacked: null,
      watch,
      selectors: Array.from({ length: random.integer(1, 3) }, () => this.#readableRange()),
      from: random.pick([{ at: 'now' }, { at: 'snapshot' }] as const),
      keysOnly: true,
      previous: false,
      events: 'all',
      progressMs: null,
      onCompaction: 'resync',
      creditBytes: 65_536,
    }));
  }

  #mutateWithKey(client: WireClient): void {
    if (this.#keyed === null || this.#world.random.chance(0.3))
      this.#keyed = { key: Buffer.from(`key ${++this.#serial}`), mutation: this.#randomMutation() };
    client.mutate(this.#keyed.mutation, { by: 'key', key: this.#keyed.key });
  }

  #newSession(): SharedSession {
    const secret = Uint8Array.from({ length: wireLimits.sessionSecretBytes }, () => this.#world.random.integer(0, 256));
    return { secret, id: null, epoch: 0, users: new Map(), sent: [] };
  }

  #abandonSession(client: WireClient): void {
    const { id } = this.#session;
    if (id !== null && this.#world.random.chance(0.3)) client.mutate({ type: 'leaseRevoke', lease: id });
    this.#session = this.#newSession();
    // Prefer a session without an owner, which a principal can adopt while its first connection still uses it.
    this.#claimSession(this.#clients.findLast((other) => other?.isAnonymous === true && other.isReady) ?? client);
  }

  #claimSession(client: WireClient): void {
    const session = this.#session;
    const { secret, users } = session;
    if (session.id !== null && this.#world.random.chance(0.3)) {
      const claim = { session: session.id, secret, epoch: ++session.epoch };
      users.set(client, claim.epoch);
      return client.send((id) => ({ type: 'sessionResume', id, sessions: [claim] }));
    }
    client.send(
      (id) => ({ type: 'sessionOpen', id, ttlMs: intruderTtlMs, secret, metadata: encodeMetadata({}) }),
      (result) => {
        if (result.type === 'sessionOpen') session.id = result.session;
        users.set(client, 0);
      },
    );
  }

  /** Sends a new mutation, or repeats one that any connection has sent. */
  #mutateInSession(): void {
    const { random } = this.#world;
    const { id, sent, users } = this.#session;
    if (id === null) return;
    const [client, epoch] = random.pick([...users]);
    const position = random.integer(0, sent.length + 1);
    const mutation = (sent[position] ??= this.#randomMutation());
    client.mutate(mutation, { by: 'session', session: id, sequence: position + 1, acknowledgedBelow: 1, epoch });
  }

  #randomMutation(): ClientMutation {
    const { random } = this.#world;
    const roll = random.next();
    if (roll < 0.6) return this.#put();
    if (roll < 0.7) return { type: 'delete', range: randomRange(random, 'k'), returnPrevious: random.chance(0.3) };
    const compare = { target: 'version', key: this.#readableRange().key, relation: '>', operand: 1 } as const;
    return { type: 'txn', compares: [compare], then: [this.#read()], else: [this.#put()] };
  }

  #put(): Put {
    const { random } = this.#world;
    const { key } = randomRange(random, 'k');
    const lease = random.chance(0.2) ? this.#randomLease() : null;
    return { type: 'put', key, value: Buffer.from(`i${++this.#serial}`), lease, returnPrevious: random.chance(0.2) };
  }

  #read(): Range {
    const options = { revision: null, limit: 0, keysOnly: true, countOnly: false, modifiedSince: null };
    return { type: 'range', range: this.#readableRange(), order: 'ascending', ...options };
  }

  #readableRange(): KeyRange {
    const { random } = this.#world;
    return random.chance(0.1) ? { key: random.pick(reservedKeys), end: null } : randomRange(random, 'k');
  }

  /** Returns the ID of a recent lease of any client, or the next ID to be assigned. */
  #randomLease(): number {
    const { history, random } = this.#world;
    return Math.max(1, history.leases.size + 1 - random.integer(0, 5));
  }
}
