import { type Client, ConclaveError } from '@conclave/client';
import { grantLease, renewLease } from '@conclave/client/admin';
import { bounds } from './bounds.ts';
import type { Keys } from './keys.ts';
import type { Ledger } from './ledger.ts';
import type { LoadSettings, WorkloadName } from './options.ts';

/** State shared by all workers of a run. */
export interface Run {
  readonly settings: LoadSettings;
  readonly keys: Keys;
  readonly ledger: Ledger;
}

/** A loop with one operation in flight at a time. */
export interface Worker {
  readonly index: number;
  readonly client: Client;
  /** The worker's private value buffer, reused for each write. */
  readonly value: Uint8Array;
}

export interface Workload {
  /** Whether the keys must be populated first. */
  readonly needsKeys: boolean;
  readonly writes: boolean;
  /** Runs once per worker before the warm-up. */
  prepare?(worker: Worker): Promise<void>;
  /** Performs one operation. */
  operate(worker: Worker): Promise<void>;
}

/** The error code reported when an expected key or lease is missing. */
export const absentCode = 'ABSENT';

export class AbsentError extends Error {
  override readonly name = 'AbsentError';
}

/** Writes one of the worker's keys and records the outcome. `send` resolves to false if it was not applied. */
async function trackWrite(
  { keys, ledger, settings }: Run,
  { index, value }: Worker,
  send: (name: string, key: number) => Promise<unknown>,
): Promise<void> {
  const key = keys.randomOwnedBy(index, settings.outstanding);
  const sequence = ledger.begin(key, value);
  let applied: unknown;
  try {
    applied = await send(keys.name(key), key);
  } catch (error) {
    if (!isNotApplied(error)) ledger.recordUnknown(key, sequence);
    throw error;
  }
  if (applied !== false) ledger.acknowledge(key, sequence);
}

export function isNotApplied(error: unknown): boolean {
  return ConclaveError.is(error) && error.outcome === 'not-applied';
}

export function createWorkload(work: WorkloadName, run: Run): Workload {
  switch (work) {
    case 'put':
      return putWorkload(run);
    case 'get':
      return getWorkload(run, 'linearizable');
    case 'get-local':
      return getWorkload(run, 'local');
    case 'mixed':
      return mixedWorkload(run);
    case 'txn':
      return txnWorkload(run);
    case 'lock':
      return lockWorkload(run);
    case 'range':
      return rangeWorkload(run);
    case 'keepalive':
      return keepaliveWorkload();
  }
}

function putWorkload(run: Run): Workload {
  return { needsKeys: false, writes: true, operate: (worker) => putOnce(run, worker) };
}

function putOnce(run: Run, worker: Worker): Promise<void> {
  return trackWrite(run, worker, (name) => worker.client.put(name, worker.value));
}

type Consistency = 'linearizable' | 'local';

function getWorkload(run: Run, consistency: Consistency): Workload {
  return { needsKeys: true, writes: false, operate: (worker) => getOnce(run, worker, consistency) };
}

async function getOnce({ keys }: Run, { client }: Worker, consistency: Consistency): Promise<void> {
  const name = keys.name(keys.random());
  const entry = await client.get(name, { consistency });
  if (entry === null) throw new AbsentError(`key ${name} is missing`);
}

const readShare = 0.9;

function mixedWorkload(run: Run): Workload {
  return {
    needsKeys: true,
    writes: true,
    operate: async (worker) =>
      Math.random() < readShare ? getOnce(run, worker, 'linearizable') : putOnce(run, worker),
  };
}

/**
 * Compare-and-swap. Each key has one writer, so the comparison fails only after a write with unknown outcome or on a
 * key left by an earlier run.
 */
function txnWorkload(run: Run): Workload {
  const revisions = new Float64Array(run.settings.keys);
  return { needsKeys: false, writes: true, operate: async (worker) => txnOnce(run, worker, revisions) };
}

async function txnOnce(run: Run, worker: Worker, revisions: Float64Array): Promise<void> {
  await trackWrite(run, worker, async (name, key) => {
    const result = await worker.client.txn({
      if: [{ key: name, target: 'mod', op: '=', value: revisions[key] as number }],
      then: [{ put: name, value: worker.value }],
      else: [{ get: name }],
    });
    // After a failed comparison, use the current revision next time.
    revisions[key] = result.ok ? result.revision : (result.results[0]?.modRevision ?? 0);
    return result.ok;
  });
}

/** One operation is an acquire followed by a release. */
function lockWorkload({ settings }: Run): Workload {
  const { lockNames, prefix } = settings;
  return {
    needsKeys: false,
    writes: false,
    operate: async ({ client, index }) => {
      const lock = await client.lock(`${prefix}lock-${index % lockNames}`, { timeoutMs: bounds.lockTimeoutMs });
      await lock.release();
    },
  };
}

function rangeWorkload({ keys }: Run): Workload {
  return {
    needsKeys: true,
    writes: false,
    operate: async ({ client }) => {
      const from = keys.random();
      const to = Math.min(keys.count, from + bounds.rangeEntries);
      const { entries } = await client.list({ from: keys.name(from), to: keys.name(to) });
      if (entries.length < to - from) throw new AbsentError(`expected ${to - from} entries, got ${entries.length}`);
    },
  };
}

/** Each worker renews its own lease. The leases are left to expire after the run. */
function keepaliveWorkload(): Workload {
  // Indexed by worker.
  const leases: number[] = [];
  return {
    needsKeys: false,
    writes: false,
    prepare: async ({ client, index }) => {
      leases[index] = await grantLease(client, { ttlMs: bounds.leaseTtlMs });
    },
    operate: async ({ client, index }) => {
      const lease = leases[index] as number;
      if ((await renewLease(client, lease)) === null) throw new AbsentError(`lease ${lease} has expired`);
    },
  };
}
