import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Condition, operators, readCondition, writeCondition } from './conditions.ts';
import { type Flag, readFlags, switchFlag, withFlagOff, withTargeting } from './flags.ts';
import { type Split, withShare } from './rules.ts';

const booleans = '"variants": {"on": true, "off": false}';
const text = [
  '\ufeff{ "flags" : {',
  `\t"plain": {"state": "ENABLED", ${booleans}, "defaultVariant":  "on"},`,
  '\t"a/\\u0062": {"state": "DISABLED", "variants": {"big": 9007199254740993, "1": 1.50}, "defaultVariant": "1"},',
  `\t"__proto__": {"state": "ENABLED", ${booleans}},`,
  `\t"beta": {"targeting": {"if":\t[{"$ref": "staff"}, "on"]}, "state": "ENABLED", ${booleans},`,
  '\t\t"defaultVariant": "off"}',
  '}}',
].join('\r\n');
const [plain, sizes, unset, beta] = readFlags(text) as [Flag, Flag, Flag, Flag];

function flagWith(targeting: unknown): Flag {
  const json = typeof targeting === 'string' ? targeting : JSON.stringify(targeting);
  const flag = `{"state": "ENABLED", ${booleans}, "defaultVariant": "off", "targeting": ${json}}`;
  return readFlags(`{"flags": {"f": ${flag}}}`)[0] as Flag;
}

function stored({ node }: Flag): { targeting: unknown; defaultVariant: unknown } {
  const { defaultVariant, targeting } = JSON.parse(node.source.slice(node.start, node.end)) as Record<string, unknown>;
  return { targeting, defaultVariant };
}

test('names are decoded, and variants keep their digits', () => {
  assert.deepEqual(
    readFlags(text).map(({ name, state }) => `${name} ${state}`),
    ['plain on', 'a/b disabled', '__proto__ on', 'beta on'],
  );
  assert.deepEqual([...sizes.variants.values()], ['9007199254740993', '1.50']);
});

test('a switch changes only the values that it must', () => {
  assert.equal(switchFlag(plain, false).node.source, text.replace(':  "on"', ':  "off"'));
  assert.equal(switchFlag(sizes, true).node.source, text.replace('DISABLED', 'ENABLED'));
  assert.deepEqual(stored(switchFlag(unset, false)), { targeting: undefined, defaultVariant: 'off' });
  assert.equal(switchFlag(beta, true), beta);
});

test('off gives everyone false and keeps the rules, or else disables the flag, and changes no other byte', () => {
  const variants = '"state":"ENABLED","variants":{"yes":true,"no":false}';
  const documentOf = (flag: string): string => `{ "n": 9007199254740993,\r\n "flags": {"f": {${flag}}} }`;
  const onlyFalse = '"state":"ENABLED","variants":{"no":false},"defaultVariant":"no"';
  for (const [before, after] of [
    [`${variants},"defaultVariant":"yes"`, `${variants},"defaultVariant":"no"`],
    [`${variants},"targeting":{ }`, `${variants},"targeting":{ }, "defaultVariant": "no"`],
    [`${variants},"targeting":{"$ref":"a"}`, `${variants},"targeting":{"if": [true, "no", {"$ref":"a"}]}`],
    ['"state":"ENABLED","variants":{"a":1}', '"state":"DISABLED","variants":{"a":1}'],
    // Disabling these would give applications the default in their code, which can be `true`.
    [onlyFalse, onlyFalse],
    [`${variants.replace('ENABLED', 'DISABLED')},"defaultVariant":"yes"`, `${variants},"defaultVariant":"no"`],
  ] as const) {
    assert.equal(withFlagOff(documentOf(before), 'f'), documentOf(after));
    assert.equal(withFlagOff(documentOf(after), 'f'), documentOf(after));
  }
  for (const name of ['g', '__proto__']) assert.equal(withFlagOff(documentOf(variants), name), null);
});

test('switching off and on again restores the document byte for byte', () => {
  for (const flag of [plain, beta]) {
    const off = switchFlag(flag, false);
    assert.equal(off.state, 'off');
    assert.equal(switchFlag(off, true).node.source, text);
  }
  assert.deepEqual(switchFlag(beta, false).targeting, beta.targeting);
});

