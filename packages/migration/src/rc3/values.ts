// The values that Conclave itself keeps in ordinary keys. Any client could write these keys, so a value that does not
// have the expected shape stays as it is.
import { readFileSync } from 'node:fs';
import { hashOfField, secretsIn } from '@conclave/config/internal';
import { configKeys, toExactText } from '@conclave/formats';

type Fields = Readonly<Record<string, unknown>>;

/** Takes the place of the built-in schema `flagd`. */
const flagsSchema = readFileSync(new URL(import.meta.resolve('@conclave/openfeature/flags.schema.json')), 'utf8');

/** The groups are the namespace, the job, the firing, and the suffix of a rerun. */
const runKey = /^(.*)jobs\/runs\/([^/]+)\/(\d{4}-[\d-]+T[\d:.]+Z)(\+\d+)?$/s;
const cronKey = /jobs\/cron\/[^/]+$/;

/** The parts of the state on which a value depends. */
export interface Context {
  /** The new names of roles, by the old ones. */
  readonly renamedRoles: ReadonlyMap<string, string>;
  /** The end of each scheduled job's last failed run, by the job's key. */
  readonly lastFailures: ReadonlyMap<string, unknown>;
}

/** Returns the same array if the value needs no change. */
export function convertValue(keyBytes: Uint8Array, value: Uint8Array, context: Context): Uint8Array {
  const key = toExactText(keyBytes);
  const convert = key === null ? null : converterOf(key, context);
  const text = convert === null ? null : toExactText(value);
  if (convert === null || text === null) return value;
  const converted = convert(text);
  return converted === text ? value : new TextEncoder().encode(converted);
}

function converterOf(key: string, { lastFailures, renamedRoles }: Context): ((text: string) => string) | null {
  if (key.startsWith(configKeys.policy)) return editing((policy) => convertPolicy(policy, renamedRoles));
  if (key.startsWith(configKeys.release))
    return editing((release) => convertRelease(key.slice(configKeys.release.length), release));
  if (key.startsWith(configKeys.instances)) return null;
  if (key.includes(configKeys.document)) return (text) => convertSecrets(key, text);
  if (cronKey.test(key)) return editing((job) => convertCron(job, lastFailures.get(key)));
  const [, , , firing, rerun] = runKey.exec(key) ?? [];
  return firing === undefined ? null : editing((run) => convertRun(run, firing, rerun !== undefined));
}

/** Keeps any padding, which reserves room under a quota. */
function editing(change: (fields: Fields) => Fields): (text: string) => string {
  return (text) => {
    const fields = parseFields(text);
    if (fields === null) return text;
    const changed = JSON.stringify(change(fields));
    if (changed === JSON.stringify(fields)) return text;
    return changed + text.slice(text.trimEnd().length);
  };
}

function parseFields(text: string): Fields | null {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && !Array.isArray(value) ? (value as Fields | null) : null;
  } catch {
    return null;
  }
}

function convertPolicy(policy: Fields, renamedRoles: Context['renamedRoles']): Fields {
  const { approval, schema } = policy;
  return {
    ...policy,
    killSwitch: undefined,
    schema: schema === 'flagd' ? JSON.parse(flagsSchema) : schema,
    approval: renamedRoles.get(approval as string) ?? approval,
  };
}

function convertRelease(document: string, release: Fields): Fields {
  const { emergency, text } = release;
  return {
    ...release,
    switchedOff: undefined,
    emergency: emergency === 'kill-switch' ? undefined : emergency,
    text: typeof text === 'string' ? convertSecrets(document, text) : text,
  };
}

/** The second half of the hash before a ciphertext now names its field. Members refuse a secret of another field. */
function convertSecrets(key: string, text: string): string {
  let converted = text;
  for (const [path, encrypted] of secretsIn(text))
    converted = converted.replace(encrypted, encrypted.replace(/[\da-f]{8}(?=:)/, hashOfField({ key, path })));
  return converted;
}

function convertCron(job: Fields, lastFailure: unknown): Fields {
  if (!('schedule' in job)) return job;
  const running = job['running'] as Fields | null;
  const isRerun = running?.['rerunOf'] !== undefined;
  return { ...job, running: isRerun ? { ...running, isManual: true } : running, troubledAt: lastFailure };
}

function convertRun(run: Fields, firing: string, isManual: boolean): Fields {
  if (!('fence' in run)) return run;
  // rc.3 did not record why it skipped a firing.
  if (run['state'] === 'skipped') return { ...run, firing, endedAt: run['startedAt'], cause: 'no-instance' };
  return { ...run, firing, isManual };
}

/** Returns the key of the job and the end of the run if this is a failed run, and otherwise `null`. */
export function parseFailure(key: string, readValue: () => Uint8Array): readonly [string, unknown] | null {
  const [, namespace, job] = runKey.exec(key) ?? [];
  const run = job === undefined ? null : parseFields(toExactText(readValue()) ?? '');
  return run?.['state'] === 'failed' ? [`${namespace}jobs/cron/${job}`, run['endedAt']] : null;
}
