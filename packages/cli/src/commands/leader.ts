import type { Client } from '@conclave/client';
import { transferLeader } from '@conclave/client/admin';
import { ConclaveError, clientOptions, parseTimeout, withClient } from '../client.ts';
import { type Command, parseInteger } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { printJson } from '../output.ts';

export const leader: Command = {
  name: 'leader',
  usage: 'transfer [ID]',
  summary:
    'Transfer Raft leadership to another member.\n\nID defaults to the most up-to-date voter. Writes are queued during the transfer.',
  options: { ...clientOptions },
  run: async (parsed) => {
    const [subcommand, id, ...extra] = parsed.positionals;
    if (subcommand !== 'transfer' || extra.length > 0) throw new UsageError('usage: conclave leader transfer [ID]');
    const to = id === undefined ? null : parseInteger('ID', id, 1);
    const timeoutMs = parseTimeout(parsed);
    const { wasLeader, leader: leaderId } = await withClient(parsed, (client) => transfer(client, to, timeoutMs));
    if (parsed.flag('json')) printJson({ leader: leaderId });
    else console.log(`member ${leaderId} is ${wasLeader ? 'already' : 'now'} the leader`);
    return exitCode.ok;
  },
};

interface TransferResult {
  readonly leader: number;
  readonly wasLeader: boolean;
}

async function transfer(client: Client, to: number | null, timeoutMs: number): Promise<TransferResult> {
  try {
    return { ...(await transferLeader(client, to, { timeoutMs })), wasLeader: false };
  } catch (error) {
    if (to === null || !ConclaveError.is(error, 'INVALID_ARGUMENT')) throw error;
    const { leader: leaderId, members } = await client.status({ timeoutMs });
    if (leaderId === to) return { leader: to, wasLeader: true };
    const target = members.find((member) => member.id === to);
    if (target === undefined) {
      const ids = members.map((member) => member.id).join(', ');
      throw new UsageError(`member ${to} not found (members: ${ids}); member ${leaderId} is still the leader`, {
        cause: error,
      });
    }
    if (target.role === 'learner') {
      throw new UsageError(`member ${to} is a learner and cannot lead; member ${leaderId} is still the leader`, {
        cause: error,
      });
    }
    throw error;
  }
}
