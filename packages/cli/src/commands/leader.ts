import { ConclaveError } from '@conclave/client';
import { transferLeadership } from '@conclave/client/admin';
import { type Connection, clientFlags, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { parseInteger } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { report } from '../output.ts';

const transfer = command({
  summary: 'Transfer Raft leadership to another member.',
  details: ['ID defaults to the most up-to-date voter. Writes are queued during the transfer.'],
  json: '{leader}',
  arguments: ['[ID]'],
  flags: clientFlags,
  async run(flags, id) {
    const to = id === undefined ? null : parseInteger('ID', id, 1);
    const { wasLeader, leader: leaderId } = await withClient(flags, async (connection) => transferTo(connection, to));
    report(flags, { leader: leaderId }, `member ${leaderId} is ${wasLeader ? 'already' : 'now'} the leader`);
  },
});

export const leader: Command = { summary: 'Manage Raft leadership.', subcommands: { transfer } };

interface TransferResult {
  readonly leader: number;
  readonly wasLeader: boolean;
}

async function transferTo({ call, client }: Connection, to: number | null): Promise<TransferResult> {
  try {
    return { leader: await transferLeadership(client, to, call), wasLeader: false };
  } catch (error) {
    if (to === null || !ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
    const { leader: leaderId, members } = await client.status(call);
    if (leaderId === to) return { leader: to, wasLeader: true };
    const target = members.find((member) => member.id === to);
    if (target !== undefined && target.role !== 'learner') throw error;
    const ids = members.map((member) => member.id).join(', ');
    const problem = target === undefined ? `not found (members: ${ids})` : 'is a learner and cannot lead';
    throw new UsageError(`member ${to} ${problem}; member ${leaderId} is still the leader`, { cause: error });
  }
}
