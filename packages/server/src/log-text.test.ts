import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readable } from './log-text.ts';

test('a line of the log is text for people, and stays one line whatever a peer has said', () => {
  const time = new Date(2026, 0, 2, 3, 4, 5).getTime();
  const line = (more: object): string => `${JSON.stringify({ level: 40, time, ...more, msg: 'link lost' })}\n`;
  assert.equal(
    readable(line({ peer: 1, channel: 'bulk' }), 3),
    '03:04:05 member 3: warning: link lost, peer 1, channel bulk\n',
  );
  assert.equal(
    readable(line({ reason: 'a\nb\u001b[2J', urls: ['x'] }), 3),
    '03:04:05 member 3: warning: link lost, reason "a\\nb\\u001b[2J", urls ["x"]\n',
  );
  assert.equal(readable('no JSON\n', 3), 'no JSON\n');
});
