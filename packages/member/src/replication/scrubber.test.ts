// How a scrub handles errors. `client/src/admin/divergence.test.ts` covers its findings.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { stub, stubContext } from '../../testing/stubs.ts';
import type { MemberReports } from './member-reports.ts';
import { Scrubber } from './scrubber.ts';

/** Runs scrubs that fail with a system error. Returns the damage for the alarm, and whether the member has stopped. */
async function scrubWith(
  code: string,
  times: number,
  failing: 'store' | 'key' = 'store',
): Promise<[damage: string | null, hasStopped: boolean]> {
  const due: (() => void)[] = [];
  const after = (_: number, run: () => void): (() => void) => {
    due.push(run);
    return () => {};
  };
  const error = Object.assign(new Error(`${code}: read`), { code });
  const failures: unknown[] = [];
  const events = { failed: (failure: unknown) => void failures.push(failure) };
  const store = { scrub: async () => (failing === 'store' ? Promise.reject(error) : null) };
  const host = { checkKeyFile: async () => Promise.reject(error) };
  const context = stubContext({ events, host, store, timers: { after } });
  const scrubber = new Scrubber(context, { voters: [] }, stub<MemberReports>({}));
  scrubber.start();
  for (let turn = 0; turn < 2 * times; turn++) {
    due.shift()?.();
    await setImmediate();
  }
  assert.ok(
    failures.every((failure) => failure === error),
    'the directory was quarantined',
  );
  return [scrubber.damage, failures.length > 0];
}

test('a file that the disk cannot read raises the alarm, and stops the member only the second time', async () => {
  assert.deepEqual(await scrubWith('EIO', 1), ['a file could not be read: EIO: read', false]);
  assert.deepEqual(await scrubWith('EIO', 2), ['a file could not be read: EIO: read', true]);
});

test('a checksum error of the file system counts like a bad sector', async () => {
  for (const code of ['Unknown system error -74', 'Unknown system error -117'])
    assert.deepEqual(await scrubWith(code, 2), [`a file could not be read: ${code}: read`, true]);
});

test('a member that cannot read its key file keeps running, because it could not start again', async () => {
  assert.deepEqual(await scrubWith('EIO', 3, 'key'), ['a file could not be read: EIO: read', false]);
});

test('a lack of file descriptors is no damage', async () => {
  assert.deepEqual(await scrubWith('EMFILE', 2), [null, false]);
});

/** A scrubber whose timers fire only in `runDue`, and only if they are due within a minute. */
function startScrubber(scrub: () => Promise<string | null>) {
  const due: (() => void)[] = [];
  const after = (delayMs: number, run: () => void): (() => void) => {
    if (delayMs <= 60_000) due.push(run);
    return () => {};
  };
  const failures: string[] = [];
  const events = { failed: (failure: unknown) => void failures.push(String(failure)) };
  const context = stubContext({ events, store: { scrub }, timers: { after } });
  const scrubber = new Scrubber(context, { voters: [] }, stub<MemberReports>({}));
  scrubber.start();
  const runDue = async (): Promise<void> => {
    for (let turn = 0; turn < 4; turn++) {
      due.shift()?.();
      await setImmediate();
    }
  };
  const report = (code: string): void => scrubber.investigate(Object.assign(new Error(code), { code, found: 'rot' }));
  return { failures, report, runDue, scrubber };
}

test('a failed export starts a scrub, which quarantines what it finds', async () => {
  for (const code of ['corrupt', 'unusable', 'closed']) {
    const { failures, report, runDue } = startScrubber(async () => 'a bad table');
    report(code);
    await runDue();
    assert.deepEqual(failures, code === 'closed' ? [] : ['QuarantineError: a bad table']);
  }
});

test('damage that only exports find raises the alarm at once, and counts the second time', async () => {
  const { failures, report, runDue, scrubber } = startScrubber(async () => null);
  report('corrupt');
  assert.equal(scrubber.damage, 'rot');
  await runDue();
  assert.deepEqual([scrubber.damage, failures], [null, []]);
  report('corrupt');
  await runDue();
  assert.deepEqual(failures, ['QuarantineError: rot']);
});

test('a scrub that keeps failing says why, until one finishes', async () => {
  let attempts = 0;
  const { report, runDue, scrubber } = startScrubber(async () => (++attempts > 2 ? null : assert.fail('EACCES')));
  report('unusable');
  await runDue();
  assert.equal(scrubber.failure, 'EACCES');
  await runDue();
  assert.equal(scrubber.failure, null);
});
