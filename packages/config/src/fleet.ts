// The instances of one document. Instances write these keys without a review, so nothing in them is trusted.

import {
  type CallOptions,
  type Client,
  ConclaveError,
  type Entry,
  type Revision,
  type WriteOptions,
} from '@conclave/client';
import { beginCall, callRules, pickCallOptions, unwrap } from '@conclave/client/internal';
import { checkArgumentCount, TextMap } from '@conclave/formats';
import {
  configLimits,
  instancesPrefix,
  labelBitsOf,
  livePrefix,
  type Presence,
  percentOf,
  type Report,
  reportsPrefix,
  type Step,
  selects,
} from './records.ts';
import { keyOf, type ReadAt } from './stored-document.ts';

/** A running process that follows a document and takes part in its rollouts. */
export interface LiveInstance extends Presence {
  readonly id: string;
  /** The session that keeps its live key in place. */
  readonly session: number;
  /** The revision at which it last wrote its live key. */
  readonly revision: Revision;
}

/** The leader decides on all instances in one step, so an instance must not choose the shape of this. */
export interface FleetInstance extends Pick<LiveInstance, 'bucket' | 'id' | 'revision' | 'session'> {
  /** Bit `i` is set if it has `Fleet.labels[i]`. */
  readonly labelBits: number;
}

type ById<Value> = Iterable<readonly [string, Value]> &
  Pick<TextMap<Value>, 'get' | 'size'> & { values(): Iterable<Value> };

/** The instances of one document at one revision, and their reports on one release, by ID. */
export interface Fleet {
  /** The steps of the rollout. Instances are known to have or lack only these labels. */
  readonly labels: readonly string[];
  readonly live: ById<FleetInstance>;
  readonly reports: ById<Report>;
}

/** How far the instances of one document are with its candidate. */
export interface Progress {
  /** Number of running instances. */
  readonly live: number;
  /** Number of instances that the steps so far select, or that have tried the candidate and not left. */
  readonly selected: number;
  readonly passed: number;
  /** The IDs of the selected instances that have neither passed nor failed yet. */
  readonly pending: readonly string[];
  readonly failed: readonly { readonly id: string; readonly reason: string }[];
  /** How often an instance has exited cleanly while it had the candidate. */
  readonly departures: number;
  /** The release rolls back if `departures` exceeds this. */
  readonly maxDepartures: number;
}

/** An honest value is smaller, even if every character of its labels and its reason needs an escape. */
const maxValueBytes = 8_192;
/** Memory of a parsed key, apart from its text. */
const entryOverheadBytes = 256;
/** This many of the longest keys fit into one transaction. */
const deletedPerWrite = 256;
/** A deployment stops each selected instance once, and may stop its replacement if that was an old process too. */
const departuresPerInstance = 2;

/** Returns the running instances of a document, in the order of their IDs. */
export async function listInstances(client: Client, name: string, options: CallOptions = {}): Promise<LiveInstance[]> {
  checkArgumentCount('listInstances', arguments, 3);
  const call = beginCall(client, options, callRules);
  const key = keyOf(client, name);
  const instances: LiveInstance[] = [];
  for await (const { entry, id } of readEntries(unwrap(client).root, key, [livePrefix(key)], call)) {
    const instance = parseLive(id, entry);
    if (instance !== null) instances.push(instance);
  }
  return instances;
}

/**
 * Throws LIMIT_EXCEEDED if the document has too many instance keys. Calls `reserve`, which may throw, with about the
 * memory that each key adds to the result.
 */
export async function readFleet(
  root: Client,
  key: string,
  release: number,
  labels: Fleet['labels'],
  options: ReadAt,
  reserve: (heapBytes: number) => void = () => {},
): Promise<Fleet> {
  const prefixes = [livePrefix(key), reportsPrefix(key, release)];
  const [live, reports] = [new TextMap<FleetInstance>(), new TextMap<Report>()];
  for await (const { entry, id, prefix } of readEntries(root, key, prefixes, options)) {
    // One character beyond Latin-1 doubles the size of a string.
    reserve(2 * sizeOf(entry) + entryOverheadBytes);
    if (prefix !== prefixes[0]) reports.set(id, parseReport(entry));
    else {
      const instance = parseLive(id, entry);
      if (instance === null) continue;
      const { bucket, revision, session } = instance;
      live.set(id, { id, session, revision, bucket, labelBits: labelBitsOf(instance, labels) });
    }
  }
  // An instance reports that it has left before it closes its session.
  for (const [id, { result, session }] of reports)
    if (result === 'left' && live.get(id)?.session === session) live.delete(id);
  return { labels, live, reports };
}

async function* readEntries(
  root: Client,
  key: string,
  prefixes: readonly string[],
  options: ReadAt,
): AsyncGenerator<{ readonly prefix: string; readonly id: string; readonly entry: Entry }> {
  const { maxInstanceBytes, maxInstanceKeys } = configLimits;
  let [count, bytes] = [0, 0];
  for (const prefix of prefixes) {
    for await (const entry of root.list(prefix, options)) {
      if (++count > maxInstanceKeys || (bytes += sizeOf(entry)) > maxInstanceBytes) {
        const limit = `${maxInstanceKeys} keys or ${maxInstanceBytes} bytes`;
        throw new ConclaveError('LIMIT_EXCEEDED', `the instances of ${key} take more than ${limit}`);
      }
      yield { prefix, id: entry.key.slice(prefix.length), entry };
    }
  }
}

