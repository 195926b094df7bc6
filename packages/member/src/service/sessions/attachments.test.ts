import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Attachments, type SessionOwner } from './attachments.ts';

interface Connection extends SessionOwner {
  readonly received: string[];
  isClosed: boolean;
}

function connection(order: number): Connection {
  const received: string[] = [];
  return {
    order,
    received,
    isClosed: false,
    notify: (message) => {
      if (message.type === 'granted') received.push(`granted ${message.session} ${message.sequence} ${message.fence}`);
      else if (message.type === 'revoked')
        received.push(`revoked ${message.session} ${message.fence} ${message.delayMs}`);
      else received.push(`contended ${message.session} ${message.sequence}`);
    },
    reconnect: () => {},
    sessionEnded: (session, cause) => received.push(`${session} ${cause}`),
  };
}

test('the connection with the larger epoch owns the session, and the other is fenced', () => {
  const attachments = new Attachments();
  const [old, newer] = [connection(1), connection(2)];
  assert.ok(attachments.attach(7, 1, old));
  assert.ok(attachments.attach(7, 2, newer));
  assert.deepEqual(old.received, ['7 fenced']);
  assert.equal(attachments.attach(7, 2, old), false);
  assert.equal(attachments.attach(7, 1, old), false);
  assert.ok(attachments.isAttached(7, newer));
});

test('a session opened twice with one secret belongs to the newer connection, in either order', () => {
  for (const order of [
    [1, 2],
    [2, 1],
  ] as const) {
    const attachments = new Attachments();
    const connections = [connection(1), connection(2)] as const;
    for (const number of order) attachments.attach(7, 0, connections[number - 1] as Connection);
    assert.ok(attachments.isAttached(7, connections[1]));
  }
});

test('a closed connection can neither attach nor detach a session, and only the owner is notified', () => {
  const attachments = new Attachments();
  const [closed, owner] = [connection(1), connection(2)];
  closed.isClosed = true;
  assert.equal(attachments.attach(7, 5, closed), false);
  attachments.attach(7, 1, owner);
  attachments.detach(7, closed);
  attachments.notify([{ type: 'granted', session: 7, sequence: 3, fence: 9, contended: false }]);
  assert.deepEqual(owner.received, ['granted 7 3 9']);
  attachments.notify([{ type: 'released', session: 7, sequence: 2, fence: 8 }]);
  assert.deepEqual(owner.received, ['granted 7 3 9'], 'a client is not notified of its own release');
  const revoked = { type: 'revoked', sequence: 3, fence: 9, delayMs: 5, author: null, reason: null } as const;
  attachments.notify([
    { ...revoked, session: 8 },
    { ...revoked, session: 7 },
  ]);
  assert.deepEqual(owner.received.splice(1), ['revoked 7 9 5']);
  attachments.notify([{ type: 'sessionEnded', session: 7, cause: 'expired' }]);
  assert.deepEqual(owner.received, ['granted 7 3 9', '7 expired']);
  assert.equal(attachments.count, 0);
});

test('a session that moved to another member is fenced here, and one that moved here is not', () => {
  const attachments = new Attachments();
  const [old, current] = [connection(1), connection(2)];
  attachments.attach(7, 1, old);
  attachments.attach(8, 3, current);
  attachments.notify([
    { type: 'sessionMoved', session: 7, epoch: 2 },
    { type: 'sessionMoved', session: 8, epoch: 3 },
    { type: 'sessionMoved', session: 9, epoch: 1 },
  ]);
  assert.deepEqual([old.received, current.received], [['7 fenced'], []]);
  assert.deepEqual([attachments.epochOf(7, old), attachments.epochOf(8, current)], [null, 3]);
});
