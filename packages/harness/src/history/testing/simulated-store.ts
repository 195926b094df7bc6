// Generates key histories that are valid by construction, because each operation takes effect at a single instant. The
// checker tests inject faults into them.
import type { EventRecord, HistoryRecord, InitRecord, Json, KeyOperationName, OperationRecord } from '../record.ts';
import { HistoryRandom } from './random.ts';

export interface StoreSettings {
  readonly operations: number;
  readonly keys: number;
  readonly clients: number;
  /** Fraction of operations with an unknown outcome. Half of them take effect, some much later. */
  readonly unknown: number;
  readonly withRevisions: boolean;
}

export interface StoreHistory {
  readonly records: HistoryRecord[];
  readonly truth: EventRecord[];
}

interface Plan {
  readonly client: string;
  readonly callNs: number;
  readonly effectNs: number;
  readonly returnNs: number;
  readonly status: 'ok' | 'fail' | 'unknown';
}

const longestOperationNs = 1_000;

export function simulateStore(seed: number, settings: StoreSettings): StoreHistory {
  const random = new HistoryRandom(seed);
  const keys = Array.from({ length: settings.keys }, (_, index) => `${index % 2 === 0 ? 'a' : 'b'}/${index}`);
  const values = new Map<string, Json>();
  const everWritten = new Map<string, Json[]>();
  const truth: EventRecord[] = [];
  const records: HistoryRecord[] = [];
  let revision = 1;
  let unique = 0;
  for (const key of keys) {
    if (!random.chance(0.3)) continue;
    const init: InitRecord = { op: 'init', key, in: { value: `${key} init` } };
    values.set(key, init.in.value);
    everWritten.set(key, [init.in.value]);
    truth.push({ op: 'event', rev: revision++, key, type: 'put', value: init.in.value });
    records.push(init);
  }

  const change = (key: string, rev: number, value: Json): void => {
    truth.push(
      value === null ? { op: 'event', rev, key, type: 'delete' } : { op: 'event', rev, key, type: 'put', value },
    );
    if (value === null) values.delete(key);
    else values.set(key, value);
  };

  for (const plan of planOperations(random, settings)) {
    const { client, callNs: call_ns, returnNs: return_ns, status } = plan;
    const takesEffect = status === 'ok' || (status === 'unknown' && random.chance(0.5));
    const revisionField = (rev: number): { rev?: number } => (settings.withRevisions ? { rev } : {});
    const recordOperation = (op: KeyOperationName, key: string, input: object, out: object): void => {
      const response = status === 'ok' ? { out, status, return_ns } : { status, return_ns };
      records.push({ client, op, key, in: input, call_ns, ...response } as OperationRecord);
    };
    const newValue = (key: string): Json => {
      const value = random.chance(0.2) ? { by: client, n: ++unique } : `${key} ${++unique}`;
      everWritten.set(key, [...(everWritten.get(key) ?? []), value].slice(-8));
      return value;
    };
    const key = random.pick(keys);
    const current = values.get(key) ?? null;
    const roll = random.next();
    if (roll < 0.4) {
      recordOperation('get', key, {}, { value: current, ...revisionField(revision - 1) });
    } else if (roll < 0.45) {
      recordOperation('get_stale', key, {}, { value: current });
    } else if (roll < 0.7) {
      const value = newValue(key);
      if (takesEffect) change(key, revision++, value);
      recordOperation(
        'put',
        key,
        { value },
        { ...revisionField(revision - 1), ...(random.chance(0.3) && { prev: current }) },
      );
    } else if (roll < 0.85) {
      const expect = random.chance(0.6) ? current : random.pick([null, ...(everWritten.get(key) ?? [])]);
      const swapped = JSON.stringify(expect) === JSON.stringify(current);
      const value = newValue(key);
      if (takesEffect && swapped) change(key, revision++, value);
      const reported = random.chance(0.5) && { value: swapped ? value : current };
      recordOperation('cas', key, { expect, value }, { swapped, ...revisionField(revision - 1), ...reported });
    } else if (roll < 0.92) {
      if (takesEffect && current !== null) change(key, revision++, null);
      recordOperation(
        'delete',
        key,
        {},
        { ...(random.chance(0.5) && { existed: current !== null }), ...revisionField(revision - 1) },
      );
    } else {
      const txn = `t${++unique}`;
      for (const txnKey of new Set([key, random.pick(keys), random.pick(keys)])) {
        const value = newValue(txnKey);
        if (takesEffect) change(txnKey, revision, value);
        recordOperation('put', txnKey, { value, txn }, revisionField(revision));
      }
      if (takesEffect) revision++;
    }
  }
  return { records: [...records, ...truth], truth };
}

/** Returns the timing of each operation, sorted by when it takes effect. */
function planOperations(random: HistoryRandom, settings: StoreSettings): Plan[] {
  const freeNs = Array.from({ length: settings.clients }, () => random.integer(1, longestOperationNs));
  const generations = freeNs.map(() => 1);
  const plans: Plan[] = [];
  for (let index = 0; index < settings.operations; index++) {
    const clientIndex = random.integer(0, settings.clients - 1);
    const callNs = (freeNs[clientIndex] as number) + random.integer(1, longestOperationNs / 2);
    const returnNs = callNs + random.integer(2, longestOperationNs);
    const status = random.chance(settings.unknown) ? 'unknown' : random.chance(0.03) ? 'fail' : 'ok';
    const latestNs = status === 'unknown' && random.chance(0.3) ? callNs + 30 * longestOperationNs : returnNs;
    const client = `c${clientIndex}.${generations[clientIndex] as number}`;
    plans.push({ client, callNs, effectNs: random.integer(callNs, latestNs), returnNs, status });
    freeNs[clientIndex] = returnNs;
    if (status === 'unknown') generations[clientIndex] = (generations[clientIndex] as number) + 1;
  }
  return plans.toSorted((a, b) => a.effectNs - b.effectNs);
}
