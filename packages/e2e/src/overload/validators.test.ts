// Hostile schemas and records against a real member and its validator process.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, before, test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import { rollbackConfig, type Schema, setConfigs, updatePolicy } from '@conclave/config';
import { isRunning } from '@conclave/harness/processes/family';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';

const options = { timeout: 180_000, skip: requires('linux') };
/** A write may wait for the validator to start several times. */
const patient = { timeoutMs: options.timeout };

/** Each level doubles the work. */
const levels = Array.from({ length: 60 }, (_, i) => ({ allOf: [1, 2].map(() => ({ $ref: `#/$defs/${i + 1}` })) }));

/** A schema, and a value for which it takes forever or fills the heap with errors. */
const attacks: Readonly<Record<string, readonly [Schema, unknown]>> = {
  pattern: [{ pattern: '^(a+)+$' }, `${'a'.repeat(60)}!`],
  references: [{ $ref: '#/$defs/0', $defs: Object.fromEntries([...levels, true].entries()) }, 1],
  memory: [{ contains: { allOf: Array.from({ length: 500 }, () => false) } }, Array.from({ length: 50_000 }, () => 0)],
};

let cluster: ProcessCluster;
let client: Client;
let attackerToken: string;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  client = await cluster.connect();
  ({ token: attackerToken } = await createToken(client, 'mallory', { roles: ['admin'] }));
  for (const [name, [schema]] of Object.entries(attacks)) await updatePolicy(client, name, () => ({ schema }));
  await updatePolicy(client, 'limits', () => ({ schema: { type: 'number' } }));
});

after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

async function attack(attacker: Client, name: string): Promise<unknown> {
  return attacker.put(`config/${name}`, JSON.stringify(attacks[name]?.[1]), patient);
}

async function assertValidates(): Promise<void> {
  await assert.rejects(client.put('config/limits', '"many"', patient), { code: 'POLICY_VIOLATION' });
}

function validatorPid(): number {
  const { pid } = cluster.member(1);
  return Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10);
}

test('hostile schemas hold up neither other keys nor a rollback, and clients take turns', options, async () => {
  const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };
  await updatePolicy(client, 'open', () => ({ rollout }), { initialText: '1' });
  await setConfigs(client, [{ name: 'open', text: '2' }]);
  const names = Array.from({ length: 8 }, (_, i) => `small-${i}`);
  for (const name of names) await updatePolicy(client, name, () => ({ schema: { type: 'number' } }));
  const pid = validatorPid();
  const connecting = Array.from({ length: 8 }, async () =>
    connect({ endpoints: cluster.endpoints, credentials: attackerToken }),
  );
  const attackers = await Promise.all(connecting);
  const errors: unknown[] = [];
  for (const [i, attacker] of attackers.entries())
    attack(attacker, i % 2 === 0 ? 'pattern' : 'references').catch((error: unknown) => void errors.push(error));
  // Writes of one connection enter the log in order, so each attack waits for its review after this.
  await Promise.all(attackers.map(async (attacker) => attacker.put('plain', '')));

  await client.put('plain', '');
  await rollbackConfig(client, 'open');
  assert.deepEqual(errors, []);
  await client.txn({ then: names.map((name) => ({ put: `config/${name}`, value: '1' })) }, patient);
  assert.ok(errors.length >= 1 && errors.length <= 2, `the write has waited for ${errors.length} of 8 validations`);
  assert.match(String(errors[0]), /takes more than 3000 ms/);
  assert.equal(isRunning(pid), false);
  await Promise.all(attackers.map(async (attacker) => attacker.close()));
  await assertValidates();
});

test('a full heap ends only the validator, which leaves no core dump', options, async () => {
  await assertValidates();
  assert.match(readFileSync(`/proc/${validatorPid()}/limits`, 'utf8'), /Max core file size +0 +0 /);
  assert.equal(readFileSync(`/proc/${validatorPid()}/oom_score_adj`, 'utf8'), '1000\n');
  // On a busy machine, the time runs out first.
  await assert.rejects(attack(client, 'memory'), { code: 'LIMIT_EXCEEDED', message: /256 MiB|3000 ms/ });
  await assertValidates();
});

test('deep, wide and huge records are refused while other clients write', options, async () => {
  const wide = (fields: number): object => Object.fromEntries(Array.from({ length: fields }, (_, i) => [i, 0]));
  const names = Array.from({ length: 32 }, (_, i) => `wide-${i}`);
  const policy = JSON.stringify({ schema: { default: wide(7_000) } });
  for (const name of names) await client.put(`conclave/policy/config/${name}`, policy);
  const records = ['['.repeat(1_000_000), JSON.stringify(wide(90_000)), JSON.stringify('\n'.repeat(500_000))];
  const transactions = [
    ...records.map((value) => [{ put: 'conclave/release/config/limits', value }]),
    // This small write makes the member parse 2 MiB.
    ...Array.from({ length: 4 }, () => names.map((name) => ({ delete: `config/${name}` }))),
  ];
  const refusals = transactions.map(async (then) => {
    await using attacker = await connect({ endpoints: cluster.endpoints, credentials: attackerToken });
    await assert.rejects(attacker.txn({ then }, patient), { code: 'POLICY_VIOLATION' });
  });
  for (let i = 0; i < 20; i++) await client.put(i % 2 === 0 ? 'plain' : 'config/limits', '1');
  await Promise.all(refusals);
});

test('a busy validator does not outlive a member that is killed', options, async () => {
  await assertValidates();
  const pid = validatorPid();
  await using attacker = await cluster.connect();
  attack(attacker, 'pattern').catch(() => {});
  const cpuTicks = (): number => Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(' ')[13]);
  const idleTicks = cpuTicks();
  await waitFor(
    () => cpuTicks() > idleTicks + 10,
    waitTimeoutMs,
    () => 'the validator is idle',
  );
  cluster.member(1).signal('SIGKILL', 'process');
  await waitFor(
    () => !isRunning(pid),
    waitTimeoutMs,
    () => 'the validator still runs',
  );
});
