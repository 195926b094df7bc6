// A user who is not root, has one version of Node.js with its own npm, and has never installed anything.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, realpathSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '@conclave/harness/processes/child';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import { pack, run } from './install.ts';

/** An install downloads the build tools and builds, and this suite runs at a low priority. */
export const timeoutMs = 600_000;

const isRoot = process.getuid?.() === 0;
const nobody = 65_534;

export class NewUser implements Disposable {
  readonly #directory = temporaryDirectory();
  readonly home: string = this.#directory.path;
  /** A repository whose only commit is the working tree, including its uncommitted changes. */
  readonly repository: string = join(this.home, 'repository');
  /** The output of `npm run pack`. */
  readonly tarballs: ReadonlyMap<string, string> = pack(join(this.home, 'tarballs'));
  readonly #environment: Readonly<Record<string, string | undefined>>;

  constructor(node: string) {
    const prefix = join(this.home, 'node');
    copyNode(node, prefix);
    commitWorkingTree(this.repository);
    if (isRoot) execFileSync('chown', ['-R', `${nobody}:${nobody}`, this.home]);

    const inherited = Object.keys(process.env).filter((name) =>
      /^(npm_|XDG_|NODE_OPTIONS$|NODE_TEST_CONTEXT$)/i.test(name),
    );
    this.#environment = {
      ...Object.fromEntries(inherited.map((name) => [name, undefined])),
      HOME: this.home,
      TMPDIR: this.home,
      PATH: `${prefix}/bin:/usr/bin:/bin`,
      // The machine may reach the registry through a mirror.
      NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'],
      npm_config_registry: run('npm', ['config', 'get', 'registry'], root).trim(),
      npm_config_audit: 'false',
      npm_config_update_notifier: 'false',
      // Only the user's first install compiles the packages.
      TURBO_CACHE_DIR: join(this.home, 'turbo'),
    };
  }

  /** Creates an empty folder in the user's home, and returns its path. */
  async createFolder(name: string): Promise<string> {
    await this.run(`mkdir ${name}`, this.home);
    return join(this.home, name);
  }

  /** Starts a shell command. */
  start(line: string, cwd: string): Child {
    const options = { cwd, env: this.#environment };
    if (!isRoot) return new Child(['-ec', line], { ...options, program: 'sh' });
    const identity = [`--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups'];
    return new Child([...identity, 'sh', '-ec', line], { ...options, program: 'setpriv' });
  }

  /** Runs a shell command that must succeed, and returns its stdout. */
  async run(line: string, cwd: string): Promise<string> {
    await using child = this.start(line, cwd);
    assert.equal((await child.waitForExit(timeoutMs)).code, 0, `${line}\n${child.output()}`);
    return child.lines.flatMap(({ stream, text }) => (stream === 'stdout' ? [text] : [])).join('\n');
  }

  [Symbol.dispose](): void {
    this.#directory[Symbol.dispose]();
  }
}

/** The original may be in root's home, which other users cannot enter. So may its OpenSSL configuration. */
function copyNode(node: string, prefix: string): void {
  for (const path of ['bin/node', 'bin/npm', 'bin/npx', 'lib'])
    cpSync(join(realpathSync(node), '../..', path), join(prefix, path), { recursive: true, verbatimSymlinks: true });
  const launcher = join(prefix, 'bin/node');
  renameSync(launcher, `${launcher}-real`);
  // turbo would remove this variable from the user's environment.
  writeFileSync(launcher, `#!/bin/sh\nOPENSSL_CONF=/dev/null exec '${launcher}-real' "$@"\n`, { mode: 0o755 });
}

function commitWorkingTree(repository: string): void {
  const paths = run('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], root).split('\0');
  for (const path of paths.filter((file) => file !== '' && existsSync(join(root, file))))
    cpSync(join(root, path), join(repository, path), { verbatimSymlinks: true });
  const author = ['-c', 'user.name=Test', '-c', 'user.email=test@example.com'];
  run('git', ['init', '--initial-branch=main'], repository);
  run('git', ['add', '--all', '--force'], repository);
  run('git', [...author, 'commit', '--quiet', '--no-gpg-sign', '--message=Working tree'], repository);
}
