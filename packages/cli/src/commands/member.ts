import { clientOptions, reasonOption } from '../client.ts';
import type { Command } from '../command.ts';
import { runSubcommand, type Subcommand } from './actions.ts';
import { addMember, listMembers, replaceMember, setRole, updateMember } from './member-actions.ts';

const subcommands: Readonly<Record<string, Subcommand>> = {
  list,
  add,
  update,
  promote: async (parsed) => setRole(parsed, 'voter'),
  demote: async (parsed) => setRole(parsed, 'learner'),
  remove: async (parsed) => setRole(parsed, 'removed'),
  replace,
};

export const member: Command = {
  name: 'member',
  usage: 'list | add URLS | update ID | promote ID | demote ID | remove ID | replace ID URLS',
  summary: [
    'Manage cluster membership.',
    '',
    '  list     List members with their desired and current roles',
    '  add      Add a member and print a token for `conclave server --data DIR --join TOKEN`',
    "  update   Change a member's name or URLs",
    '  promote  Make a learner a voter once it has caught up',
    '  demote   Make a voter a learner, which replicates the log but does not vote',
    '  remove   Remove a member permanently. Its ID is never reused',
    '  replace  Add a member, wait for it to take over the role, then remove member ID',
    '',
    'URLS is CLIENT_URL,PEER_URL.',
  ].join('\n'),
  options: {
    name: { type: 'string', value: 'TEXT', help: 'display name of the member' },
    learner: { type: 'boolean', help: 'add: join as a non-voting learner' },
    'client-url': { type: 'string', value: 'URL', help: 'update: new client URL' },
    'peer-url': { type: 'string', value: 'URL', help: 'update: new peer URL' },
    wait: { type: 'boolean', help: 'add, promote, demote, remove: wait for the change to take effect' },
    ...reasonOption,
    ...clientOptions,
    'timeout-ms': {
      type: 'string',
      value: 'MS',
      help: 'command timeout',
      default: '10000, or 600000 when waiting',
    },
  },
  run: async (parsed) => runSubcommand(subcommands, parsed),
};
