// Nothing that an editor proposes can block or undo a rollback or a kill switch.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, type WriteOptions } from '@conclave/client';
import { createToken, setQuota } from '@conclave/client/admin';
import { expandFlags, findShapeProblem } from '@conclave/client/internal';
import { approveRelease, inspectConfig, rollbackConfig, setConfigs, switchOffFlag } from '@conclave/config';
import { configLimits, isOpen, releaseKey, withFlagOff } from '@conclave/config/internal';
import { Random } from '@conclave/member/in-memory';
import { createNamespace } from '@conclave/operator';
import { limits } from '@conclave/protocol';
import { MemoryStorage } from '@openfeature/flagd-core';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';

const rule = { if: [{ var: 'blocked' }, 'off', 'on'] };
const sale = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'on', targeting: rule };
const documentOf = (fields: object, rest: object = {}): string =>
  JSON.stringify({ flags: { sale: { ...sale, ...fields } }, ...rest });
const good = documentOf({});
const bad = documentOf({ description: 'bad' });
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
  await manage(owner, 'flags', { schema: 'flagd', approval: roles.reviewer }, good);
  for (const name of others) await manage(owner, name, { approval: roles.reviewer });
  const read = async (name = 'flags') => inspectConfig(onCall, name);
  const propose = async (texts: Readonly<Record<string, string>>, options: WriteOptions = {}): Promise<unknown> => {
    const changes = Object.entries(texts).map(([name, text]) => ({ name, text }));
    return setConfigs(eve, changes, options);
  };
  /** Approves any open release, and returns the value afterward. */
  const approve = async (name = 'flags'): Promise<string | null> => {
    const { release, revisions } = await read(name);
    if (isOpen(release)) await approveRelease(reviewer, name, { ifRevision: revisions.release });
    await cluster.sleep(1_000);
    return (await read(name)).text;
  };
  const first = (await read()).revision;
  return { cluster, onCall, first, read, propose, approve, [Symbol.asyncDispose]: async () => cluster.close() };
}

/** Loads a document as an application does. */
function assertOff(text: string | null, flag = 'sale'): void {
  const document: unknown = JSON.parse(text ?? '');
  assert.equal(findShapeProblem(document), null);
  const storage = new MemoryStorage(console, { disableDynamicCodeGeneration: true });
  storage.setConfigurations(JSON.stringify(expandFlags(document)), true);
  assert.equal(storage.getFlag(flag)?.evaluate({}).value, false);
}

/** Returns whether a document still meets the limits with `sale` off. It is much faster than a proposal. */
function fits(text: string): boolean {
  const document = JSON.parse(text) as { flags: { sale: { variants: object; targeting: unknown } } };
  const flag = document.flags.sale;
  flag.targeting = { if: [true, Object.keys(flag.variants)[1], flag.targeting] };
  try {
    expandFlags(document);
    return findShapeProblem(document) === null;
  } catch {
    return false;
  }
}

const isSmall = (text: string): boolean =>
  JSON.stringify(withFlagOff(text, 'sale')).length <= configLimits.maxFlagsBytes;
const withCondition = (condition: unknown): string => documentOf({ targeting: { if: [condition, 'off', 'on'] } });
const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)]);
const contains = (list: unknown): object => ({ in: [{ var: 'id' }, list] });

/** Each generator reaches one limit at a size between `low` and `high`. */
type Generator = readonly [low: number, high: number, isWithin: typeof fits, generate: (size: number) => string];

const generators: Readonly<Record<string, Generator>> = {
  bytes: [982_500, 983_040, isSmall, (n) => documentOf({ description: 'x'.repeat(n) })],
  'escaped bytes': [491_200, 491_520, isSmall, (n) => good + '\n'.repeat(n)],
  'the name of a variant': [
    491_200,
    491_520,
    isSmall,
    (n) => documentOf({ variants: { on: true, ['x'.repeat(n)]: false }, targeting: { var: 'variant' } }),
  ],
  depth: [1, 100, fits, (n) => withCondition(contains(nested(n)))],
  values: [249_972, 249_988, fits, (n) => documentOf({}, { padding: times(n, 1) })],
  containers: [49_980, 49_996, fits, (n) => documentOf({}, { padding: times(n, []) })],
  steps: [
    1,
    20_000,
    fits,
    (n) => withCondition({ or: [{ some: [times(700, 1), contains(times(700, 1))] }, contains(times(n, 1))] }),
  ],
  'expanded bytes': [
    86_000,
    88_608,
    fits,
    (n) =>
      documentOf(
        { state: 'DISABLED', description: 'x'.repeat(n) },
        { copies: times(20, { $ref: 'big' }), $evaluators: { big: contains('x'.repeat(415_000)) } },
      ),
  ],
};

