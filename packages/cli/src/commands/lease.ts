import { grantLease, renewLease } from '@conclave/client';
import { type LeaseInfo, listLeaseKeys, listLeases } from '@conclave/client/admin';
import { leaseTimesLeft } from '@conclave/client/internal';
import { formatDuration, formatElapsed } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import { clientFlags, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { duration, parseInteger, required } from '../command-line/flag.ts';
import { NegativeResult } from '../exit.ts';
import { formatKey, jsonKey, report } from '../output.ts';
import { inspectAs, revokeCommand } from './session.ts';

const grant = command({
  summary: 'Grant a lease.',
  json: '{id,ttlMs}',
  flags: { ttlMs: required(duration('time to live', limits.minTtlMs, limits.maxLeaseTtlMs)), ...clientFlags },
  async run(flags) {
    const { ttlMs } = flags;
    const id = await withClient(flags, async ({ client, write }) => grantLease(client, { ttlMs, ...write }));
    report(flags, { id, ttlMs }, `${id}`);
  },
});

const renew = command({
  summary: 'Renew a lease for another TTL.',
  json: '{id,ttlMs}',
  arguments: ['ID'],
  flags: clientFlags,
  async run(flags, operand) {
    const id = parseInteger('ID', operand, 1);
    await withClient(flags, async ({ call, client }) => {
      await inspectAs('lease', { call, client }, id);
      const ttlMs = await renewLease(client, id, call);
      if (ttlMs === null) throw new NegativeResult(`lease ${id} not found`);
      report(flags, { id, ttlMs }, `lease ${id} renewed for ${formatDuration(ttlMs)}`);
    });
  },
});

const list = command({
  summary: 'List leases.',
  json: '{leases:[{id,ttlMs,remainingMs,keys}]}',
  flags: clientFlags,
  async run(flags) {
    const leases = await withClient(flags, async ({ call, client }) => {
      const standalone: LeaseInfo[] = [];
      for await (const info of listLeases(client, call)) if (!info.isSession) standalone.push(info);
      const ids = standalone.map(({ id }) => id);
      const timesLeft = await leaseTimesLeft(client, ids, call);
      return standalone.flatMap(({ id, keys, ttlMs }, i) => {
        const remainingMs = timesLeft[i] ?? null;
        // Skip leases that expired between the two requests.
        return remainingMs === null ? [] : { id, ttlMs, remainingMs, keys };
      });
    });
    const rows = leases.map(({ id, keys, remainingMs, ttlMs }) => [
      id,
      formatDuration(ttlMs),
      formatElapsed(remainingMs),
      keys,
    ]);
    report(flags, { leases }, [['ID', 'TTL', 'REMAINING', 'KEYS'], ...rows]);
  },
});

const inspect = command({
  summary: 'Show the details of a lease, and its keys.',
  json: '{id,ttlMs,remainingMs,keys,attached:[{key,keyEncoding?}]}',
  arguments: ['ID'],
  flags: clientFlags,
  async run(flags, operand) {
    const id = parseInteger('ID', operand, 1);
    await withClient(flags, async ({ call, client }) => {
      const info = await inspectAs('lease', { call, client }, id);
      if (info === null) throw new NegativeResult(`lease ${id} not found`);
      const attached = await Array.fromAsync(listLeaseKeys(client, id, call));
      const { keys, remainingMs, ttlMs } = info;
      report(flags, { id, ttlMs, remainingMs, keys, attached: attached.map(jsonKey) }, [
        ['lease', id],
        ['ttl', formatDuration(ttlMs)],
        ['remaining', formatElapsed(remainingMs)],
        ['keys', keys],
        ...attached.map((key) => ['', formatKey(key)]),
      ]);
    });
  },
});

export const lease: Command = {
  summary: 'Grant, renew, list, inspect or revoke leases.',
  details: ['Attached keys are deleted when a lease expires or is revoked. Exits with 1 if the lease is not found.'],
  subcommands: { grant, renew, list, inspect, revoke: revokeCommand('lease') },
};
