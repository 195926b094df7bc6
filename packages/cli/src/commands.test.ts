import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listCommands } from './command-line/command.ts';
import { flagName } from './command-line/flag.ts';
import { formatHelp, parse } from './command-line/parser.ts';
import { loadProgram, locateCommand } from './commands.ts';
import { UsageError } from './exit.ts';

async function run(words: readonly string[]): Promise<void> {
  await parse(await locateCommand(words)).run();
}

async function assertUsageError(words: readonly string[], message = /./): Promise<void> {
  await assert.rejects(run(words), { name: UsageError.name, message }, words.join(' '));
}

test('the help lists every command under a task, and no task has more than ten', async () => {
  const line = await locateCommand([]);
  const sections = formatHelp(line)
    .split('\n\n')
    .map((section) => section.split('\n'));
  for (const [name, { group }] of Object.entries(line.program.subcommands ?? {})) {
    const [, ...rows] = sections.find(([heading]) => heading === `${group}:`) ?? [];
    assert.ok(rows.length <= 10 && rows.some((row) => row.startsWith(`  ${name} `)), `${name} under ${group}`);
  }
});

test('a misspelled command, subcommand or flag gets a suggestion', async () => {
  for (const [line, message] of [
    ['stauts', /^unknown command "stauts"\. Did you mean status\?$/],
    ['--json token craete ana', /^unknown command "craete"\. Did you mean create\?$/],
    ['cluster inspec', /Did you mean inspect\?$/],
    ['get a --endpoint ws://a:1', /^unknown flag --endpoint\. Did you mean --endpoints\?$/],
    ['get a --endpoint=ws://a:1', /^unknown flag --endpoint\. Did you mean --endpoints\?$/],
    ['sessions list', /Did you mean session\?$/],
    ['session show 1', /^unknown command "show"\. Expected session list \| session inspect ID \| session revoke ID$/],
    ['whoami', /Did you mean auth whoami\?$/],
    ['lock list', /^did you mean `conclave locks list`\?/],
    ['lock release a', /^did you mean `conclave locks revoke`\?/],
    ['list --prefix a', /^unknown flag --prefix \(see `conclave list --help`\)/],
    ['fly', /^unknown command "fly" \(see `conclave --help`\)$/],
    ['constructor', /^unknown command/],
    ['--ttl 5s lock a', /^--ttl is not a global flag/],
  ] as const) {
    await assertUsageError(line.split(' '), message);
  }
});

test('a URL is refused wherever a path is expected', async () => {
  for (const line of [
    'snapshot save s3://bucket/backup',
    'config export s3://bucket',
    'config render limits s3://bucket/limits',
    'token create ana --out s3://bucket/token',
    'cert create s3://bucket host',
    'dev --data s3://bucket',
  ]) {
    await assertUsageError(line.split(' '), /must be a local path, got a URL that starts with s3:\/\/$/);
  }
});

test('every path of every command refuses a dash, unless it means standard input', async () => {
  const isPath = /FILE|DIR|PATH/;
  const refusal = /must be a path.*, got -$/;
  const program = await loadProgram();
  for (const { node, path } of listCommands(program)) {
    for (const [key, { placeholder = '', read }] of Object.entries(node.flags ?? {}))
      if (isPath.test(placeholder) || key.endsWith('File')) assert.throws(() => read(key, ['-']), refusal, key);
    const names = node.arguments ?? [];
    for (const name of names.filter((each) => isPath.test(each))) {
      const line = { program, node, path, words: names.map((each) => (each === name ? '-' : 'a')) };
      if (name === node.mayBeStdin) assert.deepEqual(parse(line).values, line.words);
      else assert.throws(() => parse(line), refusal, `${path.join(' ')} ${name}`);
    }
  }
});

test('help describes a command at any depth, and fails for one that does not exist', async (context) => {
  const log = context.mock.method(console, 'log', () => {});
  for (const [line, usage] of [
    ['help', 'conclave [global flags] <command> [flags]'],
    ['-h', 'conclave [global flags] <command> [flags]'],
    ['help token', 'conclave token <command>'],
    ['--json token create ana --ttl 1d --help', 'conclave token create PRINCIPAL'],
    ['cluster --help', 'conclave cluster <command>'],
    ['lock a -h -- make', 'conclave lock NAME… [-- COMMAND…]'],
  ] as const) {
    await run(line.split(' '));
    assert.equal(String(log.mock.calls.at(-1)?.arguments[0]).split('\n')[0], `Usage: ${usage}`);
  }
  for (const line of ['help typo', 'typo --help', 'help token typo'])
    await assertUsageError(line.split(' '), /^unknown command "typo"/);
});

