// Sends every operation and message with every role to a real member (etcd GHSA-q8m4-xhhv-38mg). The expectations
// follow the documentation, and deliberately use nothing from the table of required permissions.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { bytes, someSecret } from '@conclave/member/testing/raw-client.ts';
import {
  grant,
  grantLease,
  outcomeOf,
  SecureMembers,
  scope,
  type User,
  watch,
} from '@conclave/member/testing/secure-members.ts';
import {
  type ClientMessage,
  type ClientOperation,
  decodeEntryPayload,
  decodeOperation,
  encodeMetadata,
  encodeOperation,
  encodeStatsQuery,
  type Grant,
  type Identity,
  isReadOnly,
  type LockKind,
  type Permission,
} from '@conclave/protocol';
import { acquire, between, named, read, txn, write } from './access-requests.ts';

type RoleName = Permission | 'operator' | 'viewer' | 'keys read,write' | 'no grants';

const roles: Readonly<Record<RoleName, readonly (Grant | string)[]>> = {
  admin: ['admin'],
  operator: ['operator'],
  viewer: ['viewer'],
  'no grants': [],
  'keys read,write': [grant('keys read', 'app/'), grant('keys write', 'app/')],
  'keys read': [grant('keys read', 'app/')],
  'keys write': [grant('keys write', 'app/')],
  'locks read': [grant('locks read', 'app/')],
  'locks hold': [grant('locks hold', 'app/')],
  'locks revoke': [grant('locks revoke', 'app/')],
  'semaphores read': [grant('semaphores read', 'app/')],
  'semaphores hold': [grant('semaphores hold', 'app/')],
  'semaphores revoke': [grant('semaphores revoke', 'app/')],
  'elections read': [grant('elections read', 'app/')],
  'elections hold': [grant('elections hold', 'app/')],
  'elections revoke': [grant('elections revoke', 'app/')],
  'sessions read': [grant('sessions read')],
  'sessions revoke': [grant('sessions revoke')],
  'cluster read': [grant('cluster read')],
  'cluster operate': [grant('cluster operate')],
  'backups read': [grant('backups read')],
};

const everyone = Object.keys(roles) as RoleName[];
const changers = everyone.filter((role) => !/ read$|^viewer$|^no grants$/.test(role));
const adminOnly: RoleName[] = [];
const staff: RoleName[] = ['operator', 'viewer'];
const readers: RoleName[] = ['keys read', 'keys read,write'];
const writers: RoleName[] = ['keys write', 'keys read,write'];
const inspectors: RoleName[] = ['sessions read', ...staff];
const revokers: RoleName[] = ['sessions revoke', 'operator'];
const monitors: RoleName[] = ['cluster read', ...staff];
const operators: RoleName[] = ['cluster operate', 'operator'];
const observers = (kind: LockKind): RoleName[] => [`${kind}s read`, `${kind}s hold`, ...staff];

interface Fixture {
  readonly id: number;
  readonly token: string;
  /** New leases of the sender and of another principal. */
  readonly own: number;
  readonly foreign: number;
}

/** The roles besides `admin` that may send the request. */
type Case<Request> = readonly [allowed: readonly RoleName[], request: (fixture: Fixture) => Request];
type Cases<Request extends { type: string }> = {
  [Type in Request['type']]: Case<Omit<Extract<Request, { type: Type }>, 'type'>>[];
};

const kinds = ['lock', 'semaphore', 'election'] as const;
const [inside, outside] = ['app/x', 'other/x'];
const guard = { target: 'lock', fence: 1, holder: null } as const;
const exists = { target: 'version', relation: '>', operand: 0 } as const;
const page = { after: null, before: null, limit: 0 };
const url = 'ws://same:1';
const manyWrites = (length: number) => Array.from({ length }, (_, i) => write(`app/${i}`));

