// Parses the fields that all job records share. Any client can write these keys, so every field is validated.
import { ConclaveError } from '../../errors.ts';
import { findShapeProblem } from '../../json/cost.ts';
import { parseValue } from '../../json/exact.ts';

export const maxResultBytes = 65_536;
/** No instance writes a larger record, so a reader does not parse one. */
const maxRecordBytes = maxResultBytes + 24_576;
/** Size limit of the `by` option. */
export const maxByBytes = 1_024;

export interface StoredRecord {
  readonly key: string;
  readonly value: Uint8Array;
}

/** A run that has started. */
export interface RunStart {
  /** The name of the instance that ran the job. */
  readonly by: string;
  readonly fence: number;
  readonly attempt: number;
  /** Wall-clock time on that instance. */
  readonly startedAt: Date;
}

export interface RunEnd extends RunStart {
  readonly endedAt: Date;
}

export interface FailedRun extends RunEnd {
  readonly state: 'failed';
  /** The message of the job's exception with its causes, or why the run was ended. */
  readonly error: string;
  /** The operator who ended the run with `conclave jobs stop`, if one did. */
  readonly stoppedBy?: string;
}

/** A run that has ended. */
export type JobOutcome = (RunEnd & { readonly state: 'done' }) | FailedRun;

/** The occasion for a run of a scheduled job: a time in its schedule, or a request by an operator. */
export interface Firing {
  /** The scheduled time. For a manual run, the time of its first attempt. */
  readonly firing: Date;
  /** Whether an operator asked for the run. */
  readonly isManual: boolean;
}

/** A run of a scheduled job that has ended. */
export type FinishedRun = JobOutcome &
  Firing & {
    /** The firing that had to wait for this run to end, or `null`. */
    readonly heldUp: Date | null;
  };

/** One object in a stored record. Each method throws INVALID_ARGUMENT for an invalid field. */
export class RecordFields {
  readonly #key: string;
  readonly #fields: Readonly<Record<string, unknown>>;

  static of(entry: StoredRecord): RecordFields {
    const bytes = entry.value.length;
    if (bytes > maxRecordBytes) throw invalidRecord(entry.key, `it has ${bytes} bytes, the limit is ${maxRecordBytes}`);
    const value = parseValue(entry);
    const problem = findShapeProblem(value);
    if (problem !== null) throw invalidRecord(entry.key, `it ${problem}`);
    return new RecordFields(entry.key, 'the value', value);
  }

  constructor(key: string, name: string, value: unknown) {
    if (typeof value !== 'object' || value === null) throw invalidRecord(key, `${name} is not an object`);
    this.#key = key;
    this.#fields = value as Readonly<Record<string, unknown>>;
  }

  get(name: string): unknown {
    return this.#fields[name];
  }

  /** Returns `null` if the field is missing or `null`. */
  optional(name: string): RecordFields | null {
    return this.#has(name) ? new RecordFields(this.#key, name, this.get(name)) : null;
  }

  text(name: string, maxLength: number = maxRecordBytes): string {
    const value = this.get(name);
    if (typeof value === 'string' && value.length <= maxLength) return value;
    throw invalidRecord(this.#key, `${name} must be a string of at most ${maxLength} bytes`);
  }

  oneOf<const T extends string>(name: string, choices: readonly T[]): T {
    const found = choices.find((choice) => choice === this.get(name));
    if (found === undefined) throw invalidRecord(this.#key, `${name} must be ${choices.join(' or ')}`);
    return found;
  }

  date(name: string): Date {
    const text = this.get(name);
    // Date also accepts formats such as "1", which it reads in the machine's time zone.
    const date = new Date(typeof text === 'string' && /^\d{4}-.*Z$/.test(text) ? text : Number.NaN);
    if (Number.isNaN(date.getTime())) throw invalidRecord(this.#key, `${name} is not an ISO time in UTC`);
    return date;
  }

  optionalDate(name: string): Date | null {
    return this.#has(name) ? this.date(name) : null;
  }

  runStart(): RunStart {
    const [fence, attempt] = [this.#count('fence'), this.#count('attempt')];
    return { by: this.text('by', maxByBytes), fence, attempt, startedAt: this.date('startedAt') };
  }

  runEnd(): RunEnd {
    return { ...this.runStart(), endedAt: this.date('endedAt') };
  }

  failure(): FailedRun {
    const stopped = this.#has('stoppedBy') && { stoppedBy: this.text('stoppedBy', maxByBytes) };
    return { state: 'failed', ...this.runEnd(), error: this.text('error'), ...stopped };
  }

  #has(name: string): boolean {
    return (this.get(name) ?? null) !== null;
  }

  #count(name: string): number {
    const value = this.get(name);
    if (typeof value === 'number' && Number.isSafeInteger(value) && value > 0) return value;
    throw invalidRecord(this.#key, `${name} must be a positive integer`);
  }
}

function invalidRecord(key: string, reason: string): ConclaveError {
  return new ConclaveError('INVALID_ARGUMENT', `${key} is not a valid job record: ${reason}`);
}