test('a command line loads only the command that it names', async () => {
  const { program } = await locateCommand(['--endpoints', 'server', 'get', 'dev']);
  assert.deepEqual(Object.keys(program.subcommands ?? {}), ['get']);
});

test('a command either runs or has subcommands, which use the common verbs', async () => {
  for (const { node, path } of listCommands(await loadProgram()).slice(1)) {
    assert.notEqual(node.run === undefined, node.subcommands === undefined, path.join(' '));
    assert.doesNotMatch(path.join(' '), /\b(?:show|describe|view|info|ls|rm|del|end|kill|release|keepalive)$/);
    if (path[0] !== 'member') assert.doesNotMatch(path.join(' '), /\b(?:add|remove)$/);
  }
});

/** The flags whose help differs between commands. Add one only if a single phrase covers all of its uses. */
const sharedMeanings: Readonly<Record<string, string>> = {
  '--all': 'all keys',
  '--before': 'only what is older than this revision',
  '--clear': 'remove the stored setting',
  '--cluster': 'the name of a cluster',
  '--data': 'data directory',
  '--from': 'first revision',
  '--identity': 'age key file to decrypt with',
  '--if-revision': 'change it only if it is at this revision',
  '--join': 'join token',
  '--json': 'print JSON',
  '--keep': 'how many of the latest to keep',
  '--limit': 'maximum number of results',
  '--max-wait': 'how long to wait in the queue',
  '--now': 'end holds without the delay of one TTL',
  '--once': 'exit after the first round',
  '--prefix': 'the keys that start with this',
  '--recipient': 'age public key to encrypt to',
  '--revision': 'read at this revision',
  '--timeout': 'how long to wait for the cluster',
  '--to': 'target revision',
  '--ttl': 'time to live',
  '--wait': 'return only when the change has taken effect',
};

test('a flag has one meaning and one kind of value in all commands', async () => {
  const flags = listCommands(await loadProgram()).flatMap(({ node }) => Object.entries(node.flags ?? {}));
  const differing: string[] = [];
  for (const name of new Set(flags.map(([key]) => flagName(key)))) {
    const uses = flags.filter(([key]) => flagName(key) === name);
    const kinds = new Set(uses.map(([, { placeholder }]) => placeholder));
    assert.equal(kinds.size, 1, `${name} takes ${[...kinds].join(' or ')}`);
    assert.doesNotMatch(name, /-(?:ms|seconds|minutes|hours|days|mib)$/);
    for (const [key, { placeholder }] of uses) assert.ok(!key.endsWith('Ms') || placeholder === 'DURATION', name);
    if (new Set(uses.map(([, { help }]) => help.replace(' (required)', ''))).size > 1) differing.push(name);
  }
  assert.deepEqual(
    differing.filter((name) => !(name in sharedMeanings)),
    [],
  );
});

test('every conflict names a flag of the same command', async () => {
  for (const { node, path } of listCommands(await loadProgram())) {
    const conflicts = Object.values(node.flags ?? {}).flatMap((flag) => flag.conflicts ?? []);
    for (const key of conflicts) assert.ok(node.flags?.[key], `${path.join(' ')} has no flag ${key}`);
  }
});

test('a command without -- is a usage error that shows the corrected line', async () => {
  for (const [line, message] of [
    ['lock deploy ./deploy.sh', /`conclave lock deploy -- \.\/deploy\.sh`.*--hold/],
    ['lock deploy make release', /`conclave lock deploy -- make release`/],
    ['lock deploy', /`conclave lock deploy -- COMMAND`.*--hold/],
    ['elect job ./script.sh', /`conclave elect job \.\/script\.sh -- COMMAND`.*--hold/],
    ['elect billing host-a make', /`conclave elect billing host-a -- make`/],
    ['once migrate echo $HOME', /`conclave once migrate -- echo '\$HOME'`\?$/],
    ['lock deploy --hold -- make', /--hold cannot be combined with a command/],
  ] as const) {
    await assertUsageError(line.split(' '), message);
  }
});

