import type { Index, Millis } from '@conclave/core';
import { type Flow, ProtocolError, wireLimits } from '@conclave/protocol';
import { omitRemovedValues } from '@conclave/state-machine';
import type { SnapshotExport } from '@conclave/storage';
import { asError, type MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { Checkpointer } from '../replication/checkpointer.ts';
import type { StateExporter } from '../replication/divergence/divergence-detector.ts';
import type { ReadBarrier } from '../replication/read-barrier.ts';
import { bounds } from '../settings.ts';

/** A connection that reads backups. */
export interface BackupReader {
  readonly flow: Pick<Flow, 'client'>;
}

interface Backup {
  readonly reader: BackupReader;
  export: SnapshotExport | null;
  chunks: AsyncIterator<Uint8Array> | null;
  /** Number of the next chunk. */
  next: number;
  isReading: boolean;
  readonly startedMs: Millis;
  /** Earliest time for the next chunk. Pacing protects the latency of other requests. */
  nextChunkAtMs: Millis;
  cancelTimeout: Cancel | null;
}

/**
 * Streams online backups to clients, one at a time and chunk by chunk. A backup contains every write that was
 * acknowledged before it was requested, and no version that was compacted by then.
 *
 * Principals take turns, so that none can keep the slot by starting over or by using many connections.
 */
export class Backups {
  readonly #context: MemberContext;
  readonly #barrier: Pick<ReadBarrier, 'wait'>;
  readonly #checkpointer: Pick<Checkpointer, 'flushSwept'>;
  readonly #exporter: StateExporter;
  /** The last request of each principal that waits, in order of arrival. There is at most one for each connection. */
  readonly #waiting = new Map<string, { readonly reader: BackupReader; readonly atMs: Millis }>();
  #backup: Backup | null = null;
  /** Settles when the last call of the exporter has. An aborted backup holds an export until then. */
  #exporting: Promise<unknown> = Promise.resolve();

  constructor(
    context: MemberContext,
    barrier: Pick<ReadBarrier, 'wait'>,
    checkpointer: Pick<Checkpointer, 'flushSwept'>,
    exporter: StateExporter,
  ) {
    this.#context = context;
    this.#barrier = barrier;
    this.#checkpointer = checkpointer;
    this.#exporter = exporter;
  }

  /** Returns a chunk, or `null` after the last one. Chunk 0 starts a backup. Rejects with `ProtocolError`. */
  async read(reader: BackupReader, chunk: number): Promise<Uint8Array | null> {
    const backup = chunk === 0 ? this.#acquire(reader) : this.#backup;
    if (backup === null || backup.reader !== reader || backup.next !== chunk || backup.isReading) {
      const message = `chunk ${chunk} is not the next chunk of a backup in progress on this connection`;
      throw new ProtocolError('INVALID_ARGUMENT', message);
    }
    backup.isReading = true;
    backup.cancelTimeout?.();
    try {
      return await this.#readChunk(backup);
    } catch (error) {
      this.#end(backup);
      throw toProtocolError(error);
    } finally {
      backup.isReading = false;
    }
  }

  connectionClosed(reader: BackupReader): void {
    if (this.#waiting.get(reader.flow.client)?.reader === reader) this.#waiting.delete(reader.flow.client);
    if (this.#backup?.reader === reader) this.#end(this.#backup);
  }

  stop(): void {
    if (this.#backup !== null) this.#end(this.#backup);
  }

  #acquire(reader: BackupReader): Backup {
    const current = this.#backup;
    const isRestart = current?.reader === reader && !current.isReading;
    if (isRestart) this.stop();
    const nowMs = this.#context.clock.nowMs();
    const isNext = this.#joinQueue(reader, nowMs);
    if (!isNext || (this.#backup !== null && !this.#isSlow(this.#backup))) {
      throw new ProtocolError('OVERLOADED', 'another backup of this member is in progress; the limit is 1');
    }
    this.#waiting.delete(reader.flow.client);
    this.stop();
    const initial = { export: null, chunks: null, next: 0, isReading: false, cancelTimeout: null };
    // Starting over earns no new grace period.
    this.#backup = { reader, ...initial, startedMs: isRestart ? current.startedMs : nowMs, nextChunkAtMs: nowMs };
    return this.#backup;
  }

  /** Takes or keeps a place for the reader's principal, and returns whether it is the first. */
  #joinQueue(reader: BackupReader, nowMs: Millis): boolean {
    this.#waiting.set(reader.flow.client, { reader, atMs: nowMs });
    for (const [client, { atMs }] of this.#waiting) {
      if (nowMs - atMs <= bounds.backupRetryMs) return client === reader.flow.client;
      this.#waiting.delete(client);
    }
    return true;
  }

  /** Returns whether the backup is slow enough to preempt. A slow reader must not block other backups indefinitely. */
  #isSlow({ startedMs, next }: Backup): boolean {
    const seconds = (this.#context.clock.nowMs() - startedMs - bounds.snapshotTimeoutMs) / 1_000;
    return next * wireLimits.maxBackupChunkBytes < seconds * bounds.minBackupBytesPerSecond;
  }

  async #readChunk(backup: Backup): Promise<Uint8Array | null> {
    backup.chunks ??= await this.#export(backup);
    const waitMs = backup.nextChunkAtMs - this.#context.clock.nowMs();
    if (waitMs > 0) await new Promise<void>((resolve) => void this.#context.timers.after(waitMs, resolve));
    if (this.#backup !== backup) throw abortedError();
    backup.nextChunkAtMs = this.#context.clock.nowMs() + bounds.snapshotChunkIntervalMs;
    const { done, value } = await backup.chunks.next();
    if (this.#backup !== backup) throw abortedError();
    backup.next++;
    if (done === true) {
      this.#end(backup);
      return null;
    }
    backup.cancelTimeout = this.#context.timers.after(bounds.snapshotTimeoutMs, () => {
      this.#context.log.warn(
        { reason: `its client read nothing for ${bounds.snapshotTimeoutMs} ms` },
        'aborted a backup',
      );
      this.#end(backup);
    });
    return value;
  }

  async #export(backup: Backup): Promise<AsyncIterator<Uint8Array>> {
    const isConfirmed = await new Promise<boolean>((resolve) => this.#barrier.wait(resolve));
    if (!isConfirmed) throw new ProtocolError('UNAVAILABLE', 'leadership could not be confirmed');
    await this.#checkpointer.flushSwept(this.#context.machine.applied.index as Index);
    // The store allows few exports, and snapshot transfers need the others.
    const exporting = this.#exporting.then(async () => this.#openExport(backup));
    this.#exporting = exporting.catch(() => undefined);
    return exporting;
  }

  async #openExport(backup: Backup): Promise<AsyncIterator<Uint8Array>> {
    if (this.#backup !== backup) throw abortedError();
    const exported = await this.#exporter.exportChecked(omitRemovedValues());
    if (this.#backup !== backup) {
      await exported.release();
      throw abortedError();
    }
    backup.export = exported;
    return exported.chunks()[Symbol.asyncIterator]();
  }

  #end(backup: Backup): void {
    if (this.#backup === backup) this.#backup = null;
    backup.cancelTimeout?.();
    void backup.chunks?.return?.();
    // If this fails, closing the database releases the export.
    backup.export?.release().catch(() => undefined);
    backup.export = null;
  }
}

function abortedError(): ProtocolError {
  return new ProtocolError('UNAVAILABLE', 'the backup was aborted');
}

/** Converts a storage error for the client. The scrubber decides what it means for the member. */
function toProtocolError(error: unknown): ProtocolError {
  if (error instanceof ProtocolError) return error;
  const { message } = asError(error);
  const isClosed = (error as { readonly code?: unknown }).code === 'closed';
  return new ProtocolError(isClosed ? 'UNAVAILABLE' : 'INTERNAL', `the backup failed: ${message}`);
}
