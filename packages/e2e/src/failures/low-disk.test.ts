import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, ConclaveError } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { mountDisks } from '@conclave/harness/processes/small-disk';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { type AlarmKind, alarmDescriptions } from '@conclave/protocol';

const timeout = 120_000;
/** Below the watermark of 256 MiB, and far more than this test writes. */
const remainingBytes = 100 * 1024 * 1024;
const members = 3;
const diskAlarms: readonly AlarmKind[] = ['diskLow', 'writesRefused'];

test('members that are low on disk space raise alarms, and accept deletes but no puts until space is freed', {
  timeout,
  skip: requires('linux', 'root'),
}, async (context) => {
  using folder = temporaryDirectory();
  using disks = mountDisks(folder.path, members);
  if (disks.reason !== null) return context.skip(disks.reason);
  const { byMember } = disks;
  await using cluster = await ProcessCluster.start({ members, directoryOf: (id) => disks.directoryOf(id) });
  await using client = await cluster.connect();
  await client.put('k', 'before');

  // If only the leader is low on space, leadership moves to another member.
  const low = await cluster.leader();
  byMember.get(low)?.fillExcept(remainingBytes);
  const next = await cluster.leader(low);
  await client.put('k', 'while one disk is low');

  // Writes need a majority with space, even if the leader has some.
  for (const [id, disk] of byMember) if (id !== low && id !== next) disk.fillExcept(remainingBytes);
  await waitForAlarms(cluster, diskAlarms);
  assert.match((await waitForNoSpace(client)).message, /disk space is low/);

  byMember.get(next)?.fillExcept(remainingBytes);
  await cluster.member(next).line(/the disk is low: free up space/, waitTimeoutMs);
  for (const id of cluster.ids) {
    const flags = ['--endpoints', cluster.endpoint(id), '--timeout', '1s'];
    const put = await runConclave(['put', 'k', 'v', ...flags]);
    assert.equal(put.code, 5, put.stderr);
    assert.match(put.stderr, /disk space is low/);
    assert.equal((await runConclave(['get', 'k', ...flags])).code, 0);
  }
  let status = '';
  await waitFor(
    async () => {
      status = (await runConclave(['status', '--endpoints', cluster.endpoint(next)])).stdout;
      return cluster.ids.every((id) => status.includes(`member ${id}: disk low`));
    },
    waitTimeoutMs,
    () => status,
  );
  assert.equal((await client.delete('k')).ok, true);

  const waiting = client.put('k', 'after');
  for (const disk of byMember.values()) disk.free();
  await waiting;
  assert.equal((await client.get('k'))?.text(), 'after');
  await waitForAlarms(cluster, []);
  for (const { child, id } of cluster.processes) assert.equal(child.end, undefined, `member ${id}\n${child.output()}`);
  assert.equal(cluster.processes.length, members, 'a member was restarted');
});

async function waitForNoSpace(client: Client): Promise<ConclaveError> {
  return waitFor(
    async () => {
      try {
        await client.put('k', 'v', { timeoutMs: 400 });
        return null;
      } catch (error) {
        // During a leader change an attempt may get no response. Then the outcome is unknown or the deadline passes.
        if (ConclaveError.is(error, 'NO_SPACE')) return error.outcome === 'not-applied' ? error : null;
        assert.ok(ConclaveError.is(error, 'DEADLINE_EXCEEDED'), String(error));
        return null;
      }
    },
    waitTimeoutMs,
    () => 'no write failed with NO_SPACE and the outcome not-applied',
  );
}

/** Waits until `check`, `status` and /metrics all show exactly these disk alarms. */
async function waitForAlarms(cluster: ProcessCluster, kinds: readonly AlarmKind[]): Promise<void> {
  for (const readAlarms of [readCheckAlarms, readStatusAlarms, readMetricAlarms]) {
    let seen: readonly AlarmKind[] = [];
    await waitFor(
      async () => (seen = await readAlarms(cluster)).join() === kinds.join(),
      waitTimeoutMs,
      () => `${readAlarms.name} returned [${seen.join()}], expected [${kinds.join()}]\n${cluster.output()}`,
    );
  }
}

async function readCheckAlarms(cluster: ProcessCluster): Promise<AlarmKind[]> {
  const { stdout } = await runConclave(['check'], { env: cluster.environment });
  return diskAlarms.filter((kind) => stdout.includes(alarmDescriptions[kind].title));
}

async function readStatusAlarms(cluster: ProcessCluster): Promise<AlarmKind[]> {
  const { stdout } = await runConclave(['status'], { env: cluster.environment });
  return diskAlarms.filter((kind) => stdout.includes(`${kind} on member`));
}

async function readMetricAlarms(cluster: ProcessCluster): Promise<AlarmKind[]> {
  const pages = cluster.endpoints.map(async (endpoint) => {
    const response = await fetch(`${endpoint.replace('ws:', 'http:')}/metrics`);
    return response.text();
  });
  const text = (await Promise.all(pages)).join('\n');
  return diskAlarms.filter((kind) => text.includes(`conclave_alarm{kind="${kind}"`));
}