test('config rejects invalid JSON, and flags that the subcommand would ignore', async () => {
  await assertUsageError(['config', 'set', 'flags', '{beta:true}'], /not valid JSON.*single quotes/);
  await assertUsageError(['config', 'set', 'flags', 'flags.json'], /To read a file, use - < FILE/);
  await assertUsageError(['config', 'set', 'flags'], /usage: conclave config set NAME JSON/);
  await assertUsageError(
    ['config', 'rollback', 'flags', '--to', '1', '--if-revision', '2'],
    /only to config set, config approve$/,
  );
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
    ['lock', '', '--', 'true'],
    ['locks', 'revoke', ''],
    ['locks', 'revoke', 'x', '--fence', ''],
    ['elect', 'x', '', '--', 'true'],
    ['once', '', '--', 'true'],
    ['config', 'history', ''],
    ['config', 'rollback', 'x', '--to', ''],
    ['cluster', 'set', '--extended-prefix', ''],
    ['cluster', 'set', '--history-age', ''],
    ['compact', ''],
    ['compact', '--keep', ''],
    ['member', 'remove', ''],
    ['leader', 'transfer', ''],
    ['lease', 'grant', '--ttl', ''],
    ['session', 'revoke', ''],
    ['snapshot', 'save', ''],
    ['dev', '--data', ''],
  ]) {
    await assertUsageError(line);
  }
});

test('every flag of every command rejects an empty value', async () => {
  for (const { node, path } of listCommands(await loadProgram()).slice(1)) {
    for (const [key, { placeholder, read }] of Object.entries(node.flags ?? {})) {
      if (placeholder === undefined) continue;
      assert.throws(() => read(key, ['']), /must not be empty/);
      await assertUsageError([...path, `${flagName(key)}=`]);
    }
  }
});

test('commands about access reject a bad line before they connect', async () => {
  for (const [line, message] of [
    ['token', /token list \| token create PRINCIPAL \| token revoke ID$/],
    ['role set payments', /usage: conclave role set NAME GRANT…/],
    ['token create ana --ttl 0', /--ttl must be from 1m to 3650d, got "0"/],
    ['token revoke 1 --ttl 1h', /--ttl does not apply/],
    ['issuer set github --rule admin', /--rule must be roles and distinct claims/],
    ['auth recover ana', /--data is required/],
    ['auth status --data dir --endpoints ws://other:1', /cannot be combined/],
  ] as const) {
    await assertUsageError(line.split(' '), message);
  }
});

test('service install rejects an incomplete place in the cluster before it changes the server', async () => {
  for (const [line, message] of [
    ['--cluster production db1', /--host is required/],
    ['--host db1 db1', /--host requires --cluster NAME/],
    ['--host db1 --cluster production db2 db3', /must include --host db1, got db2 db3$/],
    ['--host db1 --cluster production db1 DB1', /each founder needs its own host/],
    ['--host db1 --cluster production db1,db2', /HOST must be a DNS name or an IP address/],
    ['--host db1 --join token db1', /--join takes no founders/],
  ] as const) {
    await assertUsageError(['service', 'install', ...line.split(' ')], message);
  }
});

test('a flag of another subcommand is a usage error', async () => {
  for (const [line, flags] of Object.entries({
    'token list': '--reason=why --now',
    'cluster inspect': '--reason=why --base64 --history-age=1s',
    'config get flags': '--reason=why --limit=1',
    'data verify dir': '--committed-only',
    'elect job a --hold': '--foreground --kill-after=1s',
    'lease grant --ttl=1s': '--reason=why',
    'lease renew 1': '--ttl=1s',
    'lock a --hold': '--foreground --kill-after=1s',
    'locks inspect a': '--now --reason=why',
    'locks list': '--base64',
    'member add ws://a:1,ws://a:2': '--peer-url=ws://b:2',
    'member list': '--wait --reason=why',
    'member promote 1': '--name=a',
    'member replace 1 ws://a:1,ws://a:2': '--learner --client-url=ws://b:1',
    'member update 1 --name=a': '--learner --wait',
    'quota list': '--reason=why --keys=1',
    'session list': '--reason=why',
    'snapshot inspect file': '--endpoints=ws://a:1 --id=1',
    'snapshot restore file': '--endpoints=ws://a:1 --keep=1',
    'snapshot save file': '--keep=1 --interval=1s --incarnation=2 --revoke-tokens',
  })) {
    for (const flag of flags.split(' '))
      await assertUsageError([...line.split(' '), flag], new RegExp(`^${flag.split('=')[0]} does not apply to `));
  }
});

test('a flag that another one would override is a usage error', async () => {
  for (const line of [
    'cluster set --extended-prefix=a --no-extended-prefix',
    'lock a --shared --permits=2',
    'snapshot schedule dir --once --interval=1s',
    'snapshot schedule dir --no-prune --keep=1',
    'watch a --snapshot --from=1',
  ]) {
    await assertUsageError(line.split(' '), /^--\S+ cannot be combined with --\S+$/);
  }
});

