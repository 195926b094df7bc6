// The activities of a member, with failing calls. Members run in this process, where they start much faster.
// For the arguments, see `sweep`.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, connect } from '@conclave/client';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { type RunningMember, startMember } from '@conclave/server';
import { defaultReserveBytes } from '@conclave/storage/src/bounds.ts';
import { errorOf, sweep, type Trial } from '@conclave/storage/testing/sweep/sweep.ts';
import { applyDamage, copyDirectory, findFile } from './damage.ts';
import { healthyStatus } from './supervisor.ts';

const root = process.argv[2] ?? '';
const ports = await stablePorts(6);
const urls = [1, 2, 3].map((id) => ({
  id,
  clientUrl: `ws://127.0.0.1:${ports[2 * id - 2]}`,
  peerUrl: `ws://127.0.0.1:${ports[2 * id - 1]}`,
}));

/** A data directory, and the member that runs on it. */
class Server implements AsyncDisposable {
  readonly directory: string;
  readonly #id: number;
  readonly #size: number;
  #log = '';
  #starting: Promise<RunningMember> | null = null;
  /** Why the last run has ended, or `null` if it has not. */
  failure: Error | null = null;
  isRunning = false;

  constructor(id: number, size: number, original?: Server) {
    this.directory = join(mkdtempSync(join(root, 'server-')), 'data');
    this.#id = id;
    this.#size = size;
    if (original === undefined) return;
    copyDirectory(original.directory, this.directory);
    writeFileSync(join(this.directory, 'reserve'), '');
    truncateSync(join(this.directory, 'reserve'), defaultReserveBytes);
  }

  get hasAskedForRepair(): boolean {
    return this.#log.includes('this member needs a repair');
  }

  /** Starts the member unless it is starting or running, as a supervisor would. */
  async supervise(): Promise<void> {
    if (this.failure !== null) await this.stop();
    if (this.#starting !== null) return;
    this.#starting = startMember({
      ...{ id: this.#id, cluster: 'sweep', members: urls.slice(0, this.#size), directory: this.directory },
      ...{ electionMs: 100, heartbeatMs: 20, log: { write: (line: string) => void (this.#log += line) } },
    });
    const running = this.#starting.then(async ({ stopped }) => {
      this.isRunning = true;
      await stopped;
    });
    running.catch((error: Error) => (this.failure = error));
  }

  async until(condition: () => boolean | Promise<unknown>): Promise<void> {
    await waitFor(condition, waitTimeoutMs, () => `${this.failure?.message} ${this.#log.slice(-2_000)}`, 2);
  }

  async stop(): Promise<void> {
    await errorOf(this.#starting?.then(async (member) => member.stop()) ?? Promise.resolve());
    [this.#starting, this.failure, this.isRunning] = [null, null, false];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

async function connectTo(size: number): Promise<Client> {
  return connect({ endpoints: urls.slice(0, size).map(({ clientUrl }) => clientUrl), onError: () => {} });
}

/** Returns the stopped servers of a cluster that holds one key. */
async function createCluster(size: number): Promise<Server[]> {
  const servers = urls.slice(0, size).map(({ id }) => new Server(id, size));
  for (const server of servers) await server.supervise();
  for (const server of servers) await server.until(() => server.isRunning);
  {
    await using client = await connectTo(size);
    await client.put('key', 'value', { timeoutMs: waitTimeoutMs });
  }
  for (const server of servers) await server.until(() => findFile(server.directory, 'roster.json') !== null);
  for (const server of servers) await server.stop();
  return servers;
}

const [sole] = await createCluster(1);
const [first, second, third] = await createCluster(3);

/** A failure must not send the operator or the supervisor the wrong way. */
function assertHarmless({ failure }: Pick<Server, 'failure'>): void {
  const message = failure?.message ?? '';
  assert.doesNotMatch(message, /replace|--\w|Never edit|is missing|Quarantined|move the directory/, message);
}

/** Starts a member with the fault, and again without it. Its peers are down, so it has only its own data. */
function startTrial(create: () => Server, check: (server: Server) => void = () => {}): Trial {
  return async (withFault, { error, isLasting }) => {
    await using server = create();
    await withFault(server.directory, async () => {
      await server.supervise();
      await server.until(() => server.isRunning || server.failure !== null || server.hasAskedForRepair);
    });
    const [failure, hasAskedForRepair] = [server.failure, server.hasAskedForRepair];
    await server.supervise();
    await server.until(() => server.isRunning || server.failure !== null);
    assert.equal(server.failure, null);
    assertHarmless({ failure });
    assert.ok(!hasAskedForRepair || (error === 'EIO' && isLasting), 'the member asked for a repair');
    check(server);
  };
}

const readKey = ({ directory }: Server): string => readFileSync(join(directory, 'identity.key'), 'utf8');

const writes: Trial = async (withFault) => {
  await using server = new Server(1, 1, sole);
  await server.supervise();
  await server.until(() => server.isRunning);
  const acknowledged = ['key'];
  {
    await using client = await connectTo(1);
    await withFault(server.directory, async () => {
      // The second value causes a checkpoint.
      for (const bytes of [1, 1_048_576, 2]) {
        const put = client.put(`${bytes}`, 'v'.repeat(bytes), { timeoutMs: waitTimeoutMs });
        let isSettled = false;
        void errorOf(put.then(() => acknowledged.push(`${bytes}`))).then(() => (isSettled = true));
        await server.until(() => isSettled || server.failure !== null);
      }
    });
    assertHarmless(server);
    await server.supervise();
    for (const key of [...acknowledged])
      assert.ok(await client.get(key, { timeoutMs: waitTimeoutMs }), `${key} is lost`);
  }
};

const repair: Trial = async (withFault) => {
  await using one = new Server(1, 3, first);
  await using two = new Server(2, 3, second);
  await using damaged = new Server(3, 3, third);
  applyDamage(damaged.directory, { file: 'state/CURRENT', kind: 'deleted' });
  await damaged.supervise();
  await damaged.until(() => damaged.hasAskedForRepair);
  for (const server of [one, two]) await server.supervise();
  await withFault(damaged.directory, async (hasFailed) =>
    damaged.until(() => damaged.isRunning || damaged.failure !== null || hasFailed()),
  );
  await using client = await connectTo(3);
  await damaged.until(async () => {
    await damaged.supervise();
    return damaged.isRunning && healthyStatus(client, 3).catch(() => null);
  });
  await using repaired = await connect({ endpoints: [urls[2]!.clientUrl], preferLeader: false });
  assert.equal((await repaired.get('key'))?.text(), 'value');
};

await sweep({
  'first start': startTrial(() => new Server(1, 3)),
  restart: startTrial(
    () => new Server(1, 3, first),
    (server) => assert.equal(readKey(server), readKey(first!)),
  ),
  writes,
  repair,
});
