import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isEncrypted } from '@conclave/formats';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { createDecrypt, encryptSecret, isEncryptedFor } from './encryption.ts';
import { abbreviateSecrets, decryptSecrets, withoutLineEnd, withString } from './secret-text.ts';

const [identity, other] = [await generateIdentity(), await generateIdentity()];
const [recipient, otherRecipient] = [await identityToRecipient(identity), await identityToRecipient(other)];
const field = { key: 'shop/config/db', path: '/password' };

test('any text survives encryption, and the text around it stays as it is', async () => {
  const decrypt = await createDecrypt(identity);
  const around = (value: string): string =>
    `\ufeff{ "id": 9007199254740993,\r\n "password": ${JSON.stringify(value)} }`;
  for (const value of ['', ' ', '0123', 'true', '$& "\\ \n\0', 'pä🔑', '\ud800', 'x'.repeat(300_000)]) {
    const encrypted = await encryptSecret(field, value, [recipient]);
    assert.ok(isEncrypted(encrypted), encrypted);
    assert.equal(await decryptSecrets(field.key, around(encrypted), decrypt), around(value));
    assert.equal(abbreviateSecrets(`{"a":"${encrypted}","b":"age:v1:x"}`), '{"a":(secret),"b":"age:v1:x"}');
  }
});

test('a byte order mark that was encrypted with a password does not reach the application', async () => {
  const decrypt = await createDecrypt(identity);
  assert.equal(await decrypt(field, await encryptSecret(field, '\ufeffhunter2', [recipient])), 'hunter2');
});

test('a password loses its line end and blank lines, and a text of several lines keeps them', () => {
  for (const end of ['', '\n', '\r\n', '\r', '\r\n\r\n', '\n  \n']) assert.equal(withoutLineEnd(`a b ${end}`), 'a b ');
  assert.equal(withoutLineEnd('a\nb\n\n'), 'a\nb\n\n');
});

test('only whole values are abbreviated, so an approver sees everything else', async () => {
  const encrypted = await encryptSecret(field, 'x', [recipient]);
  const text = JSON.stringify({ [encrypted]: `"${encrypted}` });
  assert.equal(abbreviateSecrets(text), text);
});

test('the ciphertext shows neither that two secrets are equal, nor their exact length', async () => {
  const all = await Promise.all(['a', 'a', 'abcdefgh'].map(async (value) => encryptSecret(field, value, [recipient])));
  assert.equal(new Set(all).size, 3);
  assert.equal(new Set(all.map(({ length }) => length)).size, 1);
});

test('ciphertext is useless in another field, document or namespace, and after any change', async () => {
  const decrypt = await createDecrypt(identity);
  const encrypted = await encryptSecret(field, 'hunter2', [recipient]);
  for (const moved of [{ path: '/banner' }, { key: 'shop/config/page' }, { key: 'config/db' }])
    await assert.rejects(decrypt({ ...field, ...moved }, encrypted), /was encrypted for another field/);
  const flipped = encrypted.slice(0, -9) + (encrypted.at(-9) === 'A' ? 'B' : 'A') + encrypted.slice(-8);
  for (const damaged of [flipped, encrypted.slice(0, -8), encrypted.slice(0, 90)])
    await assert.rejects(decrypt(field, damaged), /is damaged/);
});

test('a document whose secrets have too many recipients is refused before any is decrypted', async () => {
  const encrypted = await encryptSecret(field, 'x', [recipient, otherRecipient]);
  const copies = (count: number): string => JSON.stringify(Array<string>(count).fill(encrypted));
  const forged = (header: string): string => `"${encrypted.slice(0, 24)}${btoa(`age-encryption.org/v1\n${header}`)}"`;
  assert.equal(JSON.parse(await decryptSecrets(field.key, copies(256), async () => 'x')).length, 256);
  const texts = [copies(257), forged(`${'-> X25519 a\nb\n'.repeat(514)}--- mac\n`), forged('-> a\n\n'.repeat(514))];
  for (const text of texts) {
    const decrypting = decryptSecrets(field.key, text, () => assert.fail('a secret was decrypted'));
    await assert.rejects(decrypting, /has secrets whose recipients add up to 514, the limit is 512/);
  }
});

test('a key file may have comments, Windows line ends and keys that do not match', async () => {
  const encrypted = await encryptSecret(field, 'hunter2', [recipient]);
  const decrypt = await createDecrypt(
    `\ufeff# created: today\r\n${other}\r\n\r\n# public key: ${recipient}\r\n${identity}`,
  );
  assert.equal(await decrypt(field, encrypted), 'hunter2');
  await assert.rejects((await createDecrypt(other))(field, encrypted), /not encrypted for this identity/);
});

test('an error never quotes a mistyped key', async () => {
  const mistyped = identity.slice(0, -1) + (identity.endsWith('Q') ? 'P' : 'Q');
  const message = 'line 2 of the identity must be a private key of the form AGE-SECRET-KEY-1…';
  for (const line of [mistyped, recipient, 'app.key']) await assert.rejects(createDecrypt(`#\n${line}`), { message });
  await assert.rejects(createDecrypt('# only a comment\n'), /has no private key/);
  await assert.rejects(encryptSecret(field, 'x', [recipient, identity]), {
    message: 'recipient 2 of shop/config/db is not a valid age public key',
  });
  await assert.rejects(encryptSecret(field, 'x', []), /no recipients/);
});

test('the order of the recipients does not matter', async () => {
  const encrypted = await encryptSecret(field, 'x', [recipient, otherRecipient]);
  assert.equal(isEncryptedFor(encrypted, [otherRecipient, recipient, recipient]), true);
  assert.equal(isEncryptedFor(encrypted, [recipient]), false);
});

test('a field is replaced or added in the style of its document', () => {
  assert.equal(withString('{"a": 1.50, "b": null}', '/b', 'x'), '{"a": 1.50, "b": "x"}');
  assert.equal(withString('{\n  "a": 1\n}\n', '/b', 'x'), '{\n  "a": 1,\n  "b": "x"\n}\n');
  assert.equal(withString('{}', '/a~1b/__proto__/c', 'x'), '{"a/b":{"__proto__":{"c":"x"}}}');
  assert.equal(withString('{}\n', '', 'x'), '"x"\n');
  assert.throws(() => withString('{"a":1}', '/a/b', 'x'), /cannot set \/a\/b/);
});
