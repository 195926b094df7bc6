// A naive second implementation of the state machine, used as a test oracle. It shares no logic with the real one, has
// no indexes, and enforces only the limits that a short log can reach.
import {
  decodeEntryPayload,
  decodeOperation,
  type Identity,
  limits,
  type Operation,
  ProtocolError,
  type Result,
} from '@conclave/protocol';
import { runInModel } from './model-operations.ts';
import { type ModelError, type ModelResponse, ModelState, type SingleCommandEntry } from './model-state.ts';
import type { ModelEvent } from './model-store.ts';
import { hex } from './plain.ts';

export interface ModelOutcome {
  readonly response: Result | ModelError | null;
  readonly repeated: boolean;
  readonly events: readonly ModelEvent[];
  readonly notifications: readonly object[];
}

export class Model extends ModelState {
  apply(index: number, term: number, data: Uint8Array | null): ModelOutcome {
    this.index = index;
    this.term = term;
    this.events = [];
    this.notifications = [];
    this.granted = false;
    this.isDuplicate = false;
    if (data === null) return this.#outcome(null, false);
    const payload = decodeEntryPayload(data);
    const header = { ...payload, ...payload.commands[0]! };
    const { operation } = header;
    this.header = header;
    this.clusterTimeMs = Math.max(this.clusterTimeMs, header.clusterTimeMs);
    const early = this.#findDuplicate(header.identity, operation);
    if (early !== null) return this.#outcome(early.response, early.repeated);
    const response = this.#run(operation);
    if (this.currentRevision > this.revision) this.#commit(header);
    if (response !== null) this.#cacheResponse(header.identity, operation, response);
    return this.#outcome(response, this.isDuplicate);
  }

  #findDuplicate(
    identity: Identity,
    operation: Uint8Array,
  ): { response: Result | ModelError; repeated: boolean } | null {
    if (identity.by === 'none') return null;
    if (identity.by === 'key') {
      const known = this.idempotencyKeys.find(
        ({ key, expiresAtMs }) => key === hex(identity.key) && expiresAtMs > this.clusterTimeMs,
      );
      if (known === undefined) return null;
      if (known.fingerprint !== this.#fingerprint(operation)) {
        return { response: error('INVALID_ARGUMENT', 'not-applied'), repeated: false };
      }
      return { response: known.cached as Result, repeated: true };
    }
    const session = this.session(identity.session);
    if (session === null) return { response: error('SESSION_EXPIRED', 'unknown'), repeated: false };
    session.acknowledgedBelow = Math.max(session.acknowledgedBelow, identity.acknowledgedBelow);
    for (const sequence of session.responses.keys()) {
      if (sequence < session.acknowledgedBelow) session.responses.delete(sequence);
    }
    const { sequence } = identity;
    if (sequence < session.acknowledgedBelow) return { response: error('STALE_SEQUENCE', 'unknown'), repeated: false };
    const cached = session.responses.get(sequence);
    if (cached !== undefined) {
      this.#restoreFullTtl(identity.session);
      return { response: this.#replay(identity.session, sequence, cached), repeated: true };
    }
    if (sequence >= session.acknowledgedBelow + limits.maxSessionWindow) {
      return { response: error('LIMIT_EXCEEDED', 'not-applied'), repeated: false };
    }
    if (identity.epoch < session.epoch) return { response: error('FENCED', 'not-applied'), repeated: false };
    this.#restoreFullTtl(identity.session);
    return null;
  }

  #restoreFullTtl(session: number): void {
    this.leases = this.leases.map((lease) => (lease.id === session ? { ...lease, remainingMs: null } : lease));
  }

  #replay(session: number, sequence: number, cached: ModelResponse): Result | ModelError {
    if (cached.type !== 'acquire') return cached;
    const { revision } = this;
    if (cached.ended !== null) return { type: 'lockAcquire', revision, ...cached.ended };
    return { type: 'lockAcquire', revision, ...this.requestState(this.request(session, sequence)!) };
  }

  #run(operation: Uint8Array): Result | ModelError | null {
    const kept = { entries: this.entries, leases: this.leases, requests: this.requests };
    try {
      const decoded: Operation = decodeOperation(operation);
      return runInModel(this, decoded);
    } catch (thrown) {
      if (!(thrown instanceof ProtocolError)) throw thrown;
      Object.assign(this, kept);
      this.events = [];
      this.notifications = [];
      this.granted = false;
      return error(thrown.code, thrown.outcome);
    }
  }

  #commit({ author, reason, wallTimeMs }: SingleCommandEntry): void {
    const { entries, events } = this;
    const revision = this.revision + 1;
    this.revisions.push({ revision, entries, events, author, reason, wallTimeMs });
  }

  #cacheResponse(identity: Identity, operation: Uint8Array, response: Result | ModelError): void {
    if (identity.by === 'session') {
      const ended = response.type === 'lockAcquire' && response.state === 'refused' ? response : null;
      const cached: ModelResponse =
        response.type === 'lockAcquire' ? { type: 'acquire', ended: ended && { state: 'refused' } } : response;
      this.session(identity.session)?.responses.set(identity.sequence, cached);
    }
    if (identity.by === 'key') {
      this.idempotencyKeys = this.idempotencyKeys.filter(({ key }) => key !== hex(identity.key));
      const expiresAtMs = this.clusterTimeMs + limits.idempotencyTtlMs;
      this.idempotencyKeys.push({
        key: hex(identity.key),
        expiresAtMs,
        fingerprint: this.#fingerprint(operation),
        cached: response,
      });
    }
  }

  #fingerprint(operation: Uint8Array): string {
    return JSON.stringify([this.header!.author, hex(operation)]);
  }

  #outcome(response: Result | ModelError | null, repeated: boolean): ModelOutcome {
    return { response, repeated, events: this.events, notifications: this.notifications };
  }
}

function error(code: string, outcome: string): ModelError {
  return { type: 'error', code, outcome };
}
