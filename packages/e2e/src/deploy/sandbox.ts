// A machine within this machine, for programs that expect to own one: podman, systemd-nspawn and the kubelet.
//
// It has its own processes, mounts, cgroups, host name and network. Kernel settings are read-only. /run and the folders
// in /var start empty, and changes to /etc, /opt and /usr/local stay inside. All other files, including /tmp and the
// repository, are the host's. Everything ends with process 1, which the guardian kills if the test cannot.
import { execFile } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cgroup } from '@conclave/harness/processes/cgroup';
import { Child, type ChildOptions } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import type { Facility } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';

/** For `requires()`. Also covers `debianRoot()`. */
export const sandboxFacilities: readonly Facility[] = [
  'root',
  'namespaces',
  'catatonit',
  'slirp4netns',
  'debootstrap',
  'node26',
];

/** The sandbox's own address. slirp4netns turns its outgoing connections into ordinary sockets of the host. */
export const sandboxAddress = '10.0.2.100';
/** The address at which the sandbox reaches the host's 127.0.0.1. */
export const hostAddress = '10.0.2.2';

export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly timeoutMs?: number;
}

const defaultRunTimeoutMs = 180_000;
const maxOutputBytes = 64 * 1024 * 1024;
const maxShownCharacters = 8_000;
const namespaces = ['--pid', '--mount', '--uts', '--ipc', '--net'];

export class Sandbox implements AsyncDisposable {
  readonly #directory = temporaryDirectory();
  readonly #cgroup = new Cgroup();
  readonly #children: Child[] = [];
  /** The home and working directory of all commands. It has the same path on the host. */
  readonly home: string = join(this.#directory.path, 'home');
  /** An executable on the host that runs its arguments inside the sandbox. */
  readonly enter: string = join(this.#directory.path, 'enter');

  private constructor() {}

  static async start(): Promise<Sandbox> {
    const sandbox = new Sandbox();
    try {
      await sandbox.#boot();
      return sandbox;
    } catch (error) {
      await sandbox[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Runs a Bash script and returns its trimmed stdout. Rejects with the output if any of its commands fails. */
  async run(script: string, { env, timeoutMs = defaultRunTimeoutMs }: RunOptions = {}): Promise<string> {
    const options = { env: { ...process.env, ...env }, timeout: timeoutMs, maxBuffer: maxOutputBytes };
    return new Promise((resolve, reject) => {
      execFile(this.enter, ['bash', '-euo', 'pipefail', '-c', script], options, (error, stdout, stderr) => {
        if (error === null) return resolve(stdout.trim());
        const problem = error.killed ? `is still running after ${timeoutMs} ms` : `exited with ${error.code}`;
        const output = [stdout, stderr].map((text) => text.slice(-maxShownCharacters)).join('');
        return reject(new Error(`a script ${problem}:\n${script}\n\n${output}`));
      }).stdin?.end();
    });
  }

  /** Starts a program that runs until it exits or the sandbox is disposed. */
  spawn(command: readonly string[], options: Pick<ChildOptions, 'env'> = {}): Child {
    return this.#startOnHost(this.enter, command, options);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const results = await Promise.allSettled(this.#children.map(async (child) => child[Symbol.asyncDispose]()));
    await this.#cgroup[Symbol.asyncDispose]();
    this.#directory[Symbol.dispose]();
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async #boot(): Promise<void> {
    chmodSync(this.#directory.path, 0o755);
    mkdirSync(this.home);
    const boot = ['bash', join(import.meta.dirname, 'sandbox.sh'), this.#directory.path, ...this.#cgroup.paths];
    const init = this.#startOnHost('unshare', [...namespaces, '--kill-child', ...boot]);
    const pid = (await init.line(/^process 1 is \d+$/, waitTimeoutMs)).replace('process 1 is ', '');
    const network = this.#startOnHost('slirp4netns', ['--configure', '--mtu=65520', pid, 'tap0']);
    await network.line(/^received tapfd/, waitTimeoutMs);
    const enter = `#!/bin/sh -e
      for cgroup in ${this.#cgroup.paths.join(' ')}; do
        [ ! -d $cgroup/init ] || cgroup=$cgroup/init
        echo $$ >$cgroup/cgroup.procs
      done
      exec nsenter --target ${pid} ${namespaces.join(' ')} --cgroup env --chdir=${this.home} HOME=${this.home} "$@"\n`;
    writeFileSync(this.enter, enter, { mode: 0o755 });
  }

  #startOnHost(program: string, args: readonly string[], options: ChildOptions = {}): Child {
    const child = new Child(args, { ...options, program });
    this.#children.push(child);
    return child;
  }
}
