import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Edit } from './bug.ts';
import { bugs } from './bugs.ts';
import { findBrokenBugs } from './type-check.ts';

test('every planted bug applies to the sources and compiles', async () => {
  const broken = [...(await findBrokenBugs(bugs))].map(([name, errors]) => `${name}:\n${errors}`);
  assert.equal(broken.length, 0, `update the patches of these bugs:\n\n${broken.join('\n')}`);
});

test('the type check reports a missing method, a cast that hides one, and a stale patch', async () => {
  const bug = (name: string, replace: string, find = 'Math.floor(size / 2) + 1'): { name: string; edits: Edit[] } => ({
    name,
    edits: [{ file: 'core/src/quorum.ts', find, replace }],
  });
  const valid = { name: 'valid', edits: [{ file: 'core/src/log.ts', find: 'export class', replace: 'export  class' }] };
  const broken = await findBrokenBugs([
    valid,
    bug('calls a missing method', 'size.half()'),
    bug('hides a missing method', '(size as never as { half(): number }).half()'),
    bug('text has changed', '', 'no such text'),
  ]);
  assert.deepEqual(
    new Set(broken.keys()),
    new Set(['calls a missing method', 'hides a missing method', 'text has changed']),
  );
  assert.match(broken.get('calls a missing method') ?? '', /core\/src\/quorum\.ts.*'half' does not exist/);
  assert.match(broken.get('hides a missing method') ?? '', /core\/src\/quorum\.ts: "as never"/);
  assert.match(broken.get('text has changed') ?? '', /core\/src\/quorum\.ts must contain .* 0 times/);
});
