import { basename } from 'node:path';
import { unwrap } from '@conclave/client/internal';
import { type DocumentChange, inspectRelease, type ReleaseStatus } from '@conclave/config';
import {
  applyConfigs,
  isAt,
  isOpen,
  policyKey,
  recordsUnchanged,
  releaseKey,
  toRelease,
} from '@conclave/config/internal';
import { type Connection, reason, type WriteConnection } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { toggle } from '../../command-line/flag.ts';
import { exitCode } from '../../exit.ts';
import { formatCount, printError, printJson, printLine } from '../../output.ts';
import { outdated, type Step, writeInBatches } from './batches.ts';
import { jsonDifference, printDifferences } from './differences.ts';
import { type Folder, fileOf } from './directory.ts';
import { type DocumentFlags, documentFlags, formatCommand, mayRead, withDocuments } from './document.ts';
import { documentsPrefix } from './listing.ts';
import type { Action, Change, Plan } from './plan.ts';
import { followRelease, jsonRelease, printNextSteps, printRelease, warnIfUnattended } from './release-status.ts';
import { reapply } from './values.ts';

const headings: Readonly<Record<Exclude<Action, 'keep'>, string>> = {
  create: 'create',
  migrate: 'write, together with its policy,',
  write: 'write',
  propose: 'propose',
  follow: 'already proposed:',
};

export const apply: Command = command({
  summary: 'Make the documents and policies of the namespace match a directory.',
  details: [
    'DIR has the layout that `config export` writes, and each file may be YAML instead: NAME.yaml or NAME.yml.',
    'The command checks every file and prints a plan first. It then writes new documents and changed policies, in the',
    'order of the plan. Last, one transaction writes or proposes the changed values, of at most 32 documents that have',
    'a policy. The format and the order of fields are no change. It deletes nothing, and is safe to run again.',
    'It refuses a file that would undo a rollback or a forced change. It never ends an open release,',
    'but exits with 1 if an earlier `apply` has proposed a value that DIR no longer has, as after a revert.',
  ],
  json: '{changes:[{name,action,differences,policyDifferences}],missing,releases}, with releases as in `config status`',
  arguments: ['DIR'],
  flags: {
    dryRun: toggle('check the files and print the plan, even while a release is open'),
    wait: {
      ...toggle('wait for the end of the releases, and exit with 1 if one is rolled back'),
      conflicts: ['dryRun'],
    },
    reapply,
    reason,
    ...documentFlags,
  },
  async run(flags, directory) {
    const { makePlan } = await import('./plan.ts');
    return withDocuments(flags, async (connection) => {
      const { changes, names } = await makePlan(connection, directory, flags);
      const missing = await findMissing(flags, connection, directory, names);
      const source = basename(directory);
      const reverted = await findReverted(flags, connection, source, { changes, names });
      if (!flags.json) printPlan(flags, changes, missing);
      const proposals = flags.dryRun ? [] : await carryOut(connection, source, changes);
      if (!flags.json) printLine(summarize(changes, flags.dryRun));
      for (const { name, obstacle } of changes)
        if (obstacle !== null) printError(`${name}: it cannot be applied yet, because ${obstacle}`);
      for (const name of reverted) {
        const problem = 'an earlier apply has proposed a value that the files do not have, and that release goes on';
        printError(`${name}: ${problem}. To stop it: ${formatCommand(flags, 'rollback', name)}`);
      }
      // Waiting would delay the failure until the reverted value is live.
      const releases = await showReleases(
        { ...flags, wait: flags.wait && reverted.length === 0 },
        connection,
        proposals,
      );
      if (flags.json) printJson({ changes: changes.map(jsonChange), missing, releases: releases.map(jsonRelease) });
      const hasFailed = reverted.length > 0 || releases.some(({ release }) => release.state === 'rolled-back');
      // A dry run judges only the files. The pull request that reverts a commit must be able to pass.
      return hasFailed && !flags.dryRun ? exitCode.negative : exitCode.ok;
    });
  },
});

/** A document whose value was in an open release at `revision`. */
interface Proposal {
  readonly name: string;
  readonly revision: number;
}

async function carryOut(connection: WriteConnection, source: string, changes: readonly Change[]): Promise<Proposal[]> {
  const proposals: Proposal[] = [];
  const steps: Step[] = [];
  const last: DocumentChange[] = [];
  for (const { name, policy, stored, value } of changes) {
    const { key, revision, revisions } = stored;
    const then = policy === null ? [] : [{ put: policyKey(key), value: policy.text }];
    if (value?.action === 'create' || value?.action === 'migrate') then.push({ put: key, value: value.text });
    else if (value?.action === 'follow') proposals.push({ name, revision });
    else if (value !== null && value.action !== 'keep')
      last.push({ name, text: value.text, ifRevision: revisions.text });
    if (then.length === 0) continue;
    const bytes = [stored.text ?? '', ...then.map((put) => put.value)].reduce(
      (sum, text) => sum + Buffer.byteLength(text),
      0,
    );
    steps.push({ name, if: [...recordsUnchanged(stored), isAt(key, revisions.text)], then, bytes });
  }
  await writeInBatches(steps, async (request) => unwrap(connection.client).root.txn(request, connection.write));
  if (last.length === 0) return proposals;
  const result = await applyConfigs(connection.client, last, source, connection.write);
  if (!result.ok) throw outdated('a document');
  return [...proposals, ...result.proposed.map((name) => ({ name, revision: result.revision }))];
}

