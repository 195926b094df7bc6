// SeaweedFS keeps one key for each file, and deletes a folder with a single DeleteRange.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';

const files = 50_000;
const filesPerTxn = 1_000;
const folderPrefix = 'seaweedfs./folder\0';
/** Small enough to be stored in the entry. The entries of the folder then have over 25 MB. */
const content = 'x'.repeat(500);

/** Starts a master, a volume server and a filer. Returns the process and the filer's URL. */
async function startSeaweed(cluster: ProcessCluster): Promise<[Child, string]> {
  const cwd = join(cluster.directory.path, 'seaweedfs');
  mkdirSync(cwd);
  const servers = cluster.endpoints.map((endpoint) => new URL(endpoint).host);
  writeFileSync(
    join(cwd, 'filer.toml'),
    `[etcd]\nenabled = true\nservers = "${servers.join()}"\nkey_prefix = "seaweedfs."\n`,
  );
  const ports = await stablePorts(6);
  const portFlags = ['filer', 'master', 'volume'].flatMap((name, i) => [
    `-${name}.port=${ports[i]}`,
    `-${name}.port.grpc=${ports[i + 3]}`,
  ]);
  const flags = ['-dir=.', '-ip=127.0.0.1', '-volume.minFreeSpace=0', '-filer', '-filer.saveToFilerLimit=1024'];
  return [new Child(['server', ...flags, ...portFlags], { program: 'weed', cwd }), `http://127.0.0.1:${ports[0]}`];
}

test('SeaweedFS deletes a folder of 50,000 files with no election, while another client writes', {
  skip: requires('seaweedfs'),
}, async (context) => {
  // The deletion pauses the members for about 300 ms, and several times as long if other tests share their cores.
  await using cluster = await ProcessCluster.start({ etcd: true, electionMs: 3_000, heartbeatMs: 100 });
  for (const id of cluster.ids) await cluster.ready(id);
  await using client = await cluster.connect();
  const [child, filer] = await startSeaweed(cluster);
  await using weed = child;
  const upload = async (): Promise<boolean> =>
    (await fetch(`${filer}/folder/file-0`, { method: 'PUT', body: content }).catch(() => null))?.ok === true;
  await waitFor(upload, 2 * waitTimeoutMs, () => weed.output(), 200);

  // Uploading each file would take minutes, so the other entries are copies of the one that SeaweedFS wrote.
  const { value } = (await client.get(`${folderPrefix}file-0`))!;
  for (let first = 0; first < files; first += filesPerTxn) {
    const then = Array.from({ length: filesPerTxn }, (_, i) => ({ put: `${folderPrefix}file-${first + i}`, value }));
    await client.txn({ then });
  }
  assert.equal(await (await fetch(`${filer}/folder/file-${files - 1}`)).text(), content);

  const { term } = await client.status();
  await using watcher = await client.watch(
    { prefix: folderPrefix },
    { from: (await client.put('other', '')).revision + 1 },
  );
  const deletion = fetch(`${filer}/folder?recursive=true`, { method: 'DELETE' });
  const done = new AbortController();
  const finish = (): void => done.abort();
  deletion.then(finish, finish);
  let [writes, slowestMs] = [0, 0];
  for (; !done.signal.aborted; writes++) {
    const startedMs = performance.now();
    await client.put('other', `${writes}`);
    slowestMs = Math.max(slowestMs, performance.now() - startedMs);
  }
  context.diagnostic(`the slowest of ${writes} other writes took ${Math.round(slowestMs)} ms`);
  const response = await deletion;
  assert.equal(response.status, 204, await response.text());
  assert.deepEqual((await client.list({ prefix: folderPrefix })).entries, []);
  assert.equal((await fetch(`${filer}/folder/file-1`)).status, 404);
  assert.equal((await client.status()).term, term);
  for await (const batch of watcher) {
    if (batch.type !== 'events') continue;
    assert.equal(batch.events.length, files);
    break;
  }
});
