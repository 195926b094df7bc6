// Verifies LevelDB's table files (LevelDB's doc/table_format.md). A table has data blocks, a filter block, a metaindex
// block, an index block and a footer. Each block is followed by its compression type and a masked CRC-32C.
//
// classic-level turns LevelDB's own verification off. A flipped bit can then abort the process (dbformat.h,
// ExtractUserKey), hide keys, or get a fresh checksum in the next compaction.
import type { Pace } from '../storage.ts';
import { maskedCrc32c } from './crc32c.ts';
import { runPaced, type Steps } from './paced.ts';
import { VarintCursor } from './varint.ts';

const footerBytes = 48;
const trailerBytes = 5;
const notCompressed = 0;
const magic = 0xdb4775248b80fb57n;

interface BlockHandle {
  readonly offset: number;
  readonly bytes: number;
}

/** Returns the first problem in a table, or `null`. Awaits `pace` periodically. */
export async function findTableDamage(file: Buffer, pace?: Pace): Promise<string | null> {
  try {
    await runPaced(verifyTable(file), pace);
    return null;
  } catch (error) {
    if (error instanceof RangeError) return error.message;
    throw error;
  }
}

/** Yields the size of each valid block. Throws a RangeError at the first invalid one. */
function* verifyTable(file: Buffer): Steps<void> {
  const footer = file.subarray(Math.max(0, file.length - footerBytes));
  if (footer.length < footerBytes || footer.readBigUInt64LE(footerBytes - 8) !== magic)
    throw new RangeError('no footer');
  const handles = new VarintCursor(footer.subarray(0, footerBytes - 8));
  const metaIndex = readHandle(handles);
  const index = readHandle(handles);
  let covered = 0;
  // The metaindex points to the filter block, which follows the data blocks.
  const blocks = [...handlesOfIndex(verifyBlock(file, index)), ...handlesOfIndex(verifyBlock(file, metaIndex))];
  for (const handle of blocks) {
    verifyBlock(file, handle);
    yield handle.bytes;
    // Blocks are contiguous. An index that skipped one would hide its keys.
    if (handle.offset !== covered)
      throw new RangeError(`the index skips the bytes from ${covered} to ${handle.offset}`);
    covered = handle.offset + handle.bytes + trailerBytes;
  }
  if (covered !== metaIndex.offset) throw new RangeError(`the index ends at byte ${covered} of ${metaIndex.offset}`);
}

function verifyBlock(file: Buffer, { offset, bytes }: BlockHandle): Buffer {
  const end = offset + bytes;
  if (end + trailerBytes > file.length) throw new RangeError(`a block at byte ${offset} extends past the end`);
  const type = file.readUInt8(end);
  if (file.readUInt32LE(end + 1) !== maskedCrc32c(file.subarray(offset, end + 1))) {
    throw new RangeError(`the checksum of the block at byte ${offset} does not match`);
  }
  if (type !== notCompressed) throw new RangeError(`the block at byte ${offset} has compression type ${type}`);
  return file.subarray(offset, end);
}

/**
 * Parses an index block: entries { shared, unshared, value length, key suffix, value }, then the restart offsets and
 * their count (block_builder.cc).
 */
function* handlesOfIndex(block: Buffer): Generator<BlockHandle> {
  if (block.length < 4) throw new RangeError('the index is too short');
  const restarts = 4 * (block.readUInt32LE(block.length - 4) + 1);
  if (restarts > block.length) throw new RangeError('the index is too short for its restarts');
  const cursor = new VarintCursor(block.subarray(0, block.length - restarts));
  while (!cursor.atEnd) {
    cursor.varint();
    const unshared = cursor.varint();
    const length = cursor.varint();
    cursor.take(unshared);
    yield readHandle(new VarintCursor(cursor.take(length)));
  }
}

function readHandle(cursor: VarintCursor): BlockHandle {
  return { offset: cursor.varint(), bytes: cursor.varint() };
}
