// Operators repeat a command after a timeout, and tools repeat a whole script. The second run must change nothing.
// The steps of a group share one cluster, and depend on running in order. Each group has a test file.
import assert from 'node:assert/strict';
import { createHash, generateKeyPairSync } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { listCommands } from '@conclave/cli/src/command-line/command.ts';
import { loadProgram } from '@conclave/cli/src/commands.ts';
import { connect, grantLease } from '@conclave/client';
import * as admin from '@conclave/client/admin';
import { getAccessRules, listIncidents } from '@conclave/client/internal';
import type { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveScript } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { adminSocketPath } from '@conclave/server';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { rc3 } from '../compatibility/frozen-release.ts';

interface Step {
  /** The shell script that runs twice. It contains the command. */
  readonly script: string;
  readonly before?: () => Promise<unknown>;
  /** Makes the first run, if the script alone cannot. */
  readonly first?: () => Promise<unknown>;
  /** The exit code of a second run that refuses, because it cannot tell a repetition from a mistake. */
  readonly refusal?: number;
  /** Lines of `observe` that the second run adds, because that is the command's purpose. */
  readonly adds?: RegExp;
  /** Lines that it replaces, for the same reason. */
  readonly renews?: RegExp;
  /** For a command that replaces a list: a script that sets a longer one, and the item that the first run must name. */
  readonly removes?: readonly [script: string, item: string];
  readonly verify?: () => Promise<void>;
}

const readOnly = [
  ['status', 'check', 'get', 'list', 'watch', 'completion', 'version', 'help', 'webhook test', 'data verify'],
  ['member', 'role', 'principal', 'token', 'issuer', 'audit', 'quota'].map((noun) => `${noun} list`),
  ['locks', 'jobs', 'session', 'lease', 'snapshot', 'namespace'].flatMap((noun) => [`${noun} list`, `${noun} inspect`]),
  ['list', 'get', 'history', 'diff', 'status'].map((verb) => `config ${verb}`),
  ['timeline', 'cluster inspect', 'jobs check', 'locks top', 'upgrade status', 'auth whoami', 'auth status'],
].flat();
/** These need a browser or systemd. `sign-in/login.test.ts` and `deploy/systemd.test.ts` run them twice. */
const testedElsewhere = ['login', 'service install'];

const cluster = await ProcessCluster.start({ members: 1 });
const client = await connect({ endpoints: [`unix:${adminSocketPath(cluster.directoryOf(1))}`], timeoutMs: 30_000 });
const running: AsyncDisposable[] = [cluster, client];
after(async () => {
  for (const each of running.toReversed()) await each[Symbol.asyncDispose]();
});

const cwd = join(cluster.directory.path, 'work');
mkdirSync(cwd);
const identity = await generateIdentity();
const formerRecipient = await identityToRecipient(await generateIdentity());
const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const files = {
  'age.key': identity,
  'keys.json': JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }),
  'schema.json': '{"properties":{"password":{"type":"string","writeOnly":true}}}',
};
for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
const added = await cluster.allocateAddress();
const env: Record<string, string> = {
  ...cluster.environment,
  CONCLAVE_TOKEN: (await admin.createToken(client, 'root', { roles: ['admin'] })).token,
  XDG_CONFIG_HOME: join(cwd, 'home'),
  VISUAL: `echo '"edited"' >`,
};
const options = { cwd, env };

async function sh(script: string, expectedCode = 0): Promise<string> {
  await using child = conclaveScript(script, options);
  assert.equal((await child.waitForExit(60_000)).code, expectedCode, `${script}\n${child.output()}`);
  return child.output();
}

/** Starts a command that runs until the last test has ended. */
function start(line: string): Child {
  const child = conclave(line.split(' '), options);
  running.push(child);
  return child;
}

/** Sets `$ID` for the scripts. */
async function setId(created: Promise<number | { readonly id: string | number }>): Promise<void> {
  const value = await created;
  env['ID'] = `${typeof value === 'number' ? value : value.id}`;
}

