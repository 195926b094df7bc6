// An intruder with the admin role stores whatever could keep the operator from taking the cluster back.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import { listQuotas, revokeToken, setQuota } from '@conclave/client/admin';
import { getAccessRules, perform } from '@conclave/client/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { limits, type RuleChange } from '@conclave/protocol';

const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const intruder = cluster.admin;
const data = ['--data', cluster.optionsOf(1).directory];

function* batches<T>(count: number, size: number, create: (index: number) => T): Generator<T[]> {
  for (let start = 0; start < count; start += size) {
    yield Array.from({ length: Math.min(size, count - start) }, (_, offset) => create(start + offset));
  }
}

async function store(count: number, create: (index: number) => RuleChange): Promise<void> {
  for (const changes of batches(count, limits.maxRuleChanges, create)) {
    await perform(intruder, { type: 'rulesSet', changes, ifIndex: null });
  }
}

test('a quota on a prefix that is not text can be deleted from the command line', async () => {
  await setQuota(intruder, { prefix: Uint8Array.of(0xff, 0), keys: 0 });
  const { code, stderr } = await runConclave(['quota', 'delete', '--prefix', '/wA=', '--base64', ...data]);
  assert.equal(code, 0, stderr);
  assert.deepEqual((await listQuotas(intruder)).prefixes, []);
});

test('recover yields a working token although every table is full and no connection is allowed', async () => {
  await store(limits.maxPrincipals - 1, (i) => ({ type: 'principalSet', principal: { name: `p${i}`, roles: [] } }));
  await store(limits.maxTokens - 1, (i) => {
    const hash = Buffer.from(`${i}`.padEnd(limits.tokenHashBytes));
    return { type: 'tokenAdd', id: `t${i}`, principal: 'p0', hash, note: 'x'.repeat(200), expiresAtMs: null };
  });
  const issuer = {
    name: 'i',
    issuer: 'i',
    audience: 'a',
    keys: null,
    ca: null,
    bearerFile: null,
    subjectClaim: null,
    signInScope: null,
    rules: [],
  };
  await store(1, () => ({ type: 'issuerSet', issuer: { ...issuer, keysUrl: 'https://127.0.0.1:1' } }));
  await store(limits.maxBlockedPrincipals, (i) => ({
    type: 'blockSet',
    principal: `i/${i}`.padEnd(128, 'x'),
    blocked: true,
  }));
  const quota = (i: number) => ({ principal: `p${i}`, resource: 'watches', limit: 0 }) as const;
  for (const principals of batches(limits.maxPrincipalQuotas - 1, limits.maxQuotaChanges, quota)) {
    await perform(intruder, { type: 'quotaSet', prefixes: [], principals, cluster: [] });
  }
  await setQuota(intruder, { prefix: '', keys: 0, bytes: 0 });
  await setQuota(intruder, { principal: '*', connections: 0, sessions: 0 });

  for (const flags of [['first'], ['second', '--revoke-others']]) {
    const { code, stderr, stdout } = await runConclave(['auth', 'recover', ...flags, ...data]);
    assert.equal(code, 0, stderr);
    assert.match(stderr, /raised the connections quota/);
    const { ca, endpoints } = cluster;
    await using operator = await connect({ endpoints, ca, credentials: stdout, identity: 'idempotency-key' });
    // The tables now reach into their reserve, which must not prevent the cleanup.
    await setQuota(operator, { principal: 'p0', watches: 1 });
    const { tokens } = await getAccessRules(operator);
    await revokeToken(operator, tokens.find(({ principal }) => principal === 'p0')?.id ?? '');
  }
});
