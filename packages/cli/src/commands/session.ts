import { inspectLease, type LeaseInfo, listLeases, revokeLease } from '@conclave/client/admin';
import { clientOptions, parseReason, parseTimeout, reasonOption, withClient } from '../client.ts';
import { type Arguments, type Command, expectId, expectNoArguments, runSubcommand } from '../command.ts';
import { exitCode } from '../exit.ts';
import { printError, printJson, printLine, printTable } from '../output.ts';

export const session: Command = {
  name: 'session',
  usage: 'list | show ID | end ID',
  summary: [
    'Manage client sessions.',
    '',
    '  list  List sessions      JSON: {sessions:[{id,ttlMs,keys,holds,metadata}]}',
    '  show  Show a session     JSON: {id,ttlMs,keys,holds,metadata}',
    '  end   Revoke a session   JSON: {id,ended}',
    '',
    'Revoking a session notifies its client and deletes its keys. Its locks become available after one TTL, so the',
    'client has time to stop. Exits with 1 if the session is not found.',
  ].join('\n'),
  options: { ...reasonOption, ...clientOptions },
  subcommandFlags: { list: [], show: [], end: ['reason'] },
  run: async (parsed) => runSubcommand({ list, show, end }, parsed),
};

async function list(parsed: Arguments): Promise<number> {
  expectNoArguments('session', parsed);
  const sessions = await withClient(parsed, async (client) => {
    const listed: LeaseInfo[] = [];
    for await (const info of listLeases(client, { timeoutMs: parseTimeout(parsed) }))
      if (info.isSession) listed.push(info);
    return listed;
  });
  if (parsed.flag('json')) printJson({ sessions: sessions.map(jsonSession) });
  else {
    const rows = sessions.map(({ holds, id, keys, metadata, ttlMs }) => {
      return [`${id}`, `${ttlMs}`, `${keys}`, `${holds}`, formatMetadata(metadata)];
    });
    printTable([['ID', 'TTL MS', 'KEYS', 'HOLDS', 'CLIENT'], ...rows]);
  }
  return exitCode.ok;
}

async function show(parsed: Arguments): Promise<number> {
  const id = expectId('session', parsed);
  const info = await withClient(parsed, async (client) =>
    inspectLease(client, id, { timeoutMs: parseTimeout(parsed) }),
  );
  if (info === null || !info.isSession) return reportNotFound(id, info);
  if (parsed.flag('json')) printJson(jsonSession(info));
  else {
    const { holds, keys, metadata, ttlMs } = info;
    printTable([
      ['session', `${id}`],
      ['ttl', `${ttlMs} ms`],
      ['keys', `${keys}`],
      ['holds', `${holds}`],
      ...Object.entries(metadata),
    ]);
  }
  return exitCode.ok;
}

async function end(parsed: Arguments): Promise<number> {
  const id = expectId('session', parsed);
  const timeoutMs = parseTimeout(parsed);
  return withClient(parsed, async (client) => {
    const info = await inspectLease(client, id, { timeoutMs });
    if (info !== null && !info.isSession) return reportNotFound(id, info);
    const ended = await revokeLease(client, id, { timeoutMs, ...parseReason(parsed) });
    if (parsed.flag('json')) printJson({ id, ended });
    else if (ended) printLine(`session ${id} ended`);
    if (!ended) return reportNotFound(id, null);
    return exitCode.ok;
  });
}

function jsonSession({ holds, id, keys, metadata, ttlMs }: LeaseInfo): Readonly<Record<string, unknown>> {
  return { id, ttlMs, keys, holds, metadata };
}

export function formatMetadata(metadata: Readonly<Record<string, string>>): string {
  return Object.entries(metadata)
    .map(([name, text]) => `${name}=${text}`)
    .join(' ');
}

function reportNotFound(id: number, info: LeaseInfo | null): number {
  const message = info === null ? `session ${id} not found` : `${id} is a lease, use \`conclave lease\``;
  printError(`conclave session: ${message}`);
  return exitCode.negative;
}
