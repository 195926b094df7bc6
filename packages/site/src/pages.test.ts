import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { Pages } from './pages.ts';
import { sidebarsOf } from './sidebar.ts';

/** Returns the pages of a repository with these files. */
function pagesOf(t: TestContext, files: Record<string, string>, sourceUrl?: string) {
  const root = temporaryDirectory();
  t.after(() => root[Symbol.dispose]());
  for (const [path, text] of Object.entries({ 'README.md': '[Docs](docs)', ...files })) {
    mkdirSync(dirname(join(root.path, path)), { recursive: true });
    writeFileSync(join(root.path, path), text);
  }
  return new Pages(root.path, sourceUrl);
}

test("anchors are GitHub's, and a link to a missing file or heading is dead", (t) => {
  const { deadLinks } = pagesOf(t, {
    'docs/README.md': '[a](a.md#3-clientlock-v12) [b](a.md#again-1) [c](a.md#comment) [d](b.md) `[e](code.md)`',
    'docs/a.md': '## 3. `client.lock()` v1.2\n## Again\n## Again\n```sh\n# comment\n```',
  });
  assert.deepEqual(deadLinks, ['docs/README.md: a.md#comment: no such heading', 'docs/README.md: b.md: no such file']);
});

test('source code is on the site unless the repository has a URL, and examples always are', (t) => {
  const files = {
    'docs/README.md': '[source](../packages/a.ts) [example](examples/b.ts)',
    'packages/a.ts': 'source',
    'docs/examples/b.ts': "import './c.ts';",
    'docs/examples/c.ts': 'imported',
    'docs/examples/admin.token': 'secret',
  };
  const offline = pagesOf(t, files).files;
  assert.equal(offline.get('docs/index.md'), '[source](/packages/a-ts.txt) [example](/docs/examples/b-ts)');
  assert.equal(String(offline.get('public/packages/a-ts.txt')), 'source');

  const hosted = pagesOf(t, files, 'https://example.com/blob/1').files;
  assert.match(String(hosted.get('docs/index.md')), /\(https:\/\/example\.com\/blob\/1\/packages\/a\.ts\)/);
  assert.match(String(hosted.get('docs/examples/c-ts.md')), /imported/);
  assert.equal(String(hosted.get('public/raw/docs/examples/c.ts')), 'imported');
  assert.doesNotMatch([...hosted.values()].join(), /secret|token/);
});

test('the sidebar follows docs/README.md and the READMEs that it lists', (t) => {
  const pages = pagesOf(t, {
    'docs/README.md': '[Not in a section](a.md)\n## Operate\n[Label](a.md), [Runbooks](runbooks/README.md)',
    'docs/a.md': '# Title',
    'docs/runbooks/README.md': '[this one](disk.md), [Elsewhere](../a.md), [Overview](README.md)',
    'docs/runbooks/disk.md': '# Slow disk',
  });
  const runbooks = [{ text: 'Slow disk', link: '/docs/runbooks/disk' }];
  assert.deepEqual(sidebarsOf(pages)['/']?.[0]?.items, [
    { text: 'Label', link: '/docs/a' },
    { text: 'Runbooks', link: '/docs/runbooks/', collapsed: true, items: runbooks },
  ]);
});

test('the sidebar leads to the deployment files on the site, even if the repository has a URL', (t) => {
  const files = { 'docs/README.md': '## Deploy\n[Files](../deploy)', 'deploy/compose.yaml': '' };
  const pages = pagesOf(t, files, 'https://example.com/blob/1');
  assert.deepEqual(sidebarsOf(pages)['/']?.[0]?.items, [{ text: 'Files', link: '/deploy/' }]);
});

test('contributors have a sidebar of their own', (t) => {
  const pages = pagesOf(t, {
    'docs/README.md': '[Internals](internals/README.md)\n## Start\n[Guide](a.md)',
    'docs/a.md': '# Guide',
    'docs/internals/README.md': '## Design\n[Raft](raft.md)',
    'docs/internals/raft.md': '# Raft',
  });
  const links = (path: string) => sidebarsOf(pages)[path]?.flatMap(({ items = [] }) => items.map(({ link }) => link));
  assert.deepEqual(links('/'), ['/docs/a']);
  assert.deepEqual(links('/docs/decisions/'), ['/docs/internals/raft']);
});
