// Runs the providers under the real OpenFeature SDKs, against members in virtual time.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, afterEach, before, test } from 'node:test';
import type { Client, ConfigCache } from '@conclave/client';
import { setRole } from '@conclave/client/admin';
import { instance, listInstances, setConfigs, updatePolicy } from '@conclave/config';
import { ConfigCluster } from '@conclave/config-server/testing/cluster.ts';
import { type Client as FlagClient, OpenFeature, ProviderEvents } from '@openfeature/server-sdk';
import { OpenFeature as WebOpenFeature, ProviderEvents as WebProviderEvents } from '@openfeature/web-sdk';
import { ConclaveProvider, type ProviderOptions } from './server.ts';
import { ConclaveProvider as WebProvider } from './web.ts';

const schema = JSON.parse(readFileSync(new URL('../flags.schema.json', import.meta.url), 'utf8'));
const off = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };
const on = { ...off, defaultVariant: 'on' };
const isStaff = { ends_with: [{ var: 'email' }, '@example.com'] };
const staff = { email: 'ana@example.com' };
/** Longer than any interval of the provider. */
const quietMs = 15_000;

let cluster: ConfigCluster;
let admin: Client;
let domains = 0;

before(async () => {
  cluster = await ConfigCluster.start();
  admin = await cluster.connect({ onError: () => {} });
});
afterEach(async () => OpenFeature.clearProviders());
after(async () => cluster[Symbol.asyncDispose]());

const store = async (name: string, flags: object, rest: object = {}): Promise<unknown> =>
  admin.put(`config/${name}`, JSON.stringify({ flags, ...rest }));

interface App {
  readonly provider: ConclaveProvider;
  readonly flags: FlagClient;
  readonly ready: Promise<void>;
  readonly events: string[];
  readonly sale: () => Promise<boolean>;
}

/** Binds a provider to a new domain, and records its events. */
function start(client: Client, name: string, options: ProviderOptions = {}): App {
  const domain = `domain ${++domains}`;
  const provider = new ConclaveProvider(client, name, options);
  const ready = OpenFeature.setProviderAndWait(domain, provider);
  const flags = OpenFeature.getClient(domain);
  const events: string[] = [];
  for (const event of ['Ready', 'Stale', 'Error'] as const)
    flags.addHandler(ProviderEvents[event], () => events.push(event));
  flags.addHandler(ProviderEvents.ConfigurationChanged, (details) => events.push(`${details?.flagsChanged?.join()}`));
  return { provider, flags, ready, events, sale: async () => flags.getBooleanValue('sale', false) };
}

/** Waits for as many events as expected, and removes them. */
async function expectEvents({ events }: App, ...expected: string[]): Promise<void> {
  await cluster.until(() => events.length >= expected.length);
  assert.deepEqual(events.splice(0), expected);
}

test('evaluates every type, and a flag that has no answer yields the default without an event', async () => {
  const only = (value: unknown): object => ({ ...off, variants: { off: value } });
  const flags = { sale: on, text: only(''), count: only(0), shape: only({ a: [1] }) };
  await store('types', { ...flags, disabled: { ...on, state: 'DISABLED' }, open: { ...on, defaultVariant: null } });
  const app = start(admin, 'types');
  await app.ready;
  assert.equal(await app.sale(), true);
  assert.equal(await app.flags.getStringValue('text', 'x'), '');
  assert.equal(await app.flags.getNumberValue('count', 1), 0);
  // What one caller does to an object must not reach the next.
  ((await app.flags.getObjectValue('shape', { a: [0] })) as { a: number[] }).a.push(2);
  assert.deepEqual(await app.flags.getObjectValue('shape', {}), { a: [1] });
  const outcomes = { disabled: 'DISABLED', open: 'DEFAULT', text: 'TYPE_MISMATCH', toString: 'FLAG_NOT_FOUND' };
  for (const [key, expected] of Object.entries(outcomes)) {
    const { errorCode, reason, value } = await app.flags.getBooleanDetails(key, false);
    assert.deepEqual([value, errorCode ?? reason], [false, expected]);
  }
  // An error event for a missing flag made React render without end (js-sdk-contrib#1212).
  await expectEvents(app, 'Ready');
});

