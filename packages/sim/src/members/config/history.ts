// The invariants share only types with the product. The layout of its keys is spelled out here a second time.
import { createHash } from 'node:crypto';
import type { Policy } from '@conclave/config';
import type { ReleaseRecord, Step } from '@conclave/config/internal';
import { principalOf } from '../access/history.ts';
import type { MemberObserver } from '../observer.ts';
import { type AppliedCommand, textOf } from '../oracle.ts';

export const documentKey = (name: string): string => `config/${name}`;
export const policyKey = (name: string): string => `conclave/policy/config/${name}`;
export const releaseKey = (name: string): string => `conclave/release/config/${name}`;
export const livePrefix = (name: string): string => `conclave/instances/config/${name}@live/`;
export const reportsPrefix = (name: string, release: number): string => `conclave/instances/config/${name}@${release}/`;

/** The values of some documents, by their names. */
export type Texts = ReadonlyMap<string, string>;

export interface InstanceIdentity {
  readonly id: string;
  readonly bucket: number;
  readonly labels: Readonly<Record<string, string>>;
}

export interface Report {
  readonly result: string;
  readonly session: number;
}

export interface StoredKey {
  readonly text: string;
  readonly lease: number | null;
  readonly revision: number;
}

/** A document with its records at one revision. */
export interface DocumentState {
  readonly text: string | null;
  readonly policy: Policy | null;
  readonly record: ReleaseRecord | null;
  /** Whether any of the three keys has a lease. */
  readonly hasLease: boolean;
}

/** A document whose value or records a revision has put or deleted. */
export interface DocumentChange {
  readonly name: string;
  readonly before: DocumentState;
  readonly after: DocumentState;
  readonly writes: Readonly<Record<'text' | 'policy' | 'record', boolean>>;
}

/** One revision of the store. */
export interface LoggedRevision {
  readonly revision: number;
  readonly atMs: number;
  /** The authenticated writer. */
  readonly principal: string | null;
  readonly reason: string | null;
  /** All keys that were put or deleted. */
  readonly keys: ReadonlySet<string>;
  readonly documents: readonly DocumentChange[];
}

/** One document's part of a release. */
export interface LoggedCandidate {
  readonly name: string;
  readonly text: string;
  /** The revision of the proposal. */
  readonly proposedAt: number;
  /** The latest version of the release's record. */
  record: ReleaseRecord;
}

const missing: DocumentState = { text: null, policy: null, record: null, hasLease: false };

export function isOpen(record: ReleaseRecord | null): boolean {
  return record?.state === 'proposed' || record?.state === 'rolling';
}

export function namesOf({ documents }: ReleaseRecord): string[] {
  return documents.map((key) => key.slice(documentKey('').length));
}

export function bucketOf(id: string): number {
  return createHash('sha256').update(id).digest().readUInt32BE(0);
}

export function isSelected(step: Step, { bucket, labels }: Omit<InstanceIdentity, 'id'>): boolean {
  return bucket <= step.cutoff || Object.entries(labels).some((label) => step.labels.includes(label.join('=')));
}

/** Reconstructs documents, releases and instance keys from the log. It enforces no rules itself. */
export class ConfigHistory implements MemberObserver {
  readonly name = 'configuration history';
  /** Every combination of stable values that the store has held. */
  readonly stableStates: Texts[] = [];
  readonly #names: readonly string[];
  readonly #listener: (revision: LoggedRevision) => void;
  readonly #keys = new Map<string, StoredKey>();
  readonly #documents = new Map<string, DocumentState>();
  /** By text, which is unique. */
  readonly #candidates = new Map<string, LoggedCandidate>();
  /** The candidate of each document's latest release. */
  readonly #latest = new Map<string, LoggedCandidate>();
  readonly #stableTexts = new Set<string>();

  constructor(names: readonly string[], listener: (revision: LoggedRevision) => void) {
    this.#names = names;
    this.#listener = listener;
  }

  document(name: string): DocumentState {
    return this.#documents.get(name) ?? missing;
  }

  get(key: string): StoredKey | undefined {
    return this.#keys.get(key);
  }

  /** Returns the keys with a prefix, by the rest of their names. */
  list(prefix: string): Map<string, StoredKey> {
    const found = new Map<string, StoredKey>();
    for (const [key, stored] of this.#keys) if (key.startsWith(prefix)) found.set(key.slice(prefix.length), stored);
    return found;
  }

  candidate(text: string): LoggedCandidate | undefined {
    return this.#candidates.get(text);
  }

  /** Whether a document has ever held this value. */
  wasStable(text: string): boolean {
    return this.#stableTexts.has(text);
  }

  onApply({ applied: { events }, atMs, command }: AppliedCommand): void {
    if (events === null) return;
    const { revision } = events;
    const keys = new Set<string>();
    for (const event of events.events) {
      const key = textOf(event.type === 'delete' ? event.key : event.entry.key);
      keys.add(key);
      if (event.type === 'delete') this.#keys.delete(key);
      else
        this.#keys.set(key, {
          text: textOf(event.entry.value ?? new Uint8Array()),
          lease: event.entry.lease,
          revision: event.entry.modRevision,
        });
    }
    const documents = this.#names.flatMap((name) => this.#update(name, keys, revision) ?? []);
    if (documents.some(({ writes }) => writes.text))
      this.stableStates.push(new Map(this.#names.map((name) => [name, this.document(name).text ?? ''])));
    const [principal, reason] = command === null ? [null, null] : [principalOf(command), command.reason];
    this.#listener({ revision, atMs, principal, reason, keys, documents });
  }

  #update(name: string, keys: ReadonlySet<string>, revision: number): DocumentChange | null {
    const parts = [documentKey(name), policyKey(name), releaseKey(name)];
    const [writesText = false, writesPolicy = false, writesRecord = false] = parts.map((key) => keys.has(key));
    if (!writesText && !writesPolicy && !writesRecord) return null;
    const [text, policy, record] = parts.map((key) => this.#keys.get(key)?.text);
    const before = this.document(name);
    const after: DocumentState = {
      text: text ?? null,
      policy: JSON.parse(policy ?? 'null') as Policy | null,
      record: JSON.parse(record ?? 'null') as ReleaseRecord | null,
      hasLease: parts.some((key) => (this.#keys.get(key)?.lease ?? null) !== null),
    };
    this.#documents.set(name, after);
    if (text !== undefined) this.#stableTexts.add(text);
    if (after.record !== null) this.#trackCandidate(name, before.record, after.record, revision);
    return { name, before, after, writes: { text: writesText, policy: writesPolicy, record: writesRecord } };
  }

  #trackCandidate(name: string, before: ReleaseRecord | null, record: ReleaseRecord, revision: number): void {
    const latest = this.#latest.get(name);
    // This undoes an earlier release than the latest.
    if (before?.state === 'rolled-back' && record.state === 'rolled-back') return;
    if (latest !== undefined && isUndo(before, record) && isOpen(before)) {
      latest.record = { ...latest.record, state: 'rolled-back' };
      return;
    }
    if (latest !== undefined && (isOpen(before) || !isOpen(record))) {
      latest.record = record;
      return;
    }
    const candidate = { name, text: record.text, proposedAt: revision, record };
    this.#latest.set(name, candidate);
    this.#candidates.set(record.text, candidate);
  }
}

/** Returns whether a write of a record undoes a completed release, which may supersede an open one. */
export function isUndo(before: ReleaseRecord | null, after: ReleaseRecord | null): boolean {
  return after?.state === 'rolled-back' && (!isOpen(before) || after.id !== before?.id);
}
