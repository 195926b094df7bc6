const levels: Readonly<Record<number, string>> = { 20: 'debug', 30: 'info', 40: 'warning', 50: 'error', 60: 'error' };

/** A line of the log for people: `15:50:44 member 3: warning: link lost, peer 1, channel bulk`. What is no JSON stays as it is. */
export function readable(line: string, member: number): string {
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(line) as Record<string, unknown>;
  } catch {
    return line;
  }
  const { level, msg, time, ...more } = fields;
  const at = typeof time === 'number' ? new Date(time).toTimeString().slice(0, 8) : '';
  const rest = Object.entries(more).map(([name, value]) => `, ${name} ${text(value)}`);
  return `${at} member ${member}: ${levels[Number(level)] ?? String(level)}: ${text(msg)}${rest.join('')}\n`;
}

/** On one line, without control characters: some of it was said by others. */
function text(value: unknown): string {
  const said = typeof value === 'string' ? value : JSON.stringify(value);
  return /\p{Cc}/u.test(said) ? JSON.stringify(said) : said;
}
