import { createNamespace } from '@conclave/admin-tasks';
import { listNamespaceRoles, listNamespaces, type NamespaceInfo, setNamespace } from '@conclave/client/internal';
import { configKeys, suggestName } from '@conclave/formats';
import { namespaceRoles } from '@conclave/protocol';
import { type Connection, clientFlags, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { text, toggle } from '../command-line/flag.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { type Cell, formatCount, printLine, report } from '../output.ts';

const rolesJson = 'roles:{app,editor,reviewer,owner,oncall,reader}';

const create = command({
  summary: 'Create a namespace and its six roles.',
  details: [
    'PREFIX ends with /, and may already have keys. Namespaces cannot nest. For shop/, the roles are shop-app,',
    'shop-editor, shop-reviewer, shop-owner, shop-oncall and shop-reader. They cannot be changed.',
  ],
  json: `{prefix,${rolesJson},changed}`,
  arguments: ['PREFIX'],
  flags: {
    rolePrefix: { ...text('NAME', 'start of the names of the roles'), defaultHelp: 'the words of PREFIX' },
    reason,
    ...clientFlags,
  },
  async run(flags, prefix) {
    const { changed, names, roles } = await withClient(flags, async ({ call, client, write }) => {
      const created = await createNamespace(client, prefix, { ...write, rolePrefix: flags.rolePrefix });
      return { ...created, names: await listNamespaceRoles(client, created.rolePrefix, call) };
    });
    report(
      flags,
      { prefix, roles, changed },
      `namespace ${prefix} ${changed ? 'created' : 'exists'}, with the roles ${names.join(', ')}`,
    );
    if (flags.json) return;
    printLine(`to connect the application: conclave token create ${roles.app} --role ${roles.app} --out FILE`);
    printLine(`to require approval: conclave config policy NAME --approval ${roles.reviewer} --namespace ${prefix}`);
  },
});

const list = command({
  summary: 'List the namespaces that you may see, with their keys and bytes.',
  json: '{namespaces}, each as in `namespace inspect`',
  flags: clientFlags,
  async run(flags) {
    const all = await withClient(flags, async ({ call, client }) => listNamespaces(client, call));
    const rows = all.map((info) => [info.prefix, formatUsed(info, 'keys'), formatUsed(info, 'bytes')]);
    report(flags, { namespaces: all.map(jsonNamespace) }, [['NAMESPACE', 'KEYS', 'BYTES'], ...rows]);
  },
});

const inspect = command({
  summary: 'Show the size, the quota and the roles of a namespace.',
  json: [
    `{prefix,${rolesJson},usage:{keys,bytes,maxKeys,maxBytes,counting}}`,
    'usage is null unless you may read all its keys, or have `cluster read` and may read all its locks.',
  ].join('\n'),
  arguments: ['PREFIX'],
  flags: clientFlags,
  async run(flags, prefix) {
    const info = await withClient(flags, async (connection) => findNamespace(connection, prefix));
    report(flags, jsonNamespace(info), [
      ['namespace', prefix],
      ['keys', formatUsed(info, 'keys')],
      ['bytes', formatUsed(info, 'bytes')],
      ['roles', Object.values(namespaceRoles(info.rolePrefix)).join(', ')],
    ]);
  },
});

const remove = command({
  summary: 'Delete a namespace with its roles and its quota, but none of its keys.',
  details: [
    'The history of its keys and locks ends, so a later namespace inherits only held locks and kept keys.',
    'No principal or issuer may still have one of its roles.',
  ],
  json: '{prefix,deletedRoles,keptKeys}',
  arguments: ['PREFIX'],
  flags: { keepKeys: toggle('delete the namespace although it has keys, which stay'), reason, ...clientFlags },
  async run(flags, prefix) {
    await withClient(flags, async ({ call, client, write }) => {
      const { rolePrefix } = await findNamespace({ call, client }, prefix);
      const deletedRoles = await listNamespaceRoles(client, rolePrefix, call);
      const count = await countKeys({ call, client }, prefix);
      const [keys, loss] = [formatCount(count, 'key'), 'its quota and its history'];
      if (count > 0 && !flags.keepKeys)
        throw new UsageError(
          `${prefix} has ${keys}, counting its records under conclave/: empty it, or pass --keep-keys. Deleting the namespace ends ${loss}`,
        );
      await setNamespace(client, prefix, null, write);
      const line = `namespace ${prefix} deleted, with its roles, ${loss}${count > 0 ? `. Kept ${keys}` : ''}`;
      report(flags, { prefix, deletedRoles, keptKeys: count }, line);
    });
  },
});

export const namespace: Command = {
  summary: 'Give each application a prefix with its own roles and history.',
  details: ['Only admins create and delete namespaces. See docs/guides/environments.md.'],
  subcommands: { create, list, inspect, delete: remove },
};

async function findNamespace({ call, client }: Connection, prefix: string): Promise<NamespaceInfo> {
  const all = await listNamespaces(client, call);
  const found = all.find((info) => info.prefix === prefix);
  if (found !== undefined) return found;
  const known = all.map((info) => info.prefix);
  throw new NegativeResult(`there is no namespace ${prefix} that you may see${suggestName(prefix, known)}`);
}

/** Includes the records of documents, because a document can have a proposal before it has a value. */
async function countKeys({ call, client }: Connection, prefix: string): Promise<number> {
  let total = 0;
  for (const area of ['', configKeys.policy, configKeys.release, configKeys.instances])
    total += (await client.list({ prefix: area + prefix }, { ...call, keysOnly: true, limit: 1 })).count;
  return total;
}

function formatUsed({ usage }: NamespaceInfo, resource: 'keys' | 'bytes'): Cell {
  if (usage === null) return null;
  const limit = resource === 'keys' ? usage.maxKeys : usage.maxBytes;
  return `${usage[resource]}${usage.counting ? ' so far' : ''}${limit === null ? '' : ` of ${limit}`}`;
}

function jsonNamespace({ prefix, rolePrefix, usage }: NamespaceInfo): object {
  return { prefix, roles: namespaceRoles(rolePrefix), usage };
}
