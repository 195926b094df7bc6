// Showing and following a release. Instances choose their IDs and reasons, so all text goes through `output.ts`.
import { unwrap } from '@conclave/client/internal';
import { inspectRelease, type Policy, type ReleaseStatus } from '@conclave/config';
import {
  awaitsApproval,
  describeApprover,
  differences,
  isOpen,
  keyOf,
  livePrefix,
  policyKey,
  readChanges,
  releaseKey,
  reveal,
  supersededBy,
} from '@conclave/config/internal';
import type { Connection } from '../../client.ts';
import { NegativeResult } from '../../exit.ts';
import type { NamespaceFlags } from '../../namespace.ts';
import { printError, printLine, printTable, warnOnce } from '../../output.ts';
import { jsonDifference, printChanges } from './differences.ts';
import { formatCommand, mayRead } from './document.ts';

const progressMs = 500;
/** A pause is this many times as long as the read before it, so that following a large fleet costs a member little. */
const pauseFactor = 4;
const maxPauseMs = 10_000;
const maxListedInstances = 10;

/**
 * Waits for the end of the release that the document had at `revision`, and prints its progress to stderr. The watch
 * delivers every change of the record, so a newer release cannot hide that end.
 */
export async function followRelease({ client }: Connection, name: string, revision: number): Promise<ReleaseStatus> {
  const [{ root }, record] = [unwrap(client), releaseKey(keyOf(client, name))];
  let printed = '';
  let last: ReleaseStatus | undefined;
  const check = async (at: number): Promise<ReleaseStatus | null> => {
    // Like the watch, a read outlasts any outage.
    const status = await inspectRelease(client, name, { revision: at, timeoutMs: Infinity });
    if (status === null) throw new NegativeResult(`${name} had no release at revision ${at}`);
    if (last !== undefined && last.revision !== status.revision) {
      const { value: change } = await readChanges(root, record, { before: at + 1, timeoutMs: Infinity }).next();
      const superseded = change ? supersededBy(change) : null;
      if (superseded !== null) {
        const { text: _, ...release } = superseded;
        return { ...last, release, revision: status.revision, waitingFor: null };
      }
    }
    last = status;
    if (!isOpen(status.release)) return status;
    const line = `${name}: ${formatState(status)}, waiting for ${status.waitingFor}`;
    if (line !== printed) printError(line);
    printed = line;
    return null;
  };
  const ended = await check(revision);
  if (ended !== null) return ended;
  const options = { from: revision + 1, keysOnly: true, progressMs } as const;
  let nextReadMs = 0;
  for await (const batch of await root.watch(record, options)) {
    const startedMs = performance.now();
    if (batch.type === 'progress' && startedMs < nextReadMs) continue;
    const status = await check(batch.revision);
    if (status !== null) return status;
    nextReadMs = performance.now() + Math.min(maxPauseMs, pauseFactor * (performance.now() - startedMs));
  }
  throw new Error(`the watch on the release of ${name} has ended`);
}

/** Warns if a rollout cannot begin, because no process would try its candidate. */
export async function warnIfUnattended(connection: Connection, name: string): Promise<void> {
  const { call, client } = connection;
  const [{ root }, key] = [unwrap(client), keyOf(client, name)];
  const prefix = livePrefix(key);
  try {
    if (!(await mayRead(connection, [{ prefix }, policyKey(key)]))) return;
    const policy = (await root.get(policyKey(key), call))?.json() as Policy | undefined;
    if (policy?.rollout === undefined || (await root.list(prefix, { ...call, countOnly: true })).count > 0) return;
  } catch {
    // The release has been written, so the command must not fail.
    return;
  }
  warnOnce(`no running instance takes part in the rollouts of ${name}, so the release waits until one starts`);
}

export function printNextSteps(flags: NamespaceFlags, name: string, status: ReleaseStatus): void {
  const { policy, release, revision } = status;
  if (awaitsApproval(policy, release)) {
    const approve = formatCommand(flags, 'approve', name, '--if-revision', revision);
    printLine(`to approve, as ${describeApprover(policy ?? {})}: ${approve}`);
  }
  printLine(`to follow: ${formatCommand(flags, 'status', name, '--wait', '--revision', revision)}`);
}

/** Prints the release with every difference in each of its documents, because an approver relies on them. */
export function printRelease(status: ReleaseStatus): void {
  const { approver, author, comment, outcome, reason } = status.release;
  const facts = {
    release: formatState(status),
    revision: status.revision,
    author,
    reason: reason && reveal(reason),
    approver,
    comment: comment && reveal(comment),
    outcome,
  };
  const rows = Object.entries({ ...facts, 'waiting for': status.waitingFor });
  printTable(rows.flatMap(([label, value]) => (value === undefined || value === null ? [] : [[label, value]])));
  for (const { base, candidate, key, progress } of status.documents) {
    printLine('');
    printLine(reveal(key));
    printChanges(base, candidate, '  ');
    if (progress === null) continue;
    const { departures, failed, live, maxDepartures, passed, pending, selected } = progress;
    const left = departures === 0 ? '' : `, ${departures} left (the limit is ${maxDepartures})`;
    printLine(`  instances: ${live} running, ${selected} selected, ${passed} passed, ${failed.length} failed${left}`);
    printInstances('failed', failed);
    if (isOpen(status.release)) printInstances('pending', pending);
  }
}

/** Prints the first few instances. Each is an ID, or an ID with a reason. */
export function printInstances(label: string, instances: readonly (string | Record<'id' | 'reason', string>)[]): void {
  const rows = instances.map((each) => (typeof each === 'string' ? [each] : [each.id, each.reason]));
  printTable(rows.slice(0, maxListedInstances).map((row) => [`  ${label}`, ...row]));
  if (rows.length > maxListedInstances) printLine(`  and ${rows.length - maxListedInstances} more, which --json lists`);
}

export function jsonRelease({ documents, release, revision, waitingFor }: ReleaseStatus): object {
  const described = documents.map(({ base, candidate, key, progress }) => {
    return { key, differences: differences(base, candidate).map(jsonDifference), progress };
  });
  return { ...release, revision, waitingFor, documents: described };
}

function formatState({ policy, release: { state, step } }: ReleaseStatus): string {
  const steps = policy?.rollout?.steps;
  if (state === 'completed' || step === undefined || steps === undefined) return state;
  return `${state} at step ${step.index + 1} of ${steps.length} (${steps[step.index]})`;
}
