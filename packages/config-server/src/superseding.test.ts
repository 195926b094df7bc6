// A rollback ends the open releases in its way in the same transaction.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { approveRelease, inspectConfig, inspectRelease, rollbackConfig, setConfigs } from '@conclave/config';
import { listDocumentHistory, releaseKey } from '@conclave/config/internal';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';
import { Notifiers, Receiver } from '../testing/receiver.ts';

const documents = ['config/a', 'config/b'];
const empty = '{}';
const proposal = { state: 'proposed', documents, text: empty, author: 'eve', reason: null };
const put = (key: string, record: object) => ({ put: releaseKey(key), value: JSON.stringify(record) });

const textOf = (x: string): string => JSON.stringify({ x });

/** The document `a` has had three values. Eve has proposed to empty `a` and `b`, and Cy is on call. */
async function start() {
  const cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  const grants = ['keys read,write config/*', 'keys read,write conclave/*'];
  const [eve, cy] = [await connect('eve', 'editor', grants), await connect('cy', 'reviewer', grants)];
  for (const name of ['a', 'b'])
    await manage(cluster.admin, name, { schema: { type: 'object' }, approval: 'reviewer' }, textOf('first'));
  const replace = async (text: string): Promise<number> => {
    await setConfigs(eve, [{ name: 'a', text }]);
    const { revisions } = await inspectConfig(cy, 'a');
    await approveRelease(cy, 'a', { ifRevision: revisions.release });
    await cluster.ended(cluster.admin, 'a');
    return revisions.text;
  };
  const [first, second] = [await replace(textOf('second')), await replace(textOf('third'))];
  const propose = async () => eve.txn({ then: documents.map((key) => put(key, proposal)) });
  await propose();
  return { cluster, cy, first, second, propose, [Symbol.asyncDispose]: async () => cluster.close() };
}

type World = Awaited<ReturnType<typeof start>>;

for (const [kind, act, text, event] of [
  [
    'an undo',
    async ({ cy, second }: World) => rollbackConfig(cy, 'a', { to: second }),
    textOf('second'),
    /rolled back by cy/,
  ],
  [
    'a proposed rollback',
    async ({ cy, first }: World) => rollbackConfig(cy, 'a', { to: first }),
    textOf('third'),
    /^cy proposed/,
  ],
] as const) {
  test(`${kind} beats an editor who proposes whenever no release is open`, async () => {
    await using world = await start();
    const done = new AbortController();
    const insist = async (): Promise<void> => {
      while (!done.signal.aborted) await world.propose().catch(() => {});
    };
    const [result] = await Promise.all([act(world).finally(() => done.abort()), insist(), insist()]);
    assert.deepEqual('ended' in result && result.ended, documents);
    assert.equal((await inspectConfig(world.cy, 'a')).text, text);
  });

  test(`webhooks and the history tell of the release that ${kind} has ended`, async () => {
    await using world = await start();
    const { cluster, cy } = world;
    const receiver = new Receiver({ events: ['release.rolled-back', 'release.proposed'] });
    using _notifiers = new Notifiers(cluster, cluster.admin, receiver);
    await cluster.sleep(1_000);
    const { revision } = await inspectConfig(cy, 'a');
    await act(world);
    await cluster.sleep(10_000);
    const [ending = '', emergency = '', ...others] = receiver.summaries;
    assert.match(ending, /^eve's change to config\/a, config\/b was replaced by cy.* in config\/a: \/x removed/);
    assert.match(emergency, event);
    assert.deepEqual(others, []);
    for (const key of documents) {
      const { revisions } = await listDocumentHistory(cy, key);
      const failed = revisions.flatMap((item) => ('release' in item ? [item.revision, item.release.text] : []));
      assert.deepEqual(failed, [revision + 1, empty]);
    }
    const shown = (await inspectRelease(cluster.admin, 'b'))?.documents.map(({ candidate }) => candidate);
    assert.deepEqual(new Set(shown), new Set([empty]));
    const repeated = await act(world);
    assert.equal('changed' in repeated && repeated.changed, false);
  });
}

test('a member lets only an emergency write supersede a release, and only the whole of it', async () => {
  await using world = await start();
  const { cy } = world;
  const ended = { ...proposal, state: 'rolled-back', outcome: 'replaced' };
  const own = { ...proposal, documents: ['config/a'], author: 'cy', emergency: 'rollback' };
  const [a, b] = [put('config/a', own), put('config/b', ended)];
  const rollBack = async (...then: (typeof a)[]) => cy.txn({ then }, { emergency: 'rollback' });
  await refused(cy.txn({ then: [a, b] }), 'open-release');
  await refused(rollBack(a), 'transition', /together/);
  await refused(rollBack(a, put('config/b', { ...proposal, approver: 'cy' })), 'transition', /together/);
  await refused(rollBack(put('config/a', { ...own, text: '1' }), b), 'schema');
  await refused(rollBack(put('config/a', { ...ended, id: 1 }), b, { put: 'config/a', value: empty }), 'transition');
  await rollBack(a, b);
});
