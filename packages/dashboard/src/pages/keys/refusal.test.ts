import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { locateRefusal } from './refusal.ts';

const text = '{"a/~b": [1, {"0": "x"}], "": null}';

function marked(path: string, isPolicy = false): string | null {
  const error = new ConclaveError('POLICY_VIOLATION', 'refused', { details: { rule: 'schema', path } });
  const span = locateRefusal(error, text, isPolicy);
  return span === null ? null : text.slice(span.start, span.end);
}

test('a refusal marks the value at its pointer, or the object that lacks it', () => {
  assert.equal(marked('/a~1~0b/1/0'), '"x"');
  assert.equal(marked('/'), 'null');
  assert.equal(marked('/a~1~0b/1/missing'), '{"0": "x"}');
  assert.equal(marked(''), text);
});

test('a pointer into the stored value marks nothing in a policy', () => {
  assert.equal(marked('/', true), null);
});
