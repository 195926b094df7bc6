// Entry point of `npm run siege`. See packages/harness/README.md#the-siege.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Client, connect } from '@conclave/client';
import { createToken, setAccessMode, setRole } from '@conclave/client/admin';
import { listIncidents } from '@conclave/client/internal';
import { adminSocketPath } from '@conclave/server';
import { parseInteger } from '../faults/options.ts';
import { Cgroup } from '../processes/cgroup.ts';
import { conclaveArguments } from '../processes/conclave-program.ts';
import { ProcessCluster } from '../processes/process-cluster.ts';
import { Attacker } from './attacker.ts';
import { attacks } from './catalog.ts';
import { fillStore, listPorts } from './trial.ts';

const principals = 10;
/** The least memory with which a member promises to survive every flood at once. */
const containerBytes = 2 ** 30;
const reportSeconds = 10;
/** All that an application can be granted. */
const grants = ['keys read,write *', 'locks read,hold *', 'cluster read'];

const { values: flags } = parseArgs({
  options: { seconds: { type: 'string', default: '600' }, only: { type: 'string', default: '.' } },
});
const seconds = parseInteger('--seconds', flags.seconds, 1, 1e9);
const names = attacks.map(({ name }) => name).filter((name) => new RegExp(flags.only).test(name));
if (names.length === 0) throw new Error(`--only ${flags.only} matches no attack`);

await using first = new Cgroup();
await using second = new Cgroup();
await using third = new Cgroup();
await using attackerGroup = new Cgroup();
await using cluster = await startCluster([first, second, third]);
await using admin = await connect({ endpoints: [`unix:${adminSocketPath(cluster.directoryOf(1))}`] });
const members = await listPorts(cluster);
await setAccessMode(admin, 'enforce');
await setRole(admin, 'application', grants);
await fillStore({ connect: async () => connectAs('filler') });
await using bystander = await connectAs('bystander');
const lock = await bystander.lock('kept');
const { term } = await admin.status();

const beganMs = Date.now();
const peakMib = await besiege();
// A dead member fails the run when the cluster is disposed of, with its log.
const elections = (await admin.status()).term - term;
for (const { detail, kind, member, sinceMs } of await listIncidents(admin, { since: new Date(beganMs) }))
  console.log(`After ${Math.round((sinceMs - beganMs) / 1_000)} s: ${kind}, member ${member ?? '-'}: ${detail}.`);
console.log(`${elections} elections. The bystander ${describeLock()}. A member used at most ${peakMib} MiB.`);
process.exitCode = elections === 0 && !lock.signal.aborted ? 0 : 1;

/** Starts a member in each container, with the environment of our image and default timeouts. */
async function startCluster(containers: Cgroup[]): Promise<ProcessCluster> {
  for (const container of containers) container.limitMemory(containerBytes);
  return ProcessCluster.start({
    etcd: true,
    launch: (args, options) => containers.pop()!.spawn(conclaveArguments(args), options),
  });
}

async function tokenOf(principal: string): Promise<string> {
  return (await createToken(admin, principal, { roles: ['application'] })).token;
}

async function connectAs(principal: string): Promise<Client> {
  return connect({ endpoints: cluster.endpoints, credentials: await tokenOf(principal) });
}

/** Each principal gets every tenth attack, or repeats one if there are fewer. The stranger runs all of them. */
function attacksOf(attacker: number): readonly string[] {
  if (attacker === principals) return names;
  const share = names.filter((_, index) => index % principals === attacker);
  return share.length > 0 ? share : [names[attacker % names.length]!];
}

/** Runs the attackers on one core, and returns the result of `observe`. */
async function besiege(): Promise<number> {
  const indexes = Array.from({ length: principals + 1 }, (_, index) => index);
  const tokens = await Promise.all(indexes.map(async (i) => (i < principals ? tokenOf(`attacker-${i}`) : null)));
  const attackers = await Promise.all(indexes.map(async () => Attacker.start()));
  try {
    for (const [i, attacker] of attackers.entries()) {
      attackerGroup.add(attacker.pid);
      execFileSync('taskset', ['--all-tasks', '--pid', '1', `${attacker.pid}`]);
      attacker.begin({ attacks: attacksOf(i), token: tokens[i] ?? null, members, localAddress: `127.0.0.${66 + i}` });
    }
    return await observe();
  } finally {
    for (const attacker of attackers) attacker[Symbol.dispose]();
  }
}

/** Reports progress until the time is over or a member has died. Returns the most memory that a member has used. */
async function observe(): Promise<number> {
  const startedMs = performance.now();
  let highestMib = 0;
  for (let elapsed = 1; elapsed <= seconds; elapsed++) {
    await sleep(startedMs + elapsed * 1_000 - performance.now());
    if (!cluster.ids.every((id) => cluster.isRunning(id))) break;
    const mib = cluster.ids.map((id) => measureMib(cluster.member(id).pid));
    highestMib = Math.max(highestMib, ...mib);
    if (elapsed % reportSeconds === 0)
      console.log(`${elapsed} s: the members use ${mib.join(', ')} MiB, and the bystander ${describeLock()}`);
  }
  return highestMib;
}

function describeLock(): string {
  return lock.signal.aborted ? `has lost its lock (${String(lock.signal.reason)})` : 'has its lock';
}

/** Returns the memory that the kernel cannot reclaim from a process. */
function measureMib(pid: number): number {
  return Math.round(Number(/^RssAnon:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_024);
}
