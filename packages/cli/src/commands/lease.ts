import { setTimeout as sleep } from 'node:timers/promises';
import {
  grantLease,
  inspectLease,
  type LeaseInfo,
  listLeaseKeys,
  listLeases,
  renewLease,
  revokeLease,
} from '@conclave/client/admin';
import { leaseTimesLeft, limits } from '@conclave/client/internal';
import { clientFlags, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { duration, parseInteger, required, toggle } from '../command-line/flag.ts';
import { NegativeResult } from '../exit.ts';
import { formatKey, jsonKey, printOrSkip, report } from '../output.ts';
import { interruption } from '../signals.ts';

/** Three renewals per TTL let the lease survive one lost renewal. */
const renewalsPerTtl = 3;

/** A TTL can exceed the longest delay of a timer, which would then fire at once. */
const maxWaitMs = 86_400_000;

const grant = command({
  summary: 'Grant a lease.',
  json: '{id,ttlMs}',
  flags: { ttlMs: required(duration('time to live', limits.minTtlMs, limits.maxLeaseTtlMs)), ...clientFlags },
  async run(flags) {
    const { ttlMs } = flags;
    const id = await withClient(flags, async ({ call, client }) => grantLease(client, { ttlMs, ...call }));
    report(flags, { id, ttlMs }, `${id}`);
  },
});

const renew = command({
  summary: 'Renew a lease until interrupted.',
  json: '{id,ttlMs} per renewal',
  arguments: ['ID'],
  flags: { once: toggle('renew once and exit'), ...clientFlags },
  async run(flags, operand) {
    const id = parseInteger('ID', operand, 1);
    await withClient(flags, async ({ call, client }) => {
      const info = await inspectLease(client, id, call);
      if (info === null || info.isSession) throw notFound(id, info);
      const signal = interruption();
      // Wait up to a full TTL, to ride out an election.
      const timeoutMs = flags.once ? call.timeoutMs : Math.min(info.ttlMs, maxWaitMs);
      try {
        for (;;) {
          const ttlMs = await renewLease(client, id, { signal, timeoutMs });
          if (ttlMs === null) throw notFound(id, null);
          printOrSkip(flags.json ? JSON.stringify({ id, ttlMs }) : `lease ${id} renewed for ${ttlMs} ms`);
          if (flags.once) return;
          await sleep(Math.min(ttlMs / renewalsPerTtl, maxWaitMs), undefined, { signal });
        }
      } catch (error) {
        if (!signal.aborted || flags.once) throw error;
      }
    });
  },
});

const revoke = command({
  summary: 'Revoke a lease.',
  json: '{id,revoked}',
  arguments: ['ID'],
  flags: { reason, ...clientFlags },
  async run(flags, operand) {
    const id = parseInteger('ID', operand, 1);
    const revoked = await withClient(flags, async ({ call, client }) => {
      const info = await inspectLease(client, id, call);
      if (info?.isSession === true) throw notFound(id, info);
      return revokeLease(client, id, call);
    });
    if (revoked || flags.json) report(flags, { id, revoked }, `lease ${id} revoked`);
    if (!revoked) throw notFound(id, null);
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
      const timed = standalone.map(({ id, keys, ttlMs }, i) => ({
        id,
        ttlMs,
        remainingMs: timesLeft[i] ?? null,
        keys,
      }));
      // Skip leases that expired between the two requests.
      return timed.filter(({ remainingMs }) => remainingMs !== null);
    });
    const rows = leases.map(({ id, keys, remainingMs, ttlMs }) => [id, ttlMs, remainingMs, keys]);
    report(flags, { leases }, [['ID', 'TTL MS', 'REMAINING MS', 'KEYS'], ...rows]);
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
      const info = await inspectLease(client, id, call);
      if (info === null || info.isSession) throw notFound(id, info);
      const attached: Uint8Array[] = [];
      for await (const key of listLeaseKeys(client, id, call)) attached.push(key);
      const { keys, remainingMs, ttlMs } = info;
      report(flags, { id, ttlMs, remainingMs, keys, attached: attached.map(jsonKey) }, [
        ['lease', id],
        ['ttl', `${ttlMs} ms`],
        ['remaining', `${remainingMs} ms`],
        ['keys', keys],
        ...attached.map((key) => ['', formatKey(key)]),
      ]);
    });
  },
});

export const lease: Command = {
  summary: 'Manage standalone leases.',
  details: ['Attached keys are deleted when a lease expires or is revoked. Exits with 1 if the lease is not found.'],
  subcommands: { grant, renew, list, inspect, revoke },
};

function notFound(id: number, info: LeaseInfo | null): NegativeResult {
  return new NegativeResult(info === null ? `lease ${id} not found` : `${id} is a session, use \`conclave session\``);
}
