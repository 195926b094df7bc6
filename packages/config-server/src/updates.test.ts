// `updateConfig` of `@conclave/config`, against members that review.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { deleteConfig, inspectConfig, setConfigs, updateConfig, updatePolicy } from '@conclave/config';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';

interface Counter {
  n: number;
  [name: string]: unknown;
}

const cluster = await ConfigCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const [client, other] = [await cluster.connect(), await cluster.connect()];

const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };
const invalid = { code: 'INVALID_ARGUMENT' };

function increment(document: Counter): void {
  document.n++;
}

async function stored(name: string): Promise<string | undefined> {
  return (await client.get(`config/${name}`))?.text();
}

async function updated(text: string, edit: (document: Counter) => void | Promise<void> = increment): Promise<unknown> {
  await client.put('config/d', text);
  await updateConfig(client, 'd', edit);
  return stored('d');
}

test('the same call works without a policy, with a schema and with a rollout', async () => {
  await client.put('config/grown', '{"n":0}');
  await cluster.follow(client, { id: 'web' }, 'grown');
  for (const [n, policy] of [null, { schema: { required: ['n'] } }, { rollout }].entries()) {
    await updatePolicy(client, 'grown', () => policy);
    const { changed, proposed } = await updateConfig(client, 'grown', increment);
    assert.deepEqual([changed, proposed], [true, n === 2]);
    if (proposed) await cluster.ended(client, 'grown');
    assert.equal(await stored('grown'), `{"n":${n + 1}}`);
  }
});

test('a policy that appears or disappears during the call applies to it', async () => {
  await client.put('config/during', '{"n":0}');
  const update = async (meanwhile: () => Promise<unknown>): ReturnType<typeof updateConfig> =>
    updateConfig<Counter>(client, 'during', async (document) => {
      increment(document);
      await meanwhile();
    });
  await refused(
    update(async () => manage(other, 'during', { schema: { const: { n: 0 } } })),
    'schema',
  );
  await manage(other, 'during', { rollout });
  assert.equal((await update(async () => updatePolicy(other, 'during', () => null))).proposed, false);
  assert.equal((await update(async () => manage(other, 'during', { rollout }))).proposed, true);
  const { release, text } = await inspectConfig(client, 'during');
  assert.deepEqual([text, release?.text], ['{"n":1}', '{"n":2}']);
  await refused(updateConfig(client, 'during', increment), 'open-release');
});

test('an update starts again from a release that completes during the call', async () => {
  await manage(client, 'raced', { rollout }, '{"n":0}');
  await cluster.follow(client, { id: 'web' }, 'raced');
  await updateConfig<Counter>(client, 'raced', async (document) => {
    if (document.n++ > 0) return;
    await setConfigs(other, [{ name: 'raced', text: '{"n":10}' }]);
    await cluster.ended(other, 'raced');
  });
  await cluster.ended(client, 'raced');
  assert.equal(await stored('raced'), '{"n":11}');
});

test('concurrent updates all take effect, starting from the default', async () => {
  await assert.rejects(updateConfig(client, 'count', increment), { code: 'NOT_FOUND' });
  const options = { default: { n: 0 } };
  const writers = [client, other, client, other, client, other];
  await Promise.all(writers.map(async (writer) => updateConfig(writer, 'count', increment, options)));
  assert.deepEqual([await stored('count'), options.default], ['{"n":6}', { n: 0 }]);
});

test('an update that changes nothing writes nothing, unless it creates the document', async () => {
  const { revision } = await client.put('config/same', '{ "n": 1.50 }');
  assert.deepEqual(await updateConfig(client, 'same', () => {}), { revision, changed: false, proposed: false });
  await deleteConfig(client, 'same');
  assert.equal((await updateConfig(client, 'same', () => {}, { default: {} })).changed, true);
  assert.equal(await stored('same'), '{}');
});

test('an update that keeps the stable value succeeds during a release, and leaves it open', async () => {
  await manage(client, 'kept', { rollout }, '{"n":0}');
  await updateConfig(client, 'kept', increment);
  const { changed } = await updateConfig<Counter>(client, 'kept', (document) => {
    document.n = 0;
  });
  assert.deepEqual([changed, (await inspectConfig(client, 'kept')).release?.text], [false, '{"n":1}']);
});