test('rules see every type of context, and operators behave as flagd specifies', async () => {
  const day = new Date('2026-06-01');
  const context = {
    day,
    user: { days: [day], emails: ['a@x'] },
    never: new Date(Number.NaN),
    plan: 'pro',
    seats: 5,
    version: '1.3',
  };
  const get = (name: string): object => ({ var: name });
  const cases: readonly (readonly [rule: object, expected: boolean])[] = [
    [{ '>=': [get('day'), '2026-01-01'] }, true],
    [{ '<': ['2026-07-01', get('day'), '2027-01-01'] }, false],
    [{ some: [get('user.days'), { starts_with: [get(''), '2026-06'] }] }, true],
    [{ all: [get('user.emails'), { ends_with: [get(''), '@x'] }] }, true],
    [{ '!': get('never') }, true],
    [{ sem_ver: [get('version'), '>', 'v1.2.0'] }, true],
    [{ sem_ver: [get('version'), '~', 'V1.2'] }, false],
    [{ sem_ver: [get('version'), '^', 1] }, true],
    [{ '==': [get('seats'), '5'] }, true],
    [{ '!=': [get('plan'), 1] }, true],
    [{ '!=': [get('user'), null] }, true],
    [{ '==': [get('missing'), false] }, false],
    [{ '<': [{ '+': [get('plan'), 1] }, 9] }, false],
    [{ '===': [{ in: ['a', get('seats')] }, false] }, true],
    [{ all: [get('user'), { '==': [get(''), 'admin'] }] }, false],
    [{ some: [get('plan'), { '==': [get(''), 'p'] }] }, false],
    [{ none: [get('plan'), { '==': [get(''), 'p'] }] }, true],
    [{ filter: [get('plan'), true] }, false],
    [{ map: [get('seats'), 1] }, false],
    [{ reduce: [get('seats'), 1, 0] }, false],
    [{ some: [{ filter: [get('user.emails'), true] }, { '==': [get(''), 'a@x'] }] }, true],
    [{ substr: [get('missing'), 1] }, false],
  ];
  await updatePolicy(admin, 'operators', () => ({ schema }));
  await store(
    'operators',
    Object.fromEntries(cases.map(([rule], i) => [i, { ...off, targeting: { if: [rule, 'on', 'off'] } }])),
  );
  const app = start(admin, 'operators');
  await app.ready;
  for (const [i, [rule, expected]] of cases.entries())
    assert.equal(await app.flags.getBooleanValue(`${i}`, !expected, context), expected, JSON.stringify(rule));
});

test('fractional hashes the UTF-8 of an ID, which can be a number', async () => {
  const fractional = [{ var: 'id' }, ...Array.from({ length: 256 }, (_, i) => [`${i}`, 1])];
  const variants = Object.fromEntries(Array.from({ length: 256 }, (_, i) => [i, i]));
  await store('hash', { top: { state: 'ENABLED', variants, defaultVariant: null, targeting: { fractional } } });
  const app = start(admin, 'hash');
  await app.ready;
  // Equal buckets are selected by the top byte of MurmurHash3.
  for (const [id, hash] of [
    ['hello', 0x248bfa47],
    ['Jürgen 李', 0xd141f910],
    [42, 0xbc58a436],
  ] as const)
    assert.equal(await app.flags.getNumberValue('top', -1, { id }), hash >>> 24);
});

test('targets users, and raising a percentage keeps those who had the flag', async () => {
  const rollOut = async (percent: number): Promise<unknown> => {
    const fractional = [
      ['on', percent],
      ['off', 100 - percent],
    ];
    return store('shares', { sale: { ...off, targeting: { if: [isStaff, 'on', { fractional }] } } });
  };
  await rollOut(10);
  const app = start(admin, 'shares');
  await app.ready;
  const users = Array.from({ length: 1_000 }, (_, i) => ({ targetingKey: `user-${i}` }));
  const evaluate = async (): Promise<boolean[]> =>
    Promise.all(users.map(async (user) => app.flags.getBooleanValue('sale', false, user)));
  const few = await evaluate();
  assert.equal(await app.flags.getBooleanValue('sale', false, staff), true);
  // Users without a key must not all land in one bucket (js-sdk-contrib#1048).
  assert.equal((await app.flags.getBooleanDetails('sale', true)).reason, 'DEFAULT');
  await rollOut(50);
  await expectEvents(app, 'Ready', 'sale');
  const many = await evaluate();
  assert.deepEqual(
    [few, many].map((values) => Math.round(values.filter(Boolean).length / 100)),
    [1, 5],
  );
  assert.ok(
    few.every((value, i) => !value || many[i]),
    'a user lost the flag',
  );
});

