// Skips tests that need something this machine lacks: `test(name, { skip: requires('strace') }, …)`.
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';

export type Facility =
  | 'actionlint'
  | 'age'
  | 'catatonit'
  | 'chromium'
  | 'containerd'
  | 'coredns'
  | 'cosign'
  | 'curl'
  | 'debootstrap'
  | 'docker'
  | 'docker-compose'
  | 'docker-registry'
  | 'etcd'
  | 'etcdctl'
  | 'firefox'
  | 'gcc'
  | 'git'
  | 'git-history'
  | 'haproxy'
  | 'helm'
  | 'iptables'
  | 'kube-apiserver'
  | 'kube-controller-manager'
  | 'kube-proxy'
  | 'kube-scheduler'
  | 'kubectl'
  | 'kubelet'
  | 'lemonldap'
  | 'linux'
  | 'namespaces'
  | 'nginx'
  | 'node26'
  | 'npm'
  | 'openssl'
  | 'patroni'
  | 'plpython'
  | 'podman'
  | 'postgres'
  | 'promtool'
  | 'python-etcd3'
  | 'python'
  | 'redis'
  | 'root'
  | 'script'
  | 'seaweedfs'
  | 'ps'
  | 'setfacl'
  | 'setpriv'
  | 'slirp4netns'
  | 'skopeo'
  | 'spin'
  | 'ssh'
  | 'strace'
  | 'systemd-nspawn'
  | 'traefik';

const programs: Readonly<Partial<Record<Facility, readonly string[]>>> = {
  actionlint: ['actionlint'],
  age: ['age'],
  catatonit: ['catatonit'],
  chromium: ['chromium', 'chromium-browser', 'google-chrome'],
  containerd: ['containerd'],
  coredns: ['coredns'],
  cosign: ['cosign'],
  curl: ['curl'],
  debootstrap: ['debootstrap'],
  docker: ['docker'],
  'docker-compose': ['docker-compose'],
  'docker-registry': ['docker-registry'],
  etcd: ['etcd'],
  etcdctl: ['etcdctl'],
  firefox: ['firefox-esr', 'firefox'],
  gcc: ['gcc'],
  git: ['git'],
  haproxy: ['haproxy'],
  helm: ['helm'],
  iptables: ['iptables'],
  'kube-apiserver': ['kube-apiserver'],
  'kube-controller-manager': ['kube-controller-manager'],
  'kube-proxy': ['kube-proxy'],
  'kube-scheduler': ['kube-scheduler'],
  kubectl: ['kubectl'],
  kubelet: ['kubelet'],
  nginx: ['nginx'],
  node26: ['node26'],
  npm: ['npm'],
  openssl: ['openssl'],
  patroni: ['patroni'],
  podman: ['podman'],
  postgres: ['initdb'],
  promtool: ['promtool'],
  python: ['python3'],
  redis: ['redis-server'],
  script: ['script'],
  seaweedfs: ['weed'],
  ps: ['ps'],
  setfacl: ['setfacl'],
  setpriv: ['setpriv'],
  slirp4netns: ['slirp4netns'],
  skopeo: ['skopeo'],
  spin: ['spin'],
  ssh: ['ssh'],
  strace: ['strace'],
  'systemd-nspawn': ['systemd-nspawn'],
  traefik: ['traefik'],
};

/** Returns the reason to skip, or false. With CONCLAVE_TEST_REQUIRE=all, the runner counts a skip as a failure. */
export function requires(...facilities: readonly Facility[]): string | false {
  const missing = facilities.flatMap((facility) => describeIfMissing(facility) ?? []);
  return missing.length > 0 ? `this machine has ${missing.join(' and ')}` : false;
}

/** Returns the path of the facility's executable, if it is installed. */
export function programPath(facility: Facility): string | undefined {
  for (const name of programs[facility] ?? []) {
    for (const folder of searchPath()) {
      if (isExecutable(join(folder, name))) return join(folder, name);
    }
  }
  return undefined;
}

/** Debian installs the PostgreSQL server here, one folder per version, outside PATH. */
const postgresVersions = '/usr/lib/postgresql';

function searchPath(): string[] {
  const versions = existsSync(postgresVersions) ? readdirSync(postgresVersions) : [];
  const path = (process.env['PATH'] ?? '').split(delimiter);
  return [...path, ...versions.map((version) => join(postgresVersions, version, 'bin'))];
}

function describeIfMissing(facility: Facility): string | undefined {
  if (facility === 'root') return process.getuid?.() === 0 ? undefined : 'no root for this test';
  if (facility === 'plpython') return hasPlPython() ? undefined : 'no PL/Python with PyJWT';
  if (facility === 'python-etcd3') return hasPythonModules('etcd3') ? undefined : 'no python-etcd3';
  if (facility === 'lemonldap') return existsSync('/usr/share/lemonldap-ng/portal') ? undefined : 'no LemonLDAP::NG';
  if (facility === 'namespaces') return hasNamespaces() ? undefined : 'no network and mount namespaces for this user';
  if (facility === 'git-history') return hasGitHistory() ? undefined : 'no full Git history (git fetch --unshallow)';
  if (facility === 'linux') return process.platform === 'linux' ? undefined : 'no Linux';
  return programPath(facility) === undefined ? `no ${facility}` : undefined;
}

function hasGitHistory(): boolean {
  const gitDirectory = join(import.meta.dirname, '../../../../.git');
  const args = ['--git-dir', gitDirectory, 'rev-parse', '--is-shallow-repository'];
  return spawnSync('git', args, { encoding: 'utf8' }).stdout?.trim() === 'false';
}

function hasPlPython(): boolean {
  const hasExtension = searchPath().some((folder) => existsSync(join(folder, '../lib/plpython3.so')));
  return hasExtension && hasPythonModules('jwt', 'cryptography');
}

function hasPythonModules(...names: readonly string[]): boolean {
  return spawnSync('/usr/bin/python3', ['-c', `import ${names.join()}`]).status === 0;
}

function hasNamespaces(): boolean {
  const probe = 'ip link add type veth && ip link add type bridge && grep -q overlay /proc/filesystems';
  return spawnSync('unshare', ['--net', '--mount', 'sh', '-c', probe]).status === 0;
}

function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
