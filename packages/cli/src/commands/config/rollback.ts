import { ConclaveError } from '@conclave/client';
import { rollbackConfig } from '@conclave/config';
import { reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { given, integer } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { printJson, printLine } from '../../output.ts';
import { documentFlags, formatCommand, withDocument } from './document.ts';
import { force, reportWrite } from './values.ts';

export const rollback: Command = command({
  summary: 'Undo the latest change of the document.',
  details: [
    'If that is a release, this withdraws or undoes it, at once and in all of its documents. Otherwise it acts like',
    '`config set` with the previous value, or with that of --to. Without --to, it never undoes a rollback or a',
    'forced change. A flag stays off after its kill switch, even with --to.',
  ],
  json: [
    '{name,revision,changed,proposed,documents,restored,keptOff,previous}',
    'restored is the revision of the restored value, and previous is the state of the undone release. One is null.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { to: integer('N', 'restore the value of revision N', 1), force, reason, ...documentFlags },
  async run(flags, name) {
    const { to } = flags;
    if (flags.force && to === undefined) throw new UsageError('--force requires --to N');
    await withDocument(flags, name, async (connection) => {
      const options = { ...connection.call, ...given({ to }), force: flags.force };
      const result = await rollbackConfig(connection.client, name, options).catch((error: unknown) => {
        if (to !== undefined || !ConclaveError.is(error, 'NOT_FOUND')) throw error;
        const advice = `Pass --to with a revision of \`${formatCommand(flags, 'history', name)}\``;
        throw new NegativeResult(`${error.message}. ${advice}, or set a value with --force`);
      });
      if (!result.ok) throw new NegativeResult(`${name} was not rolled back: another client has just changed it`);
      const { changed, documents, keptOff, previous, proposed, restored, revision } = result;
      if (flags.json) return printJson({ name, revision, changed, proposed, documents, restored, keptOff, previous });
      for (const flag of keptOff)
        printLine(`flag ${flag} stays off after its kill switch: set a value to switch it on`);
      if (proposed) await reportWrite(flags, connection, name, { revision, proposed });
      else if (previous !== null)
        printLine(`rolled back the ${previous} release of ${documents.join(', ')} at revision ${revision}`);
      else if (changed) printLine(`${name} rolled back to revision ${restored} (new revision ${revision})`);
      else printLine(`${name} ${keptOff.length > 0 ? 'otherwise' : 'already'} matches revision ${restored}`);
    });
  },
});
