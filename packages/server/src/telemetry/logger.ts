import { fstatSync } from 'node:fs';
import { toUnicodeEscapes } from '@conclave/formats';
import type { MemberId } from '@conclave/member';
import { type Logger, type LoggerOptions, pino } from 'pino';
import type { MemberOptions } from '../config/options.ts';
import { standardError } from './line-writer.ts';
import { LogLimit } from './log-limit.ts';

/** Creates the member's rate-limited logger. Never log stored values or secrets with it. */
export function createLogger({ log, logFormat, logLevel }: MemberOptions, id: MemberId): Logger {
  const target = log ?? standardError;
  const hasPriority = log === undefined && isJournal();
  const writeLine = (line: string): void => {
    target.write(`${hasPriority ? journalPrefix(line) : ''}${logFormat === 'text' ? formatLine(line, id) : line}`);
  };
  const limit = new LogLimit();
  const hooks: LoggerOptions['hooks'] = {
    logMethod(line, write) {
      const [fields, message] = typeof line[0] === 'string' ? [{}, line[0]] : [line[0] as object, String(line[1])];
      const suppressedLines = limit.take(message, fields, performance.now());
      if (suppressedLines === 0) write.apply(this, line);
      else if (suppressedLines !== null) write.call(this, { ...fields, suppressedLines }, message);
    },
  };
  const logger = pino({ level: logLevel ?? 'info', base: null, hooks }, { write: writeLine });
  standardError.onResume = (lines) => logger.error({ lines }, 'dropped log lines that standard error did not accept');
  return logger;
}

/** Returns whether standard error leads to systemd's journal. A child with other output inherits the variable too. */
function isJournal(): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  const { dev, ino } = fstatSync(2, { bigint: true });
  return stream === `${dev}:${ino}`;
}

/** Returns the prefix that the journal turns into the line's syslog priority. See sd-daemon(3). */
function journalPrefix(line: string): string {
  if (line.startsWith('{"level":30')) return '<6>';
  return line.startsWith('{"level":40') ? '<4>' : '<3>';
}

const levels: Readonly<Record<number, string>> = { 30: 'info', 40: 'warning', 50: 'error', 60: 'error' };

/** Formats a JSON log line as `15:50:44 member 3: warning: lost a peer connection`. Other lines stay unchanged. */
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

/** Escapes control and bidirectional characters, because values may come from clients or peers. */
function formatValue(value: unknown): string {
  const formatted = typeof value === 'string' ? value : JSON.stringify(value);
  // JSON.stringify escapes only the controls below U+0020.
  const quoted = /\p{Cc}/u.test(formatted) ? JSON.stringify(formatted) : formatted;
  return quoted.replace(/[\p{Cc}\p{Bidi_Control}]/gu, toUnicodeEscapes);
}
