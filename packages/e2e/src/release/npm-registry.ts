import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { installLocked } from '../packaging/install.ts';
import { type Environment, execute } from './step.ts';

export interface NpmRegistry extends AsyncDisposable {
  /** Points npm at this registry. A cache of its own keeps `npx` from running the packages of an earlier rehearsal. */
  readonly env: Environment;
}

/** Installs the release tools in `folder`, and starts Verdaccio. It proxies this machine's registry. */
export async function startNpmRegistry(folder: string, port: number): Promise<NpmRegistry> {
  mkdirSync(folder, { recursive: true });
  installLocked('release-tools', folder);
  const address = `127.0.0.1:${port}`;
  const config = {
    storage: 'storage',
    max_body_size: '100mb',
    web: { enable: false },
    log: { type: 'stdout', format: 'json', level: 'warn' },
    uplinks: { upstream: { url: await execute(['npm', 'config', 'get', 'registry']) } },
    packages: {
      '@conclave/*': { access: '$all', publish: '$all' },
      '**': { access: '$all', proxy: 'upstream' },
    },
  };
  writeFileSync(join(folder, 'verdaccio.yaml'), JSON.stringify(config));
  // This replaces the user's .npmrc, whose scopes and tokens could send a rehearsal to the real registry.
  writeFileSync(join(folder, 'npmrc'), `//${address}/:_authToken=rehearsal\nupdate-notifier=false\naudit=false\n`);

  const args = ['node_modules/verdaccio/bin/verdaccio', '--config', 'verdaccio.yaml', '--listen', address];
  const verdaccio = new Child(args, { cwd: folder, env: { NODE_EXTRA_CA_CERTS: process.env['NODE_EXTRA_CA_CERTS'] } });
  await verdaccio.line(/http address/, waitTimeoutMs);
  return {
    env: {
      npm_config_registry: `http://${address}/`,
      npm_config_userconfig: join(folder, 'npmrc'),
      npm_config_cache: join(folder, 'cache'),
    },
    [Symbol.asyncDispose]: async () => verdaccio[Symbol.asyncDispose](),
  };
}
