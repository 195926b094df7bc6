import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Command, command } from './command.ts';
import { parseInteger, repeatable, text, toggle } from './flag.ts';
import { type Invocation, locate, parse } from './parser.ts';

const globalFlags = { json: toggle(''), reason: text('TEXT', '') };
const flags = { ...globalFlags, origin: repeatable(text('URL', '')), noRepair: { ...toggle(''), short: '-n' } };
const run = async (): Promise<void> => {};
const list = command({ summary: '', flags: { kind: text('KIND', '') }, run });
const lock = command({ summary: '', arguments: ['NAME…', '[-- COMMAND…]'], flags, run });
const put = command({ summary: '', arguments: ['KEY', 'VALUE'], mayBeEmpty: 'VALUE', flags, run });
const program: Command = {
  summary: '',
  flags: globalFlags,
  subcommands: { lock, locks: { summary: '', subcommands: { list } }, put },
};

async function read(line: string): Promise<Invocation> {
  return parse(
    locate(
      program,
      line.split(' ').map((word) => (word === "''" ? '' : word)),
    ),
  );
}

test('arguments after -- are positional even if they start with a dash', async () => {
  for (const line of ['put k --json -- -5', 'put --json -- k -5']) {
    const invocation = await read(line);
    assert.deepEqual([invocation.values, invocation.flags['json']], [['k', '-5'], true]);
  }
  assert.deepEqual((await read('put -- --a=b --')).values, ['--a=b', '--']);
  assert.deepEqual((await read('put k -')).values, ['k', '-']);
  await assert.rejects(
    read('put k -5'),
    /^UsageError: unknown flag -5 \(see `conclave put --help`\); put arguments that start with a dash after --$/,
  );
});

test('a flag does not swallow the next flag as its value', async () => {
  for (const value of ['--json', '-1'])
    await assert.rejects(
      read(`put k v --reason ${value}`),
      /needs a value: write --reason=VALUE if it starts with a dash$/,
    );
  await assert.rejects(read('lock a --reason -- make'), /--reason needs a value$/);
  await assert.rejects(read('put k v --json=false'), /--json takes no value$/);
  assert.equal((await read('put k v --reason=--json')).flags['reason'], '--json');
});

test('a flag that starts with no- is false unless it is given', async () => {
  assert.equal((await read('put k v')).flags['noRepair'], false);
  for (const flag of ['--no-repair', '-n']) assert.equal((await read(`put k v ${flag}`)).flags['noRepair'], true);
});

test('a child command after -- keeps its own flags and must not be empty', async () => {
  const invocation = await read('lock deploy -- make --json');
  assert.deepEqual([invocation.values, invocation.flags['json']], [[['deploy'], ['make', '--json']], false]);
  await assert.rejects(read('lock deploy --'), /missing command after --/);
  await assert.rejects(read("lock deploy -- ''"), /missing command after --/);
  await assert.rejects(
    read('lock deploy ./deploy.sh --prod'),
    /unknown flag --prod \(see `conclave lock --help`\); put COMMAND and its flags after --$/,
  );
});

test('flags may come before the command, even if their value is the name of a command', () => {
  const split = (line: string): string => {
    const { path, words } = locate(program, line.split(' '));
    return `${path.join(' ')}: ${words.join(' ')}`;
  };
  assert.equal(split('--reason lock --json put k v'), 'put: --reason lock --json k v');
  assert.equal(split('--reason=why lock a -- make --json'), 'lock: --reason=why a -- make --json');
  assert.equal(split('locks --kind list list'), 'locks list: --kind list');
  assert.equal(split('--kind a locks list'), ': --kind a locks list');
  assert.equal(split('--reason'), ': --reason');
});

test('empty arguments and flags are rejected, except for the value of put', async () => {
  assert.equal((await read("put k ''")).values[1], '');
  await assert.rejects(read("put '' v"), /KEY must not be empty/);
  await assert.rejects(read("put -- '' v"), /KEY must not be empty/);
  await assert.rejects(read("put k v --reason ''"), /--reason must not be empty: is a shell variable unset\?/);
  await assert.rejects(read('put k v --origin a --origin='), /--origin must not be empty/);
  await assert.rejects(read("lock a '' -- make"), /NAME must not be empty/);
});

test('arguments that are not valid UTF-8 are rejected', async () => {
  await assert.rejects(read('put k\u{FFFD} v'), /is not valid UTF-8: use --base64 for binary keys/);
  await assert.rejects(read('lock k -- rm \u{FFFD}'), /is not valid UTF-8/);
});

test('integers must be decimal, and the error states the range', () => {
  assert.equal(parseInteger('--to', '007', 1, 10), 7);
  for (const value of ['', ' ', '0', '11', '1.0', '1e1', '0x5', '-5', 'five']) {
    assert.throws(() => parseInteger('--to', value, 1, 10), {
      message: `--to must be an integer from 1 to 10, got ${JSON.stringify(value)}`,
    });
  }
  assert.throws(() => parseInteger('ID', '9007199254740993', 1), /ID must be an integer of at least 1, got/);
});
