// The tests of an application that uses every library package, for Jest and Vitest to run.

const imports = {
  '{ ConclaveError, connect }': '@conclave/client',
  '{ once }': '@conclave/client/jobs',
  '{ updatePolicy }': '@conclave/config',
  '{ ConclaveProvider: FlagProvider }': '@conclave/openfeature/server',
  '{ ConclaveProvider, useKeys }': '@conclave/react',
  '{ createTestCluster }': '@conclave/testing',
  '{ createElement }': 'react',
  '{ createRoot }': 'react-dom/client',
};

const tests = `
  const timeoutMs = 60_000;
  const open = () => connect({ namespace: Math.random() + '/', timeoutMs });
  const flags = { flags: { theme: { state: 'ENABLED', defaultVariant: 'on', variants: { on: { dark: true } } } } };
  afterEach(() => void runner.useRealTimers());

  async function use(client) {
    await client.put('config/flags', JSON.stringify(flags));
    expect((await client.get('config/flags')).json()).toStrictEqual(flags);
    await client.lock('held');
    await expect(client.lock('held', { timeoutMs: 20 })).rejects.toBeInstanceOf(ConclaveError);
    expect(await once(client, 'job', () => 7)).toBe(7);
    const provider = new FlagProvider(client, 'flags');
    await provider.initialize();
    expect((await provider.resolveObjectEvaluation('theme', {}, {}, console)).value).toStrictEqual({ dark: true });
    await provider.onClose();
    await client.close();
  }

  test('a real cluster, under fake timers', async () => {
    runner.useFakeTimers();
    await use(await open());
  }, timeoutMs);

  test('a test cluster, under fake timers', async () => {
    runner.useFakeTimers();
    const cluster = await createTestCluster();
    const client = await cluster.connect();
    await updatePolicy(client, 'flags', () => ({ schema: { required: ['flags'] } }), { initialText: '{"flags":{}}' });
    await use(client);
    await cluster.close();
  }, timeoutMs);

  if (typeof document !== 'undefined') test('a component', async () => {
    const client = await open();
    await client.put('greeting', 'hello');
    const root = createRoot(document.createElement('div'));
    const shown = await new Promise((resolve) => {
      const Greeting = () => void useKeys('greeting').value?.forEach(resolve);
      root.render(createElement(ConclaveProvider, { connect: async () => client }, createElement(Greeting)));
    });
    expect(shown.text).toBe('hello');
    root.unmount();
    await client.close();
  }, timeoutMs);`;

/** Returns a test file for each environment, by file name. Jest gets CommonJS, and Vitest an ES module. */
export function applicationTests(runner: 'jest' | 'vitest', ...environments: string[]): Record<string, string> {
  const isJest = runner === 'jest';
  const head = [
    isJest ? 'const runner = jest;' : `import { afterEach, expect, test, vi as runner } from 'vitest';`,
    ...Object.entries(imports).map(([names, entry]) =>
      isJest ? `const ${names} = require('${entry}');` : `import ${names.replace(':', ' as')} from '${entry}';`,
    ),
  ].join('\n');
  return Object.fromEntries(
    environments.map((name) => [`${name}.test.js`, `/** @${runner}-environment ${name} */\n${head}\n${tests}`]),
  );
}
