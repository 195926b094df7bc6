import { grantLease, renewLease, revokeLease } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { unwrap } from '@conclave/client/internal';
import { given, paged, type Row, read, row, type Scene } from './row.ts';

const ttlMs = 300_000;
const withLease = given(({ other }) => grantLease(other, { ttlMs }));
const withSession = given(async ({ keep, other }) => (await keep(other.session())).id);
const endsLease = { effect: async ({ other }: Scene, id: number) => (await admin.inspectLease(other, id))?.id };

const notRetried = { isNotRetried: true };

const reads = [
  'inspectCluster',
  'listAuditEntries',
  'listIssuers',
  'listMembers',
  'listPrincipals',
  'listQuotas',
  'listRoles',
  'listTokens',
  'whoami',
] as const;
const iterations = ['listLeases', 'listLocks', 'listSessions'] as const;
const calls = { ...admin };

const readRows = [
  ...reads.map((name) => row(name, async ({ client }, options) => calls[name](client, options))),
  ...iterations.map((name) => row(name, ({ client }, options) => read<unknown>(calls[name](client, options)), paged)),
  row('saveSnapshot', ({ client }, options) => read(admin.saveSnapshot(client, options)), {
    ...paged,
    ...notRetried,
    needsOwnCluster: true,
  }),
  row('inspectLock', ({ client }, options) => admin.inspectLock(client, 'l', options)),
  withLease('inspectLease', ({ client }, options, id) => admin.inspectLease(client, id, options)),
  withLease('listLeaseKeys', ({ client }, options, id) => read(admin.listLeaseKeys(client, id, options)), paged),
  withSession('inspectSession', ({ client }, options, id) => admin.inspectSession(client, id, options)),
];

const leaseRows = [
  row('grantLease', ({ client }, options) => grantLease(client, { ttlMs, ...options })),
  withLease('renewLease', ({ client }, options, id) => renewLease(client, id, options)),
  withLease('revokeLease', ({ client }, options, id) => revokeLease(client, id, options), endsLease),
  withSession('revokeSession', ({ client }, options, id) => admin.revokeSession(client, id, options), endsLease),
  given(({ keep, other }) => keep(other.lock('l')))(
    'revokeLock',
    ({ client }, options, { fence }) => admin.revokeLock(client, 'l', { fence, now: true, ...options }),
    { effect: async ({ other }) => (await admin.inspectLock(other, 'l')).holding },
  ),
];

const role = { effect: async ({ id, other }: Scene) => (await admin.listRoles(other)).find(({ name }) => name === id) };
const principal = {
  effect: async ({ id, other }: Scene) => (await admin.listPrincipals(other)).find(({ name }) => name === id),
};
const token = {
  effect: async ({ id, other }: Scene) => (await admin.listTokens(other)).some((info) => info.principal === id),
};
const quota = {
  effect: async ({ id, other }: Scene) =>
    (await admin.listQuotas(other)).prefixes.some(({ prefix }) => Buffer.from(prefix).toString() === id),
};
const deletes = { ifRepeated: 'NOT_FOUND' } as const;
const issuer = { name: 'idp', issuer: 'https://idp', audience: 'conclave', rules: [] };

const ruleRows = [
  row('setRole', ({ client, id }, options) => admin.setRole(unwrap(client).root, id, ['keys read *'], options), role),
  row('deleteRole', ({ client, id }, options) => admin.deleteRole(client, id, options), {
    given: ({ id, other }) => admin.setRole(unwrap(other).root, id, ['keys read *']),
    ...role,
    ...deletes,
  }),
  row('setPrincipal', ({ client, id }, options) => admin.setPrincipal(client, id, ['app'], options), principal),
  row('deletePrincipal', ({ client, id }, options) => admin.deletePrincipal(client, id, options), {
    given: ({ id, other }) => admin.setPrincipal(other, id, ['app']),
    ...principal,
    ...deletes,
  }),
  row('blockPrincipal', ({ client, id }, options) => admin.blockPrincipal(client, id, options), {
    given: ({ id, other }) => admin.setPrincipal(other, id, ['app']),
    ...principal,
  }),
  row('unblockPrincipal', ({ client, id }, options) => admin.unblockPrincipal(client, id, options), {
    given: ({ id, other }) => admin.setPrincipal(other, id, ['app']).then(() => admin.blockPrincipal(other, id)),
    ...principal,
    ...deletes,
  }),
  row('createToken', ({ client, id }, options) => admin.createToken(client, id, { roles: ['app'], ...options }), token),
  given(({ id, other }) => admin.createToken(other, id, { roles: ['app'] }))(
    'revokeToken',
    ({ client }, options, { id }) => admin.revokeToken(client, id, options),
    { ...token, ...deletes },
  ),
  row('setQuota', ({ client, id }, options) => admin.setQuota(client, { prefix: id, keys: 1_000 }, options), {
    ...quota,
    ...paged,
  }),
  row('deleteQuota', ({ client, id }, options) => admin.deleteQuota(client, { prefix: id }, options), {
    given: ({ id, other }) => admin.setQuota(other, { prefix: id, keys: 1_000 }),
    ...quota,
  }),
];

const missing = { refusal: 'NOT_FOUND' } as const;
const takenUrls = { clientUrl: 'wss://m1:1', peerUrl: 'wss://m1:2' };
const settings = { historyMs: 3_600_000, leaseReads: false };

/** These calls would disturb the other cells, so they repeat a setting or are refused. */
const clusterRows = [
  row('setAccessMode', ({ client }, options) => admin.setAccessMode(client, 'enforce', options)),
  row('setIssuer', ({ client }, options) => admin.setIssuer(client, issuer, options)),
  row('deleteIssuer', ({ client }, options) => admin.deleteIssuer(client, 'none', options), missing),
  row('setCluster', ({ client }, options) => admin.setCluster(unwrap(client).root, settings, options)),
  row('compact', ({ client }, options) => admin.compact(unwrap(client).root, 1e9, options), {
    refusal: 'FUTURE_REVISION',
  }),
  row('finalizeUpgrade', ({ client }, options) => admin.finalizeUpgrade(client, 1, options)),
  row('addMember', ({ client }, options) => admin.addMember(client, { ...takenUrls, ...options }), {
    refusal: 'INVALID_ARGUMENT',
  }),
  row('updateMember', ({ client }, options) => admin.updateMember(client, 1, { name: 'm1' }, options)),
  row('promoteMember', ({ client }, options) => admin.promoteMember(client, 1, options)),
  row('demoteMember', ({ client }, options) => admin.demoteMember(client, 9, options), missing),
  row('removeMember', ({ client }, options) => admin.removeMember(client, 9, options), missing),
  row('transferLeadership', ({ client }, options) => admin.transferLeadership(client, 9, options), {
    refusal: 'INVALID_ARGUMENT',
    ...notRetried,
  }),
];

export const adminRows: readonly Row[] = [...readRows, ...leaseRows, ...ruleRows, ...clusterRows];
