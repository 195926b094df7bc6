import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Pace } from '@conclave/harness/workers/pace';

const timeout = 180_000;
const writers = 3;
/** Each poll of `member list` starts a process. */
const listPollMs = 1_000;

/** Several writers and a lock holder, none of which may see an error during a membership change. */
class Load implements AsyncDisposable {
  readonly pace = new Pace(75);
  readonly #clients: Client[];
  readonly #stopping = new AbortController();
  readonly #written: number[] = [];
  readonly #loops: Promise<unknown>;

  static async start(cluster: ProcessCluster): Promise<Load> {
    const clients = Array.from({ length: writers + 1 }, async () => connect({ endpoints: cluster.endpoints }));
    return new Load(await Promise.all(clients));
  }

  private constructor(clients: Client[]) {
    this.#clients = clients;
    const [holder, ...others] = clients as [Client, ...Client[]];
    this.#loops = Promise.all([this.#hold(holder), ...others.map(async (client, index) => this.#write(client, index))]);
    this.#loops.catch(() => {});
  }

  async #write(client: Client, writer: number): Promise<void> {
    for (let index = 0; !this.#stopping.signal.aborted; index++) {
      await client.put(`w${writer}/${index}`, `${index}`);
      this.#written[writer] = index + 1;
      await this.pace.pause();
    }
  }

  async #hold(client: Client): Promise<void> {
    const lock = await client.lock('held throughout');
    await new Promise<void>((resolve, reject) => {
      lock.signal.addEventListener('abort', () => reject(new Error('the lock was lost')));
      this.#stopping.signal.addEventListener('abort', () => resolve());
    });
    await lock.release();
  }

  get #total(): number {
    return this.#written.reduce((sum, count) => sum + count, 0);
  }

  /** Waits for 50 more acknowledged writes. Rejects if a client has failed. */
  async waitForProgress(cluster: ProcessCluster): Promise<void> {
    const target = this.#total + 50;
    const written = waitFor(
      () => this.#total >= target,
      waitTimeoutMs,
      () => `${this.#total} of ${target} writes\n${cluster.output()}`,
    );
    await this.pace.atFullSpeed(async () => Promise.race([written, this.#loops]));
    assert.ok(this.#total >= target);
  }

  /** Stops the load and asserts that no client failed and that every endpoint has all acknowledged writes. */
  async verify(endpoints: readonly string[]): Promise<void> {
    this.#stopping.abort();
    await this.#loops;
    for (const endpoint of endpoints) {
      await using client = await connect({ endpoints: [endpoint], preferLeader: false });
      for (const [writer, written] of this.#written.entries()) {
        const found = new Set<string>();
        for await (const { key } of client.list({ prefix: `w${writer}/` })) found.add(key);
        assert.equal(found.size, written);
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopping.abort();
    await this.#loops.catch(() => {});
    await Promise.all(this.#clients.map(async (client) => client.close()));
  }
}

interface ListedMember {
  readonly id: number;
  readonly desiredRole: string;
  readonly membership: string | null;
}

async function member(cluster: ProcessCluster, ...args: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await runConclave(['member', ...args], { env: cluster.environment });
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}\n${cluster.output()}`);
  return stdout;
}

async function listVoters(cluster: ProcessCluster): Promise<number[]> {
  const { members } = JSON.parse(await member(cluster, 'list', '--json')) as {
    readonly members: readonly ListedMember[];
  };
  const isSettled = members.every(({ membership, desiredRole }) => membership === desiredRole);
  return isSettled ? members.map(({ id }) => id) : [];
}

async function waitForVoters(cluster: ProcessCluster, ids: readonly number[]): Promise<void> {
  await waitFor(
    async () => JSON.stringify(await listVoters(cluster)) === JSON.stringify(ids),
    waitTimeoutMs,
    () => `not settled\n${cluster.output()}`,
    listPollMs,
  );
}

async function addMember(cluster: ProcessCluster, ...flags: readonly string[]): Promise<void> {
  const address = await cluster.allocateAddress();
  await using adding = conclave(['member', 'add', address.urls, '--json', ...flags], { env: cluster.environment });
  const added = JSON.parse(await adding.line(/token/, waitTimeoutMs)) as { id: number; token: string };
  cluster.join(added.id, added.token, address);
  assert.deepEqual(await adding.waitForExit(waitTimeoutMs), { code: 0, signal: null }, adding.output());
}

/** Matches the /readyz response of a removed member. */
const removedResponse = /^503 .*^state: .*this member was removed from the cluster/ms;

async function readiness(cluster: ProcessCluster, id: number): Promise<string> {
  const response = await fetch(`${cluster.endpoint(id).replace('ws:', 'http:')}/readyz`);
  return `${response.status} ${await response.text()}`;
}

test('clients see no error while a cluster grows from one to five, replaces a member and shrinks to three', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using load = await Load.start(cluster);
  await load.waitForProgress(cluster);
  await addMember(cluster, '--wait');
  assert.deepEqual(await listVoters(cluster), [1, 2], '--wait returned before the new member was a voter');
  await addMember(cluster);
  await waitForVoters(cluster, [1, 2, 3]);
  await load.waitForProgress(cluster);
  await addMember(cluster);
  await addMember(cluster);
  await waitForVoters(cluster, [1, 2, 3, 4, 5]);
  await load.waitForProgress(cluster);

  // The replacement for a dead member gets a new ID.
  await cluster.kill(2);
  const address = await cluster.allocateAddress();
  await using replacing = conclave(['member', 'replace', '2', address.urls, '--json'], { env: cluster.environment });
  const { id, token } = JSON.parse(await replacing.line(/token/, waitTimeoutMs)) as { id: number; token: string };
  assert.equal(id, 6);
  // A repair changes the member table like this. The old server must still leave, although it has another ID now.
  await member(cluster, 'remove', '2', '--wait');
  await member(cluster, 'add', cluster.urlsOf(2).join(','));
  cluster.join(id, token, address);
  assert.deepEqual(await replacing.waitForExit(waitTimeoutMs), { code: 0, signal: null }, replacing.output());
  await cluster.discard(2);
  await waitForVoters(cluster, [1, 3, 4, 5, 6]);
  await load.waitForProgress(cluster);

  // Remove the initial member, and then the current leader.
  await member(cluster, 'remove', '1', '--wait');
  await waitFor(
    async () => removedResponse.test(await readiness(cluster, 1)),
    waitTimeoutMs,
    () => `member 1 does not report its removal\n${cluster.output()}`,
  );
  await load.waitForProgress(cluster);
  await cluster.discard(1);
  const leader = await cluster.leader();
  await load.pace.atFullSpeed(async () => member(cluster, 'remove', `${leader}`, '--wait'));
  await load.waitForProgress(cluster);
  // A graceful removal logs no warning.
  assert.doesNotMatch(cluster.output(), /"level":40.*left the cluster/);
  const remaining = [3, 4, 5, 6].filter((memberId) => memberId !== leader);
  await cluster.discard(leader);
  await waitForVoters(cluster, remaining);
  await load.verify(remaining.map((memberId) => cluster.endpoint(memberId)));
});

test('a member that was removed while down or has a wiped disk is rejected and logs why', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await waitForVoters(cluster, [1, 2, 3]);
  const [removed = 0, wiped = 0] = await cluster.followers();
  await cluster.kill(removed);
  await member(cluster, 'remove', `${removed}`, '--wait');
  cluster.run(removed);
  await cluster.member(removed).line(/this member was removed from the cluster/, waitTimeoutMs);
  assert.match(await readiness(cluster, removed), removedResponse);
  const put = await runConclave(['put', 'key', 'value', '--endpoints', cluster.endpoint(removed)]);
  assert.equal(put.code, 0, put.stderr);
  await cluster.discard(removed);

  await addMember(cluster);
  await waitForVoters(
    cluster,
    [1, 2, 3, 4].filter((id) => id !== removed),
  );
  await cluster.kill(wiped);
  await rm(cluster.directoryOf(wiped), { recursive: true });
  cluster.run(wiped);
  await cluster.member(wiped).line(/was its disk wiped/, waitTimeoutMs);
});

test('a removal that cannot proceed is refused, and works after the step that the refusal names', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await waitForVoters(cluster, [1, 2, 3]);
  await cluster.kill(3);
  const isDown = async (): Promise<boolean> => /^3 .* unreachable /m.test(await member(cluster, 'list'));
  await waitFor(isDown, waitTimeoutMs, () => cluster.output(), listPollMs);
  for (const command of ['remove', 'demote'])
    await assert.rejects(member(cluster, command, '1'), /without member 1, no majority .* replace member 3 first/s);
  await member(cluster, 'remove', '3', '--wait');
  await member(cluster, 'remove', '1', '--wait');
  await waitForVoters(cluster, [2]);
});

test('a member that lost its disk is replaced at its address, with one command and token for all servers', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await waitForVoters(cluster, [1, 2, 3]);
  const replace = ['member', 'replace', '3', '--data', cluster.directoryOf(1)];
  assert.match((await runConclave(replace)).stderr, /member 3 is still running/);
  await cluster.kill(3);
  await rm(cluster.directoryOf(3), { recursive: true });
  // A supervisor restarts it before the operator notices.
  cluster.run(3);
  await cluster.member(3).line(/was its disk wiped/, waitTimeoutMs);
  await cluster.kill(3);
  const isDown = async (): Promise<boolean> => /^3 .* unreachable /m.test(await member(cluster, 'list'));
  await waitFor(isDown, waitTimeoutMs, () => cluster.output(), listPollMs);
  // A refused replacement must not remove the old member.
  const mixedUp = `${cluster.urlsOf(3)[0]},${cluster.urlsOf(2)[1]}`;
  assert.match((await runConclave([...replace, mixedUp])).stderr, /is the address of member 2/);

  await using replacing = conclave(replace);
  const token = await replacing.line(/^[\w-]{100,}$/, waitTimeoutMs);
  const env = { CONCLAVE_JOIN: token };
  {
    await using _joining = conclave(cluster.commandOf(3), { env });
    assert.equal((await replacing.waitForExit(waitTimeoutMs)).code, 0, replacing.output());
  }
  // The new member no longer needs the token, and another member ignores it. Together they are a majority.
  await cluster.kill(1, 2);
  await using _joined = conclave(cluster.commandOf(3));
  await using _founder = conclave(cluster.commandOf(2), { env });
  await using client = await connect({ endpoints: [cluster.endpoint(3)], timeoutMs: waitTimeoutMs });
  await client.put('key', 'value');
  assert.deepEqual(
    (await client.status()).members.map(({ id }) => id),
    [1, 2, 4],
  );
});

test('a cluster starts after all addresses have changed, and member update records the new ones', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await addMember(cluster);
  await waitForVoters(cluster, [1, 2, 3, 4]);
  await cluster.kill(...cluster.ids);
  await cluster.move();
  for (const id of cluster.ids) cluster.run(id);
  await cluster.leader();
  for (const id of cluster.ids) {
    const [clientUrl, peerUrl] = cluster.urlsOf(id);
    await member(cluster, 'update', `${id}`, '--client-url', clientUrl, '--peer-url', peerUrl);
  }
  await waitForVoters(cluster, [1, 2, 3, 4]);
  await using client = await connect({ endpoints: cluster.endpoints });
  const { members } = await client.status();
  assert.deepEqual(
    members.map(({ clientUrl, peerUrl }) => [clientUrl, peerUrl]),
    cluster.ids.map((id) => cluster.urlsOf(id)),
  );
});

test('a repeated removal by host spares the successor', { timeout }, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  const env = cluster.environment;
  const address = await cluster.allocateAddress();
  const urls = address.urls.replace('127.0.0.1', 'localhost');
  await member(cluster, 'add', urls);
  await member(cluster, 'remove', 'localhost', '--wait');
  cluster.join(3, (await member(cluster, 'add', urls)).trim(), address);

  assert.match((await runConclave(['check', '--wait'], { env })).stdout, /The cluster has 2 voters/);
  const { code, stderr } = await runConclave(['member', 'remove', 'localhost'], { env });
  assert.deepEqual([code, await listVoters(cluster)], [2, [1, 3]]);
  assert.match(stderr, /member 3 is running on localhost, where it has replaced member 2: pass its ID or --yes/);
  await member(cluster, 'remove', 'localhost', '--yes', '--wait');
});

test('member commands explain invalid arguments and use the right exit code', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await waitForVoters(cluster, [1]);
  const assertRejected = async (code: number, message: RegExp, ...args: readonly string[]): Promise<void> => {
    const result = await runConclave(['member', ...args], { env: cluster.environment });
    assert.equal(result.code, code, result.stderr);
    assert.match(result.stderr, message);
  };
  await assertRejected(2, /member: unknown command "kick"/, 'kick', '1');
  await assertRejected(2, /usage: conclave member remove ID/, 'remove');
  await assertRejected(2, /ID must be an integer from 1 to 4294967295, got "0"/, 'remove', '0');
  await assertRejected(1, /no member has the host x/, 'remove', 'x');
  await assertRejected(2, /CLIENT_URL,PEER_URL/, 'add', 'ws://127.0.0.1:1');
  await assertRejected(2, /clientUrl must be a URL with a valid host and a port/, 'add', 'http://h:1,ws://h:2');
  await assertRejected(2, /member 1 is the last voter.*: add or promote another voter/, 'remove', '127.0.0.1');
  await assertRejected(1, /there is no member 9/, 'promote', '9');
  await assertRejected(2, /is the address of member 1/, 'add', cluster.urlsOf(1).join(','));
  const server = await runConclave(['server', '--data', `${cluster.directory.path}/none`, '--join', 'nonsense']);
  assert.equal(server.code, 2);
  assert.match(server.stderr, /join token: malformed/);
});

test('a command uses $CONCLAVE_DATA only if it has neither endpoints nor a token', { timeout }, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  const missing = `${cluster.directory.path}/none`;
  const list = async (env: Readonly<Record<string, string>>) =>
    runConclave(['member', 'list', '--timeout', '10s'], { env });
  assert.match((await list({ CONCLAVE_DATA: cluster.directoryOf(1) })).stdout, /^1 /m);
  assert.match((await list({ CONCLAVE_DATA: missing, ...cluster.environment })).stdout, /^1 /m);
  const withToken = await list({ CONCLAVE_DATA: cluster.directoryOf(1), CONCLAVE_TOKEN_FILE: missing });
  assert.match(withToken.stderr, /cannot read \$CONCLAVE_TOKEN_FILE/);
});
