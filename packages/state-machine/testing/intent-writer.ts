import { type CommandHeader, encodeOperation, ProtocolError } from '@conclave/protocol';
import { command, type Header, type LogEntry } from './member.ts';
import type { Model, ModelRequest } from './model.ts';
import { bytes } from './plain.ts';
import type { Intent } from './random-intent.ts';

interface Sent {
  readonly operation: Uint8Array;
  readonly identity: Extract<CommandHeader['identity'], { by: 'session' }>;
}

/** Turns intents into log entries. The caller applies each entry to the model before requesting the next. */
export class Writer {
  readonly #model: Model;
  readonly #sequences: Map<number, number> = new Map();
  readonly #sent: Map<number, Sent[]> = new Map();
  #clock = 1_000;
  #term = 1;

  constructor(model: Model) {
    this.#model = model;
  }

  entry(of: Intent): LogEntry {
    if (of.newTerm) {
      this.#term += 1;
      return { term: this.#term, command: null };
    }
    this.#model.term = this.#term;
    this.#clock += of.passesMs;
    const header: Header = {
      clusterTimeMs: Math.max(0, this.#clock),
      wallTimeMs: 5_000 + this.#clock * 2,
      author: of.author,
      reason: of.author === null ? null : 'because',
      client: of.identity === 'session' ? null : { host: `10.0.0.${of.slot % 3}`, port: of.slot },
    };
    const { leases } = this.#model;
    const sessions = leases.filter(({ session }) => session !== null);
    const session = sessions.length === 0 ? 1 : sessions[of.slot % sessions.length]!.id;
    if (of.identity === 'session') {
      return { term: this.#term, command: this.#ofSession(of, this.#owner(of, session) ?? session, header) };
    }
    const identity =
      of.identity === 'key' ? { by: 'key' as const, key: bytes(`key${of.key}`) } : { by: 'none' as const };
    return { term: this.#term, command: command(this.#operation(of), { ...header, identity }) };
  }

  #ofSession(of: Intent, session: number, header: Header): Uint8Array {
    const sent = this.#sent.get(session) ?? [];
    this.#sent.set(session, sent);
    // Late commands carry the previous epoch. Their retries may carry the current one.
    const present = this.#model.session(session)?.epoch ?? 0;
    const epoch = of.isLate ? Math.max(0, present - 1) : present;
    const again = of.back === 0 ? undefined : sent[sent.length - of.back];
    if (again !== undefined) return command(again.operation, { ...header, identity: { ...again.identity, epoch } });
    const sequence = (this.#sequences.get(session) ?? 0) + 1;
    this.#sequences.set(session, sequence);
    const acknowledgedBelow = of.acknowledge ? Math.max(1, sequence - 2) : 1;
    const identity = { by: 'session' as const, session, sequence, acknowledgedBelow, epoch };
    const encoded = this.#operation(of);
    sent.push({ operation: encoded, identity });
    return command(encoded, { ...header, identity });
  }

  /** Usually picks the session that owns the hold in question, so that the operation has an effect. */
  #owner(of: Intent, session: number): number | null {
    const wanted = of.operation(this.#model);
    if (wanted instanceof Uint8Array || of.slot === 3) return null;
    if (wanted.type === 'lockCancel') {
      return this.#model.requests.find(({ sequence }) => sequence === wanted.sequence)?.session ?? null;
    }
    if (wanted.type === 'proclaim') return this.#model.holders(wanted.name)[0]?.session ?? null;
    if (wanted.type === 'lockConvert') {
      // Skip holds that are already upgrading, to provoke competing upgrades.
      const isMeant = ({ fence, sequence, upgrading }: ModelRequest): boolean =>
        fence > 0 && sequence === wanted.sequence && !upgrading;
      const meant = this.#model.requests.filter(isMeant);
      return (meant.find((hold) => hold.session === session) ?? meant.at(-1))?.session ?? null;
    }
    const sequence = 'heldLocks' in wanted ? wanted.heldLocks[0] : wanted.type === 'lockRelease' && wanted.sequence;
    const holds = this.#model.requests.filter((request) => request.fence > 0 && request.sequence === sequence);
    return (holds.find((hold) => hold.session === session) ?? holds[0])?.session ?? null;
  }

  /** An operation that the codec rejects becomes a malformed entry. */
  #operation(of: Intent): Uint8Array {
    const wanted = of.operation(this.#model);
    if (wanted instanceof Uint8Array) return wanted;
    try {
      return encodeOperation(wanted);
    } catch (error) {
      if (error instanceof ProtocolError) return Uint8Array.of(0xc1);
      throw error;
    }
  }
}
