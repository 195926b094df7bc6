// Checks the GitHub workflows, and runs the steps of a release that work on the repository.
import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root, workspacePackages } from '@conclave/tooling/workspace';
import { parse } from 'yaml';
import { publicPackages, run } from '../packaging/install.ts';
import { runStep } from './step.ts';

test('actionlint finds nothing in the workflows', { skip: requires('actionlint') }, () => {
  const workflows = join(root, '.github/workflows');
  run('actionlint', readdirSync(workflows), workflows);
});

/** A repository with the workspace's manifests at 1.0.0-rc.1, and the fresh clones in which jobs run. */
class Repository implements Disposable {
  readonly #directory = temporaryDirectory();
  readonly #origin = join(this.#directory.path, 'origin');
  readonly #release = join(this.#directory.path, 'release');
  readonly #clone = join(this.#directory.path, 'clone');

  constructor() {
    run('git', ['init', '--bare', '--initial-branch=main', this.#origin], root);
    this.checkOut();
    for (const path of ['package.json', 'pnpm-workspace.yaml', '.changeset/config.json', 'deploy'])
      cpSync(join(root, path), join(this.#clone, path), { recursive: true });
    const manifests = workspacePackages().map(({ manifest, name }) => [
      `packages/${name}/package.json`,
      JSON.stringify({ ...manifest, version: '1.0.0-rc.1' }),
    ]);
    this.push({
      ...Object.fromEntries(manifests),
      '.changeset/pre.json': '{"mode":"pre","tag":"rc"}',
      'docs/install.txt': 'ghcr.io/OWNER/REPOSITORY:1.0.0-rc.1 --version 1.0.0-rc.1 OWNER/REPOSITORY, since 1.0.0-rc.1',
    });
  }

  git(...args: string[]): string {
    return run('git', ['-c', 'user.name=Test', '-c', 'user.email=test@example.com', ...args], this.#clone).trim();
  }

  read(path: string): string {
    return readFileSync(join(this.#clone, path), 'utf8');
  }

  checkOut(commit?: string): void {
    rmSync(this.#clone, { recursive: true, force: true });
    run('git', ['clone', this.#origin, this.#clone], root);
    if (commit !== undefined) this.git('checkout', '-B', 'main', commit);
  }

  /** Returns the new commit. */
  push(files: Readonly<Record<string, string>>): string {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.#clone, path)), { recursive: true });
      writeFileSync(join(this.#clone, path), text);
    }
    this.git('add', '--all');
    this.git('commit', '--message', 'A change');
    this.git('push', 'origin', 'HEAD:main');
    return this.git('rev-parse', 'HEAD');
  }

  /** Runs the version step, and packs the SDK's manifest in place of a build. Returns the version. */
  async build(): Promise<string> {
    // Changesets 3 does not run on Node.js 20.
    const env = { PATH: `${dirname(realpathSync(programPath('node26') ?? ''))}:${process.env['PATH']}` };
    const version = await runStep(['version', this.#release], { cwd: this.#clone, env });
    mkdirSync(join(this.#release, 'packed'), { recursive: true });
    const tarball = join(this.#release, 'packed/client.tgz');
    run('tar', ['-czf', tarball, '--transform=s,^packages/client,package,', 'packages/client'], this.#clone);
    return version;
  }

  /** Runs the tag step in a fresh clone of the commit that was built. */
  async tag(commit: string): Promise<string> {
    this.checkOut(commit);
    return runStep(['tag', this.#release], { cwd: this.#clone });
  }

  [Symbol.dispose](): void {
    this.#directory[Symbol.dispose]();
  }
}

const skip = requires('git', 'helm', 'linux', 'node26');

test('the workflow releases 1.0.0-rc.1, then rc.2 for a changeset, then 1.0.0', { skip }, async () => {
  using repository = new Repository();

  async function expectRelease(version: string): Promise<void> {
    const commit = repository.git('rev-parse', 'HEAD');
    assert.equal(await repository.build(), version);
    const tested = repository.git('write-tree');
    assert.equal(await repository.tag(commit), `pushed v${version}`);
    assert.equal(await repository.tag(commit), `v${version} is already pushed`);
    repository.checkOut();
    assert.equal(repository.git('rev-parse', `v${version}^{tree}`, 'main^{tree}'), `${tested}\n${tested}`);

    const read = (path: string): Record<string, string> => parse(repository.read(path));
    const chart = read('deploy/helm/conclave/Chart.yaml');
    const versions = publicPackages.map((name) => read(`packages/${name}/package.json`)['version']);
    assert.deepEqual(new Set([...versions, chart['version'], chart['appVersion']]), new Set([version]));
    const page = `ghcr.io/example/conclave:${version} --version ${version} Example/Conclave, since 1.0.0-rc.1`;
    assert.equal(repository.read('docs/install.txt'), page);
    assert.match(repository.read('packages/cli/package.json'), /git\+https:\/\/github\.com\/Example\/Conclave\.git/);
  }

  await expectRelease('1.0.0-rc.1');
  await assert.rejects(repository.build(), /v1\.0\.0-rc\.1 is already tagged/);
  repository.push({ '.changeset/core.md': "---\n'@conclave/core': minor\n---\n\nFaster elections.\n" });
  await expectRelease('1.0.0-rc.2');
  repository.push({ '.changeset/pre.json': '{"mode":"exit","tag":"rc"}' });
  await expectRelease('1.0.0');
});

test('no tag is pushed if the branch has moved since the tests', { skip }, async () => {
  using repository = new Repository();
  const commit = repository.git('rev-parse', 'HEAD');
  await repository.build();
  repository.checkOut();
  repository.push({ 'untested.txt': 'Untested.' });
  await assert.rejects(repository.tag(commit), /rejected/);
  assert.equal(repository.git('ls-remote', '--tags'), '');
});
