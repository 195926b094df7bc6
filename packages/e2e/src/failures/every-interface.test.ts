// One table of situations, which must end in the same way through every interface. The contenders have a namespace and
// a token without admin rights.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import { createToken, inspectLock, revokeLock, revokeSession, setAccessMode, setRole } from '@conclave/client/admin';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { type Contender, interfaces } from './interfaces.ts';

const cluster = await ProcessCluster.start();
const founder = await cluster.connect();
const { token: credentials } = await createToken(founder, 'ana', { roles: ['admin'] });
await founder.close();
const admin = await connect({ endpoints: cluster.endpoints, credentials });
await setAccessMode(admin, 'enforce');
after(async () => {
  await admin.close();
  await cluster[Symbol.asyncDispose]();
});

/** Outlasts an election, and the start of a dozen processes, on a busy machine. */
const ttlMs = 10_000;
const patient = { ttlMs: 300_000 };
const names = Object.keys(interfaces);

/** A namespace with one lock for each interface, and a principal that may hold them. */
class Team implements AsyncDisposable {
  readonly #role: string;
  readonly #env;
  readonly #stack = new AsyncDisposableStack();
  readonly admin;

  static async create(role: string): Promise<Team> {
    await setRole(admin, role, [`locks hold ${role}/`, `elections hold ${role}/`, `keys read,write ${role}/`]);
    return new Team(role, (await createToken(admin, role, { roles: [role] })).token);
  }

  private constructor(role: string, token: string) {
    this.#role = role;
    this.#env = { CONCLAVE_ENDPOINTS: cluster.endpoints.join(), CONCLAVE_TOKEN: token, CONCLAVE_NAMESPACE: `${role}/` };
    this.admin = admin.namespace(`${role}/`);
  }

  get env(): Readonly<Record<string, string>> {
    return this.#env;
  }

  start(): Contender[] {
    return Object.entries(interfaces).map(([name, start]) => this.#stack.use(start({ env: this.#env, name, ttlMs })));
  }

  /** Starts the contenders behind a hold of the SDK on all their locks, and returns once each has queued. */
  async startBehind() {
    const blocker = this.#stack.use(await this.admin.lockAll(names, patient));
    const contenders = this.start();
    await this.untilQueued([]);
    return { blocker, contenders };
  }

  async list(part: 'holders' | 'queue') {
    return (await Promise.all(names.map(async (name) => inspectLock(this.admin, name)))).flatMap((lock) => [
      ...lock[part],
    ]);
  }

  async untilQueued(endedSessions: readonly number[]): Promise<void> {
    const hasAll = async (): Promise<boolean> =>
      (await this.list('queue')).filter(({ session }) => !endedSessions.includes(session)).length === names.length;
    await waitFor(hasAll, waitTimeoutMs, () => 'not every contender is in its queue');
  }

  async losePermission(): Promise<void> {
    await setRole(admin, this.#role, [`keys read,write ${this.#role}/`]);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync();
  }
}

async function untilAll(contenders: readonly Contender[], expected: string): Promise<void> {
  const describe = (): string => contenders.map(({ state }, i) => `${names[i]}: ${state()}`).join('\n');
  await waitFor(() => contenders.every(({ state }) => state() === expected), waitTimeoutMs, describe);
}

const skip = requires('python');

test('a namespace: each waits for the lock that the SDK holds there', { skip }, async () => {
  await using team = await Team.create('namespace');
  const { blocker, contenders } = await team.startBehind();
  await untilAll(contenders, 'waiting');
  await blocker.release();
  await untilAll(contenders, 'working');
});

test('a revocation: each stops working', { skip }, async () => {
  await using team = await Team.create('revocation');
  const contenders = team.start();
  await untilAll(contenders, 'working');
  for (const name of names) {
    const [holder] = (await inspectLock(team.admin, name)).holders;
    await revokeLock(team.admin, name, { fence: holder!.fence });
  }
  await untilAll(contenders, 'lost');
});

test('a lost permission: each wait ends at once, and nobody gets the lock', { skip }, async () => {
  await using team = await Team.create('permission');
  const { blocker, contenders } = await team.startBehind();
  await team.losePermission();
  await blocker.release();
  assert.deepEqual([await team.list('holders'), await team.list('queue')], [[], []]);
  await untilAll(contenders, 'denied');
});

test('a failover: each holder keeps its lock, and each waiter its turn', { skip }, async () => {
  await using holding = await Team.create('failover-holders');
  await using waiting = await Team.create('failover-waiters');
  const holders = holding.start();
  const { blocker, contenders } = await waiting.startBehind();
  await untilAll(holders, 'working');
  const holds = await holding.list('holders');
  const { leader } = await admin.status();
  assert.ok(leader !== null);
  await cluster.kill(leader);
  await blocker.release();
  await untilAll(contenders, 'working');
  cluster.run(leader);
  // The harness's own probes have no credentials.
  await (await connect({ endpoints: [cluster.endpoint(leader)], credentials, timeoutMs: waitTimeoutMs })).close();
  await untilAll(holders, 'working');
  assert.deepEqual(await holding.list('holders'), holds);
});

test('an outage longer than the TTL: each holder stops, and each waiter still gets its turn', { skip }, async () => {
  await using holding = await Team.create('outage-holders');
  await using waiting = await Team.create('outage-waiters');
  const holders = holding.start();
  const { blocker, contenders } = await waiting.startBehind();
  const leadership = await waiting.admin.election('scheduler').campaign('first', patient);
  const job = await waiting.admin.lock('jobs/once/migrate', patient);
  const tail = [`--ttl=${ttlMs}ms`, '--', 'echo', 'my turn'];
  await using elect = conclave(['elect', 'scheduler', 'standby', ...tail], { env: waiting.env });
  await using once = conclave(['once', 'migrate', ...tail], { env: waiting.env });
  const haveQueued = async (): Promise<boolean> =>
    (await inspectLock(waiting.admin, 'scheduler', { kind: 'election' })).waiting === 1 &&
    (await inspectLock(waiting.admin, 'jobs/once/migrate')).waiting === 1;
  await waitFor(haveQueued, waitTimeoutMs, () => elect.output() + once.output());
  await untilAll(holders, 'working');
  const sessions = (await waiting.list('queue')).map(({ session }) => session);
  // This one starts last, so the others' sessions expire no later.
  const witness = await admin.session({ ttlMs });
  {
    using _outage = cluster.pause(...cluster.ids);
    await untilAll(holders, 'lost');
    await waitFor(
      () => witness.signal.aborted,
      waitTimeoutMs,
      () => 'the session outlasts the outage',
    );
  }
  // A new leader gives all sessions a new TTL, which an HTTP client could still use.
  for (const session of sessions) await revokeSession(admin, session);
  await waiting.untilQueued(sessions);
  for (const hold of [blocker, leadership, job]) await hold[Symbol.asyncDispose]();
  await untilAll(contenders, 'working');
  for (const child of [elect, once]) {
    assert.equal((await child.waitForExit(waitTimeoutMs)).code, 0, child.output());
    assert.match(child.output(), /my turn/);
  }
});
