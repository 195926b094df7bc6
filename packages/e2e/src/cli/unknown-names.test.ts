// A typo must not look like a success. Every argument and flag of the command table either has a case here, or is
// listed as one that names nothing.
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { listCommands } from '@conclave/cli/src/command-line/command.ts';
import { flagName } from '@conclave/cli/src/command-line/flag.ts';
import { loadProgram } from '@conclave/cli/src/commands.ts';
import { connect } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { once } from '@conclave/client/jobs';
import { instance } from '@conclave/config';
import { conclave, conclaveScript, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { adminSocketPath } from '@conclave/server';
import { generateIdentity } from 'age-encryption';
import { SignJWT } from 'jose';
import * as z from 'zod';

const issuerFlags = '--issuer https://other --audience conclave --keys-file keys.json';
const policy = 'config policy limits';
const unknown = /not found|no member|there is no/;

/** For each input: a command line with a typo in it, and the intended name or what the command must say instead. */
const cases: Readonly<Record<string, readonly [line: string, expected: string | RegExp]>> = {
  ...Object.fromEntries(
    ['promote', 'demote', 'remove', 'replace', 'update'].map((verb) => [
      `member ${verb} ID|HOST`,
      [`member ${verb} nowhere${verb === 'update' ? ' --name a' : ''}`, unknown],
    ]),
  ),
  'leader transfer [ID]': ['leader transfer 7', unknown],
  'webhook test NAME': ['webhook test slakc', /must be a configured webhook/],
  'login [ISSUER]': ['login githbu', /offers no sign-in/],
  'cluster set --extended-prefix': ['cluster set --extended-prefix confgi/', 'config/'],

  'namespace inspect PREFIX': ['namespace inspect stagign/', 'staging/'],
  'namespace delete PREFIX': ['namespace delete stagign/', 'staging/'],
  'role set NAME': ["role set reviewers 'cluster read'", 'reviewer'],
  'role set GRANT…': ["role set reader 'keys read confgi/'", 'config/'],
  'role delete NAME': ['role delete reveiwer', 'reviewer'],
  'principal set NAME': ['principal set billings --role reviewer', 'billing'],
  'principal set --role': ['principal set new --role reveiwer', 'reviewer'],
  'principal delete NAME': ['principal delete bliling', 'billing'],
  'principal block NAME': ['principal block github/alcie', 'github/alice'],
  'principal unblock NAME': ['principal unblock github/malloyr', 'github/mallory'],
  'token create PRINCIPAL': ['token create rootx --role reviewer', 'root'],
  'token create --role': ['token create new --role reveiwer', 'reviewer'],
  'token revoke ID': ['token revoke abc', unknown],
  'issuer set NAME': [`issuer set githubs ${issuerFlags} --rule 'reviewer sub=a'`, 'github'],
  'issuer set --rule': [`issuer set other ${issuerFlags} --rule 'reveiwer sub=a'`, 'reviewer'],
  'issuer delete NAME': ['issuer delete gtihub', 'github'],
  ...Object.fromEntries(
    ['list', 'set', 'delete'].flatMap((verb) => [
      [`quota ${verb} --prefix`, [`quota ${verb} --prefix confgi/${verb === 'set' ? ' --keys 1' : ''}`, 'config/']],
      [
        `quota ${verb} --principal`,
        [`quota ${verb} --principal bliling${verb === 'set' ? ' --sessions 1' : ''}`, 'billing'],
      ],
    ]),
  ),

  'get KEY': ['get confgi', unknown],
  'list [PREFIX]': ['list confgi/', 'config/'],
  'list --namespace': ['list --namespace confgi/', 'config/'],
  'watch [KEY]': ['watch config/limtis', 'config/limits'],
  'watch --prefix': ['watch --prefix confgi/', 'config/'],
  'locks list --namespace': ['locks list --namespace confgi/', 'config/'],
  'locks top --namespace': ['locks top --namespace confgi/', 'config/'],
  'config list --namespace': ['config list --namespace confgi/', 'config/'],
  'put --namespace': ['put a 1 --namespace conifg/', 'config/'],
  'config set --namespace': ['config set limits 1 --namespace ocnfig/', 'config/'],
  'delete [KEY]': ['delete confgi', /0 deleted/],
  'delete --prefix': ['delete --prefix confgi/', /0 deleted/],
  ...Object.fromEntries(
    ['get', 'delete', 'history', 'diff', 'rollback', 'status', 'approve', 'schema', 'policy'].map((verb) => [
      `config ${verb} NAME`,
      [`config ${verb} limtis`, 'limits'],
    ]),
  ),
  'config set NAME': ['config set limitsx 1', 'limits'],
  'config edit NAME': ['config edit limtis --yes', 'limits'],
  'config secret NAME': ['config secret limtis /password', 'limits'],
  'config secret FIELD': ['config secret limits /pasword', /secret field/],
  'config rekey NAME': ['config rekey limtis --identity age.key', 'limits'],
  'config promote NAME': ['config promote limtis --source staging/', 'limits'],
  'config promote --source': ['config promote features --source stagign/', 'staging/'],
  'config render NAME': ['config render limtis out --once', /not found/],
  'config policy --approval': [`${policy} --approval reveiwer`, 'reviewer'],
  'config policy --people': [`${policy} --approval reviewer --people gtihub`, 'github'],
  'config policy --allow-author': [`${policy} --approval reviewer --people github --allow-author bliling`, 'billing'],
  'config policy --steps': [`${policy} --steps teir=canary,100%`, 'tier=canary'],
  'config apply DIR': ['config apply files --dry-run', 'reviewer'],

  'locks inspect NAME': ['locks inspect depoly', 'deploy'],
  'locks revoke NAME': ['locks revoke depoly', 'deploy'],
  'locks revoke --fence': ['locks revoke deploy --fence 99999', /not held with fence/],
  'jobs inspect NAME': ['jobs inspect migarte', 'migrate'],
  'jobs run NAME': ['jobs run migarte', 'migrate'],
  'jobs stop NAME': ['jobs stop migarte', 'migrate'],
  'jobs pause NAME': ['jobs pause migarte', 'migrate'],
  'jobs resume NAME': ['jobs resume migarte', 'migrate'],
  'jobs delete NAME': ['jobs delete migarte', 'migrate'],
  'jobs check [NAME…]': ['jobs check migrate migarte', 'migrate'],
  ...Object.fromEntries(
    ['session inspect', 'session revoke', 'lease renew', 'lease inspect', 'lease revoke'].map((name) => [
      `${name} ID`,
      [`${name} 99999`, unknown],
    ]),
  ),
};

/** Values of these kinds are not names in the cluster. A wrong path, address or choice fails when it is used. */
const otherKinds = new Set(
  [
    'N DURATION SIZE TEXT JSON VALUE [REVISION] CMD SHELL [COMMAND…] HASH TOKEN AGE_KEY on|off',
    'KIND SPAN LEVEL FORMAT ALGORITHM FILE [FILE] DIR DIR… PATH DIR|URL FILE|URL',
    'URL PORT HOST HOST… HOST:PORT [FOUNDER…] ADDRESS [ADDRESS] C,P ID=C,P',
  ].flatMap((line) => line.split(' ')),
).add('[-- COMMAND…]');

const exempt = [
  // These give something a name, or use one that need not exist yet.
  /^(?:put|lock|elect|once|auth recover|namespace create) |--(?:cluster|allow-host|instance|label)$/,
  // Only another party knows these. Its tests cover them.
  /^(?:issuer set --(?:issuer|audience|subject-claim|sign-in)|import-etcd .*|.* --sse-kms-key-id)$/,
  // The parser knows all values.
  /^audit list --subject$/,
];

const cluster = await ProcessCluster.start({ members: 1 });
const host = await connect({ endpoints: [`unix:${adminSocketPath(cluster.directoryOf(1))}`], timeoutMs: 30_000 });
const running: AsyncDisposable[] = [cluster, host];
after(async () => {
  for (const each of running.toReversed()) await each[Symbol.asyncDispose]();
});

const cwd = cluster.directory.path;
const env: Record<string, string> = { ...cluster.environment, VISUAL: 'false' };
/** The environment of a user who is no admin. */
const clerk: Record<string, string> = { ...env, CONCLAVE_NAMESPACE: 'shop/' };

before(async () => {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
  writeFileSync(join(cwd, 'keys.json'), keys);
  writeFileSync(join(cwd, 'age.key'), await generateIdentity());
  mkdirSync(join(cwd, 'files/policies'), { recursive: true });
  writeFileSync(join(cwd, 'files/policies/limits.json'), '{"approval":"reviewre"}');

  await admin.setRole(host, 'reviewer', ['keys read,write *', 'locks read,hold *']);
  await admin.setPrincipal(host, 'billing', ['reviewer']);
  await admin.setRole(host, 'shop', ['keys read,write shop/', 'locks hold shop/']);
  await admin.setRole(host, 'policies', ['keys read,write conclave/']);
  clerk['CONCLAVE_TOKEN'] = (await admin.createToken(host, 'clerk', { roles: ['shop', 'policies'] })).token;
  for (const key of ['shop/config/prices', 'shop/orders/open/1']) await host.put(key, '{}');
  const rules = [{ roles: ['reviewer'], claims: { sub: 'alice' } }];
  await admin.setIssuer(host, { name: 'github', issuer: 'https://ci', audience: 'conclave', keys, rules });
  await admin.blockPrincipal(host, 'github/mallory');
  env['CONCLAVE_TOKEN'] = (await admin.createToken(host, 'root', { roles: ['admin'] })).token;

  const claims = { iss: 'https://ci', aud: 'conclave', sub: 'alice' };
  const credentials = await new SignJWT(claims)
    .setProtectedHeader({ alg: 'ES256' })
    .setExpirationTime('1h')
    .sign(privateKey);
  const application = await connect({ endpoints: cluster.endpoints, ca: cluster.ca, credentials, timeoutMs: 30_000 });
  running.push(application);
  await application.put('config/limits', '{}');
  await application.config('limits', z.object({}), { rollout: instance({ id: 'web', labels: { tier: 'canary' } }) });
  await createNamespace(host, 'staging/');
  await host.put('staging/config/features', '{}');
  await application.lock('deploy', { ttlMs: 300_000 });
  await once(application, 'migrate', () => {});
  await admin.setAccessMode(host, 'enforce');
});

test('every argument and flag that names something has a case', async () => {
  const program = await loadProgram();
  const inputs = listCommands(program).flatMap(({ node, path }) => {
    const flags = Object.entries(node.flags ?? {}).filter(([key]) => !(key in (program.flags ?? {})));
    const all = [
      ...(node.arguments ?? []).map((argument) => [argument, argument] as const),
      ...flags.map(([key, { placeholder }]) => [flagName(key), placeholder] as const),
    ];
    return all.flatMap(([name, kind]) =>
      kind === undefined || otherKinds.has(kind) ? [] : `${path.join(' ')} ${name}`,
    );
  });
  const missing = inputs.filter((input) => !(input in cases) && !exempt.some((pattern) => pattern.test(input)));
  assert.deepEqual(missing, []);
});

/** Returns the exit code and output of a command. A watch is stopped after its first line. */
async function run(line: string, variables: Record<string, string>): Promise<{ code: number | null; output: string }> {
  if (line.startsWith('watch ')) {
    await using watch = conclave(line.split(' '), { cwd, env: variables });
    return { code: null, output: await watch.line(/./, 60_000) };
  }
  await using child = conclaveScript(`conclave ${line} </dev/null`, { cwd, env: variables });
  return { code: (await child.waitForExit(60_000)).code, output: child.output() };
}

test('an empty list succeeds with a warning on stderr, which a script with --json does not get', async () => {
  const text = await runConclave(['list', 'queue/'], { env });
  assert.deepEqual(text, { code: 0, stdout: '', stderr: 'conclave: warning: no key starts with queue/' });
  const { code, stderr } = await runConclave(['list', 'queue/', '--json'], { env });
  assert.deepEqual([code, stderr], [0, '']);
});

for (const [line, code, expected] of [
  ['list orders/opne', 0, /no key starts with orders\/opne in the namespace shop\/\. Did you mean orders\/open\?/],
  ['watch banner', null, /there is no key banner in the namespace shop\//],
  ['config history absent', 1, /document absent not found/],
  ['locks list --namespace billing/', 7, /locks read on the prefix "billing\/"/],
  [
    'config policy prices --approval reviewer --people github --allow-author bliling',
    0,
    /only an admin can check the spelling of bliling/,
  ],
  ['config policy prices --approval shpo', 1, /there is no role shpo\. Did you mean shop\?/],
] as const) {
  test(`a user with one namespace learns why \`${line}\` finds nothing`, async () => {
    const result = await run(line, clerk);
    assert.match(result.output, expected);
    assert.equal(result.code, code, result.output);
  });
}

for (const [input, [line, expected]] of Object.entries(cases)) {
  test(`a typo in ${input} is reported`, async () => {
    const { code, output } = await run(line, env);
    if (typeof expected === 'string') assert.ok(output.includes(`Did you mean ${expected}?`), output);
    else assert.ok(code !== 0 && expected.test(output), `exit code ${code}: ${output}`);
  });
}
