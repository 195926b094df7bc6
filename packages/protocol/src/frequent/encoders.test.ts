// Checks each direct encoder against the schema that defines its message.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { valuesOf } from '../../testing/arbitrary.ts';
import { ClientMessage, MemberMessage } from '../messages/message.ts';
import { Mutate, QueryRequest, ResultMessage } from '../messages/requests.ts';
import { Put, PutResult, Range, RangeResult } from '../operations/keys.ts';
import { Operation, Result } from '../operations/operation.ts';
import type { Struct } from '../schema/composites.ts';
import { type Encoder, encodeToView } from '../schema/schema.ts';
import { clientMessageEncoder, memberMessageEncoder, operationEncoder, resultEncoder } from './encoders.ts';

const cases: Readonly<
  Record<string, readonly [variant: Struct<object>, direct: Encoder<unknown>, union: Encoder<unknown>]>
> = {
  put: [Put, operationEncoder, Operation],
  range: [Range, operationEncoder, Operation],
  'put result': [PutResult, resultEncoder, Result],
  'range result': [RangeResult, resultEncoder, Result],
  mutate: [Mutate, clientMessageEncoder, ClientMessage],
  query: [QueryRequest, clientMessageEncoder, ClientMessage],
  result: [ResultMessage, memberMessageEncoder, MemberMessage],
};

const empty = new Uint8Array(0);
const oddValues = fc.constantFrom<unknown[]>(undefined, null, -1, 0, 0.5, 2 ** 32, 'x', [{}], empty, Uint8Array.of(0), {
  key: empty,
  end: null,
});

function bytesOrError(encoder: Encoder<unknown>, value: unknown): Uint8Array | string {
  try {
    return encodeToView(encoder, value).slice();
  } catch (error) {
    return String(error);
  }
}

for (const [name, [variant, direct, union]] of Object.entries(cases)) {
  test(`${name}: the direct encoder gives the same bytes and errors as the schema`, (context) => {
    const { mock } = context.mock.method(union, 'write');
    const fields = fc.constantFrom(...Object.keys(variant.shape.fields));
    fc.assert(
      fc.property(valuesOf(variant), fields, oddValues, (valid, field, odd) => {
        mock.resetCalls();
        assert.deepEqual(bytesOrError(direct, valid), bytesOrError(union, valid));
        assert.equal(mock.callCount(), 1, 'a valid value fell back to the schema');
        const changed = { ...valid, [field]: odd };
        assert.deepEqual(bytesOrError(direct, changed), bytesOrError(union, changed));
      }),
      { numRuns: 200 },
    );
  });
}
