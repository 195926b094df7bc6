// Runs the recipes for signed fences in docs/guides/fencing.md against real members, and attacks them.
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { type Client, connect } from '@conclave/client';
import { addMember, createToken, removeMember, setAccessMode, setRole } from '@conclave/client/admin';
import { PostgresServer } from '@conclave/harness/processes/postgres-server';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { type RunningMember, startMember } from '@conclave/server';
import { root } from '@conclave/tooling/workspace';
import { Client as Database } from 'pg';
import { FencesInMemory, fenced } from '../../../../docs/examples/fencing/http.ts';
import { verifyProofs } from '../../../../docs/examples/fencing/signed-http.ts';
import { claimLock } from '../../../../docs/examples/fencing/signed-postgres.ts';

const timeout = 90_000;
const audience = 'orders-db';
const directory = temporaryDirectory();
const [clientUrl = '', peerUrl = '', ...spare] = (await stablePorts(4)).map((port) => `ws://127.0.0.1:${port}`);
const keysUrl = `${clientUrl.replace('ws:', 'http:')}/v1/fence-keys`;
const runOptions = { logLevel: 'silent' } as const;
let running: RunningMember;
let admin: Client;
let client: Client;
let issuer: string;

before(async () => {
  const members = [{ id: 1, clientUrl, peerUrl }];
  running = await startMember({
    ...runOptions,
    directory: join(directory.path, '1'),
    id: 1,
    cluster: 'orders',
    members,
  });
  issuer = running.member.status.clusterId;
  {
    await using anonymous = await connect({ endpoints: [clientUrl] });
    const signIn = async (name: string, role: string): Promise<Client> =>
      connect({ endpoints: [clientUrl], credentials: (await createToken(anonymous, name, { roles: [role] })).token });
    await setRole(anonymous, 'worker', ['locks hold *', 'elections hold *']);
    [admin, client] = [await signIn('ana', 'admin'), await signIn('billing', 'worker')];
  }
  await setAccessMode(admin, 'enforce');
});

after(async () => {
  await Promise.all([admin.close(), client.close()]);
  await running.stop();
  directory[Symbol.dispose]();
});

function claimsOf(proof: string): Record<string, unknown> {
  return JSON.parse(Buffer.from(proof.split('.')[1] ?? '', 'base64url').toString()) as Record<string, unknown>;
}

/** Attacks a resource that the lock `orders` protects. `write` returns `written`, `stale` or `refused`. */
async function attack(context: TestContext, write: (proof: string) => Promise<string>): Promise<void> {
  const lock = await client.lock('orders');
  const genuine = await lock.proof(audience);
  const otherAudience = await lock.proof('mail');
  await lock.release();
  const shared = await client.lock('orders', { mode: 'shared' });
  const notExclusive = await shared.proof(audience);
  await shared.upgrade();
  const now = Date.now;
  const clock = context.mock.method(Date, 'now', () => now() - 660_000);
  const expired = await shared.proof(audience);
  clock.mock.restore();
  await shared.release();
  await using own = await client.lock('my-own');
  await using election = await client.election('orders').campaign('me');
  const [header, , signature] = genuine.split('.');
  const encode = (part: object): string => Buffer.from(JSON.stringify(part)).toString('base64url');
  const inflated = encode({ ...claimsOf(genuine), fence: 2 ** 50 });
  const forgeries = {
    otherLock: await own.proof(audience),
    otherKind: await election.proof(audience),
    otherAudience,
    notExclusive,
    expired,
    altered: `${header}.${inflated}.${signature}`,
    unsigned: `${encode({ alg: 'none' })}.${inflated}.`,
    bareNumber: `${2 ** 50}`,
  };
  for (const [name, proof] of Object.entries(forgeries)) assert.equal(await write(proof), 'refused', name);
  assert.equal(await write(genuine), 'written', 'a forgery raised the stored fence');
  await using next = await client.lock('orders');
  assert.equal(await write(await next.proof(audience)), 'written');
  assert.equal(await write(genuine), 'stale');
}

