import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Schema } from '@conclave/config';
import { Validator } from './validator.ts';

test('stopping fails the validation in progress without blaming its schema, and the next one runs', async (context) => {
  const validator = new Validator(512 * 2 ** 20);
  context.after(() => validator.stop());
  const validate = async (schema: Schema, value: unknown) =>
    validator.validate({ schema, value: Buffer.from(JSON.stringify(value)) }, { client: 'test', isWanted: () => true });
  assert.equal(await validate({ type: 'number' }, 1), null);

  const endless = validate({ pattern: '^(a+)+$' }, `${'a'.repeat(60)}!`);
  const waiting = validate({ type: 'number' }, 'one');
  await yieldToEventLoop();
  validator.stop();
  await assert.rejects(endless, { code: 'UNAVAILABLE', message: 'the validator stopped: SIGKILL' });
  assert.equal((await waiting)?.in, 'value');
});
