import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '@conclave/harness/processes/child';
import { OpensslPki } from '@conclave/harness/processes/openssl-pki';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import type { Facility } from '@conclave/harness/processes/requires';
import { type Environment, execute } from './step.ts';

export const ociFacilities: readonly Facility[] = ['cosign', 'docker-registry', 'helm', 'openssl', 'skopeo'];

export interface OciRegistry extends AsyncDisposable {
  /** Host and port. */
  readonly address: string;
  /** The signing keys are `KEY.key` and `KEY.pub`. */
  readonly key: string;
  /** Makes Helm, cosign and skopeo trust this registry, so that they need no flags that a real release lacks. */
  readonly env: Environment;
}

/** Starts a registry for images and charts, with TLS, and creates a key pair to sign them with. */
export async function startOciRegistry(folder: string, port: number): Promise<OciRegistry> {
  mkdirSync(folder, { recursive: true });
  const address = `127.0.0.1:${port}`;
  const pki = new OpensslPki(folder);
  const authority = pki.authority('rehearsal', null);
  const server = pki.server(authority);
  const config = {
    version: '0.1',
    storage: { filesystem: { rootdirectory: 'storage' } },
    http: { addr: address, tls: { certificate: 'server.pem', key: 'server.pem' } },
  };
  writeFileSync(join(folder, 'ca.crt'), authority.cert);
  writeFileSync(join(folder, 'server.pem'), server.cert + server.key);
  writeFileSync(join(folder, 'registry.yaml'), JSON.stringify(config));
  const env = { SSL_CERT_FILE: join(folder, 'ca.crt'), COSIGN_PASSWORD: '' };
  await execute(['cosign', 'generate-key-pair'], { cwd: folder, env });

  const registry = new Child(['serve', 'registry.yaml'], { program: 'docker-registry', cwd: folder });
  await registry.line(/listening on/, waitTimeoutMs);
  return {
    address,
    key: join(folder, 'cosign'),
    env,
    [Symbol.asyncDispose]: async () => registry[Symbol.asyncDispose](),
  };
}
