import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { Client, ConnectOptions } from '@conclave/client';
import { setRole } from '@conclave/client/admin';
import { Harness, until } from '@conclave/client/testing/harness.ts';
import { startSecured } from '@conclave/client/testing/secured.ts';
import { createElement as h, lazy, memo, type ReactNode, Suspense, useEffect, useState } from 'react';
import { renderToString } from 'react-dom/server';
import { z } from 'zod';
import { Page } from '../testing/page.ts';
import { ConclaveProvider, type KeyText, type Live, useClient, useConfig, useKeys, useLeader } from './index.ts';

const Flags = z.object({ sale: z.boolean() });

interface Scene {
  readonly harness: Harness;
  readonly writer: Client;
  readonly page: Page;
}

/** Starts a cluster in which the sale is on. */
async function start(context: TestContext, options: ConnectOptions = {}): Promise<Scene> {
  const harness = await Harness.start(context, 1);
  const { client: writer } = await harness.client(options);
  await writer.put('config/flags', '{"sale":true}');
  return { harness, writer, page: new Page(context, harness, options) };
}

function describe({ error, status, value }: Live<unknown>): string {
  return `[${error?.code ?? status} ${String(value)}]`;
}

function Sale({ name = 'flags', initial }: { readonly name?: string; readonly initial?: boolean }): ReactNode {
  const live = useConfig(name, Flags, { initial: initial === undefined ? undefined : { sale: initial } });
  return describe({ ...live, value: live.value?.sale });
}

function Services(): ReactNode {
  const live = useKeys('services/', { initial: [] });
  return describe({ ...live, value: live.value.map(({ key, text }) => `${key}=${text}`) });
}

function Leader(): ReactNode {
  const live = useLeader('billing');
  return describe({ ...live, value: live.value && `${live.value.text}@${live.value.fence}` });
}

/** Gives each child a key by its position. */
const list = (...children: ReactNode[]): ReactNode => h('div', null, ...children);

test('the hooks follow a document, a prefix and an election in the namespace of the client', async (context) => {
  const { page, writer } = await start(context, { namespace: 'shop/' });
  page.render(list(h(Sale), h(Services), h(Leader)));
  assert.equal(page.text, '[loading undefined][loading ][loading undefined]');
  await page.shows('[live true][live ][live null]');

  await writer.put('config/flags', '{"sale":false}');
  await writer.put('services/b', '2');
  await writer.put('services/a', '1');
  const leadership = await writer.election('billing').campaign('ana');
  await page.shows(`[live false][live services/a=1,services/b=2][live ana@${leadership.fence}]`);
  await leadership.proclaim('bo');
  await writer.delete('services/a');
  await page.shows(`[live false][live services/b=2][live bo@${leadership.fence}]`);
  await leadership.resign();
  await page.shows('[live false][live services/b=2][live null]');
});

test('components with different schemas share one connection and one watch, until the last unmounts', async (context) => {
  const { harness, page } = await start(context);
  const Other = (): ReactNode =>
    describe(
      useConfig(
        'flags',
        z.object({}).transform(() => 'other'),
      ),
    );
  page.render(list(h(Sale), h(Other)));
  await page.shows('[live true][live other]');

  // A navigation replaces every component. The new ones have the value in their first render.
  page.render(h('main', null, h(Sale)));
  assert.equal(page.text, '[live true]');
  await harness.sleep(100);
  assert.deepEqual([page.connects, page.sent('watchCreate'), page.sent('watchCancel')], [1, 1, 0]);

  page.render(null);
  await until(() => page.sent('watchCancel') === 1);
  page.render(h(Sale));
  assert.equal(page.text, '[loading undefined]');
  await page.shows('[live true]');
  assert.equal(page.connects, 1);

  page.unmount();
  await until(() => page.openConnections === 0 && page.network.timersRunning === 0);
  assert.deepEqual([...page.network.errors, ...page.network.warnings], []);
});

test('inline schemas and options cause no new subscription, and no loop in an effect', async (context) => {
  const { page, writer } = await start(context);
  const results = new Set<unknown>();
  const Inline = (): ReactNode => {
    const live = useConfig('flags', z.object({ sale: z.boolean() }), { initial: { sale: false } });
    const [copy, setCopy] = useState({ sale: false });
    useEffect(() => setCopy({ ...live.value }), [live.value]);
    useEffect(() => void results.add(live));
    return describe({ ...live, value: copy.sale });
  };
  page.render(h(Inline));
  await page.shows('[live true]');
  for (let i = 0; i < 3; i++) page.render(h(Inline));
  await writer.put('config/flags', '{"sale":false}');
  await page.shows('[live false]');
  assert.deepEqual([results.size, page.connects, page.sent('watchCreate')], [3, 1, 1]);
});