/** Shows each release once, however many documents it has. */
async function showReleases(
  flags: DocumentFlags & { readonly wait: boolean },
  connection: Connection,
  proposals: readonly Proposal[],
): Promise<ReleaseStatus[]> {
  const open = new Map<string, Proposal & { readonly status: ReleaseStatus }>();
  for (const { name, revision } of proposals) {
    await warnIfUnattended(connection, name);
    const status = await inspectRelease(connection.client, name, { ...connection.call, revision });
    if (status === null || open.has(status.release.documents.join())) continue;
    open.set(status.release.documents.join(), { name, revision, status });
    if (!flags.json) printNextSteps(flags, name, status);
  }
  if (!flags.wait) return [...open.values()].map(({ status }) => status);
  const ended = await Promise.all(
    [...open.values()].map(async ({ name, revision }) => followRelease(connection, name, revision)),
  );
  if (!flags.json) for (const status of ended) printRelease(status);
  return ended;
}

/**
 * Returns the documents for which an earlier `apply` has proposed a value that the directory named `source` lacks. A
 * document without a file may belong to a directory with another name, and then gets only a warning.
 */
async function findReverted(
  flags: DocumentFlags,
  connection: Connection,
  source: string,
  { changes, names }: Plan,
): Promise<string[]> {
  const reverted = changes
    .filter(({ stored, value }) => value?.action === 'keep' && stored.release?.applied !== undefined)
    .map(({ name }) => name);
  const { root } = unwrap(connection.client);
  const prefix = releaseKey(documentsPrefix(flags));
  if (!(await mayRead(connection, [{ prefix }]))) return reverted;
  for await (const { key } of root.list(prefix, { ...connection.call, keysOnly: true })) {
    const name = key.slice(prefix.length);
    const release = names.documents.has(name) ? null : toRelease(await root.get(key, connection.call));
    if (release?.applied === undefined || !isOpen(release)) continue;
    if (release.applied === source) reverted.push(name);
    else printError(`${name}: it has no file here, and its release from the directory ${release.applied} goes on`);
  }
  return reverted;
}

/** Returns the files that an export would add, as far as the principal may list them. */
async function findMissing(
  flags: DocumentFlags,
  connection: Connection,
  directory: string,
  names: Plan['names'],
): Promise<string[]> {
  const missingIn = async (folder: Folder, prefix: string): Promise<string[]> => {
    if (!(await mayRead(connection, [{ prefix }]))) return [];
    const { entries } = await unwrap(connection.client).root.list(prefix, { ...connection.call, keysOnly: true });
    const stored = entries.map(({ key }) => key.slice(prefix.length));
    return stored.filter((name) => !names[folder].has(name)).map((name) => fileOf(directory, folder, name));
  };
  const prefix = documentsPrefix(flags);
  return [...(await missingIn('documents', prefix)), ...(await missingIn('policies', policyKey(prefix)))];
}

function printPlan(flags: DocumentFlags, changes: readonly Change[], missing: readonly string[]): void {
  for (const { name, policy, stored, value } of changes) {
    if (policy !== null) {
      printLine(`write the policy of ${name}`);
      printDifferences(policy.differences, '  ');
    }
    if (value?.action === 'keep') {
      const release = `the release of ${name} by ${stored.release?.author ?? 'someone'}`;
      printLine(`${release} stays open. To stop it: ${formatCommand(flags, 'rollback', name)}`);
    } else if (value !== null) {
      printLine(`${headings[value.action]} ${name}`);
      printDifferences(value.differences, '  ');
    }
  }
  for (const path of missing) printLine(`only in the cluster, where it stays: ${path}`);
}

function summarize(changes: readonly Change[], isDryRun: boolean): string {
  const actions = changes
    .map(({ value }) => value?.action)
    .filter((action) => action !== 'follow' && action !== 'keep');
  const proposed = actions.filter((action) => action === 'propose').length;
  const phrases = Object.entries({ change: actions.length - proposed, propose: proposed })
    .filter(([, count]) => count > 0)
    .map(([verb, count]) => `${isDryRun ? `would ${verb}` : `${verb}d`} ${formatCount(count, 'document')}`);
  return phrases.join(' and ') || (changes.some(({ policy }) => policy) ? 'no changes to documents' : 'no changes');
}

function jsonChange({ name, policy, value }: Change): object {
  const [differences, policyDifferences] = [value, policy].map((part) => part?.differences.map(jsonDifference) ?? null);
  return { name, action: value?.action ?? null, differences, policyDifferences };
}
