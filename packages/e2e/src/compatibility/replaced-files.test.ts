// Installing the next release deletes the files of the running one (docs/decisions/packaging.md).
import assert from 'node:assert/strict';
import { cpSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { conclaveScript } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { root } from '@conclave/tooling/workspace';
import { applyDamage } from '../repair/damage.ts';
import { startRepairable, superviseUntilHealthy } from '../repair/supervisor.ts';

/** Copies the bundled command into `folder`, and returns the path of its launcher. */
function install(folder: string): string {
  const source = join(process.env['CONCLAVE_TEST_PROGRAM'] ?? join(root, 'packages/cli/bin/conclave.js'), '../..');
  for (const name of ['bin', 'bundle', 'package.json'])
    cpSync(join(source, name), join(folder, name), { recursive: true, dereference: true });
  symlinkSync(join(root, 'packages/cli/node_modules'), join(folder, 'node_modules'));
  return join(folder, 'bin/conclave.js');
}

test('members work without their files, even one that was waiting for a repair', { timeout: 180_000 }, async () => {
  using directory = temporaryDirectory();
  await using receiver = await WebhookReceiver.start();
  const installed = join(directory.path, 'cli');
  const program = install(installed);
  const launch = (args: readonly string[]): Child => new Child([program, ...args], { env: receiver.environment });
  await using cluster = await startRepairable({ etcd: true, launch });
  await cluster.kill(3);
  applyDamage(cluster.directoryOf(3), { file: 'log/CURRENT', kind: 'flipped' });
  {
    // Without a leader, the repair cannot begin.
    using _ = cluster.pause(1, 2);
    await cluster.run(3).line(/this member needs a repair/, waitTimeoutMs);
    rmSync(installed, { recursive: true });
  }
  await superviseUntilHealthy(cluster, 3);

  writeFileSync(join(directory.path, 'schema.json'), '{"type":"number"}');
  await using script = conclaveScript(
    `conclave config set limit 1
     conclave config schema limit schema.json
     conclave config policy limit --steps 100%
     conclave config set limit 2
     conclave config set limit '"text"'`,
    { cwd: directory.path, env: { CONCLAVE_ENDPOINTS: cluster.endpoint(3) } },
  );
  await script.line(/POLICY_VIOLATION/, 60_000);
  await receiver.next('policy.changed');
  for (const server of cluster.ids) {
    for (const path of ['/', '/metrics', '/version', '/v1/openapi.json', '/v1/keys/config/limit']) {
      const response = await fetch(cluster.endpoint(server).replace('ws', 'http') + path);
      assert.equal(response.status, 200, `${path}: ${await response.text()}`);
    }
  }
  assert.doesNotMatch(cluster.output(), /Cannot find|ENOENT/);
});
