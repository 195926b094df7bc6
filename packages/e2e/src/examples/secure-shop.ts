// The shop of `npm run demo` as a company would run it: with TLS, two namespaces, and no admin after the setup.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createNamespace } from '@conclave/admin-tasks';
import { type Client, connect } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import { conclaveArguments, runConclave } from '@conclave/harness/processes/conclave-program';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { adminSocketPath } from '@conclave/server';
import { Cluster, type ClusterOptions } from '../../../../docs/examples/shop/demo/cluster.ts';
import { type IncidentName, incidents, instances } from '../../../../docs/examples/shop/demo/incidents.ts';
import { Shop, type ShopOptions } from '../../../../docs/examples/shop/demo/shop.ts';
import { fromSource } from './program.ts';

const timeoutMs = 90_000;

export interface SecureShop extends AsyncDisposable {
  readonly directory: string;
  readonly cluster: Cluster;
  /** The path of the certificate that has signed those of the members. */
  readonly ca: string;
  /** web-1 to web-3 in `prod/shop/`. Its `books` have the counts, and `restart` replaces an instance. */
  readonly production: Shop;
  /** test-1 in `staging/shop/`. */
  readonly staging: Shop;
  /** Has only the role `prod-shop-oncall`. The client has no namespace. */
  readonly onCall: { readonly token: string; readonly client: Client };
  /** The errors and warnings of the instances, and the errors of the members. */
  readonly errors: readonly string[];
  /** Stages an incident in production. Resolves when it is over, with the sentence that the demo prints. */
  readonly stage: (incident: IncidentName) => Promise<string>;
}

/** The programs that run as members and as instances. */
export type Programs = Pick<ClusterOptions, 'command'> & Pick<ShopOptions, 'nodeArguments' | 'service'>;

function workspacePrograms(): Programs {
  return { command: conclaveArguments([]), nodeArguments: fromSource, service: '../service.ts' };
}

export async function startSecureShop({ command, ...program }: Programs = workspacePrograms()): Promise<SecureShop> {
  const folder = temporaryDirectory();
  const directory = folder.path;
  const started: AsyncDisposable[] = [];
  const keep = <T extends AsyncDisposable>(resource: T): T => {
    started.unshift(resource);
    return resource;
  };
  const close = async (): Promise<void> => {
    for (const resource of started) await resource[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  };
  const errors: string[] = [];
  const log = (line: string): void => void errors.push(line);
  try {
    const tls = await createCertificate(join(directory, 'certs'));
    const ports = await stablePorts(6);
    const cluster = keep(new Cluster({ directory, command, ports, tls, log }));
    const { endpoints } = cluster;
    await using admin = await connect({ endpoints: [`unix:${adminSocketPath(cluster.dataOf(1))}`], timeoutMs });
    const enroll = async (name: string, roles: readonly string[]): Promise<SecureShop['onCall']> => {
      const { token } = await createToken(admin, name, { roles });
      const options = { endpoints, ca: readFileSync(tls.ca), credentials: token, timeoutMs, onError: () => {} };
      return { token, client: keep(await connect(options)) };
    };
    const prepare = async (stage: string, person: string, names: readonly string[]): Promise<Shop> => {
      const namespace = `${stage}/shop/`;
      const { roles } = await createNamespace(admin, namespace);
      const owner = (await enroll(person, [roles.owner, roles.oncall])).client.namespace(namespace);
      const variables = {
        CONCLAVE_ENDPOINTS: endpoints.join(),
        CONCLAVE_CA: tls.ca,
        CONCLAVE_NAMESPACE: namespace,
        CONCLAVE_TOKEN: (await createToken(admin, `shop-${stage}`, { roles: [roles.app] })).token,
      };
      const ledgerFile = join(directory, `${stage}.db`);
      return keep(new Shop({ ...program, owner, instances: names, variables, ledgerFile, log }));
    };
    const production = await prepare('prod', 'ann', instances);
    const staging = await prepare('staging', 'bo', ['test-1']);
    const onCall = await enroll('olga', ['prod-shop-oncall']);
    await staging.open();
    await production.open();
    const stage: SecureShop['stage'] = async (name) => incidents[name].stage(production, cluster);
    return { directory, cluster, ca: tls.ca, production, staging, onCall, errors, stage, [Symbol.asyncDispose]: close };
  } catch (cause) {
    await close();
    throw new Error(`the shop did not start\n${errors.join('\n')}`, { cause });
  }
}

async function createCertificate(folder: string): Promise<Record<'ca' | 'cert' | 'key', string>> {
  const { code, stderr } = await runConclave(['cert', 'create', folder, '127.0.0.1']);
  assert.equal(code, 0, stderr);
  return { ca: join(folder, 'ca.crt'), cert: join(folder, '127.0.0.1.crt'), key: join(folder, '127.0.0.1.key') };
}
