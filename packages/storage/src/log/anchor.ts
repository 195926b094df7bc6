// The anchor is a second copy of the member's voting state, kept outside LevelDB. LevelDB opens a truncated or outdated
// database without complaint. Comparing the log with the anchor at startup detects both.
import { writeSync } from 'node:fs';
import { type FileHandle, open, writeFile } from 'node:fs/promises';
import { crc32 } from 'node:zlib';
import type { Index, MemberId, Term } from '@conclave/core';
import { fileMode } from '../directory/file-system.ts';
import { FieldReader, FieldWriter, uuidBytes } from '../encoding.ts';
import type { StoreIdentity } from '../storage.ts';
import { checkFormat, isErrno, StorageError } from '../storage-error.ts';
import { initialVotingState, type VotingState } from './voting-state.ts';

/** Each slot has its own 4 KiB sector, so a torn write cannot corrupt both. */
const slotOffsets = [0, 4096] as const;
const fileBytes = 8192;

/** Creates or overwrites the anchor file and syncs it. The caller must sync the directory. */
export async function createAnchor(path: string, owner: StoreIdentity): Promise<void> {
  const bytes = Buffer.alloc(fileBytes);
  for (const [sequence, offset] of slotOffsets.entries()) {
    bytes.set(encodeSlot({ ...owner, sequence, votingState: initialVotingState }), offset);
  }
  await writeFile(path, bytes, { mode: fileMode, flush: true });
}

/** The open anchor file. Calls to `write` and `sync` must not overlap. */
export class AnchorFile {
  readonly #file: FileHandle;
  #newest: Slot;
  /** Slot for the next write. It is never the last synced slot, so one valid slot survives any power loss. */
  #targetSlot: number;
  #durable: VotingState;
  #dirty = false;

  private constructor(file: FileHandle, newest: Slot, targetSlot: number) {
    this.#file = file;
    this.#newest = newest;
    this.#targetSlot = targetSlot;
    this.#durable = newest.votingState;
  }

  /** Opens the anchor. Rejects with `corrupt` if the file is missing or neither slot is valid. */
  static async open(path: string): Promise<AnchorFile> {
    const file = await openExisting(path);
    try {
      const slots = await Promise.all(slotOffsets.map(async (offset) => readSlot(file, offset)));
      const [first, second] = slots;
      const newest = first && second ? (first.sequence > second.sequence ? first : second) : (first ?? second);
      if (!newest) throw new StorageError('corrupt', 'Both slots of the anchor file are damaged');
      // After a kill, the newest slot may exist only in the page cache. Sync it before overwriting the other one.
      await file.datasync();
      return new AnchorFile(file, newest, newest === first ? 1 : 0);
    } catch (error) {
      await file.close();
      throw error;
    }
  }

  get newest(): Slot {
    return this.#newest;
  }

  /** Whether a write has not been synced yet. */
  get dirty(): boolean {
    return this.#dirty;
  }

  /**
   * Writes the voting state. Syncs only if the term or vote changed, so that a write waits for one sync.
   *
   * The write is synchronous on purpose. Copying 512 bytes to the page cache takes microseconds, while a trip through
   * the thread pool added 10% to every acknowledgement (docs/decisions/anchor-write.md).
   */
  async write(votingState: VotingState): Promise<void> {
    const { clusterId, memberId, sequence, storeUuid } = this.#newest;
    const slot = { clusterId, memberId, storeUuid, sequence: sequence + 1, votingState };
    const bytesWritten = writeSync(this.#file.fd, encodeSlot(slot), 0, slotBytes, slotOffsets[this.#targetSlot]);
    if (bytesWritten !== slotBytes)
      throw new Error(`only ${bytesWritten} of ${slotBytes} bytes of the anchor were written`);
    this.#newest = slot;
    this.#dirty = true;
    const termOrVoteChanged = votingState.term !== this.#durable.term || votingState.vote !== this.#durable.vote;
    if (termOrVoteChanged) await this.sync();
  }

  async sync(): Promise<void> {
    if (!this.#dirty) return;
    await this.#file.datasync();
    this.#dirty = false;
    this.#durable = this.#newest.votingState;
    this.#targetSlot = 1 - this.#targetSlot;
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

async function openExisting(path: string): Promise<FileHandle> {
  try {
    return await open(path, 'r+');
  } catch (error) {
    if (isErrno(error, 'ENOENT')) throw new StorageError('corrupt', 'The anchor file is missing', { cause: error });
    throw error;
  }
}

async function readSlot(file: FileHandle, offset: number): Promise<Slot | null> {
  const bytes = Buffer.alloc(slotBytes);
  const { bytesRead } = await file.read(bytes, 0, slotBytes, offset);
  return decodeSlot(bytes.subarray(0, bytesRead));
}

// A slot is 512 bytes, which a disk writes atomically. Fields by offset:
//
//     0  magic "CCLA"    4  format u8       5  length of the cluster id u8     6  member u32    10  store uuid 16 B
//    26  sequence u64   34  term u64       42  vote u32, 0: none
//    46  acknowledged term u64             54  acknowledged index u64
//    62  cluster id, then zeros          508  CRC-32 of the preceding bytes

const slotBytes = 512;

const magic = Buffer.from('CCLA', 'latin1');
const format = 1;
const crcOffset: number = slotBytes - 4;

export interface Slot extends StoreIdentity {
  /** The slot with the higher sequence is newer. */
  readonly sequence: number;
  readonly votingState: VotingState;
}

export function encodeSlot(slot: Slot): Buffer {
  const clusterId = Buffer.from(slot.clusterId, 'latin1');
  const { term, vote, acknowledged } = slot.votingState;
  const writer = new FieldWriter(slotBytes)
    .bytes(magic)
    .u8(format)
    .u8(clusterId.length)
    .u32(slot.memberId)
    .bytes(uuidBytes(slot.storeUuid))
    .u64(slot.sequence)
    .u64(term)
    .u32(vote ?? 0)
    .u64(acknowledged.term)
    .u64(acknowledged.index)
    .bytes(clusterId);
  const { buffer } = writer;
  buffer.fill(0, writer.offset, crcOffset);
  buffer.writeUInt32BE(crc32(buffer.subarray(0, crcOffset)), crcOffset);
  return buffer;
}

/** Returns `null` if the slot is corrupt or torn. */
export function decodeSlot(bytes: Buffer): Slot | null {
  if (bytes.length !== slotBytes || !bytes.subarray(0, magic.length).equals(magic)) return null;
  if (crc32(bytes.subarray(0, crcOffset)) !== bytes.readUInt32BE(crcOffset)) return null;
  const reader = new FieldReader(bytes, magic.length);
  checkFormat('anchor file', reader.u8(), format);
  const clusterIdBytes = reader.u8();
  return {
    memberId: reader.u32() as MemberId,
    storeUuid: reader.uuid(),
    sequence: reader.u64(),
    votingState: {
      term: reader.u64() as Term,
      vote: (reader.u32() as MemberId) || null,
      acknowledged: { term: reader.u64() as Term, index: reader.u64() as Index },
    },
    clusterId: reader.bytes(clusterIdBytes).toString('latin1'),
  };
}