function largestSize([from, to, isWithin, generate]: Generator): number {
  let [low, high] = [from, to];
  while (high - low > 1) {
    const middle = Math.floor((low + high) / 2);
    if (isWithin(generate(middle))) low = middle;
    else high = middle;
  }
  return low;
}

for (const [limit, generator] of Object.entries(generators)) {
  test(`the largest proposal by ${limit} can be rolled back and switched off`, async () => {
    await using world = await start();
    const { approve, onCall, propose, read } = world;
    const [size, generate] = [largestSize(generator), generator[3]];
    await refused(propose({ flags: generate(size + 1) }), 'schema', /once its flags are switched off/);
    await propose({ flags: generate(size) }, marked);
    assert.equal((await switchOffFlag(onCall, 'flags', 'sale')).amended, true);
    const off = await approve();
    assertOff(off);
    await rollbackConfig(onCall, 'flags');
    assert.equal((await read()).text, withFlagOff(good, 'sale'));
    await propose({ flags: generate(size) });
    await approve();
    await switchOffFlag(onCall, 'flags', 'sale', { reason: '\x01'.repeat(limits.maxReasonBytes) });
    assert.ok((await read()).text === off, 'the released flag is not off');
  });
}

test('a flag that no kill switch could name or turn to false is refused', async () => {
  await using world = await start();
  const { approve, onCall, propose, read } = world;
  const named = (name: string): string => JSON.stringify({ flags: { [name]: sale } });
  const longest = '"'.repeat(configLimits.maxFlagNameBytes);
  for (const flags of [
    ...[`${longest}x`, '', '\ud800', '\ufeffa', 'a\0'].map(named),
    withCondition({ '/': [1, 0] }),
    documentOf({ targeting: { $ref: 'empty' } }, { $evaluators: { empty: {} } }),
  ])
    await refused(propose({ flags }), 'schema');
  await propose({ flags: named(longest) });
  await approve();
  await switchOffFlag(onCall, 'flags', longest);
  assertOff((await read()).text, longest);
});

function randomDocument(random: Random): string {
  const variants = random.pick([sale.variants, { on: false, off: true }, { on: true, off: true }, { on: 1, off: 0 }]);
  const wrapped = { if: [random.pick([true, false, 1]), random.pick(['on', 'off']), rule] };
  const targeting = random.pick([null, {}, rule, wrapped, { if: ['off'] }, { $ref: 'shared' }]) ?? undefined;
  const [state, defaultVariant] = [random.pick(['ENABLED', 'DISABLED']), random.pick(['on', 'off', null])];
  const text = documentOf({ variants, targeting, state, defaultVariant }, { $evaluators: { shared: wrapped } });
  return text.replace('"sale"', random.pick(['"sale"', '"sale"', '"\\u0073ale"', '"renamed"']));
}

test('no shape or mark of a proposal survives a rollback, or outlasts a kill switch', async () => {
  for (let seed = 0; seed < 30; seed++) {
    await using world = await start(['other']);
    const { approve, first, onCall, propose, read } = world;
    const random = new Random(seed);
    const attack = async (): Promise<unknown> => {
      const texts = { flags: randomDocument(random), ...(random.chance(0.5) && { other: '2' }) };
      return propose(texts, random.pick([{}, marked, { emergency: 'forced' }]));
    };
    await attack();
    await approve();
    const isCovered = random.chance(0.5);
    if (isCovered) await attack();
    await rollbackConfig(onCall, 'flags', isCovered ? { to: first } : {});
    assert.deepEqual([(await read()).text, await approve()], [good, good], `seed ${seed}`);
    await attack();
    await switchOffFlag(onCall, 'flags', 'sale');
    assertOff((await read()).text);
    assertOff(await approve());
    await rollbackConfig(onCall, 'flags', { to: first });
    assertOff(await approve());
  }
});

