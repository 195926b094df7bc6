import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { settingsSchema } from '@conclave/server';
import { flagName } from '../command-line/flag.ts';
import { locate, parse } from '../command-line/parser.ts';
import { server } from './server.ts';
import { loadConfiguration, serverVariables, settingFlags } from './server-configuration.ts';

function flagsOf(words: readonly string[]): Parameters<typeof loadConfiguration>[0] {
  return { config: undefined, ...parse(locate(server, words)).flags };
}

function writeConfig(context: TestContext, content: unknown): string {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-config-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'conclave.json');
  writeFileSync(path, typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content));
  return path;
}

test('flags override the environment, which overrides the file and the defaults', async (context) => {
  const path = writeConfig(context, {
    data: 'f',
    id: 1,
    cluster: 'f',
    heartbeatInterval: '20ms',
    electionTimeout: '300ms',
    logLevel: 'warn',
  });
  const environment = {
    CONCLAVE_CONFIG: path,
    CONCLAVE_DATA: 'e',
    CONCLAVE_ELECTION_TIMEOUT: '400ms',
    CONCLAVE_INSECURE: 'true',
  };
  const found = loadConfiguration(flagsOf(['--data', 'c', '--id', '2', '--cluster', 'c']), environment);
  assert.deepEqual(found, {
    data: 'c',
    id: 2,
    cluster: 'c',
    members: [],
    allowHosts: [],
    allowOrigins: [],
    webhooks: [],
    heartbeatInterval: '20ms',
    electionTimeout: '400ms',
    logLevel: 'warn',
    logFormat: 'json',
    etcd: false,
    repair: true,
    plaintext: false,
    enforceAccess: false,
    insecure: true,
  });
});

test('repairs can be turned off by the flag, the variable or the file', (context) => {
  const required = ['--data', 'd', '--id', '1', '--cluster', 'c'];
  const file = { CONCLAVE_CONFIG: writeConfig(context, { repair: false }) };
  assert.equal(loadConfiguration(flagsOf([...required, '--no-repair']), { CONCLAVE_REPAIR: 'true' }).repair, false);
  assert.equal(loadConfiguration(flagsOf(required), { CONCLAVE_REPAIR: 'false' }).repair, false);
  assert.equal(loadConfiguration(flagsOf(required), file).repair, false);
  assert.equal(loadConfiguration(flagsOf(required), { ...file, CONCLAVE_REPAIR: 'true' }).repair, true);
});

test('a join token and an ID from different sources both take effect', async () => {
  const flags = flagsOf(['--id', '1', '--cluster', 'c']);
  const { id, join: token } = loadConfiguration(flags, { CONCLAVE_JOIN: 't', CONCLAVE_DATA: 'd' });
  assert.deepEqual([id, token], [1, 't']);
});

test('a configuration error names the setting and its source', async (context) => {
  const assertInvalid = async (argv: string[], environment: Record<string, string>, message: RegExp): Promise<void> => {
    await assert.rejects(async () => loadConfiguration(flagsOf(argv), environment), message);
  };
  const required = ['--data', 'd', '--id', '1', '--cluster', 'c'];
  await assertInvalid(['--config', writeConfig(context, { heartbeat: 1 })], {}, /conclave\.json: .*heartbeat/);
  await assertInvalid(
    ['--config', writeConfig(context, { members: [{ id: 0 }] })],
    {},
    /conclave\.json: members\.0\.id: /,
  );
  await assertInvalid(['--config', writeConfig(context, '{')], {}, /conclave\.json: .*JSON/);
  await assertInvalid(['--config', writeConfig(context, { electionTimeout: 1_000 })], {}, /such as 500ms.*got "1000"/);
  await assertInvalid([...required, '--memory-budget=1024'], {}, /--memory-budget must be from 512MiB to 4GiB/);
  await assertInvalid([...required, '--id=4294967296'].toSpliced(2, 2), {}, /--id must be .*4294967295/);
  await assertInvalid(['--config', '/nowhere.json'], {}, /\/nowhere\.json: ENOENT/);
  await assertInvalid(
    required,
    { CONCLAVE_HEARTBEAT_INTERVAL: 'often' },
    /^UsageError: \$CONCLAVE_HEARTBEAT_INTERVAL must be a duration .*, got "often"/,
  );
  await assertInvalid(required, { CONCLAVE_INSECURE: 'yes' }, /\$CONCLAVE_INSECURE must be true or false, got "yes"/);
  await assertInvalid(
    [...required, '--election-timeout', '200ms'],
    {},
    /at least 3 times the heartbeat interval \(100ms\), got 200ms/,
  );
  await assertInvalid(['--data', 'd', '--id', '1'], {}, /cluster is required/);
});

