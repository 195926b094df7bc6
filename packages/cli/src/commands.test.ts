import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from './command.ts';
import { allCommands, loadCommand } from './commands.ts';
import { UsageError } from './exit.ts';

async function assertUsageError([name = '', ...argv]: readonly string[], message = /./): Promise<void> {
  const command = await loadCommand(name);
  assert.ok(command !== null, name);
  const expected = { name: UsageError.name, message };
  await assert.rejects(async () => command.run(parse(command, argv)), expected, [name, ...argv].join(' '));
}

test('a command without -- is a usage error that shows the corrected line', async () => {
  for (const [line, message] of [
    ['lock deploy ./deploy.sh', /`conclave lock deploy -- \.\/deploy\.sh`.*--hold/],
    ['lock deploy make release', /`conclave lock deploy -- make release`/],
    ['lock ./deploy.sh', /`conclave lock NAME -- \.\/deploy\.sh`/],
    ['elect job ./script.sh', /`conclave elect job VALUE -- \.\/script\.sh`.*--hold/],
    ['elect billing /bin/sh', /`conclave elect billing VALUE -- \/bin\/sh`/],
    ['elect billing host-a make', /`conclave elect billing host-a -- make`/],
    ['once migrate echo $HOME', /`conclave once migrate -- echo '\$HOME'`\?$/],
    ['lock deploy --hold -- make', /--hold cannot be combined with a command/],
  ] as const) {
    await assertUsageError(line.split(' '), message);
  }
});

test('config rejects invalid JSON, and flags that the subcommand would ignore', async () => {
  await assertUsageError(['config', 'set', 'flags', '{beta:true}'], /not valid JSON.*single quotes/);
  await assertUsageError(['config', 'set', 'flags'], /usage: conclave config set NAME JSON/);
  await assertUsageError(['config', 'rollback', 'flags', '--to', '1', '--if-revision', '2'], /only to config set$/);
});

test('an unset shell variable is a usage error, not a wildcard or a default', async () => {
  for (const line of [
    ['delete'],
    ['delete', ''],
    ['delete', '--prefix', ''],
    ['delete', '--prefix='],
    ['delete', 'k', '--all'],
    ['delete', '--prefix', 'k', '--all'],
    ['watch'],
    ['watch', '--prefix', ''],
    ['list', ''],
    ['list', '--prefix', ''],
    ['lock', '', '--', 'true'],
    ['lock', 'release', '', '--force'],
    ['lock', 'release', 'x', '--force', '--fence', ''],
    ['elect', 'x', '', '--', 'true'],
    ['once', '', '--forget'],
    ['config', 'history', ''],
    ['config', 'rollback', 'x', '--to', ''],
    ['cluster', 'set', '--extended-prefix', ''],
    ['cluster', 'set', '--history-ms', ''],
    ['compact', ''],
    ['compact', '--keep', ''],
    ['member', 'remove', ''],
    ['leader', 'transfer', ''],
    ['lease', 'grant', '--ttl-ms', ''],
    ['session', 'end', ''],
    ['snapshot', 'save', ''],
    ['dev', '--data', ''],
  ]) {
    await assertUsageError(line);
  }
});

test('every flag of every command rejects an empty value', async () => {
  for (const { name, options } of await allCommands()) {
    for (const [option, { type }] of Object.entries(options))
      if (type === 'string') await assertUsageError([name, `--${option}=`]);
  }
});

test('auth rejects a bad command line before it connects', async () => {
  for (const [line, message] of [
    ['auth token', /token list \| token create PRINCIPAL \| token revoke ID$/],
    ['auth role set payments', /usage: conclave auth role set NAME GRANT…/],
    ['auth token create ana --hours 1 --no-expiry', /only one of/],
    ['auth principal block ana --hours 1', /--hours does not apply/],
    ['auth issuer set github --rule admin', /--rule must be roles and distinct claims/],
    ['auth recover ana', /--data is required/],
    ['auth status --data dir --endpoints ws://other:1', /cannot be combined/],
  ] as const) {
    await assertUsageError(line.split(' '), message);
  }
});
