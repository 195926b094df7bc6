import assert from 'node:assert/strict';
import { test } from 'node:test';
import { landingPage } from './front-pages.ts';

const introduction = '# Conclave\n\nLocks for\nTypeScript. It runs on Node.js.\n\n';
const promises = '## Promises\n\n| | Promise |\n|---|---|\n| P1 | No write is `lost`. |\n\n## Later\n\n> A quote\n';

function frontMatterOf(readme: string, guarantees = promises): Record<string, unknown> {
  const page = landingPage({ readme, guarantees, example: '', page: (link) => ({ text: link, link }) });
  return JSON.parse(page.split('\n')[1] ?? '') as Record<string, unknown>;
}

test('the landing page takes its introduction from the README, and its promises from the guarantees', () => {
  const { headline, promises: rows, tagline } = frontMatterOf(introduction);
  assert.deepEqual([headline, tagline], ['Locks for\nTypeScript', 'It runs on Node.js.']);
  assert.deepEqual(rows, [['P1', 'No write is <code>lost</code>.']]);
  assert.throws(() => frontMatterOf(introduction, ''), /needs a section with the heading "Promises"/);
});

test("the landing page shows the README's note for as long as it has one", () => {
  const { note } = frontMatterOf(`${introduction}> Not [published](/a) yet.`);
  assert.equal(note, 'Not <a href="/a">published</a> yet.');
  assert.equal(frontMatterOf(introduction)['note'], '');
});
