import { ConclaveError } from '@conclave/client';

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

/** Formats a latency: 320 µs, 4.2 ms, 1.5 s. */
export function formatLatency(microseconds: number): string {
  if (microseconds < 1_000) return `${threeDigits(microseconds)} µs`;
  if (microseconds < 1_000_000) return `${threeDigits(microseconds / 1_000)} ms`;
  return `${threeDigits(microseconds / 1_000_000)} s`;
}

const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

/** Formats a measured duration: 200 ms, 1.25 s, 42 s, 3 min 20 s. */
export function formatDuration(ms: number): string {
  return ms < 10 * second ? formatShort(Math.max(0, Math.round(ms))) : formatAge(ms);
}

function formatShort(ms: number): string {
  return ms < second ? `${ms} ms` : `${threeDigits(ms / second)} s`;
}

/** Formats a duration that counts along with the clock, with its two largest units: 4 s, 3 min 20 s, 3 d 4 h. */
export function formatAge(ms: number): string {
  if (ms < minute) return `${Math.max(0, Math.floor(ms / second))} s`;
  const [large, largeName, small, smallName] =
    ms < hour ? [minute, 'min', second, 's'] : ms < day ? [hour, 'h', minute, 'min'] : ([day, 'd', hour, 'h'] as const);
  const rest = Math.floor((ms % large) / small);
  return `${Math.floor(ms / large)} ${largeName}${rest === 0 ? '' : ` ${rest} ${smallName}`}`;
}

function threeDigits(value: number): string {
  if (Number.isInteger(value)) return `${value}`;
  const size = Math.abs(value);
  return size >= 99.95 ? value.toFixed(0) : `${Number(value.toFixed(size >= 9.995 ? 1 : 2))}`;
}

/** Formats an error for display, with a warning if the outcome of a write is unknown. */
export function formatError(error: unknown): string {
  if (!(error instanceof ConclaveError)) return error instanceof Error ? error.message : String(error);
  if (error.outcome !== 'unknown') return error.message;
  return `${error.message}. The change may still have been applied, so check before you retry.`;
}
