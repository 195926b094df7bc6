// A temporary nginx, independent of any system service.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Child } from './child.ts';
import { programPath } from './requires.ts';
import { waitFor } from './wait-for.ts';

const startTimeoutMs = 30_000;

/** Runs nginx with `site` as its `http` block, and waits until it listens. Guard the test with `requires('nginx')`. */
export async function startNginx(directory: string, site: string): Promise<Child> {
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  // A master process would set its title, which overwrites the environment that family.ts needs to find it.
  const main = 'daemon off; master_process off; pid nginx.pid; events {}';
  writeFileSync(join(directory, 'nginx.conf'), `${main} http { access_log off; ${temporaryPaths.join(' ')}\n${site} }`);
  const child = new Child(['-p', directory, '-c', 'nginx.conf', '-e', 'stderr'], {
    program: programPath('nginx') as string,
  });
  try {
    await waitFor(
      async () => existsSync(join(directory, 'nginx.pid')),
      startTimeoutMs,
      () => `nginx did not start\n${child.output()}`,
    );
    return child;
  } catch (error) {
    await child[Symbol.asyncDispose]();
    throw error;
  }
}
