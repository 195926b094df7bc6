import { listRoles, setRole } from '@conclave/client/admin';
import { escapeScope } from '@conclave/client/internal';
import { configKeys } from '@conclave/config/internal';
import { reason, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { text, withDefault } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { printLine, report } from '../../output.ts';
import { documentFlags, formatCommand } from './document.ts';

export const roles: Command = command({
  summary: 'Create the roles of an editor and a reviewer of all documents in the namespace.',
  details: [
    'Both can propose and roll back releases, and neither can change a policy. A reviewer can also approve where the',
    'policy names that role. A role that exists with other grants is never replaced.',
  ],
  json: '{editor,reviewer,grants}',
  flags: {
    editor: withDefault(text('ROLE', "name of the editors' role"), 'editor'),
    reviewer: withDefault(text('ROLE', "name of the reviewers' role"), 'reviewer'),
    reason,
    ...documentFlags,
  },
  async run(flags) {
    const { editor, namespace = '', reviewer } = flags;
    if (editor === reviewer) throw new UsageError(`--editor and --reviewer must differ, got ${editor} twice`);
    const documents = escapeScope(Buffer.from(namespace + configKeys.document));
    const grants = [
      `keys read,write ${documents}`,
      `keys read,write ${configKeys.release}${documents}`,
      `keys read ${configKeys.policy}${documents}`,
      `keys read ${configKeys.instances}${documents}`,
    ];
    await withClient(flags, async ({ call, client }) => {
      const taken = (await listRoles(client, { timeoutMs: call.timeoutMs })).find(
        (role) => [editor, reviewer].includes(role.name) && role.grants.join() !== grants.join(),
      );
      if (taken !== undefined) {
        const flag = taken.name === editor ? '--editor' : '--reviewer';
        throw new NegativeResult(`role ${taken.name} exists with other grants: choose another name with ${flag}`);
      }
      for (const name of [editor, reviewer]) await setRole(client, name, grants, call);
    });
    report(flags, { editor, reviewer, grants }, `roles ${editor} and ${reviewer} set for ${documents}`);
    if (!flags.json)
      printLine(`to require approval: ${formatCommand(flags, 'policy', 'NAME', '--approval', reviewer)}`);
  },
});
