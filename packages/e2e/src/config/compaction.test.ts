import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import { createToken, setRole, whoami } from '@conclave/client/admin';
import { inspectConfig } from '@conclave/config';
import { releaseKey } from '@conclave/config/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath } from '@conclave/server';
import { LoneMember } from '../compatibility/lone-member.ts';

const temporary = temporaryDirectory();
const [data, file] = [join(temporary.path, 'data'), join(temporary.path, 'backup')];
const member = await LoneMember.start(data);
const admin = await connect({ endpoints: [`unix:${adminSocketPath(data)}`], timeoutMs: waitTimeoutMs });
after(async () => {
  await admin.close();
  await member[Symbol.asyncDispose]();
  temporary[Symbol.dispose]();
});

async function run(line: string, expected = 0, token?: string): Promise<string> {
  const env = token === undefined ? {} : { CONCLAVE_ENDPOINTS: member.endpoint, CONCLAVE_TOKEN: token };
  const target = token === undefined ? ['--data', data] : [];
  const { code, stderr, stdout } = await runConclave([...line.split(' '), ...target, '--timeout=30s'], { env });
  assert.equal(code, expected, `${line}: ${stderr}`);
  return stdout + stderr;
}

async function findInBackup(): Promise<string[]> {
  await run(`snapshot save ${file}`);
  return [...new Set(readFileSync(file, 'latin1').match(/LEAK-[a-z]+/g))].toSorted();
}

/** Leaves a release that has replaced the value `LEAK-NAME`, has withdrawn it, or still proposes it. */
async function release(name: string, state: 'completed' | 'rolled-back' | 'proposed'): Promise<void> {
  const [key, leak] = [`config/${name}`, `"LEAK-${name}"`];
  const isCompleted = state === 'completed';
  await admin.put(key, isCompleted ? leak : '1');
  await admin.put(`conclave/policy/${key}`, JSON.stringify(isCompleted ? {} : { approval: 'admin' }));
  const { principal } = await whoami(admin);
  const record = { state: 'proposed', documents: [key], author: principal, reason: null };
  await admin.put(releaseKey(key), JSON.stringify({ ...record, text: isCompleted ? '1' : leak }));
  if (state === 'rolled-back') await run(`config rollback ${name}`);
  const hasState = async (): Promise<boolean> => (await inspectConfig(admin, name)).release?.state === state;
  await waitFor(hasState, waitTimeoutMs, () => `the release of ${name} is not ${state}`);
}

test('compact ends the old value that an ended release holds, together with the history', async () => {
  await release('replaced', 'completed');
  await release('withdrawn', 'rolled-back');
  await release('open', 'proposed');
  await assert.rejects(admin.delete(releaseKey('config/replaced')), { code: 'POLICY_VIOLATION' });
  await run('compact 1000000', 1);
  assert.deepEqual(await findInBackup(), ['LEAK-open', 'LEAK-replaced', 'LEAK-withdrawn']);
  await run('compact --keep 0');
  assert.deepEqual(await findInBackup(), ['LEAK-open']);
  await run('config rollback replaced', 1);
  assert.equal((await admin.get('config/replaced'))?.text(), '1');
});

test('compact keeps the releases and the history after its revision, and says what remains', async () => {
  await release('early', 'completed');
  const { revision } = await admin.put('kept', 'first');
  await admin.put('kept', 'second');
  await release('late', 'completed');
  const advice = /^their old values .* `conclave (compact \d+)`$/m.exec(await run(`compact ${revision}`));
  assert.equal((await admin.get('kept', { revision }))?.text(), 'first');
  assert.equal((await inspectConfig(admin, 'early')).release, null);
  assert.equal((await inspectConfig(admin, 'late')).release?.state, 'completed');
  await run(advice?.[1] ?? '');
  assert.equal((await findInBackup()).includes('LEAK-early'), false);
  assert.match(await run('compact 1'), /^nothing changed/);
});

test('compact says so if it may not delete ended releases', async () => {
  await release('guarded', 'completed');
  await setRole(admin, 'blind', ['cluster read,operate']);
  await setRole(admin, 'reading', ['cluster read,operate', 'keys read *']);
  const blind = await createToken(admin, 'blind', { roles: ['blind'] });
  const reading = await createToken(admin, 'reading', { roles: ['reading'] });
  await run('auth enforce --yes');
  assert.match(await run('compact --keep 0', 0, blind.token), /ended releases keep their old values/);
  assert.match(await run('compact --keep 0', 1, reading.token), /config\/guarded/);
});
