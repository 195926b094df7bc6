// Nothing that an editor proposes can block or undo a rollback.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { type Client, type WriteOptions } from '@conclave/client';
import { createToken, setQuota } from '@conclave/client/admin';
import { approveRelease, inspectConfig, rollbackConfig, setConfigs } from '@conclave/config';
import { isOpen } from '@conclave/config/internal';
import { Random } from '@conclave/member/in-memory';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';

const good = '{"sale":false}';
const bad = '{"sale":true}';
const marked: WriteOptions = { emergency: 'rollback' };
const times = (length: number, item: unknown): unknown[] => Array.from({ length }, () => item);

/** Eve proposes, and a careless reviewer approves everything. `others` names documents without a schema. */
async function start(others: readonly string[] = []) {
  const cluster = await ConfigCluster.start();
  await cluster.secure();
  const { roles } = await createNamespace(cluster.admin, 'shop/');
  const connect = async (role: string): Promise<Client> => {
    const { token } = await createToken(cluster.admin, role, { roles: [role] });
    return cluster.connect({ credentials: token, namespace: 'shop/' });
  };
  const [eve, reviewer, onCall] = [
    await connect(roles.editor),
    await connect(roles.reviewer),
    await connect(roles.oncall),
  ];
  const owner = cluster.admin.namespace('shop/');
  await manage(owner, 'sale', { schema: { type: 'object' }, approval: roles.reviewer }, good);
  for (const name of others) await manage(owner, name, { approval: roles.reviewer });
  const read = async (name = 'sale') => inspectConfig(onCall, name);
  const propose = async (texts: Readonly<Record<string, string>>, options: WriteOptions = {}): Promise<unknown> => {
    const changes = Object.entries(texts).map(([name, text]) => ({ name, text }));
    return setConfigs(eve, changes, options);
  };
  /** Approves any open release, and returns the value afterward. */
  const approve = async (name = 'sale'): Promise<string | null> => {
    const { release, revisions } = await read(name);
    if (isOpen(release)) await approveRelease(reviewer, name, { ifRevision: revisions.release });
    await cluster.sleep(1_000);
    return (await read(name)).text;
  };
  const first = (await read()).revision;
  return { cluster, onCall, first, read, propose, approve, [Symbol.asyncDispose]: async () => cluster.close() };
}

test('no mark of a proposal survives a rollback', async () => {
  for (let seed = 0; seed < 30; seed++) {
    await using world = await start(['other']);
    const { approve, first, onCall, propose, read } = world;
    const random = new Random(seed);
    const attack = async (): Promise<unknown> => {
      const texts = { sale: JSON.stringify({ sale: random.uint32() }), ...(random.chance(0.5) && { other: '2' }) };
      return propose(texts, random.pick([{}, marked, { emergency: 'forced' }]));
    };
    await attack();
    await approve();
    const isCovered = random.chance(0.5);
    if (isCovered) await attack();
    await rollbackConfig(onCall, 'sale', isCovered ? { to: first } : {});
    assert.deepEqual([(await read()).text, await approve()], [good, good], `seed ${seed}`);
  }
});

test('a release that is marked as a rollback is undone at once, by revision if its value is an old one', async () => {
  await using world = await start();
  const { approve, first, onCall, propose, read } = world;
  for (const options of [{}, { to: first }]) {
    await propose({ sale: bad }, marked);
    assert.equal(await approve(), bad);
    await rollbackConfig(onCall, 'sale', options);
    assert.equal((await read()).text, good);
  }
});

test('a rollback that needs approval replaces an open proposal, but not its own', async () => {
  await using world = await start();
  const { approve, first, onCall, propose } = world;
  for (const sale of [bad, `${bad} `]) await propose({ sale }).then(async () => approve());
  await propose({ sale: bad }, marked);
  for (const ended of [['shop/config/sale'], []]) {
    const result = await rollbackConfig(onCall, 'sale', { to: first });
    assert.deepEqual(result.ok && [result.proposed, result.ended], [true, ended]);
  }
  assert.equal(await approve(), good);
});

const stringOf = (length: number): string => `"${'x'.repeat(length)}"`;
const namesOf = (count: number): string[] => times(count, 0).map((_, i) => String(i));
const each = (names: readonly string[], text: string) => Object.fromEntries(names.map((name) => [name, text]));

test('huge proposals for the other documents of a release do not block its rollback', async () => {
  const others = namesOf(3);
  await using world = await start(others);
  const { approve, first, onCall, propose, read } = world;
  await propose({ sale: bad, ...each(others, '2') });
  await approve();
  for (const name of others) await propose({ [name]: stringOf(1_500_000) });
  await rollbackConfig(onCall, 'sale', { to: first });
  assert.deepEqual([(await read()).text, (await read('0')).text], [good, '1']);
});

test('proposals that use up their overdraft leave room for a rollback', async () => {
  // Each grows by exactly 1 MiB, and the controller may exceed a quota by 12 MiB.
  const others = namesOf(12);
  await using world = await start(others);
  const { approve, cluster, onCall, propose, read } = world;
  await propose({ sale: '{}' });
  await approve();
  await setQuota(cluster.admin, { prefix: 'shop/', bytes: 1 });
  for (const name of others) await propose({ [name]: stringOf(2 ** 20 - 1) }, marked).then(async () => approve(name));
  assert.equal((await read('11')).release?.state, 'completed');
  await rollbackConfig(onCall, 'sale');
  assert.equal((await read()).text, good);
});