test('editing the rules of a flag that is switched off leaves it off', () => {
  const off = switchFlag(beta, false);
  const otherwise = { variant: 'on' };
  const edited = withTargeting(off, { ...off.targeting, otherwise });
  assert.equal(edited.state, 'off');
  assert.deepEqual(stored(switchFlag(edited, true)).targeting, { if: [{ $ref: 'staff' }, 'on', 'on'] });
  assert.equal(withTargeting(off, { ...off.targeting, rules: [], otherwise }).state, 'off');
});

test('an edit keeps the parts that the form cannot express', () => {
  const parts = [
    '{"==":[{"var":"account"},9007199254740993]}',
    '{"or":[{"var":"a"},{"<":[1,{"var":"b"},3]}]}',
    '{"in":[{"var":["plan","free"]},["pro"]]}',
    '{"fractional":[["on",{"var":"share"}],["off",1]]}',
    '{"fractional":[["off",2],["on"]]}',
  ];
  const [a, b, c, computed, thirds] = parts;
  const flag = flagWith(`{"if": [{"and": [${a}, ${b}]}, ${computed}, {"if": [${c}, ${thirds}]}]}`);
  assert.equal(flag.targeting.rules.length, 2);
  assert.equal(withTargeting(flag, { ...flag.targeting }), flag);
  const { source } = withTargeting(flag, { ...flag.targeting, otherwise: { variant: 'on' } }).node;
  assert.ok(source.includes(`{"if": [{"and": [${a}, ${b}]}, ${computed}, ${c}, ${thirds}, "on"]}`), source);
});

test('a percentage keeps the order of the buckets and what they hash, and can have decimals', () => {
  const set = (targeting: unknown, percent: string): unknown => {
    const flag = flagWith(targeting);
    const otherwise = withShare(flag.targeting.otherwise as Split, 1, percent, 0);
    return stored(withTargeting(flag, { ...flag.targeting, otherwise }));
  };
  const split = (off: number, on: number, ...by: unknown[]): unknown => ({
    fractional: [...by, ['off', off], ['on', on]],
  });
  const by = { var: 'tenant' };
  assert.deepEqual(set(split(3, 1), '40'), { targeting: split(60, 40), defaultVariant: 'off' });
  assert.deepEqual(set(split(3, 1), '0.07'), { targeting: split(99_930, 70), defaultVariant: 'off' });
  assert.deepEqual(set(split(3, 1, by), '100'), { targeting: split(0, 100, by), defaultVariant: 'off' });
  // 100% includes the users without a targeting key.
  assert.deepEqual(set(split(3, 1), '100'), { targeting: {}, defaultVariant: 'on' });
});

test('a list has each number as text too, and IDs keep their digits', () => {
  const list = (attribute: string, typed: string): unknown =>
    (JSON.parse(writeCondition({ attribute, operator: 'is one of', text: typed })) as { in: unknown[] }).in[1];
  assert.deepEqual(list('id', ' 42, "43",007 , 9007199254740993,, true, "a, b", New York'), [
    42,
    '42',
    '43',
    '007',
    '9007199254740993',
    true,
    'a, b',
    'New York',
  ]);
  assert.deepEqual(list('targetingKey', '42\r\ntrue\tana\n'), [42, '42', 'true', 'ana']);
});

test('a list says if it has a number in only one type', () => {
  const json = '{"in":[{"var":"id"},[1,"1",2,"3","007","4 (number)"]]}';
  const condition = readCondition(json) as Condition;
  assert.equal(condition.text, '1, 2 (number), "3", 007, "4 (number)"');
  assert.equal(writeCondition(condition), json);
});

test('a huge value that an input cannot hold stays JSON, without freezing the page', () => {
  assert.equal(readCondition(JSON.stringify({ ends_with: [{ var: 'a' }, `${'x'.repeat(1_000_000)}\nx`] })), null);
});

test('every condition that the form writes is read back, and awkward values survive', () => {
  for (const operator of operators) {
    const condition: Condition = { attribute: 'a.b', operator, text: '2.5' };
    assert.deepEqual(readCondition(writeCondition(condition)), condition);
  }
  const json = JSON.stringify({ in: [{ var: 'a' }, ['', ' x', 'a,b', '"', '1', 1, 'null', null, 'a\nb', '$&']] });
  assert.equal(writeCondition(readCondition(json) as Condition), json);
});
