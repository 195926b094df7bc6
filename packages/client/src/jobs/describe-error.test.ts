import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeError } from './describe-error.ts';

const coded = (message: string, code: string): Error => Object.assign(new Error(message), { code });

test('an error is described with its causes and codes, each of them once', () => {
  const refusals = ['::1', '127.0.0.1'].map((host) => coded(`connect ECONNREFUSED ${host}:80`, 'ECONNREFUSED'));
  const cases: readonly (readonly [unknown, string])[] = [
    [
      Object.assign(new AggregateError(refusals), { code: 'ECONNREFUSED' }),
      ': connect ECONNREFUSED ::1:80; connect ECONNREFUSED 127.0.0.1:80',
    ],
    [coded('other side closed', 'UND_ERR_SOCKET'), ': other side closed (UND_ERR_SOCKET)'],
    [new Error('no route', { cause: 'offline' }), ': no route: offline'],
    [new Error('failed'), ''],
    [Object.create(null), ''],
  ];
  for (const [cause, rest] of cases)
    assert.equal(describeError(new TypeError('fetch failed', { cause })), `fetch failed${rest}`);
});

test('a description is bounded, and a long message leaves room for its cause', () => {
  const circular = new Error('again');
  circular.cause = circular;
  assert.equal(describeError(circular), 'again');
  assert.equal(describeError(new AggregateError([...Array(1_000).keys()], 'all')), 'all: 0; 1; 2; 3; 4; 5; 6');
  assert.match(describeError(new Error('x'.repeat(5_000), { cause: 'the root' })), /^x{512}: the root$/);
});
