// Files as people and Windows save them, and input past a limit.
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { conclaveScript, readOutput } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { generateIdentity, identityToRecipient } from 'age-encryption';

const cluster = await ProcessCluster.start({ members: 1 });
const client = await cluster.connect();
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

const cwd = join(cluster.directory.path, 'work');
const identity = await generateIdentity();
const env = { ...cluster.environment, RECIPIENT: await identityToRecipient(identity) };

function write(name: string, content: string | Buffer): void {
  mkdirSync(dirname(join(cwd, name)), { recursive: true });
  writeFileSync(join(cwd, name), content);
}

const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');
const fromNotepad = (line: string): string => `\ufeff${line}\r\n`;

write('app.key', fromNotepad(identity));

/** Runs a script, and returns its standard error. */
async function sh(script: string, expectedCode = 0): Promise<string> {
  await using child = conclaveScript(script, { cwd, env });
  const { code } = await child.waitForExit(4 * waitTimeoutMs);
  assert.equal(code, expectedCode, `${script}\n${readOutput(child, 'stderr')}`);
  return readOutput(child, 'stderr');
}

test('a byte order mark in a file reaches neither the cluster nor a password', async () => {
  write('db.json', fromNotepad('{"password":""}'));
  write('schema.json', fromNotepad('{"properties":{"password":{"type":"string","writeOnly":true}}}'));
  write('password', fromNotepad('correct horse'));
  write('git/documents/applied.json', fromNotepad('1'));
  await sh(`
    conclave config set db - < db.json
    conclave config policy db --recipient "$RECIPIENT"
    conclave config schema db schema.json --encrypt
    conclave config secret db /password < password
    conclave config render db rendered --once --identity app.key
    conclave config apply git
    VISUAL='cp db.json' conclave config edit edited --yes`);
  assert.equal(read('rendered'), '{"password":"correct horse"}\r\n');
  assert.equal((await client.get('config/applied'))?.text(), '1\r\n');
  assert.equal((await client.get('config/edited'))?.text(), '{"password":""}\r\n');
});

test('a byte order mark that is already stored does not reach the program', async () => {
  await client.put('config/object', '\ufeff{}');
  await client.put('config/text', '\ufeff"\ufeffport 80"');
  await sh(`
    conclave config get object > printed
    conclave config render object object --once
    conclave config render text text --once`);
  assert.deepEqual(['printed', 'object', 'text'].map(read), ['{}', '{}', 'port 80']);
});

const readsJson = [
  'config set d - < FILE',
  'config schema d FILE',
  'server --config FILE',
  'issuer set i --issuer https://localhost --audience a --rule "viewer sub=a" --keys-file FILE',
];
const readsText = [
  ...readsJson,
  'config secret db /password < FILE',
  'config rekey db --identity FILE',
  'get k --token-file FILE',
  'get k --ca FILE',
  'import-etcd http://127.0.0.1:1 --all --etcd-user u --etcd-password-file FILE',
];

/** Expects each command to refuse the file with this message. */
async function assertRefused(commands: readonly string[], file: string, message: RegExp): Promise<void> {
  const lines = commands.map((command) => `conclave ${command.replace('FILE', file)} && exit 9`);
  const refusals = (await sh([...lines, 'true'].join('\n'))).split('\n').filter((line) => message.test(line));
  assert.equal(refusals.length, commands.length, refusals.join('\n'));
}

test('every kind of file is refused by name if it is UTF-16', async () => {
  write('utf16', Buffer.from(fromNotepad('{}'), 'utf16le'));
  await assertRefused(readsText, 'utf16', /UTF-16/);
});

test('every kind of JSON file is refused with the line of its error', async () => {
  write('comma.json', '{\r\n  "a": 1,\r\n}\r\n');
  await assertRefused(readsJson, 'comma.json', /line 2 has a trailing comma/);
});

test('an empty token file, and a space after a password, are named', async () => {
  await assertRefused(['get k --token-file FILE'], '/dev/null', /it is empty/);
  assert.match(await sh("echo 'horse ' | conclave config secret db /password"), /ends with a space/);
});

test('endless input is refused at its limit', async () => {
  await assertRefused(readsText, '/dev/zero', /exceeds the limit of \d+ bytes/);
  assert.match(await sh('yes | conclave put k -', 5), /the value: it exceeds the limit of 1572864 bytes/);
});

test('a schema that is nested too deeply is refused as exceeding a limit', async () => {
  write('deep.json', `${'{"items":'.repeat(6_000)}true${'}'.repeat(6_000)}`);
  assert.match(await sh('conclave config schema d deep.json', 5), /more than 100 levels/);
});
