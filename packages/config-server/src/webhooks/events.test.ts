import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReleaseRecord } from '@conclave/config/internal';
import {
  alarmEvent,
  type DatedChange,
  expiryGap,
  formatBody,
  policyEvent,
  refusalGap,
  releaseEvent,
  type WebhookEvent,
} from './events.ts';

test('the data of each type of event has its documented fields', () => {
  const time = new Date();
  const change = { revision: 1, time, author: 'ann', reason: null, entry: null, previous: null } as DatedChange;
  const release = { documents: ['a'], author: 'ann', reason: null, text: '' };
  const fieldsOf = (event: WebhookEvent | null): string =>
    Object.keys(JSON.parse(formatBody(event!, 'orders', 'https://conclave.example')).data)
      .join(' ')
      .replace('cluster url ', '');
  const ofRelease = (more: Pick<ReleaseRecord, 'state' | 'approver' | 'outcome'>): string =>
    fieldsOf(releaseEvent('a', change, { ...release, ...more }, null));
  const common = 'revision documents author reason approver';
  assert.equal(ofRelease({ state: 'proposed' }), `${common} approval`);
  assert.equal(ofRelease({ state: 'proposed', approver: 'bo' }), `${common} comment`);
  assert.equal(ofRelease({ state: 'completed' }), common);
  assert.equal(ofRelease({ state: 'rolled-back', outcome: 'rejected' }), `${common} cause step by comment`);
  const policy = policyEvent('a', change, null);
  assert.equal(fieldsOf(policy), 'revision documents author reason fields forced removed');
  const alarm = { kind: 'diskLow', member: 1, severity: 'warning' } as const;
  assert.equal(fieldsOf(alarmEvent(alarm, 'low', 1, time)), 'kind member severity detail');
  assert.equal(fieldsOf(expiryGap(1, time)), 'cause revision');
  assert.equal(fieldsOf(refusalGap(policy, 400)), 'cause event');
});
