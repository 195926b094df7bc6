// One valid list of arguments for each public call. The tests add an argument to it, or replace a part of it.
import { connect, grantLease, renewLease, revokeLease } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { fileCache } from '@conclave/client/file-cache';
import * as jobs from '@conclave/client/jobs';
import * as config from '@conclave/config';
import { secretConfig } from '@conclave/config/secrets';
import { anything } from '@conclave/config-server/testing/cluster.ts';
import { ConclaveProvider } from '@conclave/openfeature/server';
import { createTestCluster } from '@conclave/testing';
import { generateIdentity } from 'age-encryption';
import type { Scene } from './row.ts';

export interface Invocation {
  /** The name in the API report. A variant follows after a comma. */
  readonly name: string;
  /** Returns the function, detached from its object, and a value for each of its parameters. */
  readonly prepare: (scene: Scene) => Promise<Prepared>;
}

export interface Prepared {
  readonly call: (...values: unknown[]) => unknown;
  readonly values: readonly unknown[];
}

/** Stands for every key and name that belongs in the namespace. */
export const NAME = 'MARKED';

type Table = Readonly<Record<string, readonly unknown[] | ((scene: Scene) => Promise<readonly unknown[]>)>>;

function methods(
  type: string,
  open: (scene: Scene) => object | null | Promise<object | null>,
  table: Table,
): Invocation[] {
  return Object.entries(table).map(([name, values]) => ({
    name: type === '' ? name : `${type}.${name}`,
    prepare: async (scene) => {
      const owner = (await open(scene)) as Record<string, Prepared['call']>;
      const call = owner[name.replace(/,.*/, '')] as Prepared['call'];
      return { call, values: typeof values === 'function' ? await values(scene) : values };
    },
  }));
}

/** For functions whose first argument is the client, which the table leaves out. */
function functions(module: object, table: Table): Invocation[] {
  return methods('', () => module, table).map(({ name, prepare }) => ({
    name,
    prepare: async (scene) => {
      const { call, values } = await prepare(scene);
      return { call, values: [scene.client, ...values] };
    },
  }));
}

const work = async (): Promise<void> => {};
const write = ({ other }: Scene) => other.put(`config/${NAME}`, '{}');
const lock = ({ client }: Scene) => client.lock(NAME);
const lead = ({ client }: Scene) => client.election(NAME).campaign('v');
const mirror = ({ client }: Scene) => client.mirror({ prefix: NAME });
const steps = [{ get: NAME }, { list: { prefix: NAME }, limit: 1 }, { put: NAME, value: 'v' }, { delete: `${NAME}2` }];
const comparison = { key: NAME, target: 'mod', op: '=', value: 0 };
const holder = { session: 1, sequence: 1 };

/** Returns the context of a leader's function, which runs until the client closes. */
function leaderContext({ client }: Scene): Promise<jobs.LeaderContext> {
  return new Promise((resolve) => {
    const run = (context: jobs.LeaderContext): Promise<unknown> => {
      resolve(context);
      return new Promise((end) => context.signal.addEventListener('abort', end));
    };
    jobs.runAsLeader(client, NAME, run).catch(() => {});
  });
}

const clientInvocations = [
  ...methods('Client', ({ client }) => client, {
    on: ['state', work],
    get: [NAME, {}],
    list: [{ from: NAME, to: `${NAME}z` }, {}],
    put: [NAME, 'v', {}],
    delete: [{ prefix: NAME }, {}],
    txn: async (scene) => [{ if: [comparison, (await lock(scene)).guard()], then: steps, else: steps }, {}],
    watch: [[{ key: NAME }], {}],
    mirror: [[{ prefix: NAME }], {}],
    announce: [NAME, 'v', {}],
    session: [{ metadata: { a: 'b' } }],
    lock: [NAME, {}],
    'lock, with held locks': async ({ client }) => [NAME, { heldLocks: [await client.lock('held')] }],
    tryLock: [NAME, {}],
    withLock: [NAME, work, {}],
    lockAll: [[NAME, { name: `${NAME}2`, mode: 'shared' }], {}],
    tryLockAll: [[NAME], {}],
    semaphore: [NAME, { permits: 1 }],
    election: [NAME],
    config: [NAME, anything, { default: {} }],
    'config, of several documents': [{ a: { name: NAME, schema: anything, default: {} } }, {}],
    namespace: ['inner/'],
    status: [{}],
  }),
  ...methods('Announcement', ({ client }) => client.announce(NAME, 'v'), { update: ['v', {}] }),
  ...methods('Session', ({ client }) => client.session(), { remainingMs: [], on: ['state', work] }),
  ...methods('Entry', (scene) => write(scene).then(() => scene.client.get(`config/${NAME}`)), { text: [], json: [] }),
  ...methods('Watcher', ({ client }) => client.watch(NAME, { initial: 'snapshot' }), { next: [] }),
  ...methods('Mirror', mirror, { view: [], waitFor: [1, {}], changes: [{}], on: ['change', work] }),
  ...methods('MirrorView', mirror, { get: [NAME], list: [NAME, {}] }),
  ...methods('MirrorView', async (scene) => (await mirror(scene)).view(), {
    'get, of a view': [NAME],
    'list, of a view': [NAME, {}],
  }),
  ...methods('Config', ({ client }) => client.config(NAME, anything, { default: {} }), {
    changes: [{}],
    on: ['change', work],
  }),
];

