import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Command, parse, parseInteger, splitCommandLine } from './command.ts';

const lock: Command = {
  name: 'lock',
  usage: 'NAME [-- COMMAND …]',
  summary: '',
  takesCommand: true,
  options: {
    json: { type: 'boolean', help: '' },
    reason: { type: 'string', help: '' },
    origin: { type: 'string', multiple: true, help: '' },
  },
  run: async () => 0,
};
const { options, run } = lock;
const put: Command = { name: 'put', usage: 'KEY VALUE', summary: '', allowEmptyAt: 1, options, run };

test('arguments after -- are positional even if they start with a dash', () => {
  for (const argv of [
    ['k', '--json', '--', '-5'],
    ['--json', '--', 'k', '-5'],
  ]) {
    const parsed = parse(put, argv);
    assert.deepEqual([parsed.positionals, parsed.childCommand, parsed.flag('json')], [['k', '-5'], [], true]);
  }
  assert.throws(
    () => parse(put, ['k', '-5']),
    /^UsageError: unknown flag -5 \(see `conclave put --help`\); put arguments that start with a dash after --$/,
  );
});

test('a child command after -- keeps its own flags and must not be empty', () => {
  const parsed = parse(lock, ['deploy', '--', 'make', '--json']);
  assert.deepEqual(
    [parsed.positionals, parsed.childCommand, parsed.flag('json')],
    [['deploy'], ['make', '--json'], false],
  );
  assert.throws(() => parse(lock, ['deploy', '--']), /missing command after --/);
  assert.throws(() => parse(lock, ['deploy', '--', '']), /missing command after --/);
  assert.throws(
    () => parse(lock, ['deploy', './deploy.sh', '--prod']),
    /unknown flag --prod \(see `conclave lock --help`\); put COMMAND and its flags after --$/,
  );
});

test('global flags may come before the command, even if their value is the name of a command', () => {
  const split = (line: string): string => {
    const { argv, name } = splitCommandLine(line.split(' '), options);
    return `${name}: ${argv.join(' ')}`;
  };
  assert.equal(split('--reason get --json put k v'), 'put: --reason get --json k v');
  assert.equal(split('--reason=why lock a -- make --json'), 'lock: --reason=why a -- make --json');
  assert.equal(split('get k --json'), 'get: k --json');
  assert.equal(split('--ttl-ms 5 lock a'), '--ttl-ms: 5 lock a');
  assert.equal(split('--reason'), 'undefined: --reason');
});

test('empty arguments and flags are rejected, except for the value of put', () => {
  assert.equal(parse(put, ['k', '']).positionals[1], '');
  assert.throws(() => parse(put, ['', 'v']), /argument 1 of `conclave put KEY VALUE` must not be empty/);
  assert.throws(() => parse(put, ['--', '', 'v']), /argument 1 of/);
  assert.throws(
    () => parse(put, ['k', 'v', '--reason', '']),
    /--reason must not be empty: is a shell variable unset\?/,
  );
  assert.throws(() => parse(put, ['k', 'v', '--origin', 'a', '--origin=']), /--origin must not be empty/);
  assert.throws(() => parse(lock, ['a', '', '--', 'make']), /argument 2 of/);
});

test('arguments that are not valid UTF-8 are rejected', () => {
  assert.throws(() => parse(put, ['k\u{FFFD}', 'v']), /is not valid UTF-8: use --base64 for binary keys/);
  assert.throws(() => parse(lock, ['k', '--', 'rm', '\u{FFFD}']), /is not valid UTF-8/);
});

test('integers must be decimal, and the error states the range', () => {
  assert.equal(parseInteger('--to', '007', 1, 10), 7);
  for (const text of ['', ' ', '0', '11', '1.0', '1e1', '0x5', '-5', 'five']) {
    assert.throws(() => parseInteger('--to', text, 1, 10), {
      message: `--to must be an integer from 1 to 10, got ${JSON.stringify(text)}`,
    });
  }
  assert.throws(() => parseInteger('ID', '9007199254740993', 1), /ID must be an integer of at least 1, got/);
});
