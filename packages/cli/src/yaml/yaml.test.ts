import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compactText, locateJson } from '@conclave/config/internal';
import { yamlToJson } from './read.ts';
import { updateYaml } from './update.ts';

const convert = (yaml: string): string => compactText(locateJson(yamlToJson(yaml)));

test('values mean what YAML 1.2 says, and numbers keep their digits', () => {
  for (const [yaml, json] of [
    ['[no, off, yes, True, ~, 12:30, 2026-01-01, 1_000]', '["no","off","yes",true,null,"12:30","2026-01-01","1_000"]'],
    [
      '[1234567890123456789, 0.10000000000000000001, 1.10, 1e400]',
      '[1234567890123456789,0.10000000000000000001,1.10,1e400]',
    ],
    ['[+1, -.5, 2., 0, 0o17, 0xFFFFFFFFFFFFFFFF, !!str 7]', '[1,-0.5,2,0,15,18446744073709551615,"7"]'],
    ['007: a\n1.10: b\n__proto__: c\nempty:\n"<<": d', '{"007":"a","1.10":"b","__proto__":"c","empty":null,"<<":"d"}'],
    [
      'a: &a {x: 1, y: 2}\nb: &b {x: 3, z: 4}\nc: {y: 5, <<: [*a, *b]}',
      '{"a":{"x":1,"y":2},"b":{"x":3,"z":4},"c":{"y":5,"x":1,"z":4}}',
    ],
    ['[&a 1, *a, &a 2, *a, [], {}]', '[1,1,2,2,[],{}]'],
    ['%YAML 1.2\n---\na: 1\n...\n', '{"a":1}'],
    ['---\na: 1\n---\n# nothing more\n', '{"a":1}'],
    ['|\n  a file', '"a file\\n"'],
  ] as const)
    assert.equal(convert(yaml), json);
});

test('line ends, trailing spaces and a missing last line break change nothing', () => {
  const clean = '# Limits\nname: "a\n  b"\nlist:\n  - 1 # one\ntext: |\n  first\n  last\n';
  const variants = [
    clean.replaceAll('\n', '\r\n'),
    clean.replaceAll('\n', '\r'),
    clean.replaceAll('\n', '\r\r\n'),
    clean.trimEnd(),
    `${clean}\n\n`,
  ];
  for (const variant of [...variants, clean.replace('list:', 'list: \t')])
    assert.equal(convert(variant), '{"name":"a b","list":[1],"text":"first\\nlast\\n"}');
});