test('a component renders only for its own keys, and once for a burst of changes', async (context) => {
  const { harness, page, writer } = await start(context);
  let saleRenders = 0;
  const CountedSale = memo(() => {
    saleRenders++;
    return describe({ ...useConfig('flags', Flags), value: '' });
  });
  const lists = new Set<readonly KeyText[]>();
  const Count = (): ReactNode => {
    const { value = [] } = useKeys('services/');
    useEffect(() => void lists.add(value), [value]);
    return value.length;
  };
  await writer.put('services/', 'first');
  page.render(list(h(CountedSale), h(Count)));
  await page.shows('[live ]1');
  await harness.sleep(100);
  const before = { saleRenders, first: [...lists].at(-1)?.[0] };
  lists.clear();

  page.render(list(h(CountedSale), h(Count)));
  const deliver = page.network.holdBack();
  await Promise.all(Array.from({ length: 200 }, async (_, i) => writer.put(`services/${i}`, '')));
  await harness.sleep(100);
  deliver();
  await page.shows('[live ]201');
  await harness.sleep(3_000);
  assert.equal(saleRenders, before.saleRenders);
  assert.ok(lists.size <= 3, `${lists.size} renders`);
  assert.equal([...lists].at(-1)?.[0], before.first);
});

test('after the name changes, no render shows the previous document', async (context) => {
  const { page } = await start(context);
  page.render(h(Sale));
  await page.shows('[live true]');
  page.render(h(Sale, { name: 'other', initial: false }));
  assert.equal(page.text, '[loading false]');
  await page.shows('[NOT_FOUND false]');
  assert.equal(page.sent('watchCancel'), 1);
});

test('an invalid or deleted document sets the error and keeps the last valid value', async (context) => {
  const { page, writer } = await start(context);
  page.render(h(Sale, { initial: false }));
  const tooDeep = `{"sale":false,"other":${'['.repeat(100)}${']'.repeat(100)}}`;
  for (const text of ['{"sale":"yes"}', '{"sale":', tooDeep, null]) {
    await page.shows('[live true]');
    await (text === null ? writer.delete('config/flags') : writer.put('config/flags', text));
    await page.shows(text === null ? '[NOT_FOUND true]' : '[INVALID_ARGUMENT true]');
    await writer.put('config/flags', '{"sale":true}');
  }
  await page.shows('[live true]');
});

test('a whole number is exact, or an error if the schema rounds it', async (context) => {
  const { page, writer } = await start(context);
  await writer.put('config/ids', '{"id":9007199254740993}');
  const [exact, rounding] = [z.object({ id: z.bigint() }), z.object({ id: z.coerce.number() })];
  const Ids = (): string => `[${useConfig('ids', exact).value?.id} ${useConfig('ids', rounding).error?.message}]`;
  page.render(h(Ids));
  await page.shows('[9007199254740993 config ids at revision 3: id: is too long for a number: read it as a bigint]');
});

test('the hooks refuse an extra argument, and the provider an unknown prop', () => {
  const calls = [[useClient], [useConfig, 'flags', Flags, {}], [useKeys, 'a/', {}], [useLeader, 'e', {}]] as const;
  for (const [hook, ...values] of calls)
    assert.throws(() => Reflect.apply(hook, null, [...values, []]), {
      code: 'INVALID_ARGUMENT',
      message: /\(\) takes/,
    });
  const props = { connect: () => assert.fail('must not connect'), 'data-source': 'app.tsx', namespace: 'shop/' };
  assert.throws(() => ConclaveProvider(props), { code: 'INVALID_ARGUMENT', message: /got namespace$/ });
});

test('a component cannot change a value for the others', async (context) => {
  const { page, writer } = await start(context);
  await writer.put('config/flags', '{"sale":true}');
  const isFrozen = (value: object | undefined): boolean => value !== undefined && Object.isFrozen(value);
  page.render(h(() => [useConfig('flags', Flags).value, useKeys('config/').value?.[0]].map(isFrozen).join()));
  await page.shows('true,true');
});

test('an asynchronous schema is an error', async (context) => {
  const { page } = await start(context);
  const schema = Flags.refine(async () => true);
  page.render(h(() => useConfig('flags', schema).error?.message));
  await page.shows('config flags: the schema must be synchronous and must not throw');
});

test('an exception of a schema reaches onError, although the component ignores it', async (context) => {
  const { page } = await start(context);
  const bug = new TypeError('a bug');
  const fail = (): never => {
    throw bug;
  };
  const schemas = [Flags.transform(fail), { '~standard': { version: 1, vendor: 'test', validate: fail } }] as const;
  for (const schema of schemas) {
    page.render(h(() => useConfig('flags', schema).status));
    await page.shows('error');
    await until(() => page.network.errors.some((error) => error === bug || (error as Error).cause === bug));
    page.network.errors.length = 0;
  }
});

