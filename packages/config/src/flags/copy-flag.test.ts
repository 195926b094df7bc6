import assert from 'node:assert/strict';
import { test } from 'node:test';
import { copyFlag } from './copy-flag.ts';

const shared = { targeting: { if: [{ $ref: 'staff' }, 'on'] } };
const [staff, guests] = [{ var: 'staff' }, { var: 'guest' }];
const documentOf = (flags: object, $evaluators?: object): string => JSON.stringify({ flags, $evaluators });
const source = documentOf({ a: shared, b: {} }, { staff, guests });

test('a copy keeps the exact text of the flag, and of the rest of the target', () => {
  const flag = '{"variants": {"id": 9007199254740993, "price": "$&"}}';
  const copy = (target: string): string => copyFlag(`{"flags":{"a":${flag}}}`, target, 'a');
  assert.equal(copy('{"flags": {\n "z": 1.50\n}}'), `{"flags": {\n "z": 1.50,\n "a": ${flag}\n}}`);
  assert.equal(copy('{"flags":{"a":{},"z":1e400}}'), `{"flags":{"a":${flag},"z":1e400}}`);
});

test('a flag brings only the shared rules that it uses', () => {
  for (const target of ['{}', documentOf({ a: shared }, { staff: guests })])
    assert.equal(copyFlag(source, target, 'a'), documentOf({ a: shared }, { staff }));
});

test('a copy never changes another flag through a shared rule', () => {
  const copy = (rule: object): string => copyFlag(source, documentOf({ z: shared }, { staff: rule }), 'a');
  assert.equal(copy(staff), documentOf({ z: shared, a: shared }, { staff }));
  assert.throws(() => copy(guests), /the shared rule staff differs, so copying a would also change the flag z/);
});