const operations: Cases<ClientOperation> = {
  range: [
    [readers, () => read(inside)],
    [readers, () => read('app/', { countOnly: true })],
    [readers, () => read('app/', { keysOnly: true, revision: 1 })],
    [adminOnly, () => read(outside)],
    [adminOnly, () => read(between('app/', 'app1'))],
    [adminOnly, () => read(between('app', 'app0'))],
    [observers('election'), () => read(`\0e${inside}`)],
    [observers('election'), () => read('\0eapp/')],
    [staff, () => read(between('\0e', '\0f'))],
    [adminOnly, () => read(between('\0e', ''))],
    [adminOnly, () => read('\0arules')],
  ],
  history: [
    [readers, () => ({ ...page, key: bytes(inside) })],
    [adminOnly, () => ({ ...page, key: bytes(outside) })],
    [adminOnly, () => ({ ...page, key: bytes('\0arules') })],
    [monitors, () => ({ ...page, key: null })],
  ],
  put: [
    [writers, () => write(inside)],
    [adminOnly, () => write(outside)],
    [['keys read,write'], () => write(inside, { returnPrevious: true })],
    [writers, ({ own }) => write(inside, { lease: own })],
    [adminOnly, ({ foreign }) => write(inside, { lease: foreign })],
  ],
  delete: [
    [writers, () => ({ range: scope(inside), returnPrevious: false })],
    [['keys read,write'], () => ({ range: scope('app/'), returnPrevious: false })],
    [['keys read,write'], () => ({ range: scope(inside), returnPrevious: true })],
    [adminOnly, () => ({ range: between('app/', ''), returnPrevious: false })],
  ],
  txn: [
    [readers, () => txn({ compares: [{ ...exists, key: bytes(inside) }] })],
    [readers, () => txn({ compares: [{ target: 'count', range: scope('app/'), count: 0 }] })],
    [adminOnly, () => txn({ compares: [{ target: 'count', range: between('app/', ''), count: 0 }] })],
    [observers('lock'), () => txn({ compares: [{ ...guard, name: named('lock', inside) }] })],
    [writers, () => txn({ then: manyWrites(8), else: manyWrites(8) })],
    [['keys read,write'], () => txn({ then: manyWrites(9) })],
    [['keys read,write'], () => txn({ then: [write(inside)], else: [read(inside)] })],
    [adminOnly, () => txn({ then: [write(inside), write(outside)] })],
  ],
  leaseGrant: [[changers, () => ({ ttlMs: 60_000 })]],
  leaseRevoke: byOwner(revokers, (lease) => ({ lease })),
  sessionClose: byOwner(revokers, (session) => ({ session, loss: null })),
  lease: byOwner(inspectors, (lease) => ({ lease })),
  leaseKeys: byOwner(inspectors, (lease) => ({ ...page, lease })),
  leases: [[inspectors, () => ({ after: 0, limit: 1 })]],
  lockAcquire: [
    ...kinds.map((kind) => [[`${kind}s hold`], () => acquire(kind, inside)] as const),
    [adminOnly, () => acquire('lock', inside, outside)],
  ],
  // Without a grant, these need a session. revocation.test.ts covers that.
  lockRelease: [[changers, () => ({ sequence: 1, fence: 1, successor: null })]],
  sessionExtend: [[changers, () => ({ ttlMs: 1_000 })]],
  lockCancel: [[changers, () => ({ sequence: 1, loss: null })]],
  lossExplain: [[changers, () => ({ session: 1, explanation: 'blocked' })]],
  lostHolds: [[everyone, () => ({ prefix: bytes(''), name: null, sinceWallMs: 0, limit: 0 })]],
  // An upgrade needs a hold, so revocation.test.ts covers it.
  lockConvert: [[changers, () => ({ sequence: 1, mode: 'shared', wait: false, heldLocks: [] })]],
  lockRevoke: [
    ...kinds.map(
      (kind) => [[`${kind}s revoke`, 'operator'], () => ({ ...guard, name: named(kind, inside), now: true })] as const,
    ),
    [['operator'], () => ({ ...guard, name: named('lock', outside), now: true })],
  ],
  proclaim: [
    [['elections hold'], () => ({ name: named('election', inside), fence: 1, value: bytes('v') })],
    [adminOnly, () => ({ name: named('election', outside), fence: 1, value: bytes('v') })],
  ],
  lock: [
    ...kinds.map((kind) => [observers(kind), () => ({ name: named(kind, inside) })] as const),
    [staff, () => ({ name: named('lock', outside) })],
  ],
  locks: [
    ...kinds.map((kind) => [staff, () => ({ ...page, kind, prefix: null })] as const),
    ...kinds.map((kind) => [observers(kind), () => ({ ...page, kind, prefix: bytes('app/') })] as const),
    [staff, () => ({ ...page, kind: 'lock', prefix: bytes('app') })],
  ],
  lockRequest: byOwner(inspectors, (session) => ({ session, sequence: 1 })),
  compact: [[operators, () => ({ revision: 1, keepExtended: false })]],
  retentionSet: [
    [
      operators,
      () => ({
        ageMs: null,
        revisions: null,
        bytes: null,
        extendedPrefixes: null,
        extendedAgeMs: null,
        extendedChanges: null,
      }),
    ],
  ],
  members: [[monitors, () => ({})]],
  memberAdd: [
    [
      adminOnly,
      () => ({ name: null, clientUrl: url, peerUrl: url, joinSecretHash: new Uint8Array(32), role: 'learner' }),
    ],
  ],
  memberUpdate: [[adminOnly, () => ({ member: 9, name: null, clientUrl: null, peerUrl: null })]],
  memberRole: [[adminOnly, () => ({ member: 9, role: 'removed' })]],
  clusterSet: [[adminOnly, () => ({ leaseReads: null })]],
  clusterLevel: [[adminOnly, () => ({ level: 1 })]],
  quotas: [[monitors, () => ({ principal: null })]],
  quotaSet: [[adminOnly, () => ({ prefixes: [], principals: [], cluster: [] })]],
  namespaces: [[everyone, () => ({})]],
  namespacesInUse: [[everyone, () => ({ content: 'jobs', after: null })]],
  namespaceSet: [[adminOnly, () => ({ prefix: bytes('app/'), rolePrefix: null })]],
  rules: [[adminOnly, () => ({})]],
  rulesSet: [[adminOnly, () => ({ changes: [], ifIndex: null })]],
};

