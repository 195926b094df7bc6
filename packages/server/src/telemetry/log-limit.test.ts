import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bounds } from '../bounds.ts';
import { LogLimit } from './log-limit.ts';

type Fields = Parameters<LogLimit['take']>[1];

/** Returns how many of 1,000 lines were written. */
function flood(limit: LogLimit, fieldsOf: (line: number) => Fields): number {
  const taken = Array.from({ length: 1_000 }, (_, line) => limit.take('refused', fieldsOf(line), 0));
  return taken.filter((suppressed) => suppressed !== null).length;
}

test('a repeated line is suppressed until the next window, and then reports how often', () => {
  const limit = new LogLimit();
  const fields = { address: '10.0.0.1', reason: 'no' };
  const written = flood(limit, () => fields);
  assert.equal(written, bounds.maxRepeatedLogLines);
  assert.equal(limit.take('another message', fields, 0), 0);
  assert.equal(limit.take('refused', fields, bounds.logWindowMs), 1_000 - written);
  assert.equal(limit.take('refused', fields, bounds.logWindowMs), 0);
});

const letters = (line: number): string => String(line).replaceAll(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));

test('a flood of one reason hides no other, whatever its addresses, numbers and quoted text are', () => {
  const limit = new LogLimit();
  const reasonOf = (line: number): string => `Origin ${JSON.stringify(`"${letters(line)}`)} sent ${line} bytes`;
  flood(limit, (line) => ({ address: '10.0.0.1', reason: reasonOf(line) }));
  flood(limit, (line) => ({ address: `10.1.0.${line}`, reason: reasonOf(line) }));
  assert.notEqual(limit.take('refused', { address: '10.0.0.1', reason: 'wrong token' }, 0), null);
});

test('a flood from one source hides no other, whatever its reasons are', () => {
  const limit = new LogLimit();
  flood(limit, (line) => ({ address: '10.0.0.1', reason: letters(line) }));
  assert.notEqual(limit.take('refused', { address: '10.0.0.2', reason: letters(0) }, 0), null);
});

test('a flood of many reasons from many sources is limited too', () => {
  const written = flood(new LogLimit(), (line) => ({ address: `10.1.0.${line}`, reason: letters(line) }));
  assert.equal(written, bounds.maxLogLines);
});
