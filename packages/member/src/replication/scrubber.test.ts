// How a scrub handles errors. `client/src/admin/divergence.test.ts` covers its findings.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { stub, stubContext } from '../../testing/stubs.ts';
import type { MemberReports } from './member-reports.ts';
import { Scrubber } from './scrubber.ts';

/** Runs one scrub that fails with a system error, and returns the damage for the alarm. A quarantine would throw. */
async function damageAfter(code: string): Promise<string | null> {
  const due: (() => void)[] = [];
  const after = (_: number, run: () => void): (() => void) => {
    due.push(run);
    return () => {};
  };
  let scrubs = 0;
  const scrub = async (): Promise<never> => {
    scrubs++;
    throw Object.assign(new Error(`${code}: read`), { code });
  };
  const context = stubContext({ timers: { after }, store: { scrub } });
  const scrubber = new Scrubber(context, { voters: [] }, stub<MemberReports>({}));
  scrubber.start();
  for (let turn = 0; turn < 2; turn++) {
    due.shift()?.();
    await setImmediate();
  }
  assert.equal(scrubs, 1);
  return scrubber.damage;
}

test('a file that the disk cannot read raises the alarm, but does not stop the member', async () => {
  assert.match((await damageAfter('EIO')) ?? '', /EIO/);
});

test('a lack of file descriptors is no damage', async () => {
  assert.equal(await damageAfter('EMFILE'), null);
});