/** Describes the cluster and the working directory, with one line per item. */
async function observe(): Promise<string[]> {
  const lines: string[] = [];
  const add = (kind: string, ...items: readonly unknown[]): void => {
    lines.push(...items.map((item) => `${kind} ${JSON.stringify(item)}`));
  };
  // Each audit record takes a revision too.
  add('revision', (await client.list('', { countOnly: true })).revision);
  add('timeline', ...(await listIncidents(client)).filter(({ member }) => member === null));
  for await (const entry of client.list('')) add('key', [entry.key, entry.modRevision, entry.text()]);
  // Sessions come and go with their clients.
  for await (const { id, isSession } of admin.listLeases(client)) if (!isSession) add('lease', id);
  for await (const { holder, name } of admin.listLocks(client)) add('lock', [name, holder?.fence]);
  const { blocked, issuers, mode, principals, roles, tokens } = await getAccessRules(client);
  add('rule', mode, blocked, ...issuers, ...principals, ...roles);
  add('token', ...tokens);
  add('member', ...(await admin.listMembers(client)));
  add('cluster', await admin.inspectCluster(client));
  add('quota', ...(await admin.listQuotas(client)).prefixes);
  for (const name of readdirSync(cwd, { recursive: true, encoding: 'utf8' })) {
    const path = join(cwd, name);
    // A member's reserve of disk space is large, and holds no data.
    if (name.endsWith('reserve')) continue;
    if (statSync(path).isFile()) add(`file ${name}`, createHash('sha256').update(readFileSync(path)).digest('hex'));
  }
  return lines;
}

const outside = (name: string): string => join(cluster.directory.path, name);
const devLine = `dev --members 1 --data ${outside('dev')} --port 0`;
/** What an audited action leaves behind. */
const recorded = /^(?:revision|timeline) /;
const restored = '--data restored --id 1 --cluster test --member 1=ws://127.0.0.1:1,ws://127.0.0.1:2';

