import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { stringify } from 'yaml';
import { codeBlocks, followSetup, runScript } from './documented-setup.ts';

const serverKey = 'traefik/http/services/shop/loadbalancer/servers/0/url';

/** Starts a web server that responds with its name, and returns its URL. */
async function startBackend(context: TestContext, name: string): Promise<string> {
  const server = createServer((_, response) => response.end(name)).listen(0, '127.0.0.1');
  context.after(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('Traefik takes its routes from Conclave and follows changes', { skip: requires('traefik') }, async (context) => {
  await using cluster = await SecureCluster.start({ member: { etcd: true } });
  const [blue, green] = [await startBackend(context, 'blue'), await startBackend(context, 'green')];
  const { providers } = (await followSetup('Traefik', cluster)) as { providers: object };
  await runScript(codeBlocks('Traefik')[2]!.replace('http://10.0.0.7:8080', blue), cluster.environment);

  const [port] = await stablePorts(1);
  const file = join(cluster.directory.path, 'traefik.yml');
  const configuration = {
    global: { checkNewVersion: false },
    entryPoints: { web: { address: `127.0.0.1:${port}` } },
    providers: { ...providers, providersThrottleDuration: '10ms' },
  };
  writeFileSync(file, stringify(configuration));
  await using traefik = new Child([`--configFile=${file}`], { program: 'traefik' });
  const serves = async (expected: string): Promise<boolean> =>
    waitFor(
      async () => (await (await fetch(`http://127.0.0.1:${port}/shop`).catch(() => null))?.text()) === expected,
      waitTimeoutMs,
      () => `Traefik does not respond with ${expected}\n${traefik.output()}`,
      50,
    );
  await serves('blue');

  await cluster.admin.put(serverKey, green);
  await serves('green');

  // Traefik does not log in again, so its token must survive a change of the access rules and a restart.
  await cluster.tokenFor('another', 'keys read another/');
  await cluster.member(1).stop();
  await cluster.run(1);
  await cluster.admin.put(serverKey, blue);
  await serves('blue');

  await cluster.admin.delete('traefik/http/routers/shop/rule');
  await serves('404 page not found\n');
});
