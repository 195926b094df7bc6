// Why a lock needs a fence: `npm run demo:fencing`.
//
// Ada acquires the lock and is paused for longer than its TTL. Bob gets the lock and writes. Then Ada resumes, and her
// write arrives late. The demo runs twice: against a store that ignores fences, and against one that checks them.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { json } from 'node:stream/consumers';
import { z } from 'zod';

const ttlMs = process.argv[2] ?? '2000';
const Write = z.object({ writer: z.string(), fence: z.number() });

/** The protected resource. A database would check the fence in the write: UPDATE … WHERE fence <= $fence. */
class Store {
  readonly #checksFences: boolean;
  #last: z.infer<typeof Write> = { writer: 'none', fence: 0 };

  constructor(checksFences: boolean) {
    this.#checksFences = checksFences;
  }

  get writer(): string {
    return this.#last.writer;
  }

  /** Returns false if the fence is stale. */
  write(write: z.infer<typeof Write>): boolean {
    if (this.#checksFences && write.fence < this.#last.fence) return false;
    this.#last = write;
    return true;
  }
}

async function runScenario(store: Store, endpoints: string): Promise<void> {
  const server = createServer((request, response) => {
    json(request).then(
      (body) => response.writeHead(store.write(Write.parse(body)) ? 204 : 409).end(),
      () => response.writeHead(400).end(),
    );
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const url = typeof address === 'object' ? `http://127.0.0.1:${address?.port}` : '';
  const ada = startWriter(['ada', url, ttlMs, 'stops'], endpoints);
  await waitForLine(ada, /holds the lock/);
  console.log(`ada is paused before she writes (SIGSTOP); her lock has a TTL of ${ttlMs} ms`);
  const bob = startWriter(['bob', url, ttlMs], endpoints);
  await waitForLine(bob, / writes /);
  ada.child.kill('SIGCONT');
  console.log('ada resumes (SIGCONT), unaware that her lock has expired');
  await waitForLine(ada, / writes /);
  const verdict = store.writer === 'bob' ? "ada's late write changed nothing" : "bob's write is lost";
  console.log(`the store has ${store.writer}'s value: ${verdict}\n`);
  await Promise.all([ada, bob].map(async ({ child }) => child.exitCode ?? once(child, 'exit')));
  server.close();
}

interface Actor {
  readonly child: ChildProcess;
  /** Lines of standard output. */
  readonly lines: AsyncIterator<string, unknown>;
}

const children = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});

function start(
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
  errors: 'inherit' | 'ignore' = 'inherit',
): Actor {
  const child = spawn(process.execPath, [...process.execArgv, ...args], {
    stdio: ['ignore', 'pipe', errors],
    env: { ...process.env, ...env },
  });
  children.add(child);
  child.once('exit', () => children.delete(child));
  return { child, lines: createInterface({ input: child.stdout })[Symbol.asyncIterator]() };
}

function startWriter(args: readonly string[], endpoints: string): Actor {
  return start([join(import.meta.dirname, 'fencing-writer.ts'), ...args], { CONCLAVE_ENDPOINTS: endpoints });
}

/** Prints the process's output until a line matches, and returns that line. */
async function waitForLine(
  { lines }: Actor,
  pattern: RegExp,
  print: (line: string) => void = console.log,
): Promise<string> {
  for (;;) {
    const { done, value: line } = await lines.next();
    if (done === true) throw new Error(`a process exited without printing ${pattern}`);
    print(line);
    if (pattern.test(line)) return line;
  }
}

/** Starts a local three-member cluster and returns its endpoints. */
async function startCluster(data: string): Promise<string> {
  const program = join(import.meta.dirname, '../../packages/cli/bin/conclave.js');
  const dev = start([program, 'dev', '--json', '--port', '0', '--data', data], {}, 'ignore');
  const ready = z.object({ endpoints: z.array(z.string()) });
  return ready.parse(JSON.parse(await waitForLine(dev, /"ready"/, () => {}))).endpoints.join(',');
}

const data = mkdtempSync(join(tmpdir(), 'conclave-fencing-'));
try {
  const endpoints = process.env['CONCLAVE_ENDPOINTS'] || (await startCluster(data));
  console.log('— Without the fence —');
  await runScenario(new Store(false), endpoints);
  console.log('— With the fence —');
  await runScenario(new Store(true), endpoints);
} finally {
  for (const child of children) child.kill('SIGTERM');
  await Promise.all([...children].map(async (child) => once(child, 'exit')));
  rmSync(data, { recursive: true, force: true });
}
