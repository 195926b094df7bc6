import { type Entry, EntryKind, type MemberId } from '@conclave/core';
import { type Command, decodeEntryPayload, decodeOperation, type KeyEvent, type Operation } from '@conclave/protocol';
import { type Applied, type Digest, type Membership, StateMachine } from '@conclave/state-machine';
import type { Change } from '../history/key-history.ts';
import { assertInvariant } from '../violation.ts';

export interface DecodedCommand extends Omit<Command, 'operation'> {
  readonly operation: Operation;
  readonly encodedOperation: Uint8Array;
}

/** A command and its effects, captured when the first member applied it. */
export interface AppliedCommand {
  readonly entry: Entry;
  /** Null for an entry without a command. */
  readonly command: DecodedCommand | null;
  /** The key changes at `applied.revision`. */
  readonly changes: readonly Change[];
  readonly applied: Applied;
  readonly atMs: number;
  /** When the leader proposed the command, on the clock that leaders pass on through the log. */
  readonly clusterTimeMs: number;
}

/** The oracle checkpoints regularly to bound its state machine's pending changes. */
const entriesPerCheckpoint = 64;
const agreement = 'members agree';

/**
 * The reference history. The oracle feeds each entry to its own state machine when the first member applies it. All
 * members must apply identical entries, and their checkpoints must match the oracle's digests.
 */
export class Oracle {
  readonly log: Entry[] = [];
  /** State digests at the indexes where the oracle has checkpointed. */
  readonly #digests = new Map<number, string>();
  readonly #records = new Map<string, Uint8Array>();
  readonly #machine: StateMachine;
  readonly #listener: (applied: AppliedCommand) => void;
  /** Number of member checkpoints compared. */
  compared = 0;
  /** Whether the simulator has made a member apply an entry differently. */
  hasMutation = false;
  /** Number of entries with several commands. */
  sharedEntries = 0;

  constructor(listener: (applied: AppliedCommand) => void) {
    this.#listener = listener;
    this.#machine = new StateMachine({ values: { read: (key) => this.#records.get(textOf(key)) } });
  }

  get index(): number {
    return this.log.length;
  }

  get revision(): number {
    return this.#machine.revision;
  }

  get level(): number {
    return this.#machine.level;
  }

  get members(): Membership['members'] {
    return this.#machine.membership().members;
  }

  get compacted(): number {
    return this.#machine.compacted;
  }

  ownerOf(lease: number): string | null | undefined {
    return this.#machine.ownerOf(lease);
  }

  /** Records that `member` applied `entry`, and checks it against the history. */
  recordApplied(member: MemberId, entry: Entry, atMs: number): void {
    const recorded = this.log[entry.index - 1];
    if (recorded === undefined) return this.#apply(entry, atMs);
    const isSame = recorded.term === entry.term && recorded.kind === entry.kind && sameBytes(recorded.data, entry.data);
    assertInvariant(isSame, agreement, () => `member ${member} applied a different entry at ${entry.index}`);
  }

  /** Compares a member's checkpoint with the oracle's digest at that index. Does nothing if there is no such digest. */
  checkpointed(member: MemberId, index: number, digest: Uint8Array): void {
    const view = new DataView(digest.buffer, digest.byteOffset, digest.byteLength);
    const actual = describe({ count: view.getUint32(0), high: view.getUint32(4), low: view.getUint32(8) });
    if (index === this.index) this.#checkpoint();
    const expected = this.#digests.get(index);
    if (expected === undefined) return;
    this.compared++;
    assertInvariant(
      expected === actual,
      agreement,
      () => `member ${member} has digest ${actual} at ${index}, expected ${expected}`,
    );
  }

  /** Computes a digest. Doing so after every entry would encode hot keys over and over. */
  #checkpoint(): void {
    const checkpoint = this.#machine.takeCheckpoint();
    for (const { key, value } of checkpoint.changes) {
      if (value === null) this.#records.delete(textOf(key));
      else this.#records.set(textOf(key), value.slice());
    }
    this.#machine.checkpointDurable(checkpoint.token);
    this.#digests.set(this.index, describe(checkpoint.digest));
  }

  #apply(entry: Entry, atMs: number): void {
    assertInvariant(
      entry.index === this.log.length + 1,
      agreement,
      () => `entry ${entry.index} does not follow ${this.log.length}`,
    );
    this.log.push(entry);
    const data = entry.kind === EntryKind.Command ? entry.data : null;
    const commands = data === null ? [] : decodeEntryPayload(data).commands.map(decode);
    if (commands.length > 1) this.sharedEntries++;
    this.#machine.apply(entry.index, entry.term, data, (applied, position) => {
      const changes = applied.events?.events.map(changeOf) ?? [];
      const { clusterTimeMs } = this.#machine;
      this.#listener({ entry, command: commands[position] ?? null, changes, applied, atMs, clusterTimeMs });
    });
    if (this.index % entriesPerCheckpoint === 0) this.#checkpoint();
  }
}

function decode({ operation, ...command }: Command): DecodedCommand {
  return { operation: decodeOperation(operation), encodedOperation: operation, ...command };
}

function changeOf(event: KeyEvent): Change {
  if (event.type === 'delete') return { key: textOf(event.key), value: null };
  return { key: textOf(event.entry.key), value: textOf(event.entry.value ?? emptyBytes) };
}

const emptyBytes: Uint8Array = new Uint8Array();

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}

function describe({ count, high, low }: Digest): string {
  return `${count}:${high}:${low}`;
}

function sameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return a === b || Buffer.compare(a, b) === 0;
}
