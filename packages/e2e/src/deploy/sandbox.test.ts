import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { scriptArguments } from '@conclave/harness/processes/script';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { hostAddress, Sandbox, sandboxFacilities } from './sandbox.ts';

const skip = requires(...sandboxFacilities, 'curl');

test('a sandbox reaches a server of the host, and cannot change its files or kernel settings', { skip }, async () => {
  await using server = createServer((_, response) => response.end('from the host')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await using sandbox = await Sandbox.start();
  assert.equal(await sandbox.run(`curl --silent --noproxy '*' http://${hostAddress}:${port}`), 'from the host');

  const files = ['/etc', '/run', '/usr/local/bin', '/var/lib'].map((folder) => `${folder}/written-in-a-sandbox`);
  await sandbox.run(`touch ${files.join(' ')}`);
  assert.deepEqual(files.filter(existsSync), []);
  await assert.rejects(sandbox.run(': >>/proc/sys/vm/swappiness'), /Read-only file system/);
});

test('nothing is left of a sandbox after its test is killed', { skip }, async () => {
  await using owner = new Child(scriptArguments(join(import.meta.dirname, 'sandbox.process.ts')));
  const home = await owner.line(/\/home$/, waitTimeoutMs);
  const findCgroups = (): string =>
    execFileSync('find', ['/sys/fs/cgroup', '-ignore_readdir_race', '-name', `of-${owner.pid}`], { encoding: 'utf8' });
  assert.notEqual(findCgroups(), '');
  await owner.kill();
  await waitFor(
    () => !existsSync(home) && owner.runningPids.length === 0 && findCgroups() === '',
    waitTimeoutMs,
    () => `${home}, the processes [${owner.runningPids.join()}] or these cgroups are left: ${findCgroups()}`,
    100,
  );
});
