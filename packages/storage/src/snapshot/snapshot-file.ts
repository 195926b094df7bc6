// A snapshot file is the concatenation of a stream's chunks. It is read and written one chunk at a time.
import { type FileHandle, open } from 'node:fs/promises';
import { type OutputFile, openOutputFile } from '@conclave/files/output';
import { crc32 } from '@node-rs/crc32';
import { maxSnapshotChunkBytes } from '../bounds.ts';
import type { StateRecord } from '../storage.ts';
import { causeMessage, StorageError } from '../storage-error.ts';
import { badChunk, chunkHeaderBytes, type SnapshotHead, type SnapshotTrailer } from './chunk.ts';
import { ChunkDecoder } from './chunk-decoder.ts';

/** Offset of the payload length in a chunk header. */
const lengthOffset = 10;

export interface WrittenSnapshot extends SnapshotSummary {
  /** Whether the file can be read back. `false` for a pipe or a device. */
  readonly isPlainFile: boolean;
}

export interface SnapshotSummary extends SnapshotTrailer {
  readonly head: SnapshotHead;
  readonly chunks: number;
  readonly fileBytes: number;
}

/**
 * Writes a snapshot to a path that a user has named. A plain file is replaced only when the whole snapshot is durable,
 * and `verify` has accepted the temporary file. Rejects with `bad-snapshot` if the stream is corrupt or ends too early,
 * and with the stream's own error if that fails. `onWritten` receives the bytes written and the expected total.
 */
export async function writeSnapshotFile(
  path: string,
  chunks: AsyncIterable<Uint8Array>,
  onWritten?: (bytes: number, estimatedTotal: number) => void,
  verify: (temporary: string) => Promise<void> = verifyChecksums,
): Promise<WrittenSnapshot> {
  const throwWriteError = (error: unknown): never => {
    throw fileError('write', path, error);
  };
  await using file: OutputFile = await openOutputFile(path).catch(throwWriteError);
  const decoder = new ChunkDecoder(null, crc32);
  let fileBytes = 0;
  for await (const chunk of chunks) {
    withSnapshotError(() => decoder.take(chunk), 'The stream');
    await file.write(chunk).catch(throwWriteError);
    fileBytes += chunk.length;
    onWritten?.(fileBytes, decoder.head?.bytes ?? 0);
  }
  const head = withSnapshotError(() => decoder.complete, 'The stream');
  await file.commit(verify).catch((cause: unknown) => {
    if (!(cause instanceof StorageError)) throw fileError('write', path, cause);
    throw new Error(`${path} is unchanged, because the new backup reads back damaged: ${cause.found}`, { cause });
  });
  return { head, ...decoder.counts, chunks: decoder.next, fileBytes, isPlainFile: file.isPlainFile };
}

async function verifyChecksums(path: string): Promise<void> {
  await using file = await openSnapshotFile(path);
  for await (const _ of file.records());
}

function withSnapshotError<T>(read: () => T, source: string): T {
  try {
    return read();
  } catch (error) {
    throw toSnapshotError(error, source);
  }
}

/** A snapshot file open for sequential reading. */
export interface SnapshotFile extends AsyncDisposable {
  /** File size in bytes at the time of opening. */
  readonly size: number;
  readonly head: SnapshotHead;
  /** Totals read so far. They cover the whole file once `records` has finished. */
  readonly summary: SnapshotSummary;
  /**
   * Yields all records in order. Call it once. Rejects with `bad-snapshot` if the file is corrupt, is truncated, or has
   * data after the trailer.
   */
  records(): AsyncGenerator<readonly StateRecord[], void, void>;
}

/** Opens a file or pipe and reads the head. Rejects with `bad-snapshot`, `unknown-format` or an I/O error. */
export async function openSnapshotFile(path: string): Promise<SnapshotFile> {
  const reader = new Reader(
    path,
    await open(path, 'r').catch((error: unknown) => {
      throw fileError('read', path, error);
    }),
  );
  try {
    await reader.begin();
    return reader;
  } catch (error) {
    await reader[Symbol.asyncDispose]();
    throw error;
  }
}

class Reader implements SnapshotFile {
  readonly #path: string;
  readonly #file: FileHandle;
  readonly #decoder = new ChunkDecoder(null, crc32);
  #offset = 0;
  size = 0;

  constructor(path: string, file: FileHandle) {
    this.#path = path;
    this.#file = file;
  }

  get head(): SnapshotHead {
    if (this.#decoder.head === null) throw badChunk(0, 'it was not read');
    return this.#decoder.head;
  }

  get summary(): SnapshotSummary {
    return { head: this.head, ...this.#decoder.counts, chunks: this.#decoder.next, fileBytes: this.#offset };
  }

  async begin(): Promise<void> {
    this.size = (await this.#file.stat()).size;
    await this.#readChunk();
  }

  async *records(): AsyncGenerator<readonly StateRecord[], void, void> {
    while (!this.#decoder.isComplete) {
      const records = await this.#readChunk();
      if (records.length > 0) yield records;
    }
    const trailing = await this.#read(1);
    if (trailing.length > 0)
      throw toSnapshotError(badChunk(this.#decoder.next, 'unexpected data after the trailer'), this.#path);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#file.close();
  }

  async #readChunk(): Promise<readonly StateRecord[]> {
    try {
      const header = await this.#read(chunkHeaderBytes);
      if (header.length < chunkHeaderBytes) throw badChunk(this.#decoder.next, 'the file ends before this chunk');
      const payloadBytes = header.readUInt32BE(lengthOffset);
      if (payloadBytes > maxSnapshotChunkBytes - chunkHeaderBytes) {
        throw badChunk(this.#decoder.next, `its length of ${payloadBytes} bytes exceeds the limit`);
      }
      return this.#decoder.take(await this.#read(payloadBytes, header));
    } catch (error) {
      throw toSnapshotError(error, this.#path);
    }
  }

  /** Returns `header`, followed by the next `length` bytes, or by fewer at the end of the file. */
  async #read(length: number, header?: Buffer): Promise<Buffer> {
    const bytes = Buffer.allocUnsafeSlow((header?.length ?? 0) + length);
    let filled = header?.copy(bytes) ?? 0;
    while (filled < bytes.length) {
      const { bytesRead } = await this.#file.read(bytes, filled, bytes.length - filled, null);
      if (bytesRead === 0) break;
      filled += bytesRead;
      this.#offset += bytesRead;
    }
    return bytes.subarray(0, filled);
  }
}

/** In a file, a bad chunk cannot be requested again, so the whole snapshot is bad. */
function toSnapshotError(error: unknown, source: string): Error {
  if (!(error instanceof StorageError)) return fileError('read', source, error);
  if (error.code !== 'bad-chunk') return error;
  return new StorageError('bad-snapshot', `${source} is not a valid snapshot. ${error.found}`, { cause: error });
}

/** Returns a plain Error, because the advice in a StorageError applies to data directories. */
function fileError(action: 'read' | 'write', path: string, cause: unknown): Error {
  return new Error(`cannot ${action} ${path}: ${causeMessage(cause)}`, { cause });
}