test('a change names the flags that were changed, removed or added, also through an evaluator', async () => {
  const shared = { ...off, targeting: { if: [{ $ref: 'staff' }, 'on'] } };
  await store('changes', { same: on, changed: on, removed: on, shared }, { $evaluators: { staff: isStaff } });
  const app = start(admin, 'changes');
  await app.ready;
  const $evaluators = { staff: { '!': isStaff } };
  await store('changes', { same: on, changed: off, added: on, shared }, { $evaluators });
  await expectEvents(app, 'Ready', 'changed,removed,shared,added');
  await store('changes', { shared, added: on, changed: off, same: on }, { $evaluators });
  await store('changes', { shared, added: on, changed: off, same: off }, { $evaluators });
  await expectEvents(app, 'same');
});

test('an invalid or deleted document leaves the flags as they were, with a warning', async () => {
  const warnings: string[] = [];
  await store('broken', { sale: on });
  const app = start(await cluster.connect({ onWarning: (warning) => void warnings.push(warning) }), 'broken');
  await app.ready;
  await store('broken', { sale: { ...off, state: 'off' } });
  await store('broken', { sale: { ...off, defaultVariant: 'none' } });
  await admin.put('config/broken', '{"sale":false}');
  await admin.delete('config/broken');
  await cluster.until(() => warnings.length === 4);
  assert.match(warnings[0] ?? '', /the last valid value applies \(not a valid flags document at \/flags\/sale\)/);
  assert.equal(await app.sale(), true);
  await expectEvents(app, 'Ready');
});

test('initialization fails once without a document, and the provider recovers when it appears', async () => {
  const app = start(admin, 'late');
  await assert.rejects(app.ready, { code: 'NOT_FOUND' });
  await cluster.sleep(quietMs);
  assert.equal((await app.flags.getBooleanDetails('sale', false)).errorCode, 'PROVIDER_NOT_READY');
  await store('late', { sale: on });
  await expectEvents(app, 'Error', 'sale', 'Ready');
  assert.deepEqual([app.flags.providerStatus, await app.sale()], ['READY', true]);
});

test('a default applies until the document exists, and must be valid', async () => {
  const app = start(admin, 'default', { default: { flags: { sale: on } } });
  await app.ready;
  assert.equal(await app.sale(), true);
  await store('default', { sale: off });
  await expectEvents(app, 'Ready', 'sale');
  const invalid = { code: 'INVALID_ARGUMENT', message: 'default is not a valid flags document' };
  assert.throws(() => new ConclaveProvider(admin, 'default', { default: { sale: on } }), invalid);
  for (const options of [{ defaults: {} }, { signal: AbortSignal.abort() }] as object[])
    assert.throws(() => new ConclaveProvider(admin, 'default', options), { code: 'INVALID_ARGUMENT' });
});

test('without a member, flags are stale or come from the cache, and they catch up afterward', async () => {
  let saved: string | null = null;
  const cache: ConfigCache = { load: async () => saved, save: async (text) => void (saved = text) };
  const client = await cluster.connect({ onError: () => {} });
  await client.put('config/outage', JSON.stringify({ flags: { sale: on } }));
  const running = start(client, 'outage', { cache });
  await running.ready;
  for (const id of cluster.hosts.ids) await cluster.hosts.kill(id);
  await expectEvents(running, 'Ready', 'Stale');
  const cached = start(client, 'outage', { cache });
  const uncached = start(client, 'outage', { timeoutMs: 1_000 });
  await assert.rejects(uncached.ready, { code: 'DEADLINE_EXCEEDED' });
  await expectEvents(cached, 'Ready', 'Stale');
  assert.deepEqual([await running.sale(), await cached.sale(), await uncached.sale()], [true, true, false]);
  for (const id of cluster.hosts.ids) await cluster.hosts.restart(id);
  await expectEvents(running, 'Ready');
  await expectEvents(cached, 'Ready');
  await expectEvents(uncached, 'Error', 'sale', 'Ready');
});

