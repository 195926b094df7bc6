import { formatElapsed, messageOf } from '@conclave/formats';
import { inPageWords } from './wording.ts';

const grouped = new Intl.NumberFormat('en-US');
const prefixes = ['', 'k', 'M', 'G', 'T'] as const;
const binaryUnits = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const;

/** Formats an exact count: 12,345. */
export function formatCount(count: number): string {
  return grouped.format(count);
}

/** Formats a count with a noun that has a regular plural: 1 key, 12,345 keys. */
export function formatCountOf(count: number, noun: string): string {
  return `${formatCount(count)} ${noun}${count === 1 ? '' : 's'}`;
}

/** Formats a count that a limit may have cut short: at least 120. */
export function formatAtLeast(count: number, isCut: boolean): string {
  return `${isCut ? 'at least ' : ''}${formatCount(count)}`;
}

/** Formats a number with up to three digits: 0.5, 12, 1.23k, 45.6M. */
export function formatCompact(value: number): string {
  let [scaled, step] = [value, 0];
  while (Math.abs(scaled) >= 999.5 && step < prefixes.length - 1) [scaled, step] = [scaled / 1_000, step + 1];
  return `${threeDigits(scaled)}${prefixes[step]}`;
}

/** Formats a size in binary units: 512 B, 1.5 KiB, 20 GiB. */
export function formatBytes(bytes: number): string {
  let [scaled, step] = [bytes, 0];
  while (scaled >= 1_023.5 && step < binaryUnits.length - 1) [scaled, step] = [scaled / 1_024, step + 1];
  return `${threeDigits(scaled)} ${binaryUnits[step]}`;
}

/** Formats a measured duration as commands print it, but with spaces: 200 ms, 1.25 s, 3 min 20 s. */
export function formatDuration(ms: number): string {
  return formatElapsed(ms)
    .replaceAll(/[a-z]+/g, (unit) => ` ${unit === 'm' ? 'min' : unit} `)
    .trimEnd();
}

/** Formats a duration that counts along with the clock: 4 s, 3 min 20 s, 3 d 4 h. */
export function formatAge(ms: number): string {
  return ms < 1_000 ? '0 s' : formatDuration(ms - (ms % 1_000));
}

/** Formats a latency: 320 µs, 4.2 ms, 1.5 s. */
export function formatLatency(microseconds: number): string {
  if (microseconds < 1_000) return `${threeDigits(microseconds)} µs`;
  if (microseconds < 1_000_000) return `${threeDigits(microseconds / 1_000)} ms`;
  return `${threeDigits(microseconds / 1_000_000)} s`;
}

function threeDigits(value: number): string {
  if (Number.isInteger(value)) return `${value}`;
  const size = Math.abs(value);
  return size >= 99.95 ? value.toFixed(0) : `${Number(value.toFixed(size >= 9.995 ? 1 : 2))}`;
}

export function formatError(error: unknown): string {
  return inPageWords(messageOf(error));
}
