// Podman in a sandbox, with a local stand-in for the Dockerfile's base image, because tests pull nothing.
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { programPath } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { debianRoot } from './debian-root.ts';
import type { Sandbox } from './sandbox.ts';

/** The sandbox has no systemd, and root may lack the capability to raise a limit. */
const configure = `
  files=$(ulimit -Hn) processes=$(ulimit -Hu | sed s/unlimited/-1/)
  mkdir -p /etc/containers
  cat >/etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=$files:$files", "nproc=$processes:$processes"]
log_driver = "k8s-file"
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
runtime = "runc"
[network]
network_backend = "netavark"
END
  printf '[storage]\\ndriver = "overlay"\\nrunroot = "/run/containers"\\ngraphroot = "/var/lib/containers"\\n' \\
    >/etc/containers/storage.conf`;

export async function configurePodman(sandbox: Sandbox): Promise<void> {
  await sandbox.run(configure);
}

/** Like the official image, the stand-in has a user `node`, and no curl, OpenSSL, ps or CA certificates. */
export async function importBaseImage(sandbox: Sandbox): Promise<void> {
  await sandbox.run(`
    tar --create --directory ${await debianRoot()} . | podman import --quiet - debian
    podman build --quiet --network none --tag docker.io/library/node:26-bookworm-slim - <<END
FROM localhost/debian
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
RUN useradd --uid 1000 --user-group --create-home node
END`);
}

/** Serves Docker's API with Podman, so that the real `docker` and `docker compose` work in the sandbox. */
export async function startDocker(sandbox: Sandbox): Promise<void> {
  await configurePodman(sandbox);
  await sandbox.run(`install -d .docker/cli-plugins && ln -s ${programPath('docker-compose')} .docker/cli-plugins`);
  const service = sandbox.spawn(['podman', 'system', 'service', '--time=0', 'unix:///run/docker.sock']);
  await waitFor(
    async () => (await sandbox.run('[ ! -S /run/docker.sock ] || echo listening')) !== '',
    waitTimeoutMs,
    () => service.output(),
    100,
  );
}
