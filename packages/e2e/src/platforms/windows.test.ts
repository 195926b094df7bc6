// Runs the packed packages with Node.js for Windows. Wine is not Windows: it has neither its consoles nor its ACLs.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { listCommands, takesChild } from '@conclave/cli/src/command-line/command.ts';
import { loadProgram } from '@conclave/cli/src/commands.ts';
import type { Child } from '@conclave/harness/processes/child';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { root } from '@conclave/tooling/workspace';
import { build, stop } from 'esbuild';
import { timeoutMs, WindowsMachine } from './wine.ts';

const windows = new WindowsMachine();
after(async () => windows[Symbol.asyncDispose]());

const inProject = (path: string): string => join(windows.project, path);
const command = (line: string): string[] => ['node_modules/@conclave/cli/bin/conclave.js', ...line.split(' ')];
const conclave = async (line: string, code = 0): Promise<string> => windows.run(command(line), code);

/** Starts `conclave dev`, and points all later programs at it. */
async function startDev(flags = '--members 3'): Promise<Child> {
  const dev = windows.start(command(`dev --json --port 0 ${flags}`));
  const { endpoints } = JSON.parse(await dev.line(/"ready"/, timeoutMs)) as { endpoints: string[] };
  windows.env['CONCLAVE_ENDPOINTS'] = endpoints.join();
  return dev;
}

/** Saves a TypeScript program in the project, and returns the arguments that run it. */
async function compile(source: string): Promise<string[]> {
  await build({
    stdin: { contents: source, loader: 'ts', resolveDir: root },
    outfile: inProject('program.js'),
    // The project has our packages, but not the libraries that an example uses.
    bundle: true,
    external: ['@conclave/*'],
    platform: 'node',
    format: 'esm',
    target: 'node22',
  });
  await stop();
  return ['program.js'];
}

describe('on Windows', { skip: requires('wine', 'npm') }, () => {
  let dev: Child;
  before(async () => {
    await windows.boot();
    dev = await startDev();
  });
  after(async () => dev?.[Symbol.asyncDispose]());

  test('dev runs three members, and warns of nothing that Windows lacks', async () => {
    assert.equal(JSON.parse(await conclave('status --json')).views.length, 3);
    assert.doesNotMatch(dev.output(), /Linux|admin socket|EPERM/);
  });

  test("the README's two programs run", async () => {
    const [lock = '', leader = ''] = ['ten-lines.ts', 'worker.ts'].map((name) =>
      readFileSync(join(root, 'docs/examples', name), 'utf8'),
    );
    assert.match(await windows.run(await compile(lock)), /^release written: true, fence \d+$/);
    await using instance = windows.start(await compile(leader));
    await instance.line(/^billing 10 orders$/, timeoutMs);
  });

  test('the test kit runs', async () => {
    const program = `import { createTestCluster } from '@conclave/testing';
      await using cluster = await createTestCluster();
      const client = await cluster.connect();
      console.log(await client.withLock('a', async () => 'locked'));`;
    assert.equal(await windows.run(await compile(program)), 'locked');
  });

  test('no command starts under a lock, and the error says why', async () => {
    const supervisors = listCommands(await loadProgram()).filter(({ node }) => takesChild(node));
    assert.notDeepEqual(supervisors, []);
    for (const { node, path } of supervisors) {
      const words = [...path, ...(node.arguments ?? []).slice(0, -1).map(() => 'x')];
      assert.match(await conclave(`${words.join(' ')} -- cmd /c mkdir started`, 2), /on Windows, because .* WSL/);
    }
    assert.equal(existsSync(inProject('started')), false);
    await using holder = windows.start(command('lock x --hold'));
    await holder.line(/^acquired x/, timeoutMs);
  });

  test('a document is validated, edited, exported and rendered', async () => {
    writeFileSync(inProject('schema.json'), '{"type":"integer"}');
    await conclave('config schema limit schema.json');
    assert.match(await conclave('config set limit true', 1), /POLICY_VIOLATION/);
    await conclave('config set limit 1');
    windows.env['VISUAL'] = 'echo 42 >';
    await conclave('config edit limit --yes');
    await conclave('config export exported');
    writeFileSync(inProject('limit.json'), '0');
    await conclave('config render limit limit.json --once --check ver');
    for (const file of ['exported/documents/limit.json', 'limit.json'])
      assert.match(readFileSync(inProject(file), 'utf8'), /42/);
  });

  test('certificates and tokens are saved', async () => {
    await conclave('cert create certs localhost');
    await conclave('token create ops --role admin --out ops.token --data .conclave/member-1');
    assert.match(await conclave('auth whoami --token-file ops.token'), /ops/);
  });

  test('a backup is restored, and the server says what does not hold', async () => {
    await conclave('put saved yes');
    await conclave('snapshot save backup.snapshot');
    await conclave('snapshot schedule backups --once');
    const [clients, peers] = (await stablePorts(2)).map((port) => `ws://127.0.0.1:${port}`);
    const member = `--data restored --id 1 --cluster dev --member 1=${clients},${peers}`;
    await conclave(`snapshot restore backup.snapshot --incarnation 2 --keep-tokens ${member}`);
    await using server = windows.start(command(`server ${member}`));
    await server.line(/must run on Linux\. On Windows, a power loss/, timeoutMs);
    assert.equal(await conclave(`get saved --endpoints ${clients} --timeout 60s`), 'yes');
  });

  test('dev restarts with its data after it was killed', async () => {
    await conclave('put greeting hello');
    assert.match(await conclave('data verify .conclave/member-1', 3), /running|in use/);
    await dev[Symbol.asyncDispose]();
    await conclave('data verify .conclave/member-1');
    dev = await startDev();
    assert.equal(await conclave('get greeting'), 'hello');
  });

  test('dev --secure creates a certificate and an admin token that work', async () => {
    await dev[Symbol.asyncDispose]();
    dev = await startDev('--secure --members 1');
    await conclave('put a b --ca .conclave/secure/certs/ca.crt --token-file .conclave/secure/admin.token');
  });

  // Stand-ins replace pnpm and the bundle that it builds. Only the hosted workflow runs the real build on Windows.
  test('in a clone, npm start installs, builds and starts dev, and npm test names WSL', async () => {
    const manifests = ['package.json', 'pnpm-lock.yaml', 'pnpm-workspace.yaml', 'packages/cli/package.json'];
    for (const path of [...manifests, 'packages/tooling/bin', 'packages/cli/bin'])
      cpSync(join(root, path), inProject(`clone/${path}`), { recursive: true });
    cpSync(inProject('node_modules/@conclave/cli/bundle'), inProject('clone/packages/cli/bundle'), { recursive: true });
    writeFileSync(
      inProject('clone/npx.cmd'),
      '@echo npx %*\r\n@if not exist node_modules mkdir node_modules\\.bin\r\n',
    );
    const npm = ['C:/nodejs/node_modules/npm/bin/npm-cli.js', '--prefix=clone', '--no-update-notifier'];

    await using tests = windows.start([...npm, 'test']);
    await tests.line(/WSL/, timeoutMs);
    await using start = windows.start([...npm, 'start', '--', '--members', '1', '--port', '0']);
    for (const step of [/^npx .*"install"/, /^npx .*"build"/, /cluster is ready/]) await start.line(step, timeoutMs);
  });
});
