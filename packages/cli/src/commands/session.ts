import { revokeLease } from '@conclave/client';
import { inspectLease, type LeaseDetails, type LeaseInfo, listSessions } from '@conclave/client/admin';
import { formatDuration } from '@conclave/formats';
import { type Connection, clientFlags, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { parseInteger } from '../command-line/flag.ts';
import { NegativeResult } from '../exit.ts';
import { report } from '../output.ts';
import { formatMetadata } from '../session-metadata.ts';

type Kind = 'session' | 'lease';

const list = command({
  summary: 'List sessions.',
  json: '{sessions:[{id,ttlMs,keys,holds,owner,metadata}]}',
  flags: clientFlags,
  async run(flags) {
    const sessions = await withClient(flags, async ({ call, client }) => Array.fromAsync(listSessions(client, call)));
    const rows = sessions.map(({ holds, id, keys, metadata, owner, ttlMs }) => {
      return [id, formatDuration(ttlMs), keys, holds, owner, formatMetadata(metadata)];
    });
    const header = ['ID', 'TTL', 'KEYS', 'HOLDS', 'PRINCIPAL', 'CLIENT'];
    report(flags, { sessions: sessions.map(jsonSession) }, [header, ...rows]);
  },
});

const inspect = command({
  summary: 'Show the details of a session.',
  json: '{id,ttlMs,keys,holds,owner,metadata}',
  arguments: ['ID'],
  flags: clientFlags,
  async run(flags, operand) {
    const id = parseInteger('ID', operand, 1);
    const info = await withClient(flags, async (connection) => inspectAs('session', connection, id));
    if (info === null) throw new NegativeResult(`session ${id} not found`);
    report(flags, jsonSession(info), [
      ['session', id],
      ['ttl', formatDuration(info.ttlMs)],
      ['keys', info.keys],
      ['holds', info.holds],
      ['principal', info.owner],
      ['client', formatMetadata(info.metadata)],
    ]);
  },
});

/** Declares `session revoke` or `lease revoke`. A session is a lease, so the two share their IDs. */
export function revokeCommand(kind: Kind): Command {
  return command({
    summary: `Revoke a ${kind}, and delete its keys.`,
    json: '{id,revoked}',
    arguments: ['ID'],
    flags: { reason, ...clientFlags },
    async run(flags, operand) {
      const id = parseInteger('ID', operand, 1);
      const revoked = await withClient(flags, async ({ call, client, write }) => {
        await inspectAs(kind, { call, client }, id);
        return revokeLease(client, id, write);
      });
      if (revoked || flags.json) report(flags, { id, revoked }, `${kind} ${id} revoked`);
      if (!revoked) throw new NegativeResult(`${kind} ${id} not found`);
    },
  });
}

export const session: Command = {
  summary: 'List, inspect or revoke client sessions.',
  details: [
    'The client of a revoked session is notified. Its locks become available after one TTL, so it has time to stop.',
    'Exits with 1 if the session is not found.',
  ],
  subcommands: { list, inspect, revoke: revokeCommand('session') },
};

function jsonSession({ holds, id, keys, metadata, owner, ttlMs }: LeaseInfo): Readonly<Record<string, unknown>> {
  return { id, ttlMs, keys, holds, owner, metadata };
}

/** Like `inspectLease`, but throws if the ID belongs to the other kind. */
export async function inspectAs(kind: Kind, { call, client }: Connection, id: number): Promise<LeaseDetails | null> {
  const info = await inspectLease(client, id, call);
  const found = info?.isSession === true ? 'session' : 'lease';
  if (info !== null && found !== kind) throw new NegativeResult(`${id} is a ${found}, use \`conclave ${found}\``);
  return info;
}