/** These carry an operation or have no response. */
type CoveredSeparately =
  | 'hello'
  | 'exiting'
  | 'mutate'
  | 'query'
  | 'traced'
  | 'watchCredit'
  | 'watchCancel'
  | 'progressRequest'
  | 'statsSubscribe';

const issuer = {
  name: 'i',
  issuer: 'i',
  audience: 'a',
  keys: '{}',
  keysUrl: null,
  ca: null,
  bearerFile: null,
  subjectClaim: null,
  signInScope: null,
  rules: [],
};

const messages: Cases<Exclude<ClientMessage, { type: CoveredSeparately }>> = {
  ping: [[everyone, ({ id }) => ({ id })]],
  accessRequest: [[everyone, ({ id }) => ({ id })]],
  authenticate: [[everyone, ({ id, token }) => ({ id, credentials: token })]],
  sessionOpen: [[changers, ({ id }) => ({ id, ttlMs: 60_000, secret: someSecret(), metadata: encodeMetadata({}) })]],
  sessionResume: [
    [everyone, ({ id }) => ({ id, sessions: [] })],
    [everyone, ({ foreign, id }) => ({ id, sessions: [{ session: foreign, secret: someSecret(), epoch: 1 }] })],
  ],
  keepalive: [
    ...byOwner(revokers, (lease, id) => ({ id, leases: [lease], holds: [] })),
    ...byOwner(inspectors, (session, id) => ({ id, leases: [], holds: [{ session, sequence: 1, fence: 1 }] })),
  ],
  leaseTimes: byOwner(inspectors, (lease, id) => ({ id, leases: [lease] })),
  proofRequest: [
    ...kinds.map((kind) => [[`${kind}s hold`], proofOf(kind, inside)] as const),
    [adminOnly, proofOf('lock', outside)],
  ],
  watchCreate: [
    [readers, ({ id }) => watch(scope('app/'))(id)],
    [adminOnly, ({ id }) => watch(scope('app/'), scope(outside))(id)],
    [observers('election'), ({ id }) => watch(scope(`\0e${inside}`))(id)],
    [adminOnly, ({ id }) => watch(scope('\0arules'))(id)],
  ],
  statusRequest: [[monitors, ({ id }) => ({ id })]],
  statsRequest: [
    [
      everyone,
      ({ id }) => ({ id, query: encodeStatsQuery({ about: 'topLocks', span: '5m', prefix: bytes(''), limit: 1 }) }),
    ],
    [
      everyone,
      ({ id }) => ({
        id,
        query: encodeStatsQuery({ about: 'lockActivity', span: '5m', name: { kind: 'lock', name: bytes('a') } }),
      }),
    ],
    [everyone, ({ id }) => ({ id, query: encodeStatsQuery({ about: 'recentEpisodes', sinceMs: 0 }) })],
    [everyone, ({ id }) => ({ id, query: encodeStatsQuery({ about: 'episodes', namespace: bytes('') }) })],
    [monitors, ({ id }) => ({ id, query: encodeStatsQuery({ about: 'health' }) })],
  ],
  transferLeadership: [[operators, ({ id }) => ({ id, to: 9 })]],
  backupRead: [[['backups read'], ({ id }) => ({ id, chunk: 0 })]],
  issuerCheck: [[adminOnly, ({ id }) => ({ id, issuer })]],
};

function proofOf(kind: LockKind, name: string): Cases<ClientMessage>['proofRequest'][number][1] {
  return ({ id, own }) => ({ id, name: named(kind, name), holder: { session: own, sequence: 1 }, audience: 'db' });
}

function byOwner<Request>(others: RoleName[], build: (lease: number, id: number) => Request): Case<Request>[] {
  return [
    [everyone, ({ id, own }) => build(own, id)],
    [others, ({ foreign, id }) => build(foreign, id)],
  ];
}

const cluster = await SecureMembers.start(1);
after(async () => cluster.members.stop());
const stranger = await cluster.user(grant('keys write', 'other/'));
const users = await Promise.all(everyone.map(async (role) => cluster.user(...roles[role])));