test('server rendering does not connect, and a part that hydrates late matches the HTML', async (context) => {
  const { page } = await start(context);
  const app = (late: typeof Sale | ReturnType<typeof lazy<typeof Sale>>): ReactNode =>
    list(h('p', null, h(Sale, { initial: false })), h(Suspense, null, h('p', null, h(late, { initial: false }))));
  const html = renderToString(page.wrap(app(Sale)));
  assert.equal(page.connects, 0);

  const LateSale = lazy(async () => {
    await page.shows('[live true][loading false]');
    return { default: Sale };
  });
  page.hydrate(html, app(LateSale));
  await page.shows('[live true][live true]');
});

test('a page that loads during an outage shows the error, and recovers', async (context) => {
  const { page } = await start(context);
  const warned = context.mock.method(console, 'warn', () => {});
  // The provider waits in real time before it connects again.
  context.mock.method(Math, 'random', () => 0.001);
  page.network.down.add(1);
  page.render(h(Sale, { initial: false }));
  await page.shows('[UNAVAILABLE false]');
  await until(() => page.connects > 1);
  page.network.down.clear();
  await page.shows('[live true]');
  assert.deepEqual([page.openConnections, warned.mock.callCount()], [1, 1]);
});

test('values are stale while the page is cut off, and then catch up', async (context) => {
  const { page, writer } = await start(context);
  page.render(list(h(Sale), h(Leader)));
  await page.shows('[live true][live null]');

  page.network.cutOff();
  await writer.put('config/flags', '{"sale":false}');
  await page.shows('[stale true][stale null]');
  page.network.down.clear();
  await page.shows('[live false][live null]');
});

test('a member without a quorum makes no value live, not even in a new component', async (context) => {
  const harness = await Harness.start(context);
  const page = new Page(context, harness);
  page.render(list(h(Leader)));
  await page.shows('[live null]');
  for (const id of [2, 3]) harness.cluster.isolate(id);
  await page.shows('[stale null]');
  page.render(list(h(Leader), h(Services)));
  await page.shows('[stale null][stale ]');
  for (const id of [2, 3]) harness.cluster.rejoin(id);
  await page.shows('[live null][live ]');
});

test('a hook without permission reports it, and recovers when the role changes', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  await admin.put('config/flags', '{"sale":true}');
  const page = new Page(context, harness, { credentials: (await issue()).token });
  page.render(list(h(Sale), h(Leader)));
  await page.shows('[live true][PERMISSION_DENIED undefined]');
  assert.match(page.network.errors.join(), /lacks the permission elections read/);
  await setRole(admin, 'app', ['elections read billing']);
  await page.shows('[PERMISSION_DENIED true][live null]');
  await setRole(admin, 'app', ['elections read billing', 'keys read config/flags']);
  await page.shows('[live true][live null]');
});

test('a hook that exceeds a limit does not try again', async (context) => {
  const { harness, page } = await start(context);
  const error = { code: 'LIMIT_EXCEEDED', message: 'too many', outcome: 'not-applied', details: {} } as const;
  page.network.filters.replace = (message) =>
    message.type === 'watchCreated' ? { type: 'watchEnded', watch: message.watch, error } : message;
  page.render(h(Services));
  await page.shows('[LIMIT_EXCEEDED ]');
  await harness.sleep(20_000);
  assert.equal(page.sent('watchCreate'), 1);
});

test('a new key replaces the connection, even one that is still opening, and forgets its values', async (context) => {
  const { harness, page } = await start(context);
  page.render(h(Sale), 'ana');
  await page.shows('[live true]');
  page.render(h(Sale), 'bo');
  assert.equal(page.text, '[loading undefined]');
  page.render(h(Sale), 'carla');
  await page.shows('[live true]');
  await harness.sleep(100);
  assert.deepEqual([page.connects, page.openConnections], [3, 1]);
});

test('useClient returns the client of the hooks', async (context) => {
  const { page } = await start(context);
  const Register = (): ReactNode => {
    const client = useClient();
    useEffect(() => void client?.put('services/page', 'open'), [client]);
    return h(Services);
  };
  page.render(h(Register));
  await page.shows('[live services/page=open]');
  assert.equal(page.connects, 1);
});

test('a mistake in a call throws an error that names it', () => {
  const mistakes: readonly (readonly [() => unknown, RegExp])[] = [
    [() => useKeys('services/'), /must be inside <ConclaveProvider>/],
    [() => useKeys(undefined as never), /prefix must be .* got undefined/],
    [() => useLeader(''), /name must be /],
    [() => useConfig('flags', {} as never), /schema must be a Standard Schema/],
    [() => useConfig('flags', Flags, { default: {} } as never), /only the properties initial, got default/],
  ];
  for (const [useHook, message] of mistakes) assert.throws(() => renderToString(h(() => String(useHook()))), message);
});
