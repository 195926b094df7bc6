import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from '../command.ts';
import { server } from './server.ts';
import { loadConfiguration, memberOptions, toFileKey, toVariableName } from './server-configuration.ts';

function writeConfig(context: TestContext, content: unknown): string {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-config-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'conclave.json');
  writeFileSync(path, typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify(content));
  return path;
}

test('flags override the environment, which overrides the file and the defaults', (context) => {
  const path = writeConfig(context, {
    data: 'f',
    id: 1,
    cluster: 'f',
    heartbeatMs: 20,
    electionMs: 300,
    logLevel: 'warn',
  });
  const environment = {
    CONCLAVE_CONFIG: path,
    CONCLAVE_DATA: 'e',
    CONCLAVE_ELECTION_MS: '400',
    CONCLAVE_INSECURE: 'true',
  };
  const found = loadConfiguration(parse(server, ['--data', 'c', '--id', '2', '--cluster', 'c']), environment);
  assert.deepEqual(found, {
    data: 'c',
    id: 2,
    cluster: 'c',
    members: [],
    allowHosts: [],
    allowOrigins: [],
    heartbeatMs: 20,
    electionMs: 400,
    logLevel: 'warn',
    logFormat: 'json',
    noThrottle: false,
    plaintext: false,
    enforceAccess: false,
    insecure: true,
  });
});

test('a join token and an ID from different sources both take effect', () => {
  const flags = parse(server, ['--id', '1', '--cluster', 'c']);
  const { id, join: token } = loadConfiguration(flags, { CONCLAVE_JOIN: 't', CONCLAVE_DATA: 'd' });
  assert.deepEqual([id, token], [1, 't']);
});

test('a configuration error names the setting and its source', (context) => {
  const assertInvalid = (argv: string[], environment: Record<string, string>, message: RegExp): void => {
    assert.throws(() => loadConfiguration(parse(server, argv), environment), message);
  };
  const required = ['--data', 'd', '--id', '1', '--cluster', 'c'];
  assertInvalid(['--config', writeConfig(context, { heartbeat: 1 })], {}, /conclave\.json: .*heartbeat/);
  assertInvalid(['--config', writeConfig(context, { members: [{ id: 0 }] })], {}, /conclave\.json: members\.0\.id: /);
  assertInvalid(['--config', writeConfig(context, '{')], {}, /conclave\.json: .*JSON/);
  assertInvalid(['--config', '/nowhere.json'], {}, /\/nowhere\.json: ENOENT/);
  assertInvalid(
    required,
    { CONCLAVE_HEARTBEAT_MS: 'often' },
    /^UsageError: \$CONCLAVE_HEARTBEAT_MS must be an integer from 5 to 60000, got "often"/,
  );
  assertInvalid(required, { CONCLAVE_INSECURE: 'yes' }, /\$CONCLAVE_INSECURE must be true or false, got "yes"/);
  assertInvalid(
    [...required, '--election-ms', '200'],
    {},
    /electionMs must be at least 3 times heartbeatMs \(100\), got 200/,
  );
  assertInvalid(['--data', 'd', '--id', '1'], {}, /cluster is required/);
});

test('a file that could be read in two ways is refused', (context) => {
  for (const [content, message] of [
    ['{"enforceAccess":true,"enforceAccess":false}', /conclave\.json: "enforceAccess" is set twice/],
    ['{"members":[{"id":1,"id":2}]}', /"id" is set twice/],
    [Buffer.from('{"data":"/srv/données"}', 'latin1'), /conclave\.json: the file must be UTF-8/],
    [Buffer.from('\uFEFF{}', 'utf16le'), /the file must be UTF-8/],
  ] as const) {
    assert.throws(() => loadConfiguration(parse(server, ['--config', writeConfig(context, content)]), {}), message);
  }
});

test('relative paths in the file do not depend on the working directory', (context) => {
  const path = writeConfig(context, { data: 'member', id: 1, cluster: 'c', tlsCert: 'tls/a.crt', tlsKey: '/a.key' });
  const { data, tlsCert, tlsKey } = loadConfiguration(parse(server, ['--config', path]), {});
  assert.deepEqual(
    [data, tlsCert, tlsKey],
    [join(dirname(path), 'member'), join(dirname(path), 'tls/a.crt'), '/a.key'],
  );
});

test('docs/reference/server-configuration.md lists every setting with its flag and variable', () => {
  const document = readFileSync(
    join(import.meta.dirname, '../../../../docs/reference/server-configuration.md'),
    'utf8',
  );
  const rows = [...document.matchAll(/^\| `(\w+)` \| `--([\w-]+)` \| `(\w+)` \|/gm)].map(([, ...cells]) => cells);
  assert.deepEqual(
    rows,
    Object.keys(memberOptions).map((flag) => [toFileKey(flag), flag, toVariableName(flag)]),
  );
});
