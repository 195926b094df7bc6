// Durations and sizes as people write them in flags, environment variables and the configuration file.

const unitsMs = { d: 86_400_000, h: 3_600_000, m: 60_000, s: 1_000, ms: 1 };
const durationPattern = /^(?=.)(?:0|(?:(\d+)d)?(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?(?:(\d+)ms)?)$/;

/** Returns the milliseconds in a duration such as `500ms` or `1h30m`, or `NaN`. Only `0` needs no unit. */
export function parseDuration(text: string): number {
  const counts = durationPattern.exec(text);
  if (counts === null) return Number.NaN;
  return Object.values(unitsMs).reduce((sum, unitMs, i) => sum + Number(counts[i + 1] ?? 0) * unitMs, 0);
}

/** The inverse of `parseDuration`. */
export function formatDuration(ms: number): string {
  const [unit, unitMs] = Object.entries(unitsMs).find(([, size]) => size <= ms) ?? [];
  if (unitMs === undefined) return '0';
  return `${Math.floor(ms / unitMs)}${unit}${ms % unitMs === 0 ? '' : formatDuration(ms % unitMs)}`;
}

/** Returns what is wrong with a duration, as the rest of a sentence about its setting, or `null` if it is valid. */
export function durationProblem(text: string, minMs: number, maxMs: number): string | null {
  const ms = parseDuration(text);
  if (ms >= minMs && ms <= maxMs) return null;
  const expected = Number.isNaN(ms)
    ? 'a duration in whole units, such as 500ms, 15s, 1h30m or 90d'
    : `from ${formatDuration(minMs)} to ${formatDuration(maxMs)}`;
  return `must be ${expected}, got ${JSON.stringify(text)}`;
}

/** Returns the bytes in a size such as `4096` or `64MiB`, or `NaN`. */
export function parseBytes(text: string): number {
  const [, digits, unit = ''] = /^(\d+)([KMG]iB)?$/.exec(text) ?? [];
  return Number(digits) * 1_024 ** ['', 'KiB', 'MiB', 'GiB'].indexOf(unit);
}
