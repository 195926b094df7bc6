import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { after, test } from 'node:test';
import {
  credentialFile,
  type InputRules,
  pemFile,
  readBytes,
  readRegularFile,
  readText,
  readTextSync,
} from './input.ts';

const directory = mkdtempSync(join(tmpdir(), 'conclave-input-'));
after(() => rmSync(directory, { recursive: true }));

/** Returns every way to read this content. */
function readers(content: string | Buffer, rules: InputRules = credentialFile): (() => Promise<string>)[] {
  const path = join(directory, 'file');
  writeFileSync(path, content);
  return [
    async () => readText(path, rules),
    async () => readTextSync(path, rules),
    async () => readRegularFile(path, rules),
    async () => readText(Readable.from(Array.from(Buffer.from(content), (byte) => Buffer.of(byte))), rules),
  ];
}

test('a byte order mark is dropped, and nothing else', async () => {
  for (const mark of ['', '\ufeff', '\ufeff\ufeff'])
    for (const read of readers(`${mark} Grüße\ufffd\r\n`)) assert.equal(await read(), ' Grüße\ufffd\r\n');
});

test('UTF-16 and Windows-1252 are refused by name, without quoting the content', async () => {
  const [marked, bare] = [Buffer.from('\ufeffhunter2', 'utf16le'), Buffer.from('hunter2', 'utf16le')];
  for (const content of [marked, Buffer.from(marked).swap16(), bare, Buffer.from('hunter2ü', 'latin1')]) {
    for (const read of readers(content))
      await assert.rejects(read, { problem: 'content', message: /^(?!.*hunter).*UTF-16.*PowerShell.*Windows-1252$/ });
  }
});

test('a PEM file may have comments in Windows-1252, but no part in UTF-16', async () => {
  const pem = '-----BEGIN CERTIFICATE-----\n';
  for (const read of readers(Buffer.from(`# Zürich\n${pem}`, 'latin1'), pemFile))
    assert.equal(await read(), `# Z\ufffdrich\n${pem}`);
  for (const read of readers(Buffer.concat([Buffer.from(pem), Buffer.from(pem, 'utf16le')]), pemFile))
    await assert.rejects(read, /not PEM text.*UTF-16.*DER/);
});

test('input may reach its limit, and endless input is refused there', async () => {
  const tooLarge = { problem: 'limit', message: 'it exceeds the limit of 4 bytes' };
  for (const read of readers('1234', { maxBytes: 4 })) assert.equal(await read(), '1234');
  for (const read of readers('12345', { maxBytes: 4 })) await assert.rejects(read, tooLarge);
  await assert.rejects(readBytes('/dev/zero', { maxBytes: 4 }), tooLarge);
  assert.throws(() => readTextSync('/dev/zero', { maxBytes: 4 }), tooLarge);
});

test('a file of many chunks arrives whole', async () => {
  const text = Array.from({ length: 40_000 }, (_, index) => index).join('ü');
  for (const read of readers(text, pemFile).slice(0, 3)) assert.equal(await read(), text);
});

test('the error for an unreadable path does not quote it', async () => {
  const path = join(directory, 'missing');
  await assert.rejects(readText(path, pemFile), { problem: 'unreadable', message: 'ENOENT' });
  await assert.rejects(readRegularFile(path, pemFile), { message: 'ENOENT' });
  assert.throws(() => readTextSync(directory, pemFile), { message: 'EISDIR' });
  await assert.rejects(readRegularFile('/dev/zero', pemFile), { message: 'it is not a regular file' });
});
