import type { Client, WriteOptions } from '@conclave/client';
import type { Arguments } from '../../command.ts';
import { printJson, printLine, printTable } from '../../output.ts';

export interface Context {
  readonly client: Client;
  readonly parsed: Arguments;
  /** The timeout and the reason, for every call. */
  readonly call: WriteOptions;
}

export type Work = (context: Context) => Promise<void>;

/** A subcommand of `conclave auth`. */
export interface Action {
  readonly name: string;
  /** Placeholders of the positional arguments. The last one can be repeated if it ends with `…`. */
  readonly operands?: readonly string[];
  readonly flags?: readonly string[];
  /** Changes nothing, so there is no `--reason` to record. */
  readonly isReadOnly?: true;
  readonly help: string;
  /** Validates the command line before the command connects. */
  readonly prepare: (parsed: Arguments, ...operands: string[]) => Work;
}

/** Prints `json` under `--json`, and otherwise a line or a table. */
export function report(parsed: Arguments, json: object, text: string | readonly (readonly string[])[]): void {
  if (parsed.flag('json')) printJson(json);
  else if (typeof text === 'string') printLine(text);
  else printTable(text);
}

export function formatTime(time: Date | null): string {
  return time === null ? 'never' : time.toISOString().replace(/\.\d+/, '');
}

/** Returns one table row per value, with the label on the first. */
export function labeledRows(label: string, values: readonly string[]): string[][] {
  return (values.length === 0 ? ['none'] : values).map((value, i) => [i === 0 ? label : '', value]);
}
