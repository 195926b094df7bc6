import assert from 'node:assert/strict';
import { test } from 'node:test';
import { detaches } from './launcher.ts';

test('a script detaches the CLI only with its own & or nohup, not with one in a quoted argument', () => {
  for (const [script, expected] of [
    ['conclave dev &', true],
    [`echo 'a' && conclave dev & echo 'b'`, true],
    ['nohup conclave dev', true],
    [`bash -c 'conclave dev & sleep 5'`, true],
    ['tsc && conclave dev 2>&1', false],
    [`conclave lock deploy -- curl "https://ci.example/?a=1&b=2"`, false],
    [`conclave lock deploy -- sh -c 'web & api & wait'`, false],
  ] as const) {
    assert.equal(detaches(script), expected, script);
  }
});