const sizeOf = ({ keyBytes, value }: Entry): number => keyBytes.length + value.length;

function parseLive(id: string, entry: Entry): LiveInstance | null {
  const { bucket, error, labels } = fieldsOf(entry);
  if (entry.lease === null || !Number.isInteger(bucket) || typeof labels !== 'object' || labels === null) return null;
  if (Array.isArray(labels)) return null;
  const presence = { bucket, labels } as Presence;
  const isValid = presence.bucket >= 0 && presence.bucket <= configLimits.maxBucket;
  if (!isValid || Object.values(labels).some((value) => typeof value !== 'string')) return null;
  return {
    id,
    session: entry.lease,
    revision: entry.modRevision,
    ...presence,
    ...(typeof error === 'string' && { error }),
  };
}

export function parseReport(entry: Entry): Report {
  const { departures: count, reason, result, session } = fieldsOf(entry);
  const departures = Number.isSafeInteger(count) ? Math.max(0, count as number) : 0;
  if ((result === 'trying' || result === 'passed' || result === 'left') && typeof session === 'number')
    return { session, result, departures };
  const why = typeof reason === 'string' ? reason : 'its report is malformed';
  return { session: 0, result: 'failed', reason: why, departures };
}

function fieldsOf(entry: Entry): Readonly<Record<string, unknown>> {
  try {
    return entry.value.length > maxValueBytes ? {} : ((entry.json() ?? {}) as Record<string, unknown>);
  } catch {
    return {};
  }
}

/** `began` is the revision at which the step was written. */
export function progressOf(fleet: Fleet, step: Step, began: Revision): Progress {
  const { live, reports } = fleet;
  const failed: { id: string; reason: string }[] = [];
  const pending: string[] = [];
  let [passed, departures] = [0, 0];
  for (const [id, report] of reports) {
    const { reason, result, session } = report;
    departures += report.departures;
    if (result === 'left') continue;
    if (result === 'failed' || live.get(id)?.session !== session)
      failed.push({ id, reason: reason ?? 'it crashed, hung, lost its connection or exited without client.close()' });
    else if (result === 'passed') passed++;
    else pending.push(id);
  }
  for (const { id } of newlySelected(fleet, step, began)) pending.push(id);
  const selected = passed + pending.length + failed.length;
  const maxDepartures = departuresPerInstance * Math.max(1, step.size, selected);
  return { live: live.size, selected, passed, pending, failed, departures, maxDepartures };
}

/** Returns the running instances that may still try the candidate. */
export function untried({ live, reports }: Fleet): FleetInstance[] {
  return [...live.values()].filter(({ id }) => (reports.get(id)?.result ?? 'left') === 'left');
}

/** Returns the untried instances that a step selects. */
export function newlySelected(fleet: Fleet, step: Step, began: Revision): FleetInstance[] {
  const mask = maskOf(fleet, step.labels);
  return untried(fleet).filter((instance) => selects(step, instance, began, (instance.labelBits & mask) !== 0));
}

function maskOf({ labels }: Fleet, wanted: readonly string[]): number {
  return labels.reduce((bits, label, i) => (wanted.includes(label) ? bits | (1 << i) : bits), 0);
}

/** Returns how many instances a step of a policy, such as `5%`, asks for. That is 0 for a label. */
export function shareOf({ live }: Fleet, step: string): number {
  // In floating point, 1.1% of 1,000 is a little more than 11.
  return Math.ceil(Number((((percentOf(step) ?? 0) * live.size) / 100).toPrecision(12)));
}

/** Returns how many instances a step of a policy lacks for its share because they have left. */
export function vacanciesOf(fleet: Fleet, step: string, { selected }: Progress): number {
  const gone = [...fleet.reports.values()].filter(({ result }) => result === 'left');
  return Math.max(0, Math.min(gone.length, shareOf(fleet, step) - selected));
}

/** Returns whether a step of a policy names a label that no running instance has. */
export function lacksLabel(fleet: Fleet, step: string): boolean {
  const mask = maskOf(fleet, [step]);
  return percentOf(step) === null && ![...fleet.live.values()].some(({ labelBits }) => (labelBits & mask) !== 0);
}

/** Deletes the reports on all releases of a document. Release IDs are digits, which sort between `0` and `:`. */
export async function deleteReports(root: Client, key: string, options: WriteOptions): Promise<void> {
  const call = pickCallOptions(options);
  const [from, to] = [`${instancesPrefix(key)}0`, `${instancesPrefix(key)}:`];
  let { count: left } = await root.list({ from, to }, { ...call, countOnly: true });
  // Counting first bounds the loop, even if an instance keeps writing.
  for (; left > 0; left -= deletedPerWrite) {
    const { entries } = await root.list({ from, to }, { ...call, keysOnly: true, limit: deletedPerWrite });
    await root.txn({ then: entries.map(({ keyBytes }) => ({ delete: keyBytes })) }, options);
  }
}
