// npm run demo [-- --stage INCIDENT …]
import { mkdtempDisposableSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { connect } from '@conclave/client';
import { Cluster } from './cluster.ts';
import { incidents, instances } from './incidents.ts';
import { Shop } from './shop.ts';

const namespace = 'shop/';
/** Above the ports of `npm start`. */
const firstPort = 7_601;
const startTimeoutMs = 60_000;

const choices = Object.entries(incidents).map(([name, incident], i) => ({ ...incident, name, key: `${i + 1}` }));
const menu = choices.map(({ key, name, summary }) => `  ${key}  ${name.padEnd(18)}${summary}`).join('\n');
const findChoice = (word: string) => choices.find(({ key, name }) => word === key || word === name);
const log = (line: string): void => console.log(`  ${line}`);

const { stage: staged = [] } = parseArgs({ options: { stage: { type: 'string', multiple: true } } }).values;
const unknown = staged.find((word) => findChoice(word) === undefined);
if (unknown !== undefined) {
  console.error(`--stage must name one of these incidents, got ${unknown}\n${menu}`);
  process.exit(2);
}

const shutdown = new AbortController();
// The handlers stay, because npm forwards Ctrl-C, which then arrives twice.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => shutdown.abort());
const stopping = new Promise((resolve) => shutdown.signal.addEventListener('abort', resolve));
void stopping.then(() => console.log('\nStopping after the current step…'));

await run();

async function run(): Promise<void> {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'conclave-demo-'));
  console.log('Starting a cluster and three instances of the shop…');
  const command = [fileURLToPath(new URL('bin/conclave.js', import.meta.resolve('@conclave/cli/package.json')))];
  await using cluster = new Cluster({ directory: directory.path, command, ports: await findFreePorts(6), log });
  const { dashboardUrl, endpoints } = cluster;
  await using owner = await connect({ endpoints, namespace, author: 'ann', timeoutMs: startTimeoutMs });
  await cluster.run('namespace', 'create', namespace);
  const variables = { CONCLAVE_ENDPOINTS: endpoints.join(), CONCLAVE_NAMESPACE: namespace };
  const ledgerFile = join(directory.path, 'ledger.db');
  const program = { nodeArguments: process.execArgv, service: '../service.ts' };
  await using shop = new Shop({ ...program, owner, instances, variables, ledgerFile, log });
  await shop.open();

  console.log(`Dashboard: ${dashboardUrl}\nCommand line: npx conclave locks top --endpoints ${endpoints[0]}`);
  console.log(`\nType a number and Enter to stage an incident. Ctrl-C checks the ledger and cleans up.\n${menu}`);
  for await (const word of readChoices()) {
    if (shutdown.signal.aborted) break;
    const choice = findChoice(word.trim());
    console.log(choice === undefined ? menu : `\n${choice.summary}…`);
    if (choice !== undefined) console.log(await choice.stage(shop, cluster).catch(String));
  }
  await stopping;
  console.log(await shop.close());
}

async function* readChoices(): AsyncGenerator<string> {
  yield* staged;
  if (!shutdown.signal.aborted) yield* createInterface({ input: process.stdin, signal: shutdown.signal });
}

async function findFreePorts(count: number): Promise<number[]> {
  const ports = [];
  for (let port = firstPort; ports.length < count; port++) if (await isFree(port)) ports.push(port);
  return ports;
}

async function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
