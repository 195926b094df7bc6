// Runs `flags.schema.json` in the validator of a member, with its limits on time and memory.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { Validator } from '@conclave/config-server/src/validator.ts';
import { ValidatorMemory } from '@conclave/config-server/src/validator-memory.ts';
import { loadFlags } from './flags.ts';
import { operators } from './limits.ts';

const schema = JSON.parse(readFileSync(new URL('../flags.schema.json', import.meta.url), 'utf8'));
const validator = new Validator(512 * 2 ** 20, new ValidatorMemory(() => 2 ** 30));
after(() => validator.stop());

/** Returns the path of the problem, or `null` if the document is valid. */
async function check(document: unknown): Promise<string | null> {
  const value = new TextEncoder().encode(JSON.stringify(document));
  return (await validator.validate({ schema, value }, { client: 'test', isWanted: () => true }))?.path ?? null;
}

const sale = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };
const isStaff = { ends_with: [{ var: 'email' }, '@example.com'] };
const targeting = {
  if: [
    isStaff,
    'on',
    {
      fractional: [
        ['on', 10],
        ['off', 90],
      ],
    },
  ],
};
const withFlag = (fields: object, rest: object = {}): object => ({ flags: { sale: { ...sale, ...fields } }, ...rest });

const accepted = {
  'no flags': { flags: {} },
  annotations: withFlag({ description: 'x', metadata: { team: 'a' } }, { $schema: 'x', metadata: { version: '1' } }),
  'a default that is left to the code': withFlag({ defaultVariant: null }),
  'variants that are objects': withFlag({ variants: { off: { a: 1, b: [2] } } }),
  'a shared condition': withFlag({ targeting: { if: [{ $ref: 'staff' }, 'on'] } }, { $evaluators: { staff: isStaff } }),
  '1,000 flags with rules': {
    flags: Object.fromEntries(Array.from({ length: 1_000 }, (_, i) => [`flag-${i}`, { ...sale, targeting }])),
  },
};

for (const [name, document] of Object.entries(accepted)) {
  test(`members and providers accept ${name}`, async () => {
    assert.equal(await check(document), null);
    loadFlags(document);
  });
}

const refused = {
  'a document of another kind': [{ sale: true }, /^(\/flags|\/sale)?$/],
  'a bare value as a flag': [{ flags: { sale: true } }, /^\/flags\/sale$/],
  'an unknown state': [withFlag({ state: 'ON' }), /sale\/state$/],
  'a misspelled field': [withFlag({ targetting: {} }), /sale\/targetting$/],
  'no variants': [withFlag({ variants: {} }), /sale\/variants$/],
  'mixed variants': [withFlag({ variants: { off: 0, on: '1' } }), /sale\/variants/],
  'an unknown operator': [withFlag({ targeting: { if: [{ endswith: [] }, 'on'] } }), /targeting\/if\/0/],
  'two operators in one object': [withFlag({ targeting: { ...isStaff, var: 'a' } }), /sale\/targeting$/],
} as const;

for (const [name, [document, path]] of Object.entries(refused))
  test(`members refuse ${name}`, async () => assert.match(String(await check(document)), path));

test('the schema allows exactly the operators that the providers know', () => {
  assert.deepEqual(new Set(schema.$defs.rule.propertyNames.enum), operators);
});
