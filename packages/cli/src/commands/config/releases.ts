import { unwrap } from '@conclave/client/internal';
import { approveRelease, inspectConfig, inspectRelease, listInstances } from '@conclave/config';
import { awaitsApproval, findRefusal } from '@conclave/config/internal';
import { type Connection, reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { integer, toggle } from '../../command-line/flag.ts';
import { confirm } from '../../confirm.ts';
import { exitCode, NegativeResult, UsageError } from '../../exit.ts';
import { formatCount, printJson, printLine, report } from '../../output.ts';
import { type DocumentFlags, documentFlags, formatCommand, notFound, withDocument } from './document.ts';
import { followRelease, jsonRelease, printInstances, printRelease, warnIfUnattended } from './release-status.ts';

export const status: Command = command({
  summary: 'Show the latest release of the document, and how its instances are doing.',
  details: [
    '--wait follows that one release through any outage, even if a newer one replaces it. It prints the progress to',
    'stderr, and exits with 1 if the release is rolled back.',
  ],
  json: [
    '{name,release,instances,refused,rejecting:[{id,reason}]}, where refused is null or {revision,reason}, and release',
    'is null or',
    '{state,revision,author,reason,approver?,comment?,outcome?,step?,waitingFor,documents:[{key,differences,progress}]}',
  ].join('\n'),
  arguments: ['NAME'],
  flags: {
    wait: toggle('wait until the release has completed or is rolled back'),
    revision: integer('N', 'show the release that the document had at revision N', 1),
    ...documentFlags,
  },
  async run(flags, name) {
    return withDocument(flags, name, async (connection) => {
      const { call, client } = connection;
      const stored = await inspectConfig(client, name, call);
      if (stored.text === null && stored.policy === null) throw notFound(flags, name);
      const { revision = stored.revision } = flags;
      const shown =
        flags.wait && stored.release !== null
          ? await followRelease(connection, name, revision)
          : await inspectRelease(client, name, { ...call, revision });
      const instances = await listInstances(client, name, call);
      const rejecting = instances.flatMap(({ error, id }) => (error === undefined ? [] : { id, reason: error }));
      const refusal = await findRefusal(unwrap(client).root, stored.key, call);
      const refused = refusal && { revision: refusal.revision, reason: refusal.reason };
      const release = flags.json && shown !== null ? jsonRelease(shown) : null;
      if (flags.json) printJson({ name, release, instances: instances.length, refused, rejecting });
      else {
        if (shown === null) printLine(`${name} has no release, and ${formatCount(instances.length, 'instance')}`);
        else printRelease(shown);
        printInstances('rejects the stable value', rejecting);
        if (refused !== null)
          printLine(`an application refuses ${name} at revision ${refused.revision}: ${refused.reason}`);
      }
      return flags.wait && shown?.release.state === 'rolled-back' ? exitCode.negative : exitCode.ok;
    });
  },
});

export const approve: Command = command({
  summary: 'Approve the proposed release of the document, including its other documents.',
  details: ['Without --if-revision, it shows the changes and asks on the terminal.'],
  json: '{name,revision,documents}',
  arguments: ['NAME'],
  flags: {
    ifRevision: integer('N', 'approve only the proposal at revision N, which `config status` shows', 1),
    reason,
    ...documentFlags,
  },
  async run(flags, name) {
    const result = await withDocument(flags, name, async (connection) => {
      const ifRevision = flags.ifRevision ?? (await askApprover(flags, connection, name));
      const approval = await approveRelease(connection.client, name, { ...connection.write, ifRevision });
      if (approval.ok) await warnIfUnattended(connection, name);
      return approval;
    });
    if (!result.ok) {
      const review = formatCommand(flags, 'status', name);
      throw new NegativeResult(`nothing was approved, because the release is at another revision (see \`${review}\`)`);
    }
    const { documents, revision } = result;
    report(flags, { name, revision, documents }, `approved ${documents.join(', ')} at revision ${revision}`);
  },
});

/** Returns the revision of the proposal that the user has seen and accepted. */
async function askApprover(flags: DocumentFlags, connection: Connection, name: string): Promise<number> {
  const proposal = await inspectRelease(connection.client, name, connection.call);
  if (proposal === null || !awaitsApproval(proposal.policy, proposal.release))
    throw new NegativeResult(`${name} has no release that waits for approval`);
  if (flags.json || !process.stdin.isTTY) {
    const review = formatCommand(flags, 'status', name, '--revision', proposal.revision);
    const exact = formatCommand(flags, 'approve', name, '--if-revision', proposal.revision);
    throw new UsageError(`--if-revision is required in a script: review \`${review}\`, then run \`${exact}\``);
  }
  printRelease(proposal);
  if (!(await confirm('Approve this release?'))) throw new UsageError('not confirmed, so nothing changed');
  return proposal.revision;
}
