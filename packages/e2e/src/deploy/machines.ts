// Debian machines that systemd-nspawn boots in a sandbox, with their own systemd, journal and sshd.
import { join } from 'node:path';
import type { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { debianRoot } from './debian-root.ts';
import { hostAddress, type Sandbox } from './sandbox.ts';

const packages = ['systemd-sysv', 'dbus', 'openssh-server', 'curl', 'openssl', 'procps'];
const sshFolder = '/var/lib/machines/template/root/.ssh';
const ssh = `ssh -F ${sshFolder}/config -i ${sshFolder}/id_ed25519`;
/** A script can be a whole guide. */
const scriptTimeoutMs = 300_000;
const readBootId = 'cat /proc/sys/kernel/random/boot_id';

/** A machine on which a test runs Bash scripts as root, over SSH. */
export class Machine {
  readonly address: string;
  readonly #sandbox: Sandbox;

  constructor(sandbox: Sandbox, address: string) {
    this.#sandbox = sandbox;
    this.address = address;
  }

  /** Returns the script's trimmed stdout. Rejects with its output if one of its commands fails. */
  async run(...script: readonly string[]): Promise<string> {
    return this.#sandbox.run(this.#login(['set -euo pipefail', ...script]), { timeoutMs: scriptTimeoutMs });
  }

  /** Like a terminal, goes on after a command has failed. Returns both stdout and stderr. */
  async paste(...script: readonly string[]): Promise<string> {
    return this.#sandbox.run(this.#login(['exec 2>&1', ...script, 'true']));
  }

  /** Starts a script that runs until the sandbox is disposed. */
  spawn(...script: readonly string[]): Child {
    return this.#sandbox.spawn(['bash', '-c', this.#login(script)]);
  }

  async reboot(): Promise<void> {
    const bootId = await this.run(readBootId, 'systemd-run --on-active 0.1 --timer-property AccuracySec=1ms reboot');
    await this.waitUntilBooted(bootId);
  }

  async waitUntilBooted(previousBootId = ''): Promise<void> {
    const isUp = this.#login([`[ "$(${readBootId})" != "${previousBootId}" ]`]);
    await this.#sandbox.run(`until ${isUp} do sleep 0.2; done`);
    await this.run('systemctl is-system-running --wait');
  }

  /** The script arrives on stdin, as if pasted into a terminal, where a command that reads stdin consumes it. */
  #login(script: readonly string[]): string {
    return `${ssh} root@${this.address} bash <<'END_OF_SCRIPT'\n${script.join('\n')}\nEND_OF_SCRIPT\n`;
  }
}

/**
 * Boots machines with addresses in 10.0.0.0/24. They have Node.js and npm, which takes the scope @conclave from the
 * host's `registryPort`.
 */
export async function bootMachines(
  sandbox: Sandbox,
  machines: readonly Machine[],
  registryPort: number,
): Promise<void> {
  const args = [
    await debianRoot(packages),
    `http://${hostAddress}:${registryPort}`,
    ...machines.map(({ address }) => address),
  ];
  const env = { NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] };
  const boot = sandbox.spawn(['bash', join(import.meta.dirname, 'machines.sh'), ...args], { env });
  // Until then, the machines' addresses lead out of the sandbox.
  await boot.line(/^the network is up$/, waitTimeoutMs);
  await Promise.all(machines.map(async (machine) => machine.waitUntilBooted())).catch((cause: unknown) => {
    throw new Error(`the machines did not boot:\n${boot.output()}`, { cause });
  });
}