test('a file that could be read in two ways is refused', async (context) => {
  for (const [content, message] of [
    ['{"enforceAccess":true,"enforceAccess":false}', /conclave\.json: it has the field "enforceAccess" twice/],
    ['{"members":[{"id":1,"id":2}]}', /"id" twice/],
    [Buffer.from('{"data":"/srv/données"}', 'latin1'), /conclave\.json: it is not UTF-8 text.*Windows-1252/],
    [Buffer.from('\uFEFF{}', 'utf16le'), /it is not UTF-8 text.*UTF-16/],
  ] as const) {
    await assert.rejects(
      async () => loadConfiguration(flagsOf(['--config', writeConfig(context, content)]), {}),
      message,
    );
  }
});

test('relative paths in the file do not depend on the working directory', async (context) => {
  const path = writeConfig(context, { data: 'member', id: 1, cluster: 'c', tlsCert: 'tls/a.crt', tlsKey: '/a.key' });
  const { data, tlsCert, tlsKey } = loadConfiguration(flagsOf(['--config', path]), {});
  assert.deepEqual(
    [data, tlsCert, tlsKey],
    [join(dirname(path), 'member'), join(dirname(path), 'tls/a.crt'), '/a.key'],
  );
});

test('the advertised URLs select the founder with that peer URL, if there is one', async () => {
  const environment = {
    CONCLAVE_DATA: 'data',
    CONCLAVE_CLUSTER: 'orders',
    CONCLAVE_MEMBERS: '1=ws://a:1,ws://a:2 2=ws://b:1,ws://b:2',
  };
  const idFor = async (...words: readonly string[]): Promise<number | undefined> =>
    loadConfiguration(flagsOf(['--advertise', ...words]), environment).id;
  assert.equal(await idFor('ws://b:1,ws://b:2'), 2);
  assert.equal(await idFor('ws://c:1,ws://c:2'), undefined);
  await assert.rejects(idFor('ws://b:1,ws://b:2', '--id', '1'), /id is 1, but that member is not at the advertised/);
  await assert.rejects(idFor('ws://b:1'), /--advertise must be CLIENT_URL,PEER_URL/);
});

test('docs/reference/server-configuration.md lists every setting with its flag and variable', () => {
  const document = readFileSync(
    join(import.meta.dirname, '../../../../docs/reference/server-configuration.md'),
    'utf8',
  );
  const flags = Object.keys(settingFlags()).map(flagName);
  const rows = [...document.matchAll(/^\| `(\w+)` \| `--([\w-]+)` \| `(\w+)` \|/gm)].map(([, ...cells]) => cells);
  assert.deepEqual(
    rows,
    Object.keys(settingsSchema.shape).map((name, i) => [name, flags[i]?.slice(2), serverVariables[i]]),
  );
});

test('an invalid webhook is refused, and its URL is not repeated', () => {
  const flags = flagsOf(['--data', 'd', '--id', '1', '--cluster', 'c']);
  const hook = (fields: object): string => JSON.stringify({ name: 'a', urlFile: 'a.url', ...fields });
  for (const [CONCLAVE_WEBHOOKS, message] of [
    ['https://hooks.example/t0ken', /must be JSON without spaces/],
    [hook({ urlFile: 'https://hooks.example/t0ken' }), /webhooks\.0\.urlFile: must be a local path/],
    [hook({ url: 'https://hooks.example/t0ken' }), /webhooks\.0: .*"url"/],
    [hook({ name: 'config/a' }), /webhooks\.0\.name: must be 1 to 32 lowercase/],
    [hook({ events: ['release.failed'] }), /webhooks\.0\.events\.0: .*release\.rolled-back/],
    [`${hook({})} ${hook({})}`, /must have different names/],
  ] as const) {
    assert.throws(
      () => loadConfiguration(flags, { CONCLAVE_WEBHOOKS }),
      (error: Error) => message.test(error.message) && !error.message.includes('t0ken'),
    );
  }
});

test('a URL is no path in the environment or the file', async (context) => {
  const flags = flagsOf([]);
  const file = writeConfig(context, { auditLog: 'syslog://host' });
  for (const environment of [{ CONCLAVE_DATA: 'nfs://host/data' }, { CONCLAVE_CONFIG: file }])
    assert.throws(() => loadConfiguration(flags, environment), /must be a local path/);
});