test('endless contention ends after 100 attempts, or at the timeout of the whole call', async () => {
  await client.put('config/busy', '{"n":0}');
  let attempts = 0;
  const lose = async (document: Counter): Promise<void> => {
    increment(document);
    attempts++;
    await other.put('config/busy', '{"n":0}');
    await cluster.sleep(10);
  };
  await assert.rejects(updateConfig(client, 'busy', lose), { code: 'OVERLOADED', details: { limit: 100 } });
  assert.equal(attempts, 100);
  await assert.rejects(updateConfig(client, 'busy', lose, { timeoutMs: 200 }), { code: 'DEADLINE_EXCEEDED' });
});

for (const [what, text] of Object.entries({
  'unknown fields and their order': '{"z":[{"a":null}],"n":1,"a":"$&"}',
  'spaces and a final newline': '{\n    "n": 1,\n    "a": [\n        "\\n"\n    ]\n}\n',
  'tabs and line ends': '{\r\n\t"n": 1,\r\n\t"a": []\r\n}\r\n',
  'a byte order mark': '\ufeff{"n":1}',
  'a field named __proto__ or toJSON': '{"__proto__":{"x":0},"toJSON":0,"n":1}',
  'a lone surrogate': '{"a":"\\ud800","n":1}',
  'long whole numbers': '{"n":1,"a":[9007199254740993,1152921504606846976]}',
  'a long number in a string': '{"n":1,"a":"\\"9007199254740993"}',
})) {
  test(`an update keeps ${what}`, async () => {
    assert.equal(await updated(text), text.replace('1', '2'));
  });
}

test('a document with a number that would be rounded is refused', async () => {
  for (const number of ['9007199254740993.5', '0.10000000000000000001', '1e400', '-1e-400']) {
    const text = `{"n":1,"a":[${number}]}`;
    await assert.rejects(updated(text), { ...invalid, message: / at "\/a\/0"/ });
    assert.equal(await stored('d'), text);
  }
  assert.equal(await updated('{"n":1,"a":[1.50,1E2,9007199254740992]}'), '{"n":2,"a":[1.5,100,9007199254740992]}');
});

test('nothing is written if the callback throws, returns another value or stores something that is not JSON', async () => {
  const failure = new Error('no');
  const edits: [(document: Counter) => unknown, object][] = [
    [async (document) => Promise.reject(document.n++ && failure), failure],
    [(document) => (document.n = 1), { ...invalid, message: /^the result of edit must be undefined, got 1\./ }],
    [(document) => ({ ...document, n: 2 }), invalid],
    [(document) => void (document['x'] = document), { ...invalid, message: /circular/ }],
    ...[Number.NaN, Infinity, undefined, new Set([1]), new Date(0), Promise.resolve(), () => 1].map(
      (value): (typeof edits)[number] => [
        (document) => void (document['x'] = [value]),
        { ...invalid, message: /must have a JSON value at "\/x\/0"/ },
      ],
    ),
  ];
  for (const [edit, expected] of edits) {
    await assert.rejects(updated('{"n":1}', edit as never), expected);
    assert.equal(await stored('d'), '{"n":1}');
  }
  assert.equal(await updated('{"n":1,"x":1}', (document) => void (document['x'] = undefined)), '{"n":1}');
});

test('invalid arguments, and documents that are not JSON or are nested too deeply, are refused', async () => {
  const nested = (levels: number): string => `{"n":1,"a":${'['.repeat(levels - 1)}${']'.repeat(levels - 1)}}`;
  for (const text of ['no JSON', '', nested(101), nested(100_000)]) await assert.rejects(updated(text), invalid);
  await updated(nested(100));
  await assert.rejects(updateConfig(client, 'd', {} as never), { message: 'edit must be a function, got an object' });
  await assert.rejects(updateConfig(client, 'd', increment, { reason: 5 as never }), invalid);
  await assert.rejects(updateConfig(client, 'd', increment, { ifRevision: 1 } as never), invalid);
  await client.put('config/d', Uint8Array.of(0x5b, 0x22, 0xff, 0x22, 0x5d));
  await assert.rejects(updateConfig(client, 'd', increment), { ...invalid, message: /not valid UTF-8/ });
});
