// Runs a proxy in front of a cluster, with the settings in docs/operations/proxies.md.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '@conclave/harness/processes/child';
import { startNginx } from '@conclave/harness/processes/nginx-server';
import { programPath } from '@conclave/harness/processes/requires';
import type { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { issueCertificate } from '@conclave/server';
import { root } from '@conclave/tooling/workspace';

export const proxyNames = ['nginx', 'traefik', 'haproxy'] as const;
export const publicName = 'conclave.example.com';

/** Gives the three members the certificate that the page asks for, and writes the proxy's. */
export async function issueCertificates(cluster: SecureCluster): Promise<void> {
  cluster.writeCertificate(await issueCertificate(cluster.authority, ['127.0.0.1', 'conclave.internal'], 365));
  for (const id of [1, 2, 3]) await cluster.member(id).reloadCertificate();
  const { cert, key } = await issueCertificate(cluster.authority, [publicName, '127.0.0.1'], 365);
  for (const [name, pem] of Object.entries({ cert, key, 'cert-and-key': `${cert}\n${key}` }))
    writeFileSync(join(cluster.directory.path, `${name}.pem`), pem);
}

/** The proxy may not be ready when this resolves. */
export async function startProxy(
  name: (typeof proxyNames)[number],
  cluster: SecureCluster,
  port: number,
  edit = (settings: string): string => settings,
): Promise<Child> {
  const { path } = cluster.directory;
  const page = readFileSync(join(root, 'docs/operations/proxies.md'), 'utf8');
  const settings = edit(new RegExp(`^## ${name}\n.*?\`\`\`\\w+\n(.*?)\`\`\``, 'ims').exec(page)![1]!)
    .replaceAll(/10\.0\.0\.(\d):7400/g, (_, id) => `127.0.0.1:${cluster.member(Number(id)).clientPort}`)
    .replace(/ :?443 /, ` 127.0.0.1:${port} `)
    // On a busy machine, a handshake can take seconds.
    .replaceAll(/ 1s\b/g, ' 30s')
    .replace('/readyz, interval', '/readyz, timeout: 30s, interval')
    .replace('timeout connect', 'timeout check 30s\n  timeout connect')
    .replaceAll('/etc/proxy', path)
    .replaceAll('/etc/conclave/ca.crt', cluster.environment.CONCLAVE_CA);
  if (name === 'nginx') return startNginx(path, settings);
  const file = join(path, `${name}.yml`);
  const certificate = `{ certFile: ${path}/cert.pem, keyFile: ${path}/key.pem }`;
  const tls = `tls: { stores: { default: { defaultCertificate: ${certificate} } } }\n`;
  writeFileSync(file, name === 'haproxy' ? settings : settings + tls);
  const traefikFlags = [
    `--entrypoints.web.address=127.0.0.1:${port}`,
    '--entrypoints.web.transport.respondingTimeouts.readTimeout=0',
    '--entrypoints.web.transport.lifeCycle.graceTimeOut=1ms',
    `--providers.file.filename=${file}`,
    '--global.checknewversion=false',
  ];
  return new Child(name === 'haproxy' ? ['-f', file] : traefikFlags, { program: programPath(name) as string });
}
