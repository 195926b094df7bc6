// Durations and sizes as people write them in flags and settings, and as commands print them.

export const hourMs = 3_600_000;
export const dayMs = 86_400_000;

const unitsMs = { d: dayMs, h: hourMs, m: 60_000, s: 1_000, ms: 1 };
const durationPattern = /^(?=.)(?:0|(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+(?:\.\d{1,3})?)s)?(?:(\d+)ms)?)$/;

/** Returns the milliseconds in a duration such as `500ms`, `1.5s` or `1h30m`, or `NaN`. Only `0` needs no unit. */
export function parseDuration(text: string): number {
  const counts = durationPattern.exec(text);
  if (counts === null) return Number.NaN;
  return Object.values(unitsMs).reduce((sum, unitMs, i) => sum + Math.round(Number(counts[i + 1] ?? 0) * unitMs), 0);
}

/** The inverse of `parseDuration`. */
export function formatDuration(exactMs: number): string {
  const ms = Math.round(exactMs);
  const [unit, unitMs] = Object.entries(unitsMs).find(([, size]) => size <= ms) ?? [];
  if (unitMs === undefined) return '0';
  return `${Math.floor(ms / unitMs)}${unit}${ms % unitMs === 0 ? '' : formatDuration(ms % unitMs)}`;
}

/** Rounds a measured duration to what a reader needs: `200ms`, `1.25s`, `42s`, `3m20s`. `parseDuration` accepts it. */
export function formatElapsed(ms: number): string {
  const rounded = Math.max(0, Math.round(ms));
  if (rounded < unitsMs.s) return `${rounded}ms`;
  if (ms < 10 * unitsMs.s) return `${Number((rounded / unitsMs.s).toFixed(2))}s`;
  const stepMs = ms < hourMs ? unitsMs.s : ms < dayMs ? unitsMs.m : hourMs;
  return formatDuration(Math.floor(ms / stepMs) * stepMs);
}

/** Returns what is wrong with a duration, as the rest of a sentence about its setting, or `null` if it is valid. */
export function durationProblem(text: string, minMs: number, maxMs: number): string | null {
  const ms = parseDuration(text);
  if (ms >= minMs && ms <= maxMs) return null;
  const expected = Number.isNaN(ms)
    ? 'a duration such as 500ms, 1.5s, 1h30m or 90d'
    : `from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`;
  return `must be ${expected}, got ${JSON.stringify(text)}`;
}

/** Returns the bytes in a size such as `4096` or `64MiB`, or `NaN`. */
export function parseBytes(text: string): number {
  const [, digits, unit = ''] = /^(\d+)([KMG]iB)?$/.exec(text) ?? [];
  return Number(digits) * 1_024 ** ['', 'KiB', 'MiB', 'GiB'].indexOf(unit);
}
