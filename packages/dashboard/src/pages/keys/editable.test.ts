import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Editable, toBytes, toEditable, toEditableAs, toIndented } from './editable.ts';

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);
const decode = (bytes: Uint8Array): string => new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);

/** Returns the value that would be stored after replacing `from` with `to` in the editor. */
function applyEdit(stored: string, from: string, to: string): string {
  const editable = toEditable(encode(stored));
  assert.equal(
    editable.text.includes('\r') || editable.text.includes('\ufeff'),
    false,
    'a textarea would alter these characters',
  );
  return decode(toBytes({ ...editable, text: editable.text.replace(from, to) }));
}

test('an edit preserves the byte order mark, line endings and trailing newline', () => {
  assert.equal(applyEdit('\ufeff{"a":1}\n', '1', '2'), '\ufeff{"a":2}\n');
  assert.equal(applyEdit('a\r\nb\r\n', 'b', 'c\nd'), 'a\r\nc\r\nd\r\n');
  assert.equal(applyEdit('a\rb\n\nc\r\nd\n', 'b', 'x\ny'), 'a\rx\ry\r\nc\r\nd\n');
  assert.equal(applyEdit('a\n\r\nb', 'b', 'c\n'), 'a\n\r\nc\n');
  assert.equal(applyEdit('', '', 'x\n'), 'x\n');
});

test('JSON on one line is edited indented, and stored on one line with its exact numbers and strings', () => {
  const editable = toIndented(encode('\ufeff{"id":9007199254740993,"note":"a  $& b","max":1.50}\r\n'));
  assert.equal(editable.text, '{\n  "id": 9007199254740993,\n  "note": "a  $& b",\n  "max": 1.50\n}');
  const save = (from: string, to: string): string =>
    decode(toBytes({ ...editable, text: editable.text.replace(from, to) }));
  assert.equal(save('1.50', '[2, 3]'), '\ufeff{"id":9007199254740993,"note":"a  $& b","max":[2,3]}\r\n');
  assert.match(save('1.50', 'oops'), /\n {2}"max": oops\n/);
  for (const kept of ['{\n\t"a": [1, 2]\n}\n', '12', '{}', '{"a":', ''])
    assert.deepEqual(toIndented(encode(kept)), toEditable(encode(kept)));
});

test('a binary value round-trips through the hex editor', () => {
  const binary = Uint8Array.from({ length: 256 }, (_, i) => i);
  const editable = toEditable(binary);
  assert.equal(editable.notation, 'hex');
  assert.deepEqual(toBytes(editable), binary);
  assert.equal(toEditableAs(binary, 'text'), null);
  const hex = (text: string): Uint8Array => toBytes({ notation: 'hex', text, original: binary } satisfies Editable);
  assert.deepEqual(hex(' FF0a\n1 2 '), Uint8Array.of(0xff, 0x0a, 0x12));
  assert.throws(() => hex('0x41'), { message: '"x" is not a hexadecimal digit.' });
  assert.throws(() => hex('414'), { message: 'Enter an even number of hexadecimal digits.' });
});
