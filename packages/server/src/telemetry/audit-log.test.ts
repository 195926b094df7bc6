import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { AuditEvent } from '@conclave/member';
import { AuditLog } from './audit-log.ts';

const action: AuditEvent = {
  event: 'action',
  principal: 'ana',
  tokenId: 't1',
  address: '10.0.0.7',
  request: 'rulesSet',
  details: ['two\nlines'],
};
const stamp = { time: '1970-01-01T00:00:00.000Z', member: 2 };

async function openLog(context: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-audit-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'audit.log');
  const clock = { ms: 0, nowMs: () => clock.ms, wallMs: () => 0 };
  const log = await AuditLog.open(path, 2, clock);
  const read = async (): Promise<Record<string, unknown>[]> => {
    await log.flush();
    return readFileSync(path, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
  };
  return { clock, directory, log, path, read };
}

test('each event is one line, and a rotated file is replaced by a new private one', async (context) => {
  const { log, path, read } = await openLog(context);
  for (const suffix of [1, 2]) {
    log.record(action);
    assert.deepEqual(await read(), [{ ...stamp, ...action }]);
    assert.equal(statSync(path).mode & 0o777, 0o600);
    renameSync(path, `${path}.${suffix}`);
  }
});

test('failed writes raise the alarm, and the file later says how many lines it lacks', async (context) => {
  const { clock, directory, log, path, read } = await openLog(context);
  rmSync(directory, { recursive: true });
  await assert.rejects(AuditLog.open(path, 2, clock), { name: 'OptionError' });
  for (const lost of [1, 2]) {
    log.record(action);
    await log.flush();
    clock.ms += 600_000;
    assert.equal(log.problem, `a write failed with ENOENT, lines lost so far: ${lost}`);
  }
  mkdirSync(directory);
  assert.deepEqual(await read(), [{ ...stamp, event: 'gap', lost: 2, suppressed: 0 }]);
  assert.equal(log.problem, null);
});

test("a flood of refusals hides neither another client's refusal nor an action", async (context) => {
  const { log, read } = await openLog(context);
  for (let i = 0; i < 1_000; i++) log.record({ ...action, event: 'denied' });
  log.record({ ...action, event: 'denied', principal: 'bo' });
  log.record(action);
  assert.deepEqual((await read()).slice(20), [
    { ...stamp, ...action, event: 'denied', principal: 'bo' },
    { ...stamp, ...action },
    { ...stamp, event: 'gap', lost: 0, suppressed: 980 },
  ]);
  assert.equal(log.problem, null);
});

test('the buffer is bounded and keeps room for actions', async (context) => {
  const { log, read } = await openLog(context);
  for (let i = 0; i < 10; i++) log.record({ ...action, event: 'authenticated', details: ['x'.repeat(2 ** 20)] });
  log.record(action);
  assert.deepEqual((await read()).slice(4), [
    { ...stamp, ...action },
    { ...stamp, event: 'gap', lost: 6, suppressed: 0 },
  ]);
  assert.equal(log.problem, 'the file is too slow, lines lost so far: 6');
});

test('repeated sign-ins cannot fill the disk, and do not hide a sign-in from another address', async (context) => {
  const { log, read } = await openLog(context);
  for (let i = 0; i < 1_000; i++) log.record({ ...action, event: 'authenticated' });
  for (let i = 0; i < 250; i++) log.record({ ...action, event: 'authenticated', address: `10.0.1.${i}` });
  assert.equal((await read()).filter(({ event }) => event === 'authenticated').length, 20 + 250);
});

test('a write that does not finish raises the alarm before any line is lost', async (context) => {
  const { clock, log } = await openLog(context);
  log.record(action);
  const flushed = log.flush();
  // This starts the write, which cannot finish before the next turn of the event loop.
  await Promise.resolve();
  clock.ms += 60_000;
  assert.equal(log.problem, 'a write has not finished in 60 s');
  await flushed;
  assert.equal(log.problem, null);
});