const data: readonly Step[] = [
  { script: `conclave ${cluster.commandOf(1).join(' ')}`, first: async () => {}, refusal: 3 },
  { script: `conclave ${devLine}`, first: async () => start(devLine).line(/leader/, waitTimeoutMs), refusal: 1 },
  { script: 'conclave cert create certs db1', removes: ['conclave cert create certs db1,old', 'name old'] },
  { script: 'conclave cert create certs db1 --renew', renews: /^file certs\/db1\./ },
  { script: 'conclave logout' },

  // As in etcd, each put is an event for watchers, and a proof that the cluster accepts writes.
  { script: 'conclave put a 1', renews: /^(?:revision|key \["a")/ },
  { script: 'conclave delete a', refusal: 1 },
  // Each grant has a new fence, which is a revision.
  { script: 'conclave lock job -- true', renews: /^revision/ },
  { script: 'conclave elect job me -- true', renews: /^revision/ },
  { script: `conclave once job -- sh -c 'echo ran >> once.log'` },
  {
    // No instance takes the request.
    script: 'conclave jobs run report --timeout 2s',
    first: async () => sh('conclave jobs run report --timeout 2s', 1),
    refusal: 1,
    before: async () =>
      client.put('jobs/cron/report', JSON.stringify({ schedule: '@daily', timezone: 'UTC', last: new Date() })),
  },
  { script: 'conclave jobs stop report', refusal: 1 },
  { script: 'conclave jobs pause report' },
  { script: 'conclave jobs resume report' },
  { script: 'conclave jobs delete report', refusal: 1 },
  { script: 'conclave lease grant --ttl 1h', adds: /^lease/ },
  {
    script: 'conclave lease renew $ID',
    before: async () => setId(grantLease(client, { ttlMs: 600_000 })),
  },
  { script: 'conclave lease revoke $ID', refusal: 1 },
  { script: 'conclave session revoke $ID', before: async () => setId(client.session()), refusal: 1 },
  {
    // The waiter gets the lock from the first run, and must keep it.
    script: 'conclave locks revoke stuck --now',
    async before() {
      for (const count of [1, 2]) {
        start('lock stuck --hold --ttl 5m').expectExit();
        const isQueued = async (): Promise<boolean> => {
          const { holding, waiting } = await admin.inspectLock(client, 'stuck');
          return holding + waiting === count;
        };
        await waitFor(isQueued, waitTimeoutMs, () => `request ${count} is missing`, 100);
      }
    },
    refusal: 2,
  },
];

const config: readonly Step[] = [
  { script: 'conclave config set limit 2', before: async () => client.put('config/limit', '1') },
  {
    script: 'conclave config rollback limit',
    refusal: 1,
    verify: async () => assert.equal((await client.get('config/limit'))?.text(), '1'),
  },
  { script: 'conclave config rollback limit --to $ID', before: async () => setId(writeTwice('limit')) },
  { script: 'conclave config edit limit --yes' },
  { script: 'conclave namespace create shop/' },
  { script: 'conclave config promote limit --source shop/', before: async () => client.put('shop/config/limit', '5') },
  { script: 'conclave namespace delete shop/ --keep-keys', refusal: 1 },
  {
    script: `conclave config policy db --recipient ${await identityToRecipient(identity)}`,
    removes: [`conclave config policy db --recipient ${formerRecipient}`, `recipient ${formerRecipient}`],
    before: async () => client.put('config/db', '{}'),
  },
  { script: 'conclave config schema db schema.json' },
  // Without a private key, the command cannot compare the secret with the stored one.
  { script: 'echo secret | conclave config secret db /password', renews: /^(?:revision|key \["config\/db",)/ },
  { script: 'conclave config schema db schema.json --encrypt' },
  { script: 'conclave config rekey db --identity age.key --yes' },
  { script: 'conclave config delete db', refusal: 1 },
  { script: 'conclave config render limit limit.txt --once --reload "echo ran >> reload.log"' },
  { script: 'conclave config export exported' },
  { script: 'echo 7 > exported/documents/limit.json; conclave config apply exported' },
  {
    script: 'conclave config set limit 8',
    async before() {
      await admin.setRole(client, 'reviewer', ['keys read,write *']);
      await sh('conclave config policy limit --approval reviewer');
    },
  },
  { script: 'conclave config policy limit --approval reviewer' },
  {
    script: 'CONCLAVE_TOKEN=$REVIEWER conclave config approve limit --if-revision $ID',
    async before() {
      env['REVIEWER'] = (await admin.createToken(client, 'ana', { roles: ['reviewer'] })).token;
      env['ID'] = `${(await client.get('conclave/release/config/limit'))?.modRevision}`;
    },
    refusal: 1,
    // The leader completes the release at any time.
    renews: /^(?:revision|key \["con(?:fig|clave)\/)/,
    verify: async () => {
      await sh('conclave config status limit --wait');
      assert.equal((await client.get('config/limit'))?.text(), '8');
    },
  },
];

const issuerSet =
  'conclave issuer set ci --issuer https://ci --audience conclave --keys-file keys.json --rule "app sub=a"';

const access: readonly Step[] = [
  {
    script: "conclave role set app 'keys read app/'",
    removes: ["conclave role set app 'keys read,write app/'", 'grant keys write app/'],
  },
  {
    script: 'conclave principal set app --role app',
    removes: ['conclave principal set app --role app --role viewer', 'role viewer'],
  },
  { script: 'conclave token create app', adds: /^token/, renews: recorded },
  {
    script: 'conclave token revoke $ID --now',
    before: async () => setId(admin.createToken(client, 'app')),
    refusal: 1,
  },
  { script: 'conclave principal block app --now', before: async () => admin.setAccessMode(client, 'enforce') },
  { script: 'conclave principal unblock app' },
  { script: 'conclave principal delete app', refusal: 1 },
  { script: issuerSet, removes: [`${issuerSet} --rule "app sub=b"`, 'rule app sub=b'] },
  { script: 'conclave issuer delete ci', refusal: 1 },
  { script: 'conclave role delete app', refusal: 1 },
  { script: `conclave auth recover rescue --data ${cluster.directoryOf(1)}`, adds: /^token/, renews: recorded },
  { script: 'conclave auth observe' },
  { script: 'conclave auth enforce --yes' },
  { script: 'conclave auth disable' },
  { script: 'conclave quota set --prefix app/ --keys 5' },
  { script: 'conclave quota delete --prefix app/' },
];

const operations: readonly Step[] = [
  {
    script: 'conclave cluster set --history-revisions 5000 --extended-prefix a/',
    removes: ['conclave cluster set --extended-prefix a/ --extended-prefix b/', 'extended prefix b/'],
  },
  { script: 'conclave compact 2' },
  // The audit entry of the first run is a revision too, so the history starts one later.
  { script: 'conclave compact --keep 1', renews: /^(?:cluster|revision|timeline) / },
  { script: 'conclave upgrade finalize --yes' },
  { script: 'conclave leader transfer 1' },
  {
    script: 'conclave import-etcd $SOURCE --prefix old/',
    async before() {
      const source = await ProcessCluster.start({ members: 1, etcd: true });
      running.push(source);
      await using writer = await source.connect();
      await writer.put('old/a', '1');
      env['SOURCE'] = source.endpoint(1).replace('ws', 'http');
    },
    refusal: 1,
  },
  { script: 'conclave snapshot save backup', renews: /^file backup / },
  { script: 'conclave snapshot schedule backups --once', adds: /^file backups/, renews: /^file backups\/.*\.prom/ },
  { script: `conclave snapshot restore backup --incarnation 2 --keep-tokens ${restored}`, refusal: 2 },
  // The previous directory stays under another name.
  {
    script: `conclave snapshot restore backup --incarnation 2 --keep-tokens --replace ${restored}`,
    adds: /^file restored\./,
    renews: /^file restored\//,
  },
  { script: 'conclave data export restored export', renews: /^file export / },
  { script: 'conclave data migrate rc3', before: async () => rc3.copyData(join(cwd, 'rc3')) },

  { script: `conclave member add ${added.urls.replaceAll('127.0.0.1', 'localhost')} --learner`, refusal: 2 },
  { script: 'conclave member update localhost --name second' },
  {
    // The learner has not started.
    script: 'conclave member promote localhost',
    first: async () => sh('conclave member promote localhost', 1),
    refusal: 1,
  },
  { script: 'conclave member demote localhost' },
  {
    script: 'conclave member replace localhost',
    async first() {
      const replacing = start('member replace localhost');
      start(
        `server --data ${outside('successor')} --join ${await replacing.line(/^\S+$/, waitTimeoutMs)}`,
      ).expectExit();
      assert.equal((await replacing.waitForExit(60_000)).code, 0, replacing.output());
    },
    refusal: 2,
  },
  { script: 'conclave member remove localhost --yes --wait', refusal: 1 },
];

/** Returns the revision of the first of two writes. */
async function writeTwice(name: string): Promise<number> {
  const { revision } = await client.put(`config/${name}`, '3');
  await client.put(`config/${name}`, '4');
  return revision;
}

const groups = { data, config, access, operations };

export async function assertEveryCommandIsClassified(): Promise<void> {
  const steps = Object.values(groups).flat();
  const names = listCommands(await loadProgram()).flatMap(({ node, path }) => (node.run ? path.join(' ') : []));
  const hasStep = (name: string): boolean => steps.some(({ script }) => `${script} `.includes(`conclave ${name} `));
  assert.deepEqual(names.filter((name) => !hasStep(name)).toSorted(), [...readOnly, ...testedElsewhere].toSorted());
}

export function testRepetitions(group: 'data' | 'config' | 'access' | 'operations'): void {
  for (const { adds, before, first, refusal, removes, renews, script, verify } of groups[group]) {
    const name = /conclave((?: [a-z][a-z-]*){1,2})/.exec(script)?.[1]?.trim();
    void test(`${name} can be repeated`, { timeout: 180_000 }, async () => {
      await before?.();
      if (removes !== undefined) await sh(removes[0]);
      const output = await (first?.() ?? sh(script));
      if (removes !== undefined)
        assert.deepEqual(String(output).match(/removed the .*/g), [`removed the ${removes[1]}`]);
      const once = await observe();
      await sh(script, refusal);
      const twice = await observe();
      const lost = once.filter((line) => !twice.includes(line) && !renews?.test(line));
      const gained = twice.filter((line) => !once.includes(line) && !renews?.test(line) && !adds?.test(line));
      assert.deepEqual({ lost, gained }, { lost: [], gained: [] });
      await verify?.();
    });
  }
}
