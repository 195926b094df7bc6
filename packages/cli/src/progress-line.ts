import type { OnProgress, Progress } from '@conclave/server';
import { escapeControls, type OutputFlags } from './output.ts';

/** The subset of `process.stderr` that the progress line needs. */
export interface Terminal {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

const repaintIntervalMs = 100;
const barCells = 24;
const defaultColumns = 80;
const bytesPerMegabyte = 1e6;
const eraseLine = '\r\u001B[K';

/**
 * Shows a progress line while `work` runs, then erases it. With `--json` or without a terminal, `work` receives no
 * callback.
 */
export async function withProgress<T>(
  flags: OutputFlags,
  work: (onProgress: OnProgress | undefined) => Promise<T>,
  terminal: Terminal = process.stderr,
  nowMs: () => number = () => performance.now(),
): Promise<T> {
  if (terminal.isTTY !== true || flags.json) return work(undefined);
  let paintedMs = Number.NEGATIVE_INFINITY;
  let paintedPhase = '';
  const paint: OnProgress = (progress) => {
    // Never throttle the first update of a phase, because it may be the only one.
    if (progress.phase === paintedPhase && nowMs() - paintedMs < repaintIntervalMs) return;
    paintedPhase = progress.phase;
    paintedMs = nowMs();
    // Leave the last column empty, because some terminals wrap when it is filled.
    terminal.write(`${eraseLine}${formatProgress(progress).slice(0, (terminal.columns ?? defaultColumns) - 1)}`);
  };
  try {
    return await work(paint);
  } finally {
    if (paintedMs !== Number.NEGATIVE_INFINITY) terminal.write(eraseLine);
  }
}

function formatProgress({ phase, done, total, unit }: Progress): string {
  const label = escapeControls(phase);
  // The total can be an estimate. Ignore it once it is exceeded.
  if (total === null || total < done || total === 0)
    return done === 0 ? `${label} …` : `${label}  ${formatAmount(done, unit)} ${formatUnit(unit)}`;
  const fraction = done / total;
  const filled = Math.floor(fraction * barCells);
  const bar = `[${'#'.repeat(filled)}${'-'.repeat(barCells - filled)}]`;
  const percent = `${Math.floor(fraction * 100)}`.padStart(3);
  return `${label}  ${bar} ${percent}%  ${formatAmount(done, unit)} of ${formatAmount(total, unit)} ${formatUnit(unit)}`;
}

function formatAmount(count: number, unit: Progress['unit']): string {
  return unit === 'bytes' ? (count / bytesPerMegabyte).toFixed(1) : `${count}`;
}

function formatUnit(unit: Progress['unit']): string {
  return unit === 'bytes' ? 'MB' : unit;
}
