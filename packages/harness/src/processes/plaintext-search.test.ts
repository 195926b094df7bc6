import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { assertNoPlaintext } from './plaintext-search.ts';
import { temporaryDirectory } from './temporary-directory.ts';

const secret = 'Zq7-vexed-Jackdaw-91xK';
const control = 'db1.example';

test('the search finds a secret that is encoded or split, and fails without its control', async () => {
  const search = async (text: string): Promise<void> =>
    assertNoPlaintext([secret], { log: { texts: [text], control } });
  await search(`host=${control}`);
  await assert.rejects(search('nothing'), /log: the control/);
  const encoded = ['', 'a', 'ab'].map((lead) => btoa(`${lead}${secret}!`));
  const split = Array.from(secret, (_, at) => `${secret.slice(0, at)}\0header\0${secret.slice(at)}`);
  for (const form of [Buffer.from(secret).toString('hex'), ...encoded, ...split])
    await assert.rejects(search(`${control} ${form}`), /log: found/, form);
});

test('the search reads every file below a directory', async () => {
  using directory = temporaryDirectory();
  mkdirSync(join(directory.path, 'log'));
  writeFileSync(join(directory.path, 'state'), control);
  writeFileSync(join(directory.path, 'log/.hidden'), secret);
  await assert.rejects(assertNoPlaintext([secret], { data: { path: directory.path, control } }), /found .*\.hidden/);
});
