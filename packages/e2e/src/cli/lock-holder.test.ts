// Every view of a lock names the process that holds it, next to the verified principal.
import assert from 'node:assert/strict';
import { hostname } from 'node:os';
import { after, test } from 'node:test';
import { inspectLease, inspectLock } from '@conclave/client/admin';
import { realEnvironment } from '@conclave/client/internal';
import { inspectOnce, once } from '@conclave/client/jobs';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const { admin, environment } = cluster;

// The runner starts a bundle of this file, so the program's name depends on how the test is run.
const self = { host: hostname(), pid: `${process.pid}`, program: realEnvironment.labelSession?.({})['program'] ?? '' };
const selfName = Object.values(self).join(' ');

async function run(line: string, variables: Readonly<Record<string, string>> = {}): Promise<string> {
  const { code, stderr, stdout } = await runConclave(line.split(' '), { env: { ...environment, ...variables } });
  assert.equal(code, 0, stderr);
  return stdout.replaceAll(/ +/g, ' ');
}

async function waitForLog(message: string): Promise<Record<string, unknown>> {
  const find = (): string | undefined => cluster.log.find((line) => line.includes(message));
  await waitFor(
    async () => find() !== undefined,
    waitTimeoutMs,
    () => cluster.log.join(''),
  );
  return JSON.parse(find() ?? '') as Record<string, unknown>;
}

test('commands show the principal and process of a holder, and the log does after a revocation', async () => {
  const lock = await admin.lock('invoices');
  const { session } = lock.guard().holder;
  const client = `host=${self.host} pid=${self.pid} program=${self.program}`;
  for (const line of ['locks inspect invoices', 'locks list', 'session list']) {
    const output = await run(line);
    assert.ok(output.includes(' PRINCIPAL CLIENT\n') && output.includes(` root ${client}`), output);
  }
  const { holder } = JSON.parse(await run('locks list --json')).locks[0];
  assert.deepEqual([holder.owner, holder.metadata], ['root', self]);
  await run('locks revoke invoices --now');
  const logged = await waitForLog('revoked a lock');
  assert.deepEqual([logged['session'], logged['principal'], logged['metadata']], [session, 'root', self]);
});

test('a label cannot pass for the principal', async () => {
  await using session = await admin.session({ metadata: { host: '', pid: '', program: 'a b=c', principal: 'ana' } });
  assert.match(await run(`session inspect ${session.id}`), /\nprincipal root\nclient program='a b=c' principal=ana$/);
});

test('without `sessions read`, locks inspect shows only the principal and is denied nothing', async () => {
  await using _held = await admin.lock('payroll');
  const token = await cluster.tokenFor('reader', 'locks read *');
  const output = await run('locks inspect payroll', { CONCLAVE_TOKEN: token, CONCLAVE_TOKEN_FILE: '' });
  assert.match(output, /\nholds .* root$/);
  assert.doesNotMatch(cluster.log.join(''), /sessions read/);
});

test('conclave lock names its command without the arguments, and the log names it after a crash', async () => {
  const env = { ...environment, CONCLAVE_METADATA: 'host=runner-7,build=42' };
  await using child = conclave(['lock', 'backup', '--ttl', '3s', '--', '/bin/sleep', '86400'], { env });
  await child.line(/^acquired /, waitTimeoutMs);
  const metadata = { host: 'runner-7', pid: `${child.pid}`, program: 'conclave lock -- sleep', build: '42' };
  const [holder] = (await inspectLock(admin, 'backup')).holders;
  assert.deepEqual((await inspectLease(admin, holder?.session ?? 0))?.metadata, metadata);
  child.signal('SIGKILL');
  const logged = await waitForLog('expiring a lock holder');
  assert.deepEqual([logged['principal'], logged['metadata']], ['root', metadata]);
});

test('a job records its process, and a deadlock names it', async () => {
  await once(admin, 'import', () => {});
  assert.equal((await inspectOnce(admin, 'import'))?.by, selfName);
  const readers = await Promise.all([1, 2].map(async () => admin.lock('shared', { mode: 'shared' })));
  const upgrades = readers.map(async (reader) => reader.upgrade());
  await assert.rejects(Promise.race(upgrades), ({ message }: Error) => message.includes(` on "${selfName}")`));
});
