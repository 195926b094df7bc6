// Checks the GitHub workflows, and runs the steps of a release that work on the repository.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root, workspacePackages } from '@conclave/tooling/workspace';
import { parse } from 'yaml';
import { publicPackages, run } from '../packaging/install.ts';
import { runStep } from './step.ts';

test('actionlint finds nothing in the workflows', { skip: requires('actionlint') }, () => {
  const workflows = join(root, '.github/workflows');
  run('actionlint', readdirSync(workflows), workflows);
});

test('a release starts only if every action and image is pinned', { skip: requires('linux') }, () => {
  using directory = temporaryDirectory();
  cpSync(join(root, '.github'), join(directory.path, '.github'), { recursive: true });
  const path = join(directory.path, '.github/workflows/release.yml');
  const { steps } = parse(readFileSync(path, 'utf8')).jobs.build as { steps: { name?: string; run: string }[] };
  const script = steps.find(({ name }) => name?.endsWith('not pinned'))?.run ?? '';
  const check = (): number | null =>
    spawnSync('bash', ['-eo', 'pipefail', '-c', script], { cwd: directory.path }).status;

  const [commit, digest] = ['0'.repeat(40), `sha256:${'0'.repeat(64)}`];
  for (const file of readdirSync(dirname(path)).map((name) => join(dirname(path), name))) {
    const text = readFileSync(file, 'utf8').replaceAll(/(uses: \S+)@\S+/g, `$1@${commit} # v1`);
    writeFileSync(file, text.replaceAll(/^( +(?:image|\w+_IMAGE): [^@\s]+).*/gm, `$1@${digest}`));
  }
  assert.equal(check(), 0);
  for (const line of ['- uses: a/b@v1', `uses: a/b@v1 # @${commit}`, 'uses: a/b@0000000', 'image: a', 'A_IMAGE: a:1']) {
    writeFileSync(join(dirname(path), 'other.yml'), `  ${line}\n`);
    assert.equal(check(), 1, line);
  }
});

/** A repository with the workspace's manifests at 1.0.0-rc.3, and the fresh clones in which jobs run. */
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
      JSON.stringify({ ...manifest, version: '1.0.0-rc.3' }),
    ]);
    this.push({
      ...Object.fromEntries(manifests),
      'packages/formats/src/version.ts': "export const sdkVersion: string = '1.0.0-rc.3';",
      '.changeset/pre.json': '{"mode":"pre","tag":"rc"}',
      'deploy/kubernetes/conclave.yaml': 'image: "conclave:1.0.0-rc.3"',
      'docs/install.txt': 'ghcr.io/OWNER/REPOSITORY:1.0.0-rc.3 --version 1.0.0-rc.3 OWNER/REPOSITORY, since 1.0.0-rc.3',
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
    const version = await runStep(['version', this.#release], { cwd: this.#clone });
    this.#pack();
    return version;
  }

  /** Replaces the release with what a hostile build job uploads after it has run `script` in the current clone. */
  tamper(script: string): void {
    run('bash', ['-ec', script], this.#clone);
    this.git('add', '--all');
    this.git('diff', '--cached', '--binary', `--output=${this.#release}/version.patch`);
    this.#pack();
  }

  #pack(): void {
    mkdirSync(join(this.#release, 'packed'), { recursive: true });
    const tarball = join(this.#release, 'packed/client.tgz');
    run('tar', ['-czf', tarball, '--transform=s,^packages/client,package,', 'packages/client'], this.#clone);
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

const skip = requires('git', 'linux');

test('the workflow releases 1.0.0-rc.3, then rc.4 for a changeset, then 1.0.0', { skip }, async () => {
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
    versions.push(read('package.json')['version']);
    assert.deepEqual(new Set([...versions, chart['version'], chart['appVersion']]), new Set([version]));
    const page = `ghcr.io/example/conclave:${version} --version ${version} Example/Conclave, since 1.0.0-rc.3`;
    assert.equal(repository.read('docs/install.txt'), page);
    assert.equal(/'(.+)'/.exec(repository.read('packages/formats/src/version.ts'))?.[1], version);
    assert.equal(/image: "conclave:(.+)"/.exec(repository.read('deploy/kubernetes/conclave.yaml'))?.[1], version);
    assert.match(repository.read('packages/cli/package.json'), /git\+https:\/\/github\.com\/Example\/Conclave\.git/);
  }

  await expectRelease('1.0.0-rc.3');
  await assert.rejects(repository.build(), /v1\.0\.0-rc\.3 is already tagged/);
  repository.push({ '.changeset/core.md': "---\n'@conclave/core': minor\n---\n\nFaster elections.\n" });
  await expectRelease('1.0.0-rc.4');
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

test('the build job can put nothing on main but a version and its changelogs', { skip }, async () => {
  using repository = new Repository();
  const commit = repository.push({ '.changeset/a.md': "---\n'@conclave/core': patch\n---\n\nA fix.\n" });
  await repository.build();

  // The key is the path that the error must name.
  const attacks = {
    '.github/workflows/new.yml': 'mkdir -p .github/workflows; echo "on: push" >.github/workflows/new.yml',
    'packages/cli/package.json': `sed -i 's/"build":/"postinstall": "evil", &/' packages/cli/package.json`,
    'deploy/docker/compose.yaml': 'sed -i s/example/evil/ deploy/docker/compose.yaml',
    'deploy/docker/Dockerfile': 'chmod +x deploy/docker/Dockerfile',
    'pnpm-workspace.yaml': 'mv pnpm-workspace.yaml packages/sim/CHANGELOG.md',
    'packages/cli/CHANGELOG.md': 'ln -sf ../../.git/config packages/cli/CHANGELOG.md',
    'packages/core/CHANGELOG.md': 'chmod +x packages/core/CHANGELOG.md',
    'packages/etcd/CHANGELOG.md/a.js': 'cd packages/etcd; rm CHANGELOG.md; mkdir CHANGELOG.md; echo >CHANGELOG.md/a.js',
    'packages/new/CHANGELOG.md': 'mkdir packages/new; echo >packages/new/CHANGELOG.md',
    'packages/cli/CHANGELOG.md\n.js': "echo >$'packages/cli/CHANGELOG.md\\n.js'",
    '.changeset/config.json': 'rm .changeset/config.json',
    '.changeset/pre.json': 'rm .changeset/pre.json',
    '.changeset/b.md': 'echo major >.changeset/b.md',
    '.changeset/pre/a.md': 'sed -i s/patch/major/ .changeset/pre/a.md',
    module: `git init -q module; git -C module -c user.name=A -c user.email=a@b commit -q --allow-empty -m A`,
  };
  repository.tamper(
    Object.values(attacks)
      .map((script) => `(${script})`)
      .join('\n'),
  );
  await assert.rejects(repository.tag(commit), ({ message }: Error) => {
    const named: string[] = JSON.parse(`[${/It differs in (.*)/.exec(message)?.[1] ?? ''}]`);
    assert.deepEqual(named.toSorted(), Object.keys(attacks).toSorted(), message);
    return true;
  });

  repository.tamper(`sed -i 's/"version": "[^"]*/&; evil/' packages/client/package.json`);
  await assert.rejects(repository.tag(commit), /the version must look like 1\.2\.3/);
  assert.equal(repository.git('ls-remote', '--refs'), `${commit}\trefs/heads/main`);
});
