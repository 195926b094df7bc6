// The instances of one document. Instances write these keys without a review, so nothing in them is trusted.
import { type CallOptions, type Client, ConclaveError, type Entry, type Revision } from '@conclave/client';
import { unwrap } from '@conclave/client/internal';
import {
  configLimits,
  hasAnyLabel,
  instancesPrefix,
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

/** The instances of one document at one revision, and their reports on one release, by ID. */
export interface Fleet {
  readonly live: ReadonlyMap<string, LiveInstance>;
  readonly reports: ReadonlyMap<string, Report>;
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
  const { live } = await readFleet(unwrap(client).root, keyOf(client, name), 0, options);
  return [...live.values()];
}

/**
 * Throws LIMIT_EXCEEDED if the document has too many instance keys. If `steps` is given, instances keep only the labels
 * that matter to a rollout, because labels take ten times as much memory as their text. The result then takes about
 * `heapBytes`.
 */
export async function readFleet(
  root: Client,
  key: string,
  release: number,
  options: ReadAt,
  steps?: readonly string[],
): Promise<Fleet & { readonly heapBytes: number }> {
  const { maxInstanceBytes, maxInstanceKeys } = configLimits;
  const [liveKeys, reportKeys] = [livePrefix(key), reportsPrefix(key, release)];
  const fleet = { live: new Map<string, LiveInstance>(), reports: new Map<string, Report>() };
  const unseen = new Set(steps);
  let [count, bytes] = [0, 0];
  for (const prefix of [liveKeys, reportKeys]) {
    for await (const entry of root.list(prefix, options)) {
      bytes += entry.keyBytes.length + entry.value.length;
      if (++count > maxInstanceKeys || bytes > maxInstanceBytes) {
        const limit = `${maxInstanceKeys} keys or ${maxInstanceBytes} bytes`;
        throw new ConclaveError('LIMIT_EXCEEDED', `the instances of ${key} take more than ${limit}`);
      }
      const id = entry.key.slice(prefix.length);
      if (prefix === reportKeys) fleet.reports.set(id, parseReport(entry));
      else {
        const instance = parseLive(id, entry);
        if (instance !== null) fleet.live.set(id, steps === undefined ? instance : withLabels(instance, steps, unseen));
      }
    }
  }
  // An instance reports that it has left before it closes its session.
  for (const [id, { result, session }] of fleet.reports)
    if (result === 'left' && fleet.live.get(id)?.session === session) fleet.live.delete(id);
  // One character beyond Latin-1 doubles the size of a string.
  return { ...fleet, heapBytes: 2 * bytes + count * entryOverheadBytes };
}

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

/** Keeps the label of the first step that selects the instance, and those that no earlier instance has. */
function withLabels(instance: LiveInstance, steps: readonly string[], unseen: Set<string>): LiveInstance {
  const { labels } = instance;
  const nameOf = new Map(Object.keys(labels).map((name) => [`${name}=${labels[name]}`, name]));
  const kept = steps.filter((step) => nameOf.has(step)).filter((step, rank) => unseen.delete(step) || rank === 0);
  const names = kept.map((step) => nameOf.get(step) as string);
  // Any other way to copy `{"1000":"a"}` takes 12 KB.
  return { ...instance, labels: JSON.parse(JSON.stringify(labels, names)) as Presence['labels'] };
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
  for (const instance of untried(fleet)) if (selects(step, instance, began)) pending.push(instance.id);
  const selected = passed + pending.length + failed.length;
  const maxDepartures = departuresPerInstance * Math.max(1, step.size, selected);
  return { live: live.size, selected, passed, pending, failed, departures, maxDepartures };
}

/** Returns the running instances that may still try the candidate. */
export function untried({ live, reports }: Fleet): LiveInstance[] {
  return [...live.values()].filter(({ id }) => (reports.get(id)?.result ?? 'left') === 'left');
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
export function lacksLabel({ live }: Fleet, step: string): boolean {
  return percentOf(step) === null && ![...live.values()].some((instance) => hasAnyLabel(instance, [step]));
}

/** Deletes the reports on all releases of a document. Release IDs are digits, which sort between `0` and `:`. */
export async function deleteReports(root: Client, key: string, options: CallOptions): Promise<void> {
  const [from, to] = [`${instancesPrefix(key)}0`, `${instancesPrefix(key)}:`];
  let { count: left } = await root.list({ from, to }, { ...options, countOnly: true });
  // Counting first bounds the loop, even if an instance keeps writing.
  for (; left > 0; left -= deletedPerWrite) {
    const { entries } = await root.list({ from, to }, { ...options, keysOnly: true, limit: deletedPerWrite });
    await root.txn({ then: entries.map(({ keyBytes }) => ({ delete: keyBytes })) }, options);
  }
}
