import { bounds } from '../bounds.ts';

type Fields = Partial<Record<'address' | 'code' | 'operation' | 'peer' | 'principal' | 'reason', unknown>>;

/** Quoted text and words with digits. They vary between lines that have the same cause, and clients can choose them. */
const variableParts = /"(?:[^"\\]|\\.)*"?|[^\s"\d]*\d[^\s"]*/g;
const maxComparedCharacters = 200;

/**
 * Rate-limits the member's log, so that no code that logs needs a limit of its own.
 *
 * Each message has a budget per window. A single cause or source may use only a part of it, so a flood hides neither
 * another cause nor another source. The cause comes from the fields `code`, `operation` and `reason`. The source is the
 * `peer`, `principal` or `address`.
 */
export class LogLimit {
  #window = 0;
  /** Lines that were written in this window, by budget. */
  readonly #written = new Map<string, number>();
  /** Lines that were suppressed since the last written one, by message. */
  readonly #suppressed = new Map<string, number>();

  /** Returns `null` to suppress the line. Otherwise returns how many with its message were suppressed before it. */
  take(message: string, fields: Fields, nowMs: number): number | null {
    const window = Math.floor(nowMs / bounds.logWindowMs);
    if (window !== this.#window) this.#written.clear();
    this.#window = window;
    const suppressed = this.#suppressed.get(message) ?? 0;
    const budgets = budgetsOf(message, fields);
    if (budgets.some(([name, limit]) => (this.#written.get(name) ?? 0) >= limit)) {
      this.#suppressed.set(message, suppressed + 1);
      return null;
    }
    for (const [name] of budgets) this.#written.set(name, (this.#written.get(name) ?? 0) + 1);
    this.#suppressed.delete(message);
    return suppressed;
  }
}

function budgetsOf(message: string, fields: Fields): (readonly [name: string, limit: number])[] {
  const { address, code, operation, peer, principal, reason } = fields;
  const source = peer ?? principal ?? address ?? null;
  const wording = typeof reason === 'string' ? reason.slice(0, maxComparedCharacters).replace(variableParts, '') : null;
  const cause = wording === null && code === undefined ? null : [code, operation, wording].join();
  const budgets: (readonly [string, number])[] = [[message, bounds.maxLogLines]];
  if (cause !== null) budgets.push([`${message}\ncause ${cause}`, bounds.maxSimilarLogLines]);
  if (source === null) return budgets;
  const fromSource = `${message}\nsource ${JSON.stringify(source)}`;
  budgets.push([fromSource, bounds.maxSimilarLogLines]);
  if (cause !== null) budgets.push([`${fromSource} ${cause}`, bounds.maxRepeatedLogLines]);
  return budgets;
}