test('what JSON cannot express, or its author cannot mean, is refused with its line and without its value', () => {
  const bomb = Array.from({ length: 30 }, (_, i) => `a${i + 1}: &a${i + 1} [*a${i}, *a${i}, *a${i}]`).join('\n');
  for (const [yaml, message] of [
    ['a: 1\nb: 2\n"a": 3', /^line 3 has the field "a" a second time/],
    ['1: a\n"1": b', /^line 2 has the field "1"/],
    ['a: 1\n---\nb: 2', /^line 2 begins a second document/],
    [`a0: &a0 SECRET\n${bomb}`, /^line \d+ expands the document past the limit/],
    ['a: &a\n  b: *a', /^line 2 has an alias inside its own anchor/],
    ['a: 1\nb: *SECRET', /^line 2 has an alias without an anchor/],
    ['a: 1\nb: !SECRET x', /^line 2 has a tag/],
    ['a: !!binary SECRET', /^line 1 has a tag/],
    ['a:\n\tb: 1', /^line 2 .*Tabs/],
    ['a:\n\u00a0\u00a0b: 1', /^line 2 has the invisible character U\+00A0/],
    ['a:\n  b:\u00a01', /^line 2 has the invisible character U\+00A0/],
    ['a: “SECRET”', /^line 1 has the quote “/],
    ['a: "C:\\Users\\SECRET"', /^line 1 has a backslash/],
    ['a: SECRET: b', /^line 1 has a second colon/],
    ['a: {{ SECRET }}', /^line 1 has a key that is not text/],
    ['a:\n  b:2\n  c:3', /^line 2 begins one text of several lines/],
    ['a:\n  – x\n  – y', /^line 2 begins one text of several lines/],
    ['a: {x:1, y:2}', /^line 1 needs a space after its colon/],
    ['a: 1\nb:2', /^line 2 needs a space after its colon/],
    ['a: false\u200b', /^line 1 has the invisible character U\+200B/],
    ['a: 1\u00a0# comment', /^line 1 has the invisible character U\+00A0/],
    ['a: .inf', /^line 1 has a number that JSON cannot express/],
    ['mode: 0755', /^line 1 has a number with a leading zero/],
    ['a: 1\n<<: 2', /^line 2 must have a map/],
    ['%YAML 1.1\n---\na: no', /only 1\.2 is read/],
    ['a:SECRET', /^line 1 is neither a field nor a list/],
    ['<<<<<<< HEAD\na: 1\n=======\na: 2\n>>>>>>> main', /^line 1 has the marker of a merge conflict/],
    ['# only a comment', /^it is empty/],
    ['---\n', /^it is empty/],
    [`${'['.repeat(101)}${']'.repeat(101)}`, /more than 100 levels/],
    [`${'['.repeat(50_000)}${']'.repeat(50_000)}`, /more than 100 levels/],
  ] as const) {
    assert.throws(() => yamlToJson(yaml), { name: 'InputError', message }, yaml.slice(0, 40));
    assert.throws(() => yamlToJson(yaml), { message: /^(?!.*SECRET)/ });
  }
});

test('an update keeps comments, anchors and the digits of all that stays', () => {
  const source =
    '# Head\r\nbase: &base\r\n  id: 1234567890123456789 # The ID\r\n  rate: 1.50 # Per second\r\ncopy:\r\n  <<: *base\r\n';
  const base = '{"id":1234567890123456789,"rate":2}';
  assert.equal(updateYaml(source, `{"base":${base},"copy":${base}}`), source.replace('1.50', '2'));
});

test('comments stay with their items and fields, and a block of text stays one', () => {
  assert.equal(updateYaml('- a # One\n- b # Two\n- c # Three\n', '["b","c"]'), '- b # Two\n- c # Three\n');
  assert.equal(updateYaml('- a # One\n- b # Two\n', '["b","c"]'), '- b # Two\n- "c"\n');
  assert.equal(updateYaml('text: |\n  a\n  b\n', '{"text":"a\\nc\\n"}'), 'text: |\n  a\n  c\n');
  const merged = 'a: &a {x: 1, y: 2}\nb:\n  <<: *a\n  z: 1 # Why\n';
  assert.equal(
    updateYaml(merged, '{"a":{"x":1,"y":2},"b":{"x":1,"z":1}}'),
    'a: &a {x: 1, y: 2}\nb:\n  z: 1 # Why\n  x: 1\n',
  );
  assert.throws(() => updateYaml(merged, '{"b":{"x":1,"y":2,"z":1}}'), /removes or moves the anchor &a/);
});

test('an update gives exactly the wanted value, also where aliases shared the old one', () => {
  const source = 'a: &a\n  x: 1\n  y: [1, 2]\nb: *a\nc:\n  <<: *a\n  z: 3\n';
  for (const json of [
    '{"a":{"x":2,"y":[1,2]},"b":{"x":1,"y":[1,2]},"c":{"x":1,"y":[1,2],"z":3}}',
    '{"a":{"x":1,"y":[1]},"b":null,"c":{"z":"3"}}',
    '{"a":{"x":1,"y":[1,2,"no"]},"new key":{"":[],"<<":{}},"true":"line\\nline\\n"}',
    '[1e400,"007"]',
  ])
    assert.deepEqual(JSON.parse(yamlToJson(updateYaml(source, json))), JSON.parse(json));
});
