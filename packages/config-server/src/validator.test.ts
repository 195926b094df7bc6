import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { setImmediate as yieldToEventLoop } from 'node:timers/promises';
import type { Schema } from '@conclave/config';
import { Validator } from './validator.ts';
import { ValidatorMemory } from './validator-memory.ts';

const mib = 2 ** 20;
const shortage = { code: 'UNAVAILABLE', message: /too little free memory/ };

function setUp(context: TestContext, spareMib: number) {
  const memory = new ValidatorMemory(() => spareMib * mib);
  const validator = new Validator(2_048 * mib, memory);
  context.after(() => validator.stop());
  const validate = async (schema: Schema, value: unknown) =>
    validator.validate({ schema, value: Buffer.from(JSON.stringify(value)) }, { client: 'test', isWanted: () => true });
  return { memory, validate, validator };
}

test('neither a process nor a job starts on memory that another validator has reserved', async (context) => {
  const { memory, validate } = setUp(context, 48);
  for (const stage of ['process', 'job']) {
    const other = memory.reserve(32 * mib);
    await assert.rejects(validate({ type: 'number' }, 1), shortage, `the ${stage} has started`);
    other[Symbol.dispose]();
    assert.equal(await validate({ type: 'number' }, 1), null);
  }
});

test('a job that outgrows its reservation ends without blaming its schema, and returns the memory', async (context) => {
  const { validate } = setUp(context, 32);
  const manyErrors = { contains: { allOf: Array.from({ length: 500 }, () => false) } };
  const items = Array.from({ length: 50_000 }, () => 0);
  await assert.rejects(validate(manyErrors, items), shortage);
  assert.equal(await validate({ type: 'number' }, 1), null);
});

test('a reservation leaves half of the free memory', () => {
  const memory = new ValidatorMemory(() => 500 * mib);
  const reservedMib = [100, 300, 300].map((wantedMib) => memory.reserve(wantedMib * mib).bytes / mib);
  assert.deepEqual(reservedMib, [100, 200, 100]);
});

test('an emergency gets memory when ordinary jobs have taken all that is spare', () => {
  const memory = new ValidatorMemory(() => 32 * mib);
  using _ordinary = memory.reserve(100 * mib);
  assert.equal(memory.reserve(100 * mib, 'emergency').bytes, 32 * mib);
});

test('stopping fails the validation in progress without blaming its schema, and the next one runs', async (context) => {
  const { validate, validator } = setUp(context, 1_024);
  assert.equal(await validate({ type: 'number' }, 1), null);

  const endless = validate({ pattern: '^(a+)+$' }, `${'a'.repeat(60)}!`);
  const waiting = validate({ type: 'number' }, 'one');
  await yieldToEventLoop();
  validator.stop();
  await assert.rejects(endless, { code: 'UNAVAILABLE', message: 'the validator stopped: SIGKILL' });
  assert.equal((await waiting)?.in, 'value');
});
