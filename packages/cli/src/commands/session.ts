import { inspectLease, type LeaseInfo, listSessions, revokeLease } from '@conclave/client/admin';
import { clientFlags, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { parseInteger } from '../command-line/flag.ts';
import { NegativeResult } from '../exit.ts';
import { report } from '../output.ts';
import { formatMetadata } from '../session-metadata.ts';

const list = command({
  summary: 'List sessions.',
  json: '{sessions:[{id,ttlMs,keys,holds,owner,metadata}]}',
  flags: clientFlags,
  async run(flags) {
    const sessions: LeaseInfo[] = [];
    await withClient(flags, async ({ call, client }) => {
      for await (const info of listSessions(client, call)) sessions.push(info);
    });
    report(flags, { sessions: sessions.map(jsonSession) }, [
      ['ID', 'TTL MS', 'KEYS', 'HOLDS', 'PRINCIPAL', 'CLIENT'],
      ...sessions.map((info) => [
        info.id,
        info.ttlMs,
        info.keys,
        info.holds,
        info.owner,
        formatMetadata(info.metadata),
      ]),
    ]);
  },
});

const inspect = command({
  summary: 'Show the details of a session.',
  json: '{id,ttlMs,keys,holds,owner,metadata}',
  arguments: ['ID'],
  flags: clientFlags,
  async run(flags, operand) {
    const id = parseInteger('ID', operand, 1);
    const info = await withClient(flags, async ({ call, client }) => inspectLease(client, id, call));
    if (info === null || !info.isSession) throw notFound(id, info);
    report(flags, jsonSession(info), [
      ['session', id],
      ['ttl', `${info.ttlMs} ms`],
      ['keys', info.keys],
      ['holds', info.holds],
      ['principal', info.owner],
      ['client', formatMetadata(info.metadata)],
    ]);
  },
});

const revoke = command({
  summary: 'Revoke a session.',
  details: [
    'Revoking a session notifies its client and deletes its keys. Its locks become available after one TTL, so the',
    'client has time to stop.',
  ],
  json: '{id,revoked}',
  arguments: ['ID'],
  flags: { reason, ...clientFlags },
  async run(flags, operand) {
    const id = parseInteger('ID', operand, 1);
    const revoked = await withClient(flags, async ({ call, client }) => {
      const info = await inspectLease(client, id, call);
      if (info?.isSession === false) throw notFound(id, info);
      return revokeLease(client, id, call);
    });
    if (revoked || flags.json) report(flags, { id, revoked }, `session ${id} revoked`);
    if (!revoked) throw notFound(id, null);
  },
});

export const session: Command = {
  summary: 'Manage client sessions.',
  details: ['Exits with 1 if the session is not found.'],
  subcommands: { list, inspect, revoke },
};

function jsonSession({ holds, id, keys, metadata, owner, ttlMs }: LeaseInfo): Readonly<Record<string, unknown>> {
  return { id, ttlMs, keys, holds, owner, metadata };
}

function notFound(id: number, info: LeaseInfo | null): NegativeResult {
  return new NegativeResult(info === null ? `session ${id} not found` : `${id} is a lease, use \`conclave lease\``);
}