test('foreign-fence: an HTTP service accepts only proofs for its own lock', { timeout }, async (context) => {
  const gate = {
    fences: new FencesInMemory(),
    lockOf: () => 'orders',
    verify: verifyProofs({ keysUrl, issuer, audience }),
  };
  await using server = createServer(fenced(gate, async (_request, response) => void response.end()));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await attack(context, async (proof) => {
    const { status } = await fetch(url, { method: 'PUT', headers: { 'conclave-fence': proof } });
    return { 200: 'written', 403: 'refused', 409: 'stale' }[status] ?? `${status}`;
  });
});

test('foreign-fence: PostgreSQL accepts only proofs for the lock of a table', {
  timeout,
  skip: requires('postgres', 'plpython'),
}, async (context) => {
  await using server = await PostgresServer.start();
  const database = new Database(server.url);
  await database.connect();
  await using _connection = { [Symbol.asyncDispose]: async () => database.end() };
  await database.query('CREATE TABLE orders (item text); CREATE ROLE app; GRANT ALL ON orders TO app');
  const guide = readFileSync(join(root, 'docs/guides/fencing.md'), 'utf8');
  const script = [...guide.matchAll(/```sh\n([^`]*)```/g)].map(([, commands]) => commands).join('');
  const env = { ...process.env, DATABASE: server.url, CLUSTER_ID: issuer, KEYS_URL: keysUrl };
  await promisify(execFile)('sh', ['-ec', script], { cwd: join(root, 'docs/examples/fencing'), env });
  await database.query('SET ROLE app');
  const insertAfter = async (claim: () => Promise<unknown>): Promise<string> => {
    try {
      await database.query('BEGIN');
      await claim();
      await database.query("INSERT INTO orders VALUES ('tea'); COMMIT");
      return 'written';
    } catch (error) {
      await database.query('ROLLBACK');
      return { 42501: 'refused', ZF001: 'stale' }[(error as { code: string }).code] ?? String(error);
    }
  };
  // An attacker skips `conclave.claim` and passes its proof straight to the trigger.
  const smuggle = "SELECT set_config('conclave.proof_' || md5('lock:orders'), $1, true)";
  await attack(context, async (proof) => insertAfter(async () => database.query(smuggle, [proof])));
  await using lock = await client.lock('orders');
  assert.equal(await insertAfter(async () => claimLock(database, lock)), 'written');
  assert.equal(await insertAfter(async () => {}), 'refused');
  for (const statement of ['TRUNCATE orders', 'DELETE FROM conclave.fences', "UPDATE conclave.trust SET keys = '{}'"]) {
    await assert.rejects(database.query(statement), { code: '42501' }, statement);
  }
});

test("a member's key is published from its enrollment until its removal", { timeout }, async () => {
  const waitForKeys = async (count: number): Promise<boolean> =>
    waitFor(
      async () => ((await (await fetch(keysUrl)).json()) as { keys: unknown[] }).keys.length === count,
      waitTimeoutMs,
      () => `expected ${count} keys`,
    );
  const { id, token } = await addMember(admin, { clientUrl: spare[0] ?? '', peerUrl: spare[1] ?? '', role: 'learner' });
  await using _joined = await startMember({ ...runOptions, directory: join(directory.path, '2'), join: token });
  await waitForKeys(2);
  await removeMember(admin, id);
  await waitForKeys(1);
});

test('a proof names the principal, who must still have the permission to hold the lock', { timeout }, async () => {
  await using lock = await client.lock('reports');
  const { exp, iat, ...claims } = claimsOf(await lock.proof(audience));
  assert.deepEqual(claims, {
    iss: issuer,
    aud: audience,
    sub: 'billing',
    lock: 'lock:reports',
    mode: 'exclusive',
    fence: lock.fence,
  });
  assert.equal(Number(exp) - Number(iat), 600);
  await setRole(admin, 'worker', ['locks read *']);
  await assert.rejects(lock.proof('another'), { code: 'PERMISSION_DENIED' });
});
