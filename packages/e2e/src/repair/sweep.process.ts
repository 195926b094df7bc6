// The activities of a member, with failing calls. Members run in this process, where they start much faster.
// For the arguments, see `sweep`.

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Client, connect } from '@conclave/client';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { bounds } from '@conclave/member/src/settings.ts';
import { defaultTuning } from '@conclave/member/src/tuning.ts';
import { type RunningMember, startMember } from '@conclave/server';
import { defaultReserveBytes } from '@conclave/storage/src/bounds.ts';
import { errorOf, sweep, type Trial } from '@conclave/storage/testing/sweep/sweep.ts';
import { applyDamage, copyDirectory, findFile } from './damage.ts';
import { healthyStatus } from './supervisor.ts';

// A member repeats the same calls for as long as it waits for its repair.
Object.assign(bounds, { minRepairSilenceMs: 0 });
defaultTuning.repairSilenceElections = 0;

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
  /** Why each run has ended. */
  readonly failures: string[] = [];
  hasFailed = false;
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

  get endpoint(): string {
    return urls[this.#id - 1]!.clientUrl;
  }

  get hasAskedForRepair(): boolean {
    return this.#log.includes('this member needs a repair');
  }

  /** Starts the member unless it is starting or running, as a supervisor would. */
  async supervise(): Promise<void> {
    if (this.hasFailed) await this.stop();
    if (this.#starting !== null) return;
    this.#starting = startMember({
      id: this.#id,
      cluster: 'sweep',
      members: urls.slice(0, this.#size),
      directory: this.directory,
      electionMs: 100,
      heartbeatMs: 20,
      log: { write: (line: string) => void (this.#log += line) },
    });
    const running = this.#starting.then(async ({ stopped }) => {
      this.isRunning = true;
      await stopped;
    });
    running.catch((error: Error) => {
      this.failures.push(error.message);
      this.hasFailed = true;
    });
  }

  async until(condition: () => boolean | Promise<unknown>): Promise<void> {
    await waitFor(condition, waitTimeoutMs, () => `${this.failures.at(-1)} ${this.#log.slice(-2_000)}`, 2);
  }

  async stop(): Promise<void> {
    await errorOf(this.#starting?.then(async (member) => member.stop()) ?? Promise.resolve());
    [this.#starting, this.hasFailed, this.isRunning] = [null, false, false];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

async function connectTo(size: number): Promise<Client> {
  return connect({
    endpoints: urls.slice(0, size).map(({ clientUrl }) => clientUrl),
    timeoutMs: waitTimeoutMs,
    onError: () => {},
  });
}

/** Returns the stopped servers of a cluster that holds one key. */
async function createCluster(size: number): Promise<Server[]> {
  const servers = urls.slice(0, size).map(({ id }) => new Server(id, size));
  for (const server of servers) await server.supervise();
  for (const server of servers) await server.until(() => server.isRunning);
  {
    await using client = await connectTo(size);
    await client.put('key', 'value');
  }
  for (const server of servers) await server.until(() => findFile(server.directory, 'roster.json') !== null);
  for (const server of servers) await server.stop();
  return servers;
}

const [sole] = await createCluster(1);
const [first, second, third] = await createCluster(3);

/** Restarts the member until it serves the keys. No failure may have sent the operator the wrong way. */
async function assertReturnsWith(server: Server, keys: readonly string[]): Promise<void> {
  await server.until(async () => {
    await server.supervise();
    if (!server.isRunning) return false;
    const found = await readKeys(server.endpoint, keys).catch(() => null);
    if (found !== null) assert.deepEqual(found, keys, 'an acknowledged write is lost');
    return found !== null;
  });
  for (const message of server.failures)
    assert.doesNotMatch(message, /replace|--\w|Never edit|is missing|Quarantined|move the directory/, message);
}

async function readKeys(endpoint: string, keys: readonly string[]): Promise<string[]> {
  if (keys.length === 0) return [];
  await using client = await connect({
    endpoints: [endpoint],
    preferLeader: false,
    timeoutMs: 2_000,
    onError: () => {},
  });
  const entries = await Promise.all(keys.map(async (key) => client.get(key)));
  return keys.filter((_, index) => entries[index] !== null);
}

/** Starts a member with the fault, and again without it. Its peers are down, so it has only its own data. */
function startTrial(original?: Server): Trial {
  const readKey = ({ directory }: Server): string => readFileSync(join(directory, 'identity.key'), 'utf8');
  return async (withFault, { error, isLasting }) => {
    await using server = new Server(1, 3, original);
    await withFault(server.directory, async () => {
      await server.supervise();
      await server.until(() => server.isRunning || server.hasFailed || server.hasAskedForRepair);
    });
    await assertReturnsWith(server, []);
    assert.ok(!server.hasAskedForRepair || (error === 'EIO' && isLasting), 'the member asked for a repair');
    assert.equal(readKey(server), readKey(original ?? server), 'the member has another key');
  };
}

const writes: Trial = async (withFault) => {
  await using server = new Server(1, 1, sole);
  await assertReturnsWith(server, ['key']);
  const acknowledged = ['key'];
  await using client = await connectTo(1);
  await withFault(server.directory, async () => {
    // The second value causes a checkpoint.
    for (const bytes of [1, 1_048_576, 2]) {
      const key = `${bytes} bytes`;
      void errorOf(client.put(key, randomBytes(bytes)).then(() => acknowledged.push(key)));
      await server.until(() => acknowledged.includes(key) || server.hasFailed);
    }
  });
  await assertReturnsWith(server, [...acknowledged]);
};

const repair: Trial = async (withFault) => {
  await using one = new Server(1, 3, first);
  await using two = new Server(2, 3, second);
  await using damaged = new Server(3, 3, third);
  applyDamage(damaged.directory, { file: 'state/CURRENT', kind: 'deleted' });
  await damaged.supervise();
  await damaged.until(() => damaged.hasAskedForRepair);
  await withFault(damaged.directory, async (hasFailed) => {
    for (const server of [one, two]) await server.supervise();
    await damaged.until(() => damaged.isRunning || hasFailed());
  });
  await assertReturnsWith(damaged, ['key']);
  await using client = await connectTo(3);
  await damaged.until(async () => {
    await damaged.supervise();
    return healthyStatus(client, 3).catch(() => null);
  });
};

await sweep({ 'first start': startTrial(), restart: startTrial(first), writes, repair });
