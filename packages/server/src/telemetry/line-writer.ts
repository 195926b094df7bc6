import { writeSync } from 'node:fs';
import { writeAll } from '@conclave/files/output';

const maxQueuedBytes = 1_048_576;

/**
 * Writes lines to a file descriptor without ever blocking the event loop or throwing. It drops and counts the lines
 * that the descriptor refuses, and those that do not fit in its queue.
 */
export class LineWriter {
  /** Called with the number of lines that were dropped, once writing succeeds again. */
  onResume: (droppedLines: number) => void = () => {};
  readonly #descriptor: number;
  #lines: string[] = [];
  #bytes = 0;
  #writing: Promise<void> | null = null;
  #hasWriteFailed = false;
  #droppedLines = 0;
  #reportedLines = 0;

  constructor(descriptor: number) {
    this.#descriptor = descriptor;
  }

  get droppedLines(): number {
    return this.#droppedLines;
  }

  /** @param line Ends with a newline. */
  write(line: string): void {
    if (this.#bytes >= maxQueuedBytes) {
      this.#droppedLines++;
      return;
    }
    this.#lines.push(line);
    this.#bytes += Buffer.byteLength(line);
    this.#writing ??= this.#writeQueue();
  }

  /** Resolves when every line is written or dropped, which is never if the reader has stalled. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  async #writeQueue(): Promise<void> {
    // The last lines before a crash are the ones that explain it.
    process.on('exit', this.#writeRest);
    while (this.#lines.length > 0) await this.#writeBatch(this.#lines.splice(0));
    process.off('exit', this.#writeRest);
    this.#writing = null;
  }

  async #writeBatch(lines: readonly string[]): Promise<void> {
    this.#bytes = 0;
    try {
      // A failed write may have left half a line.
      await writeAll(this.#descriptor, Buffer.from(`${this.#hasWriteFailed ? '\n' : ''}${lines.join('')}`));
      this.#hasWriteFailed = false;
    } catch {
      this.#hasWriteFailed = true;
      this.#droppedLines += lines.length;
      return;
    }
    // The report is a line too, so it needs room in the queue.
    if (this.#bytes >= maxQueuedBytes) return;
    const unreported = this.#droppedLines - this.#reportedLines;
    this.#reportedLines = this.#droppedLines;
    if (unreported > 0) this.onResume(unreported);
  }

  readonly #writeRest = (): void => {
    try {
      writeSync(this.#descriptor, this.#lines.join(''));
    } catch {
      // There is nowhere left to report this.
    }
  };
}

/**
 * Standard error for code that has deadlines to meet. `process.stderr` blocks on a stopped terminal and on a full pipe
 * that is shared with a child process. On other full pipes, it buffers without limit.
 */
export const standardError: LineWriter = new LineWriter(2);
