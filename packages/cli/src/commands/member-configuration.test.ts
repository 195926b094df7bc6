import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from '../command.ts';
import { configurationOf, fileNameOf, memberOptions, variableOf } from './member-configuration.ts';
import { server } from './server.ts';

function file(context: TestContext, content: unknown): string {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-config-'));
  context.after(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'conclave.json');
  writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  return path;
}

test('the command line goes before the environment, and that before the file; the rest are defaults', (context) => {
  const path = file(context, { data: 'f', id: 1, cluster: 'f', heartbeatMs: 20, electionMs: 300, logLevel: 'warn' });
  const environment = {
    CONCLAVE_CONFIG: path,
    CONCLAVE_DATA: 'e',
    CONCLAVE_ELECTION_MS: '400',
    CONCLAVE_INSECURE: 'true',
  };
  const found = configurationOf(parse(server, ['--data', 'c', '--id', '2', '--cluster', 'c']), environment);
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
    insecure: true,
  });
});

test('who a member is comes from one place: a token is not mixed with a name from a file', (context) => {
  const path = file(context, { data: 'f', id: 1, cluster: 'f' });
  const joined = configurationOf(parse(server, ['--config', path, '--join', 'token']), {});
  assert.deepEqual([joined.join, joined.id, joined.cluster], ['token', undefined, undefined]);
  const founding = configurationOf(parse(server, ['--id', '1', '--cluster', 'c']), {
    CONCLAVE_JOIN: 't',
    CONCLAVE_DATA: 'd',
  });
  assert.deepEqual([founding.join, founding.id], [undefined, 1]);
});

test('what is wrong is named, with where it stands', (context) => {
  const wrong = (argv: string[], environment: Record<string, string>, message: RegExp): void => {
    assert.throws(() => configurationOf(parse(server, argv), environment), message);
  };
  const own = ['--data', 'd', '--id', '1', '--cluster', 'c'];
  wrong(['--config', file(context, { heartbeat: 1 })], {}, /conclave\.json: .*heartbeat/);
  wrong(['--config', file(context, { members: [{ id: 0 }] })], {}, /conclave\.json: members\.0\.id: /);
  wrong(['--config', file(context, '{')], {}, /conclave\.json: .*JSON/);
  wrong(['--config', '/nowhere.json'], {}, /\/nowhere\.json: ENOENT/);
  wrong(
    own,
    { CONCLAVE_HEARTBEAT_MS: 'often' },
    /^UsageError: \$CONCLAVE_HEARTBEAT_MS must be an integer from 5 to 60000, got "often"/,
  );
  wrong(own, { CONCLAVE_INSECURE: 'yes' }, /\$CONCLAVE_INSECURE "yes": true or false/);
  wrong([...own, '--election-ms', '200'], {}, /electionMs 200: at least 3 times heartbeatMs, which is 100/);
  wrong(['--data', 'd', '--id', '1'], {}, /cluster: it is missing/);
  wrong([...own, '--join', 't'], {}, /id: the join token says it/);
});

test('docs/server-configuration.md has every option, where it can stand', () => {
  const document = readFileSync(join(import.meta.dirname, '../../../../docs/server-configuration.md'), 'utf8');
  const rows = [...document.matchAll(/^\| `(\w+)` \| `--([\w-]+)` \| `(\w+)` \|/gm)].map(([, ...cells]) => cells);
  assert.deepEqual(
    rows,
    Object.keys(memberOptions).map((flag) => [fileNameOf(flag), flag, variableOf(flag)]),
  );
});
