// Checks what can be checked of the GitHub workflows without GitHub.
import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root, workspacePackages } from '@conclave/tooling/workspace';
import { parse } from 'yaml';
import { publicPackages, run } from './install.ts';

const workflows = join(root, '.github/workflows');

test('actionlint finds nothing in the workflows', { skip: requires('actionlint') }, () => {
  run('actionlint', readdirSync(workflows), workflows);
});

test('a changeset for a private package gives all public packages and the chart the next version', {
  skip: requires('helm', 'linux', 'node26'),
}, () => {
  using directory = temporaryDirectory();
  const read = (path: string): Record<string, string> => parse(readFileSync(join(directory.path, path), 'utf8'));
  const manifests = workspacePackages().map(({ name }) => `packages/${name}/package.json`);
  for (const path of ['package.json', 'pnpm-workspace.yaml', '.changeset', 'deploy', ...manifests])
    cpSync(join(root, path), join(directory.path, path), { recursive: true });
  writeFileSync(join(directory.path, '.changeset/core.md'), "---\n'@conclave/core': minor\n---\n\nFaster elections.\n");

  const { jobs } = parse(readFileSync(join(workflows, 'release.yml'), 'utf8')) as {
    readonly jobs: { readonly build: { readonly steps: readonly { readonly id?: string; readonly run?: string }[] } };
  };
  const script = jobs.build.steps.find(({ id }) => id === 'version')?.run ?? '';
  // Changesets 3 does not run on Node.js 20.
  const path = `${dirname(realpathSync(programPath('node26') ?? ''))}:${process.env['PATH']}`;
  run('env', [`PATH=${path}`, 'GITHUB_OUTPUT=output', 'bash', '-ec', script], directory.path);

  const versions = publicPackages.map((name) => read(`packages/${name}/package.json`)['version']);
  const { appVersion, version } = read('deploy/helm/conclave/Chart.yaml');
  assert.deepEqual(new Set([...versions, appVersion, version]), new Set(['1.0.0-rc.2']));
});
