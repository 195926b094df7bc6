const second = 1_000;
const minute = 60 * second;
const hour = 60 * minute;
const day = 24 * hour;

/** Formats a measured duration: 200 ms, 1.25 s, 42 s, 3 min 20 s. */
export function formatDuration(ms: number): string {
  const rounded = Math.max(0, Math.round(ms));
  if (rounded < second) return `${rounded} ms`;
  return ms < 10 * second ? `${Number((rounded / second).toFixed(2))} s` : formatAge(ms);
}

/** Formats a duration that counts along with the clock, with its two largest units: 4 s, 3 min 20 s, 3 d 4 h. */
export function formatAge(ms: number): string {
  if (ms < minute) return `${Math.max(0, Math.floor(ms / second))} s`;
  const [large, largeName, small, smallName] =
    ms < hour ? [minute, 'min', second, 's'] : ms < day ? [hour, 'h', minute, 'min'] : ([day, 'd', hour, 'h'] as const);
  const rest = Math.floor((ms % large) / small);
  return `${Math.floor(ms / large)} ${largeName}${rest === 0 ? '' : ` ${rest} ${smallName}`}`;
}
