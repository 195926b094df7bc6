// The services of the company in the docs, under their host names there. All have certificates from its private CA.
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { createServer as createTlsServer } from 'node:tls';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { createAuthority, issueCertificate } from '@conclave/server';
import { startObjectStore } from '../operations/object-store.ts';
import { IdentityProvider } from '../sign-in/identity-provider.ts';
import type { KubernetesCluster } from './kubernetes-cluster.ts';
import { sandboxAddress } from './sandbox.ts';

/** An empty OCI registry that needs no credentials. */
export const registryHost = 'registry.acme.example:5000';

const redirectUris = ['https://localhost:7400/', 'http://127.0.0.1:7399/callback/sso.acme.example'];

export interface Company extends AsyncDisposable {
  readonly receiver: WebhookReceiver;
}

/**
 * Starts sso.acme.example, s3.acme.example, hooks.acme.example and the registry. Puts `company-ca.crt` and `slack.url`
 * into the sandbox's home. Only the registry is trusted without that CA. Needs `seaweedfs` and `docker-registry`.
 */
export async function startCompany(cluster: KubernetesCluster): Promise<Company> {
  const { sandbox } = cluster;
  const authority = await createAuthority('Acme', 2);
  const certificate = await issueCertificate(authority, ['*.acme.example'], 1);
  const folder = join(sandbox.home, '.company');
  mkdirSync(folder);
  writeFileSync(join(sandbox.home, 'company-ca.crt'), authority.cert);
  writeFileSync(join(folder, 'tls.crt'), certificate.cert);
  writeFileSync(join(folder, 'tls.key'), certificate.key);

  const publish = async (host: string, server: Server): Promise<void> => {
    await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    await cluster.publish(host, (server.address() as AddressInfo).port);
  };
  const behindTls = (url: string): Server =>
    createTlsServer(certificate, (socket) => {
      pipeline(socket, connect(Number(new URL(url).port), '127.0.0.1'), socket, () => {});
    });

  const tls = { certificate: join(folder, 'tls.crt'), key: join(folder, 'tls.key') };
  const storage = { filesystem: { rootdirectory: '/var/lib/registry' } };
  writeFileSync(join(folder, 'registry.json'), JSON.stringify({ version: 0.1, storage, http: { addr: ':5000', tls } }));
  await sandbox.run(`
    echo ${sandboxAddress} ${new URL(`https://${registryHost}`).hostname} >> /etc/hosts
    cp company-ca.crt /etc/ssl/certs/acme.pem`);
  const registry = sandbox.spawn(['docker-registry', 'serve', join(folder, 'registry.json')]);

  const sso = createHttpsServer(certificate);
  const provider = new IdentityProvider(sso, { issuer: 'https://sso.acme.example', ca: authority.cert, redirectUris });
  await publish('sso.acme.example', sso);

  const receiver = await WebhookReceiver.start();
  await publish('hooks.acme.example', behindTls(receiver.url));
  writeFileSync(join(sandbox.home, 'slack.url'), `https://hooks.acme.example${receiver.path}\n`);

  const store = await startObjectStore(folder);
  await publish('s3.acme.example', behindTls(store.env['AWS_ENDPOINT_URL'] ?? ''));

  await registry.line(/listening on/, waitTimeoutMs);
  return {
    receiver,
    async [Symbol.asyncDispose]() {
      await Promise.all([provider, receiver, store].map(async (service) => service[Symbol.asyncDispose]()));
    },
  };
}