const lockInvocations = [
  ...methods('Held', lock, {
    remainingMs: [],
    assertHeld: [],
    extend: [60_000],
    guard: [],
    proof: ['db', { name: NAME }],
    on: ['contended', work],
  }),
  ...methods('Held', ({ client }) => client.lock(NAME, { owner: client }), {
    'remainingMs, reentrant': [],
    'assertHeld, reentrant': [],
    'proof, reentrant': ['db', { name: NAME }],
  }),
  ...methods('Held', ({ client }) => client.lockAll(['first', NAME]), { 'proof, of a list': ['db', { name: NAME }] }),
  ...methods('Held', lead, { 'proof, of a term': ['db', { name: NAME }] }),
  ...methods('Held', ({ client }) => client.semaphore(NAME, { permits: 1 }).acquire(), {
    'proof, of a permit': ['db', { name: NAME }],
  }),
  ...methods('Held', ({ client }) => client.lockAll([]), {
    'remainingMs, of no lock': [],
    'assertHeld, of no lock': [],
    'extend, of no lock': [60_000],
    'guard, of no lock': [],
    'on, of no lock': ['contended', work],
  }),
  ...methods('Lock', ({ client }) => client.lockAll([]), { 'release, of no lock': [{}] }),
  ...methods('Lock', lock, { release: [{}] }),
  ...methods('SingleLock', ({ client }) => client.lock(NAME, { mode: 'shared' }), {
    upgrade: async ({ client }) => [{ heldLocks: [await client.lock('held')] }],
    tryUpgrade: [{}],
    downgrade: [{}],
  }),
  ...methods('SingleLock', ({ client }) => client.lock(NAME, { owner: client }), { 'downgrade, reentrant': [{}] }),
  ...methods('Semaphore', ({ client }) => client.semaphore(NAME, { permits: 1 }), {
    acquire: [{ count: 1 }],
    tryAcquire: [{ count: 1 }],
  }),
  ...methods('Election', ({ client }) => client.election(NAME), {
    campaign: ['v', {}],
    leader: [{}],
    candidates: [{}],
    observe: [{}],
  }),
  ...methods('Leadership', lead, { proclaim: ['v', {}], resign: [{}], transfer: [holder, {}] }),
  ...methods('LeaderInfo', (scene) => lead(scene).then(() => scene.client.election(NAME).leader()), { text: [] }),
];

const jobInvocations = [
  ...functions(jobs, {
    once: [NAME, work, {}],
    cron: [NAME, '0 0 1 6 *', work, {}],
    runAsLeader: [NAME, work, {}],
    runShards: [NAME, 2, work, {}],
    inspectOnce: [NAME, {}],
    deleteOnce: [NAME, {}],
    inspectCron: [NAME, {}],
    listCronRuns: [NAME, {}],
    deleteCron: [NAME, {}],
  }),
  ...methods('HoldContext', leaderContext, { remainingMs: [], assertHeld: [], extend: [60_000], guard: [] }),
  ...methods('LeaderContext', leaderContext, { proof: ['db', {}], proclaim: ['v', {}] }),
];

const keys = JSON.stringify({ keys: [{ kty: 'OKP', crv: 'Ed25519', x: 'A'.repeat(43) }] });
const rules = [{ claims: { sub: 'a' }, roles: ['app'] }];
const urls = { clientUrl: 'wss://m9:1', peerUrl: 'wss://m9:2' };

