import type { TxnStep } from '@conclave/client';
import type { ReleaseRecord } from '@conclave/config/internal';
import type { Random } from '@conclave/member/in-memory';
import { type ConfigHistory, documentKey, namesOf, releaseKey } from './history.ts';
import { editors } from './principals.ts';
import type { Values } from './values.ts';

interface World {
  readonly random: Random;
  readonly history: ConfigHistory;
  readonly values: Values;
}

/** Those that only some transitions and releases can show are listed twice. */
const flaws = [
  'none',
  'one document',
  'one document',
  'other text',
  'other value',
  'other value',
  'no swap',
  'delete',
] as const;

/**
 * Returns the writes of a handmade transition of the document's release. It has random flaws, and sometimes none. It
 * is sent without conditions, so the release may have moved on by the time it is reviewed or applied.
 */
export function forgeTransition(author: string, name: string, { history, random, values }: World): TxnStep[] {
  const { record } = history.document(name);
  if (record === null || random.chance(0.15)) {
    const fields = [{}, { author: random.pick(editors) }, { approver: random.pick(editors) }, { state: 'rolling' }];
    const proposal = { state: 'proposed', documents: [documentKey(name)], text: values.any(), author, reason: null };
    return [{ put: releaseKey(name), value: JSON.stringify({ ...proposal, ...random.pick(fields) }) }];
  }
  const step = { index: 0, labels: [], cutoff: 0xffff_ffff, size: 1, bakeMs: 0, spreadMs: 0 };
  const change = random.pick<Partial<ReleaseRecord>>([
    { approver: author },
    { approver: author },
    { approver: random.pick(editors) },
    { state: 'rolling', id: record.id ?? 1, step },
    { state: 'completed', id: record.id ?? 1 },
    // Any editor may roll back, so only the flaw stands in the way of this one.
    { state: 'rolled-back', outcome: 'forged' },
    { state: 'rolled-back', outcome: 'forged' },
  ]);
  const flaw = random.pick(flaws);
  if (flaw === 'delete') return [{ delete: releaseKey(name) }];
  return (flaw === 'one document' ? [name] : namesOf(record)).flatMap((other) => {
    const { record: before, text: stable } = history.document(other);
    if (before === null || stable === null) return [];
    const after = { ...before, ...change };
    const isSwap = (before.state === 'completed') !== (after.state === 'completed') && flaw !== 'no swap';
    const text = flaw === 'other text' ? values.safe() : isSwap ? stable : before.text;
    const value = flaw === 'other value' ? values.safe() : isSwap ? before.text : null;
    const write = { put: releaseKey(other), value: JSON.stringify({ ...after, text }) };
    return value === null ? [write] : [write, { put: documentKey(other), value }];
  });
}