test('providers share a client and can be closed separately, twice, or while they start', async () => {
  await store('shared', { sale: on });
  const client = await cluster.connect();
  const [kept, closed, starting] = [start(client, 'shared'), start(client, 'shared'), start(client, 'shared')];
  await Promise.all([assert.rejects(starting.ready, { code: 'CANCELLED' }), starting.provider.onClose()]);
  await Promise.all([kept.ready, closed.ready]);
  await OpenFeature.setProviderAndWait('second domain', kept.provider);
  await Promise.all([closed.provider.onClose(), closed.provider.onClose()]);
  await store('shared', { sale: off });
  await cluster.sleep(quietMs);
  assert.equal(await OpenFeature.getClient('second domain').getBooleanValue('sale', true), false);
  assert.deepEqual([kept.events, closed.events, starting.events], [['Ready', 'sale'], ['Ready'], ['Error']]);

  await closed.provider.initialize();
  assert.equal(await closed.sale(), false);
  await client.close();
  await expectEvents(kept, 'Ready', 'sale', 'Stale');
});

test('a release reaches only the canary, whose provider or health check sends a bad one back', async () => {
  const text = (sale: object): string => JSON.stringify({ flags: { sale } });
  const rollout = { steps: ['tier=canary', '100%'], bakeMs: 2_000, maxFailedPercent: 0 };
  await updatePolicy(admin, 'released', () => ({ schema, rollout }), { initialText: text(off) });
  let isHarmful = true;
  const health = async (): Promise<boolean> => !(isHarmful && (await canary.sale()));
  const canary = start(await cluster.connect({ onError: () => {} }), 'released', {
    rollout: instance({ id: 'canary', labels: { tier: 'canary' }, health }),
  });
  const other = start(await cluster.connect(), 'released', { rollout: instance({ id: 'other' }) });
  await cluster.until(async () => (await listInstances(admin, 'released')).length === 2);
  const release = async (sale: object): Promise<string> => {
    await setConfigs(admin, [{ name: 'released', text: text(sale) }]);
    return (await cluster.ended(admin, 'released')).release.state;
  };

  await assert.rejects(release({ ...on, state: 'ON' }), /\/flags\/sale\/state/);
  // No JSON Schema can tell that the variant is missing, but the canary's provider can.
  assert.equal(await release({ ...on, defaultVariant: 'yes' }), 'rolled-back');
  assert.equal(await release(on), 'rolled-back');
  await expectEvents(canary, 'Ready', 'sale', 'sale');
  await expectEvents(other, 'Ready');
  assert.equal(await canary.sale(), false);

  isHarmful = false;
  assert.equal(await release(on), 'completed');
  for (const app of [canary, other]) assert.deepEqual([app.events, await app.sale()], [['sale'], true]);
});

test('the web provider answers synchronously, and follows the context and the document', async () => {
  await store('web', { sale: { ...off, targeting: { if: [isStaff, 'on'] } } });
  await WebOpenFeature.setProviderAndWait(new WebProvider(admin, 'web'));
  const flags = WebOpenFeature.getClient();
  assert.equal(flags.getBooleanValue('sale', true), false);
  await WebOpenFeature.setContext(staff);
  assert.equal(flags.getBooleanValue('sale', false), true);
  const seen: boolean[] = [];
  flags.addHandler(WebProviderEvents.ConfigurationChanged, () => seen.push(flags.getBooleanValue('sale', true)));
  await store('web', { sale: off });
  await cluster.until(() => seen.length > 0);
  assert.deepEqual(seen, [false]);
  await WebOpenFeature.close();
});

// This test comes last, because it turns on access control.
test('flags are stale while their permission is revoked', async () => {
  await store('secured', { sale: on });
  const connectAs = await cluster.secure();
  const grants = ['keys read config/secured'];
  const owner = await connectAs('owner', 'owner', ['admin']);
  const app = start(await connectAs('app', 'reader', grants), 'secured');
  await app.ready;
  await setRole(owner, 'reader', ['keys read other']);
  await expectEvents(app, 'Ready', 'Stale');
  assert.equal(await app.sale(), true);
  await setRole(owner, 'reader', grants);
  await expectEvents(app, 'Ready');
});

test('a new reason why the document cannot be opened is reported once', async () => {
  await using own = await ConfigCluster.start();
  const connectAs = await own.secure();
  const owner = await connectAs('owner', 'owner', ['admin']);
  const codes: unknown[] = [];
  const onError = (error: unknown): void => void codes.push((error as { readonly code?: string }).code);
  const app = start(await connectAs('app', 'reader', ['keys read config/absent'], { onError }), 'absent');
  await assert.rejects(app.ready, { code: 'NOT_FOUND' });
  await setRole(owner, 'reader', ['keys read other']);
  await own.sleep(quietMs);
  assert.deepEqual(codes, ['PERMISSION_DENIED']);
  await app.provider.onClose();
});
