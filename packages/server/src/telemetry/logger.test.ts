import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../bounds.ts';
import { formatLine, LogLimit } from './logger.ts';

test('a repeated message is suppressed until the next second, and the next line reports the count', () => {
  const limit = new LogLimit();
  for (let line = 0; line < bounds.maxLogLines; line++) assert.equal(limit.take('refused', 5_000), 0);
  for (let line = 0; line < 100; line++) assert.equal(limit.take('refused', 5_999), null);
  assert.equal(limit.take('another', 5_999), 100);
  assert.equal(limit.take('refused', 6_000), 0);
});

test('the number of distinct messages per second is limited', () => {
  const limit = new LogLimit();
  const taken = Array.from({ length: 1_000 }, (_, line) => limit.take(`${line} bytes`, 0));
  assert.equal(taken.filter((suppressed) => suppressed !== null).length, bounds.maxLogMessages);
});

test('a text log line stays on one line, whatever its values contain', () => {
  const time = new Date(2026, 0, 2, 3, 4, 5).getTime();
  const line = (more: object): string => `${JSON.stringify({ level: 40, time, ...more, msg: 'link lost' })}\n`;
  assert.equal(
    formatLine(line({ peer: 1, channel: 'bulk' }), 3),
    '03:04:05 member 3: warning: link lost, peer 1, channel bulk\n',
  );
  assert.equal(
    formatLine(line({ reason: 'a\nb\u001b[2J', urls: ['x'] }), 3),
    '03:04:05 member 3: warning: link lost, reason "a\\nb\\u001b[2J", urls ["x"]\n',
  );
  assert.equal(formatLine('no JSON\n', 3), 'no JSON\n');
});
