// A workstation and servers for tests of deployment guides. Each is a Linux network and mount namespace, so nothing
// that a guide installs reaches the real machine.
import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';

/** Arguments: a scratch directory, the repository and Node.js. The last two are mounted for all users. */
const boot = `
  mount -t tmpfs -o mode=755 tmpfs "$1"
  cd "$1"
  mkdir repository
  mount --bind -o ro "$2" repository
  touch node
  mount --bind -o ro "$3" node
  for path in /etc /opt /usr/local/bin /var/lib /var/log; do
    mkdir -p upper$path work$path
    mount -t overlay -o lowerdir=$path,upperdir=$1/upper$path,workdir=$1/work$path overlay $path
  done
  ip link set lo up
  echo booted
  exec sleep infinity`;

export class Machines implements AsyncDisposable {
  readonly #directory = temporaryDirectory();
  readonly #scratch = join(this.#directory.path, 'scratch');
  readonly #bin = join(this.#directory.path, 'bin');
  /** The user's home directory on the workstation. Each server's service also logs here, to `ADDRESS.log`. */
  readonly home: string = join(this.#directory.path, 'home');
  readonly #children: Child[] = [];
  #workstation = 0;

  /** Starts the workstation and the servers, whose addresses must be in 10.0.0.0/24. */
  async start(servers: readonly string[]): Promise<void> {
    chmodSync(this.#directory.path, 0o755);
    for (const path of [this.#scratch, this.#bin, this.home]) mkdirSync(path);
    this.#workstation = await this.#boot();
    configure(this.#workstation, 'link add name lan up type bridge', 'address add 10.0.0.254/24 dev lan');
    for (const [i, address] of servers.entries()) {
      const pid = await this.#boot();
      configure(
        this.#workstation,
        `link add name port${i} type veth peer name eth0 netns ${pid}`,
        `link set port${i} master lan up`,
      );
      configure(pid, `address add ${address}/24 dev eth0`, 'link set eth0 up');
      this.#script(`root@${address}`, `SERVER=${address} exec nsenter -t ${pid} --net --mount sh -c "$*"`);
    }
    this.#writeSubstitutes();
  }

  /** Runs a Bash script on the workstation, in the repository. Services that it starts run until disposal. */
  run(script: string): Child {
    const bash = ['bash', '-euo', 'pipefail', '-c', `cd ${this.#scratch}/repository\n${script}`];
    const env = {
      HOME: this.home,
      PATH: `${this.#bin}:${this.#scratch}:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin`,
      no_proxy: '*',
    };
    const child = new Child(['-t', `${this.#workstation}`, '--net', '--mount', ...bash], { program: 'nsenter', env });
    this.#children.push(child);
    return child;
  }

  /** Returns an executable that runs `program` in the workstation's network. */
  onWorkstation(program: string): string {
    return this.#script('on-workstation', `exec nsenter -t ${this.#workstation} --net ${program} "$@"`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#children.map(async (child) => child[Symbol.asyncDispose]()));
    this.#directory[Symbol.dispose]();
  }

  async #boot(): Promise<number> {
    const shell = ['sh', '-ec', boot, 'boot', this.#scratch, root, process.execPath];
    const child = new Child(['--net', '--mount', '--propagation', 'private', ...shell], { program: 'unshare' });
    this.#children.push(child);
    await child.line(/^booted$/, waitTimeoutMs);
    return child.pid;
  }

  #writeSubstitutes(): void {
    const repository = join(this.#scratch, 'repository');
    const args = conclaveArguments([]).map((part) => part.replace(root, repository));
    const program = this.#script('installed-program', `exec node ${args.join(' ')} "$@"`);
    this.#script('ssh', 'unset CONCLAVE_ENDPOINTS CONCLAVE_CA CONCLAVE_TOKEN_FILE; exec "$@"');
    this.#script('scp', 'to=${!#}; ssh "${to%%:*}" "cd $PWD && cp ${*:1:$#-1} ${to#*:}"');
    this.#script(
      'npm',
      `[ "$1" = install ] || exit 0
      install -D ${program} node_modules/.bin/conclave
      ln -sf ${repository}/node_modules/@conclave node_modules/`,
    );
    this.#script(
      'systemctl',
      `unit=/etc/systemd/system/\${!#}.service
      setting() { sed -n "s/^$1=//p" $unit; }
      case $1 in
        cat) cat $unit ;;
        reload) MAINPID=$(cat $unit.pid) sh -c "$(setting ExecReload)" ;;
        stop | kill)
          [ -e $unit.pid ] || exit 0
          pid=$(cat $unit.pid)
          rm $unit.pid
          kill -s $([ $1 = stop ] && echo TERM || echo KILL) $pid
          while ps -o state= -p $pid | grep -qv Z; do sleep 0.05; done ;;
        start)
          user=$(setting User)
          variables="$(setting Environment) $(cat $(setting EnvironmentFile | tr -d -) 2>/dev/null || true)"
          umask $(setting UMask)
          setpriv --reuid $user --regid $user --clear-groups env $variables $(setting ExecStart) &>> ~/$SERVER.log &
          echo $! > $unit.pid ;;
      esac`,
    );
  }

  #script(name: string, body: string): string {
    const path = join(this.#bin, name);
    writeFileSync(path, `#!/bin/bash -e\n${body}\n`, { mode: 0o755 });
    return path;
  }
}

/** Runs `ip` commands in the network namespace of a process. */
function configure(pid: number, ...commands: readonly string[]): void {
  execFileSync('nsenter', ['-t', `${pid}`, '--net', 'ip', '-batch', '-'], { input: `${commands.join('\n')}\n` });
}