test('a flag with two different values is a usage error', async () => {
  await assertUsageError(['delete', '--prefix=a/', '--prefix=b/'], /^--prefix takes one value, but was given 2$/);
  await assertUsageError(['status', '--endpoints=ws://a:1', '--endpoints=ws://b:1'], /one value/);
});

test('a duration needs a unit, and must not overflow a timer', async () => {
  for (const [value, message] of [
    ['15', /^--max-wait must be a duration such as 500ms, 1\.5s, 1h30m or 90d, got "15"$/],
    ['1.5h', /got "1.5h"$/],
    ['-1s', /got "-1s"$/],
    ['25d', /^--max-wait must be from 0 to 24d, got "25d"$/],
  ] as const) {
    await assertUsageError(['lock', 'x', `--max-wait=${value}`, '--', 'true'], message);
  }
});

test('an argument too many is a usage error', async () => {
  for (const name of ['check', 'dev', 'server', 'status'])
    await assertUsageError([name, 'ws://db1:7400'], /unexpected argument "ws:\/\/db1:7400"/);
});

test('a value that would be read as something else is a usage error', async () => {
  await assertUsageError(['status', '--endpoints=ws://a:1 ws://b:1'], /must be URLs/);
  await assertUsageError(['status', '--endpoints=wss://ana:secret@a:1'], /must not contain credentials/);
  await assertUsageError(['quota', 'set', '--prefix=a/*', '--keys=1'], /--prefix takes no wildcard/);
  await assertUsageError(['cluster', 'set', '--extended-prefix=a/*'], /--extended-prefix takes no wildcard/);
  await assertUsageError(['config', 'set', 'flags', '{"sale":true,"sale":false}'], /has the field "sale" twice/);
});

test('a backup schedule that can never connect does not start', async () => {
  await assertUsageError(['snapshot', 'schedule', '/dev/null/backups', '--endpoints=db1:7400'], /must be URLs/);
});

test('a mistaken backup location or key is a usage error that repeats no secret', async () => {
  for (const [line, message] of [
    ['schedule s3://bucket', /must be encrypted/],
    ['schedule s3://bucket --recipient=age1typo', /must be a public key .* got age1typo$/],
    ['schedule s3://bucket --recipient=AGE-SECRET-KEY-1HUNTER2', /must be a public key/],
    ['schedule s3://key:HUNTER2@bucket', /must have the form s3:\/\/BUCKET\/PATH/],
    ['schedule gs://key:HUNTER2@bucket', /got a URL that starts with gs:\/\/$/],
    ['schedule -', /got -$/],
    ...['s3:/bucket', 's3://', 's3://host:9000/a', 's3://b//a', 's3://b/../a', 's3://b/a?region=x'].map(
      (url) => [`list ${url}`, /must have the form/] as const,
    ),
    ['inspect s3://bucket/folder/', /is a folder/],
    ['inspect .', /is a folder/],
    ['inspect file --identity=AGE-SECRET-KEY-1HUNTER2', /must name a file/],
    ['inspect file --sha256=abc', /must be 64 hexadecimal digits/],
    ['inspect file --identity=missing.key', /^cannot read --identity/],
    ['inspect missing-file', /^the file missing-file does not exist/],
    [`inspect missing-file --sha256=${'0'.repeat(64)}`, /^the file missing-file does not exist/],
    ['list missing-folder', /^the folder missing-folder does not exist$/],
  ] as const) {
    await assertUsageError(['snapshot', ...line.split(' ')], message);
    await assertUsageError(['snapshot', ...line.split(' ')], /^(?!.*HUNTER2)/);
  }
});

test('commands that affect the whole cluster refuse --namespace', async () => {
  for (const line of ['snapshot save file', 'compact 1', 'quota list', 'role list', 'session list'])
    await assertUsageError([...line.split(' '), '--namespace=a/'], /^--namespace does not apply/);
});

test('a usage error does not repeat what may be a secret', async () => {
  await assertUsageError(['lock', 'db', 'mysql', '-pHunter2'], /unknown flag -p /);
  await assertUsageError(['put', 'key', 'my', 'Hunter2'], /^(?!.*Hunter2).*got 3 arguments instead of 2/);
  await assertUsageError(['put', 'key', 'value', '--reason', '-Hunter2'], /^(?!.*Hunter2).*--reason needs a value/);
});