test('a release that is marked as a rollback is undone at once, by revision if its value is an old one', async () => {
  await using world = await start();
  const { approve, first, onCall, propose, read } = world;
  for (const options of [{}, { to: first }]) {
    await propose({ flags: bad }, marked);
    assert.equal(await approve(), bad);
    await rollbackConfig(onCall, 'flags', options);
    assert.equal((await read()).text, good);
  }
});

test('a rollback that needs approval replaces an open proposal, but not its own', async () => {
  await using world = await start();
  const { approve, first, onCall, propose } = world;
  for (const flags of [bad, `${bad} `]) await propose({ flags }).then(async () => approve());
  await propose({ flags: bad }, marked);
  for (const ended of [['shop/config/flags'], []]) {
    const result = await rollbackConfig(onCall, 'flags', { to: first });
    assert.deepEqual(result.ok && [result.proposed, result.ended], [true, ended]);
  }
  assert.equal(await approve(), good);
});

const stringOf = (length: number): string => `"${'x'.repeat(length)}"`;
const namesOf = (count: number, length = 1): string[] => times(count, 0).map((_, i) => String(i).padEnd(length, 'n'));
const each = (names: readonly string[], text: string) => Object.fromEntries(names.map((name) => [name, text]));

for (const [others, tooManyBytes] of [
  [namesOf(limits.maxManagedDocuments - 2), 800_000],
  [namesOf(15, 3_828), 200_000],
] as const) {
  test(`a kill switch ends a release of ${others.length + 2} documents that has no byte to spare`, async () => {
    await using world = await start([...others, 'filler']);
    const { cluster, onCall, propose, read } = world;
    const fill = async (bytes: number) => propose({ flags: bad, ...each(others, '2'), filler: stringOf(bytes) });
    const needed = Number(/needs (\d+) bytes/.exec(String(await fill(tooManyBytes).catch(String)))?.[1]);
    await fill(tooManyBytes + limits.maxValueBytes - needed);
    // An editor must not inflate it with a kill switch either.
    const records = (await Promise.all([...others, 'flags', 'filler'].map(read))).map(({ key, release }) => {
      const amendment = release?.text === bad && { text: withFlagOff(bad, 'sale'), switchedOff: 'sale' };
      return { put: releaseKey(key), value: JSON.stringify({ ...release, ...amendment }) };
    });
    const then = [...records, { put: 'shop/config/flags', value: withFlagOff(good, 'sale') ?? '' }];
    await refused(cluster.admin.txn({ then }, { emergency: 'kill-switch' }), 'transition', /the limit is/);
    assert.equal((await switchOffFlag(onCall, 'flags', 'sale')).ended.length, others.length + 2);
    assertOff((await read()).text);
  });
}

test('huge proposals for the other documents of a release do not block its rollback', async () => {
  const others = namesOf(3);
  await using world = await start(others);
  const { approve, first, onCall, propose, read } = world;
  await propose({ flags: bad, ...each(others, '2') });
  await approve();
  for (const name of others) await propose({ [name]: stringOf(1_500_000) });
  await rollbackConfig(onCall, 'flags', { to: first });
  assert.deepEqual([(await read()).text, (await read('0')).text], [good, '1']);
});

test('proposals that use up their overdraft leave room for a rollback and a kill switch', async () => {
  // Each grows by exactly 1 MiB, and the controller may exceed a quota by 12 MiB.
  const others = namesOf(12);
  await using world = await start(others);
  const { approve, cluster, onCall, propose, read } = world;
  await propose({ flags: '{"flags":{}}' });
  await approve();
  await setQuota(cluster.admin, { prefix: 'shop/', bytes: 1 });
  for (const name of others) await propose({ [name]: stringOf(2 ** 20 - 1) }, marked).then(async () => approve(name));
  assert.equal((await read('11')).release?.state, 'completed');
  await rollbackConfig(onCall, 'flags');
  await switchOffFlag(onCall, 'flags', 'sale');
  assertOff((await read()).text);
});
