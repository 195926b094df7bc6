// Random logs are built from intents such as "release a lock that is held". Each intent is resolved against the model's
// current state, so even a short log reaches edge cases.
import { encodeOperation, type Identity, type LockName, type Operation, ProtocolError } from '@conclave/protocol';
import * as fc from 'fast-check';
import { command, type Header, type LogEntry } from './member.ts';
import type { Model } from './model.ts';
import type { ModelRequest } from './model-state.ts';
import { election, lock, semaphore, sessionOpen } from './operations.ts';
import { bytes } from './plain.ts';

export type Resolve<T> = (model: Model) => T;

export interface Intent {
  readonly operation: Resolve<Operation | Uint8Array>;
  readonly identity: 'none' | 'key' | 'session';
  /** Selects one of the live sessions. */
  readonly slot: number;
  /** If positive, retries the session's nth most recent command instead, provided there is one. */
  readonly retryOffset: number;
  readonly acknowledge: boolean;
  readonly key: number;
  readonly elapsedMs: number;
  readonly newTerm: boolean;
  /** Whether to send the command with the session's previous epoch. */
  readonly isLate: boolean;
  readonly author: string | null;
}

export const names: readonly LockName[] = [lock('x'), lock('y'), election('x'), semaphore('s'), semaphore('t')];

export const name: fc.Arbitrary<LockName> = fc.constantFrom(...names);
export const value: fc.Arbitrary<string> = fc.constantFrom('', '1', '22', 'longer value');
export const slot: fc.Arbitrary<number> = fc.nat({ max: 5 });
export const rarely: fc.Arbitrary<boolean> = fc.nat({ max: 4 }).map((at) => at === 4);

/** Opens a new session. */
export const openSession: Intent = {
  operation: (model) => sessionOpen(100 + model.nextLease, 9_000),
  identity: 'none',
  slot: 0,
  retryOffset: 0,
  acknowledge: false,
  key: 0,
  elapsedMs: 0,
  newTerm: false,
  isLate: false,
  author: null,
};

/** Picks no lease (`at` 0), a possibly unknown ID (`at` 5), or an existing lease. */
export function pickLease(model: Model, at: number): number | null {
  const { leases } = model;
  if (at === 0) return null;
  return leases.length === 0 || at === 5 ? at : leases[at % leases.length]!.id;
}

/** Picks a current hold. Returns an arbitrary one if `miss` is set or the lock is free. */
export function pickHold(
  model: Model,
  lockName: LockName,
  miss: boolean,
): Pick<ModelRequest, 'fence' | 'sequence' | 'session'> {
  return (miss ? undefined : model.holders(lockName).at(-1)) ?? { fence: miss ? 3 : 1, sequence: 1, session: 1 };
}

interface Sent {
  readonly operation: Uint8Array;
  readonly identity: Extract<Identity, { by: 'session' }>;
}

/** Turns intents into log entries. The caller applies each entry to the model before requesting the next. */
export class IntentWriter {
  readonly #model: Model;
  readonly #sequences: Map<number, number> = new Map();
  readonly #sent: Map<number, Sent[]> = new Map();
  #clock = 1_000;
  #term = 1;

  constructor(model: Model) {
    this.#model = model;
  }

  entry(intent: Intent): LogEntry {
    if (intent.newTerm) {
      this.#term += 1;
      return { term: this.#term, command: null };
    }
    this.#model.term = this.#term;
    this.#clock += intent.elapsedMs;
    const header: Header = {
      clusterTimeMs: Math.max(0, this.#clock),
      wallTimeMs: 5_000 + this.#clock * 2,
      author: intent.author,
      reason: intent.author === null ? null : 'because',
      flow: intent.identity === 'session' ? null : { client: `10.0.0.${intent.slot % 3}`, connection: intent.slot },
    };
    const { leases } = this.#model;
    const sessions = leases.filter(({ session }) => session !== null);
    const session = sessions.length === 0 ? 1 : sessions[intent.slot % sessions.length]!.id;
    if (intent.identity === 'session') {
      return {
        term: this.#term,
        command: this.#sessionCommand(intent, this.#owner(intent, session) ?? session, header),
      };
    }
    const identity =
      intent.identity === 'key' ? { by: 'key' as const, key: bytes(`key${intent.key}`) } : { by: 'none' as const };
    return { term: this.#term, command: command(this.#operation(intent), { ...header, identity }) };
  }

  #sessionCommand(intent: Intent, session: number, header: Header): Uint8Array {
    const sent = this.#sent.getOrInsert(session, []);
    // Late commands carry the previous epoch. Their retries may carry the current one.
    const currentEpoch = this.#model.session(session)?.epoch ?? 0;
    const epoch = intent.isLate ? Math.max(0, currentEpoch - 1) : currentEpoch;
    const retried = intent.retryOffset === 0 ? undefined : sent[sent.length - intent.retryOffset];
    if (retried !== undefined)
      return command(retried.operation, { ...header, identity: { ...retried.identity, epoch } });
    const sequence = (this.#sequences.get(session) ?? 0) + 1;
    this.#sequences.set(session, sequence);
    const acknowledgedBelow = intent.acknowledge ? Math.max(1, sequence - 2) : 1;
    const identity = { by: 'session' as const, session, sequence, acknowledgedBelow, epoch };
    const encoded = this.#operation(intent);
    sent.push({ operation: encoded, identity });
    return command(encoded, { ...header, identity });
  }

  /** Usually picks the session that owns the hold in question, so that the operation has an effect. */
  #owner(intent: Intent, session: number): number | null {
    const operation = intent.operation(this.#model);
    if (operation instanceof Uint8Array || intent.slot === 3) return null;
    if (operation.type === 'lockCancel') {
      return this.#model.requests.find(({ sequence }) => sequence === operation.sequence)?.session ?? null;
    }
    if (operation.type === 'proclaim') return this.#model.holders(operation.name)[0]?.session ?? null;
    if (operation.type === 'lockConvert') {
      // Skip holds that are already upgrading, to provoke competing upgrades.
      const matches = ({ fence, sequence, upgrading }: ModelRequest): boolean =>
        fence > 0 && sequence === operation.sequence && !upgrading;
      const candidates = this.#model.requests.filter(matches);
      return (candidates.find((hold) => hold.session === session) ?? candidates.at(-1))?.session ?? null;
    }
    const sequence =
      'heldLocks' in operation ? operation.heldLocks[0] : operation.type === 'lockRelease' && operation.sequence;
    const holds = this.#model.requests.filter((request) => request.fence > 0 && request.sequence === sequence);
    return (holds.find((hold) => hold.session === session) ?? holds[0])?.session ?? null;
  }

  /** An operation that the codec rejects becomes a malformed entry. */
  #operation(intent: Intent): Uint8Array {
    const operation = intent.operation(this.#model);
    if (operation instanceof Uint8Array) return operation;
    try {
      return encodeOperation(operation);
    } catch (error) {
      if (error instanceof ProtocolError) return Uint8Array.of(0xc1);
      throw error;
    }
  }
}
