// The memory of the state must follow its estimate, whatever its history. A churn adds many items and deletes all but
// a few, which reveals any page, bucket or chunk that one remaining item keeps alive.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { limits, type Operation } from '@conclave/protocol';
import { MachineMember } from '../testing/member.ts';
import { compact, one, put, remove } from '../testing/operations.ts';
import { maxRulesBytes } from './bounds.ts';
import { estimateMemory } from './memory.ts';
import { StateMachine } from './state-machine.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

const itemsPerWave = 4_096;
const waves = 32;
/** One item in this many survives. Most units that hold many items have a power of two as their size. */
const period = 255;
/** The tables keep room for one wave. */
const slackBytes = 2 * 2 ** 20;

/** Each function adds item `i`, and returns the operation that removes it. */
const kinds: Readonly<Record<string, (member: MachineMember, i: number) => Operation>> = {
  'ascending keys': (member, i) => addKey(member, `${1e6 + i}`),
  'long descending keys': (member, i) => addKey(member, `${9e6 - i}`.padEnd(1_000, 'x')),
  'leases with a key': (member, i) => {
    const flow = { client: `${i % 64}`, connection: 0 };
    const { lease } = member.do({ type: 'leaseGrant', ttlMs: 10_000 }, { flow }).response as { lease: number };
    member.do(put(`${1e6 + i}`, 'value', { lease }));
    return { type: 'leaseRevoke', lease };
  },
};

function addKey(member: MachineMember, key: string): Operation {
  member.do(put(key, 'value'));
  return remove(one(key));
}

function usedBytes(): number {
  collectGarbage();
  collectGarbage();
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return arrayBuffers + heapUsed;
}

function churn(add: (typeof kinds)[string]): MachineMember {
  const member = new MachineMember();
  for (let wave = 0; wave < waves; wave++) {
    const removals = Array.from({ length: itemsPerWave }, (_, i) => add(member, wave * itemsPerWave + i));
    member.checkpoint();
    for (const [i, removal] of removals.entries()) if (i % period !== 0) member.do(removal);
    member.do(compact(member.machine.revision));
    while (!member.machine.sweep(itemsPerWave).done);
    member.checkpoint();
  }
  return member;
}

function assertEstimated(member: MachineMember): void {
  const { historyBytes, liveBytes } = estimateMemory(member.machine.memoryCounts);
  const withMachine = usedBytes();
  // The store stays, because it stands for the disk.
  member.machine = new StateMachine({ values: member.store });
  const [bytes, estimate] = [withMachine - usedBytes(), liveBytes + historyBytes];
  assert.ok(bytes < 1.5 * estimate + slackBytes, `the state takes ${bytes} bytes, and its estimate is ${estimate}`);
}

for (const [name, add] of Object.entries(kinds))
  test(`the survivors of a churn of ${name} take at most 1.5 times their estimate`, () => assertEstimated(churn(add)));

test('the densest access rules take at most 1.5 times their estimate', () => {
  const grants = Array.from({ length: limits.maxGrantsPerRole }, (_, i) => ({
    permission: 'keys read' as const,
    range: { key: Uint8Array.of(1, i), end: Uint8Array.of(2) },
  }));
  const member = new MachineMember();
  for (let batch = 0, isFull = false; !isFull; batch++) {
    const roles = Array.from({ length: 16 }, (_, i) => ({ name: `role-${batch}-${i}`, grants }));
    const changes = roles.map((role) => ({ type: 'roleSet' as const, role }));
    isFull = member.do({ type: 'rulesSet', changes, ifIndex: null }).response?.type === 'error';
  }
  assert.ok(member.machine.rules.maxEncodedBytes > 0.9 * maxRulesBytes);
  member.checkpoint();
  assertEstimated(member);
});
