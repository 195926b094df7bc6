// A small workspace with a copy of the runner, so that a test can give the runner any files.
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Child, type ChildOptions } from '@conclave/harness/processes/child';
import { scriptArguments } from '@conclave/harness/processes/script';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';

const tooling = join(import.meta.dirname, '../..');

export class NestedWorkspace implements Disposable {
  readonly #directory = temporaryDirectory();
  readonly path: string = this.#directory.path;

  constructor() {
    for (const part of ['bin', 'src/workspace/packages.ts'])
      cpSync(join(tooling, part), join(this.path, 'packages/tooling', part), { recursive: true });
    symlinkSync(join(tooling, 'node_modules'), join(this.path, 'packages/tooling/node_modules'));
    mkdirSync(join(this.path, 'node_modules'));
    symlinkSync(join(tooling, '../../node_modules/tsx'), join(this.path, 'node_modules/tsx'));
    this.write({ 'package.json': '{ "type": "module" }', '.gitignore': 'node_modules\n' });
  }

  /** Writes files by their paths in the workspace. */
  write(files: Readonly<Record<string, string>>): void {
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(join(this.path, path)), { recursive: true });
      writeFileSync(join(this.path, path), text);
    }
  }

  /** Writes the files and commits everything. Guard the test with `requires('git')`. */
  commit(files: Readonly<Record<string, string>>): void {
    this.write(files);
    const env = { ...process.env, GIT_CONFIG_GLOBAL: '/dev/null' };
    const git = (...args: string[]): string => execFileSync('git', args, { cwd: this.path, env, encoding: 'utf8' });
    git('-c', 'init.defaultBranch=main', 'init', '--quiet');
    git('add', '--all');
    git('-c', 'user.name=test', '-c', 'user.email=test@example.com', 'commit', '--allow-empty', '--message=test');
  }

  /** Starts a program of the workspace, without the settings of the run that contains this test. */
  start(program: string, args: readonly string[] = [], env: ChildOptions['env'] = {}): Child {
    // node:test does not start a run inside a test process.
    const outer = ['NODE_TEST_CONTEXT', 'CONCLAVE_TEST_REQUIRE', 'CONCLAVE_TEST_SOAK'];
    return new Child([...scriptArguments(join(this.path, program)), ...args], {
      env: { ...Object.fromEntries(outer.map((name) => [name, undefined])), ...env },
      cwd: this.path,
    });
  }

  [Symbol.dispose](): void {
    this.#directory[Symbol.dispose]();
  }
}
