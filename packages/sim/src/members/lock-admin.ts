import { type Client, revokeLease } from '@conclave/client';
import { inspectLock, revokeLock } from '@conclave/client/admin';
import type { Random } from '@conclave/member/in-memory';
import type { LockKind } from '@conclave/protocol';
import type { Calls } from './calls.ts';
import type { ClientProcess } from './client-process.ts';
import { formatLockState } from './invariants/inspections.ts';
import type { LockHistory, LoggedRequest } from './lock-history.ts';

interface World {
  readonly clients: readonly ClientProcess[];
  readonly random: Random;
  readonly calls: Calls;
  readonly history: LockHistory;
}

const immediateRevokeShare = 0.3;

/** An administrator who inspects locks and revokes other clients' holds and sessions. */
export class LockAdmin {
  readonly counts = { lockRevocations: 0, sessionRevocations: 0, inspections: 0 };
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  async operate(client: ClientProcess): Promise<void> {
    const roll = this.#world.random.next();
    if (roll < 0.5) await this.#revokeHold(client);
    else if (roll < 0.6) await this.#revokeSession(client);
    else await this.inspect(client);
  }

  /** Picks a hold, preferring one of an unresponsive client, as a real administrator would. */
  #pickHold(): LoggedRequest | null {
    const { clients, history, random } = this.#world;
    const holds = [...history.locks.values()].flatMap(({ holders }) => [...holders]);
    const unresponsive = clients.filter(({ hasConnection, isReady }) => !isReady || !hasConnection);
    const unresponsiveSessions = new Set(unresponsive.flatMap((client) => [...client.claimedSessions()]));
    const stuck = holds.filter(({ session, state }) => state === 'held' && unresponsiveSessions.has(session));
    if (stuck.length > 0 && random.chance(0.7)) return random.pick(stuck);
    return holds.length === 0 ? null : random.pick(holds);
  }

  async #revokeHold(client: ClientProcess): Promise<void> {
    const { calls, random } = this.#world;
    const hold = this.#pickHold();
    const [claim] = hold?.claims ?? [];
    if (hold === null || claim === undefined) return;
    this.counts.lockRevocations++;
    const [kind, name] = parseLockName(claim.lock.name);
    const { fence, sequence, session } = hold;
    const now = random.chance(immediateRevokeShare);
    const holder = random.chance(0.5) ? { holder: { session, sequence } } : {};
    await calls.make(client, { action: { type: 'revokeLock' }, value: null }, async (sdk, options) => {
      await revokeLock(sdk, name, { ...options, ...holder, kind, fence, now });
      return { revision: null, wrote: false, items: null };
    });
  }

  async #revokeSession(client: ClientProcess): Promise<void> {
    const hold = this.#pickHold();
    if (hold === null) return;
    this.counts.sessionRevocations++;
    await this.#world.calls.make(client, { action: { type: 'revokeSession' }, value: null }, async (sdk, options) => {
      await revokeLease(sdk, hold.session, options);
      return { revision: null, wrote: false, items: null };
    });
  }

  async inspect(client: ClientProcess): Promise<void> {
    const { calls, history, random } = this.#world;
    const names = [...history.locks.keys()];
    if (names.length === 0) return;
    this.counts.inspections++;
    const lock = random.pick(names);
    await calls.make(client, { action: { type: 'inspect', lock }, value: null }, async (sdk, options) => {
      const lockState = await fetchLockState(sdk, lock, options);
      return { revision: null, wrote: false, items: null, lockState };
    });
  }
}

function parseLockName(lock: string): [LockKind, string] {
  const slash = lock.indexOf('/');
  return [lock.slice(0, slash) as LockKind, lock.slice(slash + 1)];
}

async function fetchLockState(sdk: Client, lock: string, options: object): Promise<string> {
  const [kind, name] = parseLockName(lock);
  const { holders, queue } = await inspectLock(sdk, name, { ...options, kind });
  return formatLockState(
    holders.map(({ delayMs, ...holder }) => ({ ...holder, isDelayed: delayMs !== null })),
    queue,
  );
}
