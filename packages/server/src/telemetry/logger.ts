import type { MemberId } from '@conclave/member';
import { destination, type Logger, type LoggerOptions, pino } from 'pino';
import { bounds } from '../bounds.ts';
import type { MemberOptions } from '../config/options.ts';

/** Creates the member's rate-limited logger. Never log stored values or secrets with it. */
export function createLogger({ log, logFormat, logLevel }: MemberOptions, id: MemberId): Logger {
  const target = log ?? destination({ dest: 2, sync: false });
  const textTarget = {
    write: (line: string): void => {
      target.write(formatLine(line, id));
    },
  };
  const limit = new LogLimit();
  const hooks: LoggerOptions['hooks'] = {
    logMethod(line, write) {
      const message = line.find((part: unknown) => typeof part === 'string') ?? '';
      const suppressed = limit.take(message, performance.now());
      if (suppressed === null) return;
      if (suppressed > 0) write.call(this, { lines: suppressed }, 'suppressed repeated log messages');
      write.apply(this, line);
    },
  };
  return pino({ level: logLevel ?? 'info', base: null, hooks }, logFormat === 'text' ? textTarget : target);
}

/** Rate-limits log lines, so that a misbehaving client cannot flood the log. */
export class LogLimit {
  #second = 0;
  /** Line counts by message for the current second. */
  #lines = new Map<string, number>();
  #suppressed = 0;

  /** Returns `null` to suppress this line. Otherwise returns the number of lines suppressed since the last one. */
  take(message: string, nowMs: number): number | null {
    const second = Math.floor(nowMs / 1_000);
    if (second !== this.#second) {
      this.#second = second;
      this.#lines = new Map();
    }
    const lines = this.#lines.get(message) ?? 0;
    // Distinct messages are limited too, because some contain numbers and never repeat.
    if (lines >= bounds.maxLogLines || this.#lines.size >= bounds.maxLogMessages) {
      this.#suppressed++;
      return null;
    }
    this.#lines.set(message, lines + 1);
    const suppressed = this.#suppressed;
    this.#suppressed = 0;
    return suppressed;
  }
}

const levels: Readonly<Record<number, string>> = { 20: 'debug', 30: 'info', 40: 'warning', 50: 'error', 60: 'error' };

/** Formats a JSON log line as `15:50:44 member 3: warning: link lost, peer 1`. Other lines are left unchanged. */
export function formatLine(line: string, member: number): string {
  let fields: Record<string, unknown>;
  try {
    fields = JSON.parse(line) as Record<string, unknown>;
  } catch {
    return line;
  }
  const { level, msg, time, ...extraFields } = fields;
  const clock = typeof time === 'number' ? new Date(time).toTimeString().slice(0, 8) : '';
  const rest = Object.entries(extraFields).map(([name, value]) => `, ${name} ${formatValue(value)}`);
  return `${clock} member ${member}: ${levels[Number(level)] ?? String(level)}: ${formatValue(msg)}${rest.join('')}\n`;
}

/** Escapes control characters, because values may come from clients or peers. */
function formatValue(value: unknown): string {
  const formatted = typeof value === 'string' ? value : JSON.stringify(value);
  return /\p{Cc}/u.test(formatted) ? JSON.stringify(formatted) : formatted;
}
