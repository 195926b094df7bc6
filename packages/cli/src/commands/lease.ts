import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from '@conclave/client';
import {
  grantLease,
  inspectLease,
  type LeaseInfo,
  leaseTimesLeft,
  listLeaseKeys,
  listLeases,
  renewLease,
  revokeLease,
} from '@conclave/client/admin';
import { clientOptions, parseReason, parseTimeout, reasonOption, withClient } from '../client.ts';
import { type Arguments, type Command, expectId, expectNoArguments, runSubcommand } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { formatKey, jsonKey, printError, printJson, printLine, printOrSkip, printTable } from '../output.ts';
import { interruption } from '../signals.ts';

const minTtlMs = 1_000;
const maxTtlMs = 300_000;
/** Three renewals per TTL let the lease survive one lost renewal. */
const renewalsPerTtl = 3;

export const lease: Command = {
  name: 'lease',
  usage: 'grant --ttl-ms MS | keepalive ID | revoke ID | list | show ID',
  summary: [
    'Manage standalone leases.',
    '',
    '  grant      Create a lease                    JSON: {id,ttlMs}',
    '  keepalive  Renew a lease until interrupted   JSON: {id,ttlMs} per renewal',
    '  revoke     Revoke a lease                    JSON: {id,revoked}',
    '  list       List leases                       JSON: {leases:[{id,ttlMs,remainingMs,keys}]}',
    '  show       Show a lease                      JSON: {id,ttlMs,remainingMs,keys,attached?:[{key,keyEncoding?}]}',
    '',
    'Attached keys are deleted when a lease expires or is revoked. Exits with 1 if the lease is not found.',
  ].join('\n'),
  options: {
    'ttl-ms': { type: 'string', value: 'MS', help: 'grant: time to live' },
    keys: { type: 'boolean', help: 'show: list the attached keys' },
    once: { type: 'boolean', help: 'keepalive: renew once and exit' },
    ...reasonOption,
    ...clientOptions,
  },
  subcommandFlags: { grant: ['ttl-ms'], keepalive: ['once'], revoke: ['reason'], list: [], show: ['keys'] },
  run: async (parsed) => runSubcommand({ grant, keepalive, revoke, list, show }, parsed),
};

async function grant(parsed: Arguments): Promise<number> {
  expectNoArguments('lease', parsed);
  const ttlMs = parsed.number('ttl-ms', minTtlMs, maxTtlMs);
  if (ttlMs === undefined) throw new UsageError('grant requires --ttl-ms MS');
  const options = { ttlMs, timeoutMs: parseTimeout(parsed) };
  const id = await withClient(parsed, async (client) => grantLease(client, options));
  if (parsed.flag('json')) printJson({ id, ttlMs });
  else printLine(`${id}`);
  return exitCode.ok;
}

async function keepalive(parsed: Arguments): Promise<number> {
  const id = expectId('lease', parsed);
  return withClient(parsed, async (client) => {
    const info = await inspectLease(client, id, { timeoutMs: parseTimeout(parsed) });
    if (info === null || info.isSession) return reportNotFound(id, info);
    return renewUntilInterrupted(parsed, client, id, info.ttlMs);
  });
}

async function renewUntilInterrupted(
  parsed: Arguments,
  client: Client,
  id: number,
  fullTtlMs: number,
): Promise<number> {
  const signal = interruption();
  try {
    for (;;) {
      // Wait up to a full TTL, to ride out an election.
      const timeoutMs = parsed.flag('once') ? parseTimeout(parsed) : fullTtlMs;
      const ttlMs = await renewLease(client, id, { signal, timeoutMs });
      if (ttlMs === null) return reportNotFound(id, null);
      printOrSkip(parsed.flag('json') ? JSON.stringify({ id, ttlMs }) : `lease ${id} renewed for ${ttlMs} ms`);
      if (parsed.flag('once')) return exitCode.ok;
      await sleep(ttlMs / renewalsPerTtl, undefined, { signal });
    }
  } catch (error) {
    if (signal.aborted && !parsed.flag('once')) return exitCode.ok;
    throw error;
  }
}

async function revoke(parsed: Arguments): Promise<number> {
  const id = expectId('lease', parsed);
  const timeoutMs = parseTimeout(parsed);
  return withClient(parsed, async (client) => {
    const info = await inspectLease(client, id, { timeoutMs });
    if (info !== null && info.isSession) return reportNotFound(id, info);
    const revoked = await revokeLease(client, id, { timeoutMs, ...parseReason(parsed) });
    if (parsed.flag('json')) printJson({ id, revoked });
    else if (revoked) printLine(`lease ${id} revoked`);
    return revoked ? exitCode.ok : reportNotFound(id, null);
  });
}

async function list(parsed: Arguments): Promise<number> {
  expectNoArguments('lease', parsed);
  const timeoutMs = parseTimeout(parsed);
  const leases = await withClient(parsed, async (client) => {
    const standalone: LeaseInfo[] = [];
    for await (const info of listLeases(client, { timeoutMs })) if (!info.isSession) standalone.push(info);
    const ids = standalone.map(({ id }) => id);
    const timesLeft = await leaseTimesLeft(client, ids, { timeoutMs });
    // Skip leases that expired between the two requests.
    return standalone.flatMap((info, i): LiveLease[] => {
      const remainingMs = timesLeft[i] ?? null;
      return remainingMs === null ? [] : [{ ...info, remainingMs }];
    });
  });
  if (parsed.flag('json')) printJson({ leases: leases.map(jsonLease) });
  else {
    const rows = leases.map(({ id, keys, remainingMs, ttlMs }) => [id, ttlMs, remainingMs, keys].map(String));
    printTable([['ID', 'TTL MS', 'REMAINING MS', 'KEYS'], ...rows]);
  }
  return exitCode.ok;
}

async function show(parsed: Arguments): Promise<number> {
  const id = expectId('lease', parsed);
  const timeoutMs = parseTimeout(parsed);
  return withClient(parsed, async (client) => {
    const info = await inspectLease(client, id, { timeoutMs });
    if (info === null || info.isSession) return reportNotFound(id, info);
    const [remainingMs = null] = await leaseTimesLeft(client, [id], { timeoutMs });
    if (remainingMs === null) return reportNotFound(id, null);
    const attached: Uint8Array[] = [];
    if (parsed.flag('keys')) {
      for await (const key of listLeaseKeys(client, id, { timeoutMs })) attached.push(key);
    }
    const fields = jsonLease({ ...info, remainingMs });
    if (parsed.flag('json')) printJson(parsed.flag('keys') ? { ...fields, attached: attached.map(jsonKey) } : fields);
    else {
      printTable([
        ['lease', `${id}`],
        ['ttl', `${info.ttlMs} ms`],
        ['remaining', `${remainingMs} ms`],
        ['keys', `${info.keys}`],
        ...attached.map((key) => ['', formatKey(key)]),
      ]);
    }
    return exitCode.ok;
  });
}

type LiveLease = LeaseInfo & { readonly remainingMs: number };

function jsonLease({ id, keys, remainingMs, ttlMs }: LiveLease): Readonly<Record<string, unknown>> {
  return { id, ttlMs, remainingMs, keys };
}

function reportNotFound(id: number, info: LeaseInfo | null): number {
  const message = info === null ? `lease ${id} not found` : `${id} is a session, use \`conclave session\``;
  printError(`conclave lease: ${message}`);
  return exitCode.negative;
}
