import type { OnProgress, Progress } from '@conclave/server';
import type { Arguments } from './command.ts';
import { printable } from './output.ts';

/** As much of a stream as is used here: `process.stderr` is one. */
export interface Terminal {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** More often than that nobody can read it. */
const paintMs = 100;
const barCells = 24;
const widthWhereUnknown = 80;
const bytesPerMegabyte = 1e6;
/** To the beginning of the line, and nothing behind it. */
const eraseLine = '\r\u001B[K';

/**
 * Shows a person how far long work is, on a line that is gone when the work is over. Only on a terminal, and never with --json: `work` is given nothing
 * to tell then.
 */
export async function withProgress<T>(
  parsed: Arguments,
  work: (onProgress: OnProgress | undefined) => Promise<T>,
  terminal: Terminal = process.stderr,
  nowMs: () => number = () => performance.now(),
): Promise<T> {
  if (terminal.isTTY !== true || parsed.flag('json')) return work(undefined);
  let paintedMs = Number.NEGATIVE_INFINITY;
  let painted = '';
  const paint: OnProgress = (progress) => {
    // What comes next may take long and say nothing more.
    if (progress.phase === painted && nowMs() - paintedMs < paintMs) return;
    painted = progress.phase;
    paintedMs = nowMs();
    // One cell less than there are: some terminals begin a new line behind the last one.
    terminal.write(`${eraseLine}${lineOf(progress).slice(0, (terminal.columns ?? widthWhereUnknown) - 1)}`);
  };
  try {
    return await work(paint);
  } finally {
    if (paintedMs !== Number.NEGATIVE_INFINITY) terminal.write(eraseLine);
  }
}

function lineOf({ phase, done, total, unit }: Progress): string {
  const what = printable(phase);
  // A total that was an estimate, and too low, is none.
  if (total === null || total < done || total === 0)
    return done === 0 ? `${what} …` : `${what}  ${amount(done, unit)} ${named(unit)}`;
  const share = done / total;
  const filled = Math.floor(share * barCells);
  const bar = `[${'#'.repeat(filled)}${'-'.repeat(barCells - filled)}]`;
  const percent = `${Math.floor(share * 100)}`.padStart(3);
  return `${what}  ${bar} ${percent} %  ${amount(done, unit)} of ${amount(total, unit)} ${named(unit)}`;
}

function amount(count: number, unit: Progress['unit']): string {
  return unit === 'bytes' ? (count / bytesPerMegabyte).toFixed(1) : `${count}`;
}

function named(unit: Progress['unit']): string {
  return unit === 'bytes' ? 'MB' : unit;
}
