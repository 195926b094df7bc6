import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Operation } from '@conclave/protocol';
import { MachineMember } from '../../testing/member.ts';
import {
  acquire,
  acquireAll,
  election,
  expire,
  lock,
  namespace,
  session,
  sessionOpen,
} from '../../testing/operations.ts';

function start() {
  const member = new MachineMember();
  member.do(namespace('shop/'));
  for (const id of [1, 2, 3]) member.do(sessionOpen(id));
  let sequence = 0;
  return {
    member,
    request: (id: number, operation: Operation, wallTimeMs = 1_000) =>
      member.do(operation, { ...session(id, ++sequence), wallTimeMs }),
    backlogs: () => Object.fromEntries(member.machine.locks.backlogs(10_000)),
  };
}

const empty = { waiters: 0, oldestWaitMs: 0 };

test('a backlog counts each request while it waits, in its namespace', () => {
  const { backlogs, member, request } = start();
  const both = acquireAll(['shop/a', 'shop/b'].map((name) => ({ mode: 'exclusive', name: lock(name) })));
  request(1, both);
  request(2, both, 2_000);
  request(3, acquire(lock('shop/a')), 3_000);
  assert.deepEqual(backlogs(), { '': empty, 'shop/': { waiters: 2, oldestWaitMs: 8_000 } });
  member.do(expire(1, 1));
  assert.deepEqual(backlogs()['shop/'], { waiters: 1, oldestWaitMs: 7_000 });
  member.do(expire(3, 1));
  assert.deepEqual(backlogs()['shop/'], empty);
});

test("candidates and a job's idle instances are no backlog", () => {
  const { backlogs, member, request } = start();
  for (const id of [1, 2]) {
    request(id, acquire(election('shop/leader')));
    request(id, acquire(lock('shop/jobs/cron/report')));
  }
  assert.equal([...member.machine.locks.waits()].length, 2);
  assert.deepEqual(backlogs(), { '': empty, 'shop/': empty });
});
