import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parse } from './command.ts';
import { allCommands, loadCommand } from './commands.ts';
import { UsageError } from './exit.ts';

async function assertUsageError(...[name = '', ...argv]: readonly string[]): Promise<void> {
  const command = await loadCommand(name);
  assert.notEqual(command, null, name);
  if (command === null) return;
  await assert.rejects(async () => command.run(parse(command, argv)), UsageError, [name, ...argv].join(' '));
}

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
    await assertUsageError(...line);
  }
});

test('every flag of every command rejects an empty value', async () => {
  for (const { name, options } of await allCommands()) {
    for (const [option, { type }] of Object.entries(options))
      if (type === 'string') await assertUsageError(name, `--${option}=`);
  }
});
