import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatLine } from './logger.ts';

test('a text log line stays on one line, whatever its values contain', () => {
  const time = new Date(2026, 0, 2, 3, 4, 5).getTime();
  const line = (more: object): string =>
    `${JSON.stringify({ level: 40, time, ...more, msg: 'lost a peer connection' })}\n`;
  assert.equal(
    formatLine(line({ peer: 1, channel: 'bulk' }), 3),
    '03:04:05 member 3: warning: lost a peer connection, peer 1, channel bulk\n',
  );
  assert.equal(
    formatLine(line({ reason: 'a\nb\u001b[2J\u009b', urls: ['\u202e'] }), 3),
    '03:04:05 member 3: warning: lost a peer connection, reason "a\\nb\\u001b[2J\\u009b", urls ["\\u202e"]\n',
  );
  assert.equal(formatLine('no JSON\n', 3), 'no JSON\n');
});
