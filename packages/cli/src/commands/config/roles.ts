import { setNamespaceRoles } from '@conclave/config/internal';
import { reason, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { text } from '../../command-line/flag.ts';
import { printLine, report } from '../../output.ts';
import { documentFlags, formatCommand } from './document.ts';

export const roles: Command = command({
  summary: 'Set up a namespace: create the roles of its application, its editors and its reviewers.',
  details: [
    'For the namespace shop/, they are shop-app, shop-editor and shop-reviewer. The application uses the keys, locks',
    'and jobs of the namespace, and takes part in rollouts, but cannot change documents. Editors and reviewers see all',
    'that, change documents, and propose and roll back releases. A reviewer can also approve where the policy names',
    'that role. None of them can change a policy. A role that exists with other grants is never replaced.',
    'Without a namespace, the command creates only the roles editor and reviewer, for the documents under config/.',
  ],
  json: '{app,editor,reviewer}',
  flags: {
    rolePrefix: { ...text('NAME', 'start of the names of the roles'), defaultHelp: 'the words of the namespace' },
    reason,
    ...documentFlags,
  },
  async run(flags) {
    const { namespace = '', rolePrefix: name } = flags;
    const names = await withClient(flags, async ({ client, write }) =>
      setNamespaceRoles(client, namespace, { ...write, name }),
    );
    const { app, editor, reviewer } = names;
    const all = `${app === null ? '' : `${app}, `}${editor} and ${reviewer}`;
    report(flags, names, `roles ${all} set for ${namespace || 'config/'}`);
    if (flags.json) return;
    if (app !== null) printLine(`to connect the application: conclave token create ${app} --role ${app} --out FILE`);
    printLine(`to require approval: ${formatCommand(flags, 'policy', 'NAME', '--approval', reviewer)}`);
  },
});