const adminInvocations = [
  ...functions(
    { grantLease, renewLease, revokeLease },
    { grantLease: [{ ttlMs: 1_000 }], renewLease: [99, {}], revokeLease: [99, {}] },
  ),
  ...functions(admin, {
    inspectLock: [NAME, {}],
    listLocks: [{ prefix: NAME, after: NAME }],
    revokeLock: [NAME, { fence: 1, holder }],
    listKeyHistory: [NAME, {}],
    inspectLease: [99, {}],
    listLeaseKeys: [99, {}],
    listLeases: [{}],
    inspectSession: [99, {}],
    revokeSession: [99, {}],
    listSessions: [{}],
    listQuotas: [{}],
    setQuota: [{ prefix: NAME, keys: 1, bytes: 1 }, {}],
    'setQuota, of a principal': [{ principal: 'ana', connections: 9, watches: 9, sessions: 9, waiters: 9 }, {}],
    'setQuota, of the cluster': [{ cluster: true, deleteKeys: 2_000, txnOps: 200, requestBytes: 2_000_000 }, {}],
    deleteQuota: [{ prefix: NAME }, {}],
    listRoles: [{}],
    setRole: ['r', [`keys read ${NAME}`], {}],
    deleteRole: ['r', {}],
    listPrincipals: [{}],
    setPrincipal: ['p', ['app'], {}],
    deletePrincipal: ['p', {}],
    blockPrincipal: ['p', {}],
    unblockPrincipal: ['p', {}],
    listTokens: [{}],
    createToken: ['p', { roles: ['app'] }],
    revokeToken: ['t', {}],
    listIssuers: [{}],
    setIssuer: [{ name: 'idp', issuer: 'https://idp', audience: 'conclave', keys, rules }, {}],
    deleteIssuer: ['idp', {}],
    setAccessMode: ['enforce', {}],
    whoami: [{}],
    listAuditEntries: [{}],
    inspectCluster: [{}],
    setCluster: [
      {
        historyMs: 0,
        historyRevisions: 0,
        historyBytes: 0,
        extendedPrefixes: [NAME],
        extendedMs: 0,
        extendedChanges: 0,
      },
      {},
    ],
    compact: [1, {}],
    finalizeUpgrade: [1, {}],
    saveSnapshot: [{}],
    listMembers: [{}],
    addMember: [{ ...urls, role: 'learner' }],
    updateMember: [9, { ...urls, name: 'm9' }, {}],
    promoteMember: [9, {}],
    demoteMember: [9, {}],
    removeMember: [9, {}],
    transferLeadership: [9, {}],
  }),
  ...methods('AccessInfo', ({ client }) => admin.whoami(client), { allows: ['keys read', NAME] }),
];

const configInvocations = [
  ...functions(
    { ...config, secretConfig },
    {
      secretConfig: [NAME, anything, { identity: await generateIdentity(), default: {} }],
      setConfigs: [[{ name: NAME, text: '{}', ifRevision: 0 }], {}],
      updateConfig: [NAME, work, { default: {} }],
      updatePolicy: [NAME, () => ({ schema: true }), { initialText: '{}' }],
      deleteConfig: [NAME, {}],
      inspectConfig: [NAME, {}],
      diffConfig: [NAME, {}],
      listConfigHistory: [NAME, {}],
      listInstances: [NAME, {}],
      inspectRelease: [NAME, {}],
      approveRelease: [NAME, { ifRevision: 1 }],
      rollbackConfig: [NAME, {}],
    },
  ),
  ...methods('', () => ({ ...config, fileCache }), {
    instance: [{ id: 'a', labels: { a: 'b' } }],
    fileCache: ['cache.json'],
  }),
  ...functions(
    { 'BaseProvider.constructor': (...values: unknown[]) => Reflect.construct(ConclaveProvider, values) },
    {
      'BaseProvider.constructor': [NAME, {}],
    },
  ),
];

/** The calls that run in the cluster of a scene. */
export const invocations: readonly Invocation[] = [
  ...clientInvocations,
  ...lockInvocations,
  ...jobInvocations,
  ...adminInvocations,
  ...configInvocations,
];

const testCluster = ({ keep }: Scene) => keep(createTestCluster({ members: 1 }));

/** The calls that reach another cluster. */
export const outsideInvocations: readonly Invocation[] = [
  ...methods('', () => ({ connect, createTestCluster }), { connect: [{}], createTestCluster: [{}] }),
  ...methods('TestCluster', testCluster, {
    connect: [{}],
    process: [],
    sleep: [1],
    until: [() => true],
    kill: [1],
    restart: [1],
    partition: [[1]],
    heal: [],
  }),
  ...methods('TestProcess', async (scene) => (await testCluster(scene)).process(), {
    connect: [{}],
    sleep: [1, null, {}],
    pause: [],
    resume: [],
    kill: [],
  }),
];
