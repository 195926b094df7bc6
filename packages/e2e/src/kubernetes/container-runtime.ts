// Runs commands as containers do: with their own address and user, and a read-only root that has only the given mounts.
// All of it happens in Linux namespaces, so nothing reaches the real machine.
import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';

export interface ContainerSpec {
  readonly command: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly user: number;
  readonly group: number;
  /** Directories of this machine, by their path in the container. */
  readonly mounts: Readonly<Record<string, string>>;
}

export interface RunningContainer {
  readonly process: Child;
  readonly address: string;
  /** A shell script that runs its arguments in the container. */
  readonly execScript: string;
}

export class ContainerRuntime implements AsyncDisposable {
  readonly #directory = temporaryDirectory();
  readonly #network = new Child(['--net', 'sh', '-c', 'echo started; exec sleep infinity'], { program: 'unshare' });
  readonly #containers: Child[] = [];

  async start(): Promise<void> {
    for (const name of ['root', 'etc', 'bin']) mkdirSync(this.#path(name));
    const program = conclaveArguments([]).map((part) => part.replace(root, '/opt/conclave'));
    writeFileSync(this.#path('bin/conclave'), `#!/bin/sh\nexec /opt/node/node ${program.join(' ')} "$@"\n`);
    chmodSync(this.#path('bin/conclave'), 0o755);
    writeFileSync(this.#path('etc/nsswitch.conf'), 'hosts: files\n');
    await this.#network.line(/^started$/, waitTimeoutMs);
    const input = 'link add name lan up type bridge\naddress add 10.0.0.254/24 dev lan\n';
    execFileSync('nsenter', [...this.#inNetwork(), 'ip', '-batch', '-'], { input });
  }

  /** Starts a container. Each one gets a new address. */
  async run({ command, env, group, mounts, user }: ContainerSpec): Promise<RunningContainer> {
    const number = this.#containers.length + 1;
    const address = `10.0.0.${number}`;
    const image = {
      '/etc': this.#path('etc'),
      '/opt/bin': this.#path('bin'),
      '/opt/conclave': root,
      '/opt/node': dirname(process.execPath),
    };
    const variables = Object.entries({ ...env, PATH: '/opt/bin:/usr/bin:/bin' }).map((pair) => `'${pair.join('=')}'`);
    const boot = `
      ip link add eth0 type veth peer name port${number} netns ${this.#network.pid}
      nsenter ${this.#inNetwork().join(' ')} ip link set port${number} master lan up
      ip address add ${address}/24 dev eth0
      ip link set eth0 up
      ip link set lo up
      mount -t tmpfs -o mode=755 tmpfs ${this.#path('root')}
      cd ${this.#path('root')}
      bind() { mkdir -p .$1; mount --rbind $2 .$1; }
      for path in /bin /dev /lib /lib64 /proc /usr; do [ ! -e $path ] || bind $path $path; done
      ${Object.entries({ ...image, ...mounts })
        .map(([target, source]) => `bind ${target} ${source}`)
        .join('\n')}
      mount -o remount,ro .
      exec chroot --userspec=${user}:${group} . env ${variables.join(' ')} sh -c 'echo started; exec "$@"' sh "$@"`;
    const child = new Child(['--net', '--mount', 'sh', '-ec', boot, 'boot', ...command], { program: 'unshare' });
    this.#containers.push(child);
    await child.line(/^started$/, waitTimeoutMs);
    const enter = `nsenter -t ${child.pid} --net --mount --root --wd --setuid ${user} --setgid ${group}`;
    return { process: child, address, execScript: `exec ${enter} env ${variables.join(' ')} "$@"` };
  }

  /** Replaces /etc/hosts in all containers. */
  setHosts(lines: readonly string[]): void {
    writeFileSync(this.#path('hosts'), `${['127.0.0.1 localhost', ...lines].join('\n')}\n`);
    renameSync(this.#path('hosts'), this.#path('etc/hosts'));
  }

  /** Runs curl in the containers' network. Rejects unless the response has a successful status. */
  async curl(...args: readonly string[]): Promise<string> {
    const curl = ['curl', '--silent', '--show-error', '--fail', '--noproxy', '*', '--max-time', '5', ...args];
    return (await promisify(execFile)('nsenter', [...this.#inNetwork(), ...curl])).stdout;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([this.#network, ...this.#containers].map(async (child) => child[Symbol.asyncDispose]()));
    this.#directory[Symbol.dispose]();
  }

  #inNetwork(): string[] {
    return ['-t', `${this.#network.pid}`, '--net'];
  }

  #path(name: string): string {
    return join(this.#directory.path, name);
  }
}
