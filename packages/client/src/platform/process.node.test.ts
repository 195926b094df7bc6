import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { dirname, join } from 'node:path';
import { after, mock, test } from 'node:test';
import { metadataRule } from '@conclave/formats';
import type { SessionMetadata } from '@conclave/protocol';
import { createSessionLabeler } from './process.node.ts';

const folder = mkdtempSync(join(os.tmpdir(), 'conclave-process-'));
after(() => rmSync(folder, { recursive: true }));

const manifests = { app: '{"name":"billing"}', 'app/dist': '{"type":"module"}', 'app/lib': '{', odd: '{"name":7}' };
for (const [name, text] of Object.entries(manifests)) {
  const path = join(folder, name, 'package.json');
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

const script = join(folder, 'app/dist/index.js');
const defaults = { host: 'web-1', pid: `${process.pid}`, program: 'billing/index.js' };

interface FakeProcess {
  readonly args?: readonly string[];
  readonly execArgv?: readonly string[];
  readonly hostname?: () => string;
  readonly variable?: string;
  readonly Deno?: object;
}

function label(given: SessionMetadata, fake: FakeProcess = {}): SessionMetadata {
  const { argv, env, execArgv } = process;
  mock.method(os, 'hostname', fake.hostname ?? (() => 'web-1'));
  syncBuiltinESMExports();
  Object.assign(globalThis, { Deno: fake.Deno });
  Object.assign(process, {
    argv: ['node', ...(fake.args ?? [script])],
    env: { CONCLAVE_METADATA: fake.variable },
    execArgv: fake.execArgv ?? [],
  });
  try {
    return createSessionLabeler()(given);
  } finally {
    Object.assign(process, { argv, env, execArgv });
    Object.assign(globalThis, { Deno: undefined });
  }
}

test('the program is the package and its script or tool, without arguments', () => {
  const programs = {
    'app/dist/index.js': 'billing/index.js',
    'app/lib/worker.ts': 'billing/worker.ts',
    'app/node_modules/.bin/nest': 'billing/nest',
    'app/node_modules/next/dist/server/lib/start-server.js': 'billing/next',
    'app/node_modules/.pnpm/@a+b@1/node_modules/@a/b/cli.js': 'billing/@a/b',
    'odd/main.js': 'main.js',
  };
  for (const [path, program] of Object.entries(programs)) {
    assert.deepEqual(label({}, { args: [join(folder, path), '--password=x'] }), { ...defaults, program });
  }
});

test('without a script, the first argument is not taken for the program', () => {
  const { host, pid } = defaults;
  const evaluated = ['-e', '-p', '-pe', '--eval=1', '--print'].map((flag) => ({ execArgv: [flag], args: ['/secret'] }));
  for (const fake of [...evaluated, { args: ['-', 'secret'] }, { args: [] }]) {
    assert.deepEqual(label({}, fake), { host, pid });
  }
});

test('options override the defaults, the variable overrides both, and an empty value removes a label', () => {
  const given = { program: 'api', zone: 'a' };
  assert.deepEqual(label(given), { ...defaults, ...given });
  assert.deepEqual(label(given, { variable: 'zone=b, pid=,job=https://ci/?id=1' }), {
    host: 'web-1',
    program: 'api',
    zone: 'b',
    job: 'https://ci/?id=1',
  });
  assert.deepEqual(label({ host: '', pid: '', program: '' }), {});
  assert.deepEqual(label(given, { variable: 'host=,pid=,program=,zone=' }), {});
});

test('a malformed or oversized variable is rejected by name', () => {
  for (const variable of ['billing', 'a=1,b', '=1', 'a b=1', `a=${'x'.repeat(1_024)}`]) {
    assert.throws(() => label({}, { variable }), { code: 'INVALID_ARGUMENT', message: /^\$CONCLAVE_METADATA must/ });
  }
});

test('the defaults never push a session over a limit', () => {
  for (const name of ['h'.repeat(2_000), '界'.repeat(2_000), `h${'😀'.repeat(2_000)}`]) {
    const labels = label({}, { hostname: () => name, args: [`/${name}`] });
    assert.deepEqual([Object.keys(labels), metadataRule.accepts(labels)], [Object.keys(defaults), true]);
  }
  const manyFields = Object.fromEntries(Array.from({ length: 62 }, (_, i) => [`${i}`, 'x']));
  for (const given of [{ a: 'x'.repeat(1_023) }, manyFields]) assert.deepEqual(label(given), given);
});

test('a host name that cannot be read is left out', () => {
  const { pid, program } = defaults;
  assert.deepEqual(label({}, { hostname: () => assert.fail('ENOSYS') }), { pid, program });
});

test('under Deno, nothing is read that would prompt for a permission', () => {
  const Deno = { permissions: { querySync: () => ({ state: 'prompt' }) } };
  assert.deepEqual(label({}, { Deno, variable: 'a=b' }), { pid: defaults.pid, program: 'index.js' });
});