/** A reader cannot create a lease, but may own one from before it lost a grant. */
async function grantOwnLease(user: User): Promise<number> {
  const role = everyone[users.indexOf(user)]!;
  if (changers.includes(role)) return grantLease(user.client);
  await cluster.setGrants(user, grant('keys write'));
  const lease = await grantLease(user.client);
  await cluster.setGrants(user, ...roles[role].filter((right) => typeof right !== 'string'));
  return lease;
}

async function assertAllowed(
  expected: readonly RoleName[],
  isAllowed: (user: User) => Promise<boolean>,
): Promise<void> {
  const results = await Promise.all(users.map(isAllowed));
  assert.deepEqual(new Set(everyone.filter((_, i) => results[i])), new Set(['admin', ...expected]));
}

function wrap(operation: ClientOperation, id: number, identity: Identity = { by: 'none' }): ClientMessage {
  const request = { id, deadlineMs: null, operation: encodeOperation(operation) };
  if (isReadOnly(operation)) return { type: 'query', consistency: 'local', minRevision: 0, ...request };
  return { type: 'mutate', identity, reason: null, emergency: null, ...request };
}

for (const [type, cases] of Object.entries<Case<object>[]>({ ...operations, ...messages })) {
  for (const [i, [allowed, build]] of cases.entries()) {
    const names = allowed === everyone ? 'every role' : ['admin', ...allowed].join('; ');
    test(`${type}, case ${i + 1}, is allowed for exactly: ${names}`, async () => {
      await assertAllowed(allowed, async (user) => {
        const { client, token } = user;
        const [own, foreign] = await Promise.all([grantOwnLease(user), grantLease(stranger.client)]);
        const outcome = await outcomeOf(client, (id) => {
          const request = { ...build({ id, token, own, foreign }), type };
          return type in operations ? wrap(request as ClientOperation, id) : (request as ClientMessage);
        });
        assert.doesNotMatch(outcome, /UNAUTHENTICATED|UNAVAILABLE|PROTOCOL/);
        return outcome !== 'PERMISSION_DENIED';
      });
    });
  }
}

test('a token that may only read cannot append to the log with any operation or message', async (context) => {
  const quiet = await SecureMembers.start(1);
  context.after(() => quiet.members.stop());
  const readOnly = everyone.filter((role) => !changers.includes(role));
  const { client, token } = await quiet.user(...readOnly.flatMap((role) => roles[role]));
  const admin = quiet.admin();
  const [ended, foreign] = [await grantLease(admin), await admin.openSession(300_000)];
  await admin.call({ type: 'leaseRevoke', lease: ended });
  const identities: Identity[] = [
    { by: 'none' },
    { by: 'key', key: someSecret() },
    { by: 'session', session: foreign, epoch: 0, sequence: 1, acknowledgedBelow: 1 },
  ];
  for (const [type, cases] of Object.entries<Case<object>[]>({ ...operations, ...messages })) {
    const before = quiet.member().raft.lastIndex;
    for (const [, build] of cases) {
      for (const identity of identities) {
        await outcomeOf(client, (id) => {
          const request = { ...build({ id, token, own: ended, foreign }), type };
          return type in operations ? wrap(request as ClientOperation, id, identity) : (request as ClientMessage);
        });
      }
    }
    const entries = await quiet.members.lastEntries(1, quiet.member().raft.lastIndex - before);
    const commands = entries.flatMap(({ data }) => decodeEntryPayload(data).commands);
    // The leader applies the retention of history whenever that is due.
    const appended = commands.map(({ operation }) => decodeOperation(operation).type);
    assert.deepEqual(
      appended.filter((each) => each !== 'retentionApply'),
      [],
      type,
    );
  }
});

test('statsSubscribe delivers updates only with cluster read', async () => {
  await assertAllowed(monitors, async ({ client }) => {
    client.send({ type: 'statsSubscribe', on: true });
    // Messages without an ID are handled in order.
    await client.request(watch());
    return client.received.some(({ type }) => type === 'statsUpdate');
  });
});

test('every role may trace requests and control its own watches', async () => {
  await assertAllowed(everyone, async ({ client, name }) => {
    const from = cluster.audit.length;
    client.send(
      watch()(9_999),
      { type: 'traced', id: 1, traceparent: '' },
      { type: 'watchCredit', watch: 9_999, bytes: 1 },
      { type: 'progressRequest', watches: [9_999], revision: 0 },
      { type: 'watchCancel', watch: 9_999 },
    );
    await client.wait('watchEnded', (ended) => ended.watch === 9_999);
    return !cluster.audit.slice(from).some(({ principal }) => principal === name);
  });
});

test('not even an admin may send an operation of the leader', async () => {
  await assert.rejects(cluster.admin().call({ type: 'retentionApply' }), /proposed by members only/);
});
