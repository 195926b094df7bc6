// Replays configuration changes that caused public outages, on 20 processes with steps of 5%, 25% and 100%.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import {
  inspectConfig,
  inspectRelease,
  type Policy,
  type Release,
  rollbackConfig,
  updatePolicy,
} from '@conclave/config';
import { isOpen } from '@conclave/config/internal';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Fleet } from './fleet.ts';
import { createReviewers, Operators, steps } from './operators.ts';
import type { Settings } from './service.process.ts';

const stable = JSON.stringify({ name: 'stable' });
const cluster = await ProcessCluster.start();
const client = await cluster.connect();
const fleet = new Fleet(cluster, client);
const tokens = await createReviewers(client);

before(async () => {
  await client.put('config/service', stable);
  await fleet.start();
});
after(async () => {
  await fleet[Symbol.asyncDispose]();
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

interface Run {
  readonly operators: Operators;
  /** A name for the scenario's value that no other run uses. */
  readonly name: string;
  /** A TTL for a canary whose death only its session can reveal. */
  readonly shortTtlMs: number;
}

let runs = 0;

/** Every scenario must end with all instances on the stable value. A soak test runs each with and without kills. */
function scenario(title: string, body: (run: Run) => Promise<void>, usual = { kills: false }): void {
  for (const kills of process.env['CONCLAVE_TEST_SOAK'] ? [false, true] : [usual.kills]) {
    test(kills ? `${title}, while the CLI and the leader are killed at every step` : title, async () => {
      await manage();
      const operators = new Operators({ cluster, client, fleet, tokens }, kills);
      await body({ operators, name: `value-${++runs}`, shortTtlMs: kills ? 15_000 : 3_000 });
      await fleet.runs('stable');
      assert.equal((await client.get('config/service'))?.text(), stable);
    });
  }
}

async function manage({ bakeMs = 100, ...policy }: Policy & { readonly bakeMs?: number } = {}): Promise<void> {
  if (isOpen((await inspectConfig(client, 'service')).release)) await rollbackConfig(client, 'service');
  const rollout = { steps, bakeMs, maxFailedPercent: 5 };
  await updatePolicy(client, 'service', () => ({ approval: 'reviewer', rollout, ...policy }));
}

function assertRolledBack({ outcome, state }: Release, reason: RegExp): void {
  assert.equal(state, 'rolled-back');
  assert.match(outcome ?? '', reason);
}

scenario(
  'Google Cloud 2025: a blank field is refused, or else crashes one instance once',
  async ({ name, operators }) => {
    const blank: Settings = { name, region: null };
    await manage({ schema: { properties: { region: { type: 'string' } } } });
    const { code, stderr } = await operators.run('ana', 'config', 'set', 'service', JSON.stringify(blank));
    assert.equal(code, 1);
    assert.match(stderr, /\/region/);

    await manage();
    const supervise = async (): Promise<void> => {
      await fleet.process(fleet.canary).waitForExit(waitTimeoutMs);
      await fleet.restart(fleet.canary);
    };
    const [release] = await Promise.all([operators.release(blank), supervise()]);
    assertRolledBack(release, /^1 of 1 .* crashed/);
    assert.deepEqual(fleet.receivers(name), [fleet.canary]);
  },
);

for (const [title, harmful] of [
  ['CrowdStrike 2024: a value that kills the process for good', { inputs: 21 }],
  ['Cloudflare 2019: a pattern that blocks the event loop', { pattern: '^(x+x+)+$' }],
] as const) {
  scenario(`${title} leaves 19 instances untouched`, async ({ name, operators, shortTtlMs }) => {
    await fleet.restart(fleet.canary, shortTtlMs);
    assertRolledBack(await operators.release({ name, ...harmful }), /^1 of 1 .* crashed, hung/);
    await fleet.restart(fleet.canary);
    assert.deepEqual(fleet.receivers(name), [fleet.canary]);
  });
}

scenario(
  'Cloudflare 2025: each release of an oversized list rolls back with the reason',
  async ({ name, operators }) => {
    for (const length of [201, 400]) {
      const release = await operators.release({ name, features: Array.from({ length }, (_, index) => index) });
      assertRolledBack(release, new RegExp(`^1 of 1 .* ${length} features, the limit is 200`));
    }
    assert.deepEqual(fleet.receivers(name), []);
  },
);

scenario(
  'Azure Front Door 2025: a canary that crashes after passing still counts',
  async ({ name, operators, shortTtlMs }) => {
    // The crash has to be noticed before the next step has baked.
    await manage({ bakeMs: shortTtlMs + 3_000 });
    await fleet.restart(fleet.canary, shortTtlMs);
    const crashLater = async (): Promise<void> => {
      const hasPassed = async (): Promise<boolean> => {
        const { release } = await inspectConfig(client, 'service');
        return release?.state === 'rolling' && release.step?.index === 1;
      };
      await waitFor(hasPassed, 2 * waitTimeoutMs, () => 'the canary has not passed');
      await fleet.process(fleet.canary).kill();
    };
    const [release] = await Promise.all([operators.release({ name }), crashLater()]);
    assertRolledBack(release, /^1 of 5 .* crashed/);
    await fleet.restart(fleet.canary);
    assert.deepEqual(fleet.receivers(name), fleet.ids.slice(0, 5));
  },
);

scenario('Fastly 2021: the health check stops a value that makes requests fail', async ({ name, operators }) => {
  assertRolledBack(await operators.release({ name, backend: 'gone' }), /^1 of 1 .* 85% of requests fail/);
  await fleet.runs('stable');
  assert.deepEqual(fleet.receivers(name), [fleet.canary]);
});

scenario(
  'Fastly 2021: a value reaches every instance once, and one rollback undoes it',
  async ({ name, operators }) => {
    assert.equal((await operators.release({ name })).state, 'completed');
    await fleet.runs(name);
    assert.deepEqual((await client.get('config/service'))?.json(), { name });
    await operators.rollBack();
    assert.deepEqual(fleet.receivers(name), fleet.ids);
    operators.assertKilledAt('proposal', 'approval', ...steps, 'completed', 'rollback');
  },
  { kills: true },
);

scenario(
  'a value that 3 of 20 instances reject rolls back at the last step',
  async ({ name, operators }) => {
    const outdated = fleet.ids.slice(-3);
    fleet.outdate(outdated);
    assertRolledBack(await operators.release({ name, format: 2 }), /^[23] of 20 .* unknown format 2/);
    assert.deepEqual(
      fleet.receivers(name).filter((id) => outdated.includes(id)),
      [],
    );
    operators.assertKilledAt('proposal', 'approval', ...steps, 'rolled-back');
  },
  { kills: true },
);

test('consul-template#727: a prefix delete is refused', async () => {
  await manage();
  const operators = new Operators({ cluster, client, fleet, tokens }, false);
  const { code, stderr } = await operators.run('ana', 'delete', '--prefix', 'config/');
  assert.equal(code, 1);
  assert.match(stderr, /POLICY_VIOLATION/);
  assert.equal((await client.get('config/service'))?.text(), stable);
});

test('an author cannot approve their own release', async () => {
  await manage();
  const operators = new Operators({ cluster, client, fleet, tokens }, false);
  await operators.run('ana', 'config', 'set', 'service', '{"name":"unapproved"}');
  const proposed = await inspectRelease(client, 'service');
  const { code, stderr } = await operators.run(
    'ana',
    'config',
    'approve',
    'service',
    '--if-revision',
    `${proposed?.revision}`,
  );
  assert.equal(code, 1);
  assert.match(stderr, /ana is its author/);
  assert.deepEqual(await inspectRelease(client, 'service'), proposed);
  assert.deepEqual(fleet.receivers('unapproved'), []);
});
