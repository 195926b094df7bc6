import { type ChildProcess, fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { makeDirectory, resolveDestination, writeOutputFile } from '@conclave/files/output';
import { messageOf } from '@conclave/formats';
import { mergeConfiguration } from '@conclave/server';
import { memberEnvironment } from '@conclave/server/process-settings';
import { type Command, command } from '../command-line/command.ts';
import { type Flag, flagName, integer, text, toggle, type ValuesOf, withDefault } from '../command-line/flag.ts';
import { exitCode, UsageError } from '../exit.ts';
import { quoteForShell } from '../output.ts';
import { isWindows } from '../platform.ts';
import { onTerminationSignal } from '../signals.ts';
import { DevSecurity } from './dev-security.ts';
import { serverVariables, settingFlags } from './server-configuration.ts';

const maxMembers = 9;
const maxBasePort = 65_535 - 100 - maxMembers;

/** Settings that are passed on to every member. */
const memberFlags = settingFlags([
  'etcd',
  'allowHosts',
  'allowOrigins',
  'webhooks',
  'heartbeatInterval',
  'electionTimeout',
]);

const devFlags = {
  members: withDefault(integer('N', 'number of members', 1, maxMembers), 3),
  data: withDefault(text('DIR', 'data directory'), '.conclave'),
  port: withDefault(integer('PORT', 'member i uses PORT+i and PORT+100+i, or free ports if 0', 0, maxBasePort), 7_400),
  secure: toggle('use TLS, access rules and an admin token, with separate data in DIR/secure'),
  ...memberFlags,
  logLevel: withDefault(settingFlags(['logLevel'])['logLevel'] as Flag<string | undefined>, 'warn'),
  json: toggle('print one line of JSON when the cluster is ready'),
};

type DevFlags = ValuesOf<typeof devFlags> & Readonly<Record<string, unknown>>;

export const dev: Command = command({
  summary: 'Run a local development cluster.',
  details: ['Each member runs in its own process. Data persists across restarts.'],
  flags: devFlags,
  async run(flags) {
    // A cluster remembers its URLs and its enforcement, so the two kinds cannot share their data.
    const data = join(flags.data, flags.secure ? 'secure' : '');
    const security = flags.secure ? new DevSecurity(data) : null;
    return new DevCluster(await planMembers(flags, data, security), security, flags).run();
  },
});

/** Pages from development servers on this machine may use the cluster. */
const localOrigins = ['http://localhost:*', 'https://localhost:*', 'http://127.0.0.1:*', 'http://[::1]:*'];

const host = '127.0.0.1';

interface MemberPlan {
  readonly id: number;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly directory: string;
  readonly arguments: readonly string[];
}

async function planMembers(flags: DevFlags, data: string, security: DevSecurity | null): Promise<MemberPlan[]> {
  const { electionTimeout, heartbeatInterval, members: count, port, webhook: webhooks } = flags;
  checkMemberCount(data, count);
  // Reports a bad combination once, instead of once per member.
  mergeConfiguration([{ data, id: 1, cluster: 'dev', heartbeatInterval, electionTimeout, webhooks }]);
  const ports = port === 0 ? await freePorts(2 * count) : null;
  const members = Array.from({ length: count }, (_, i) => ({
    id: i + 1,
    directory: join(data, `member-${i + 1}`),
    clientUrl: `${security === null ? 'ws' : 'wss'}://${host}:${ports?.[i] ?? port + i + 1}`,
    peerUrl: `ws://${host}:${ports?.[count + i] ?? port + 100 + i + 1}`,
  }));
  await hideFromGit(flags.data);
  const shared = [
    ['--cluster', 'dev', '--founding-secret', await ensureFoundingSecret(data)],
    members.flatMap(({ clientUrl, id, peerUrl }) => ['--member', `${id}=${clientUrl},${peerUrl}`]),
    (await security?.prepareMembers()) ?? [],
    ['--log-level', flags.logLevel, '--log-format', flags.json ? 'json' : 'text'],
    Object.keys(memberFlags).flatMap((key) => [flags[key] ?? []].flat().flatMap((value) => toArguments(key, value))),
    localOrigins.flatMap((origin) => ['--allow-origin', origin]),
  ].flat();
  return members.map((member) => ({
    ...member,
    arguments: ['server', '--data', member.directory, '--id', `${member.id}`, ...shared],
  }));
}

function toArguments(key: string, value: unknown): string[] {
  if (value === true) return [flagName(key)];
  return [flagName(key), typeof value === 'string' ? value : JSON.stringify(value)];
}

/** The first start decides who the founders are. */
function checkMemberCount(data: string, count: number): void {
  const existing = existsSync(data) ? readdirSync(data).filter((name) => /^member-\d+$/.test(name)).length : 0;
  if (existing === 0 || existing === count) return;
  throw new UsageError(`${data} holds a cluster of ${existing}: pass --members ${existing}, or another --data DIR`);
}

/** Keeps the secrets out of Git. Names them one by one, because the user may keep other files in the same folder. */
async function hideFromGit(data: string): Promise<void> {
  await makeDirectory(data);
  const path = join(data, '.gitignore');
  const existing = existsSync(path) ? readFileSync(path, 'utf8') : null;
  const heading = '# The data and secrets of `conclave dev`';
  if (existing?.includes(heading) === true) return;
  const rules = [heading, '/founding.secret', '/member-[0-9]*/', '/secure/'];
  const lines = existing === null ? [...rules, '/.gitignore'] : [existing, ...rules];
  await writeOutputFile(path, `${lines.join('\n')}\n`, { mode: 0o644 });
}

/** Returns the path of a random secret. It gives the cluster a unique ID, so clients never mistake another for it. */
async function ensureFoundingSecret(data: string): Promise<string> {
  const path = join(data, 'founding.secret');
  if ((await resolveDestination(path)).stats !== null) return path;
  await makeDirectory(data);
  await writeOutputFile(path, `${randomBytes(32).toString('hex')}\n`);
  return path;
}

/** Binds all ports before releasing any, so that they are distinct. */
async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, host));
  await Promise.all(servers.map(async (server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map(async (server) => once(server.close(), 'close')));
  return ports;
}

type MemberMessage = { readonly event: 'listening' } | { readonly event: 'leader'; readonly leader: number | null };

/** How long a member may take to stop before it is killed. */
const shutdownTimeoutMs = 5_000;

class DevCluster {
  readonly #plans: readonly MemberPlan[];
  readonly #security: DevSecurity | null;
  readonly #flags: DevFlags;
  readonly #children = new Map<number, ChildProcess>();
  /** The leader that each member last reported. A member has no entry until it listens. */
  readonly #leaders = new Map<number, number | null>();
  #announced = false;
  #stopping = false;
  #failed = false;

  constructor(plans: readonly MemberPlan[], security: DevSecurity | null, flags: DevFlags) {
    this.#security = security;
    this.#plans = plans;
    this.#flags = flags;
  }

  async run(): Promise<number> {
    const exits = this.#plans.map((plan) => this.#start(plan));
    onTerminationSignal(() => this.#stop());
    await Promise.all(exits);
    return this.#failed ? 1 : exitCode.ok;
  }

  /** Resolves when the member's process exits. */
  async #start(plan: MemberPlan): Promise<void> {
    // Settings that are meant for `conclave server` on this machine must not reach the members.
    const inherited = Object.entries(process.env).filter(([name]) => !serverVariables.includes(name));
    // A separate process group keeps Ctrl-C from reaching the members, so that this process controls the shutdown.
    // On Windows, a detached member would lose the console to which it logs.
    const child = fork(process.argv[1] ?? '', plan.arguments, {
      env: { ...memberEnvironment, ...Object.fromEntries(inherited) },
      stdio: ['ignore', 2, 2, 'ipc'],
      detached: !isWindows,
    });
    this.#children.set(plan.id, child);
    child.on('message', (message: MemberMessage) => this.#handleMessage(plan, message));
    const [code, signal] = await once(child, 'exit');
    this.#children.delete(plan.id);
    this.#leaders.delete(plan.id);
    if (!this.#stopping) this.#handleUnexpectedExit(plan, signal ?? `exit code ${code}`);
  }

  #handleMessage(plan: MemberPlan, message: MemberMessage): void {
    this.#leaders.set(plan.id, message.event === 'leader' ? message.leader : null);
    // Only the leader's own report shows that it is ready to serve.
    const isLeader = ({ id }: MemberPlan): boolean => this.#leaders.get(id) === id;
    if (this.#announced) {
      if (isLeader(plan) && !this.#flags.json) console.log(`Member ${plan.id} is now the leader.`);
      return;
    }
    // A majority can elect a leader while another member is still starting.
    const leader = this.#plans.find(isLeader);
    if (leader === undefined || this.#leaders.size < this.#plans.length) return;
    this.#announced = true;
    this.#announce(leader).catch((error: unknown) => this.#fail(`cannot create the admin token: ${messageOf(error)}`));
  }

  #fail(message: string): void {
    if (this.#stopping) return;
    this.#failed = true;
    console.error(message);
    this.#stop();
  }

  async #announce(leader: MemberPlan): Promise<void> {
    const security = this.#security;
    await security?.ensureToken(leader.clientUrl, leader.directory);
    const endpoints = this.#plans.map(({ clientUrl }) => clientUrl);
    if (this.#flags.json) {
      console.log(JSON.stringify({ event: 'ready', endpoints, ca: security?.ca, tokenFile: security?.tokenFile }));
      return;
    }
    const [first = ''] = endpoints;
    const flag = first === 'ws://127.0.0.1:7401' ? '' : ` --endpoints ${endpoints.join(',')}`;
    console.log(
      [
        `The ${endpoints.length}-member cluster is ready. Member ${leader.id} is the leader.`,
        ...this.#plans.map(({ clientUrl, id }) => `  member ${id}   ${clientUrl}`),
        `Dashboard: ${first.replace(/^ws/, 'http')}/`,
        ...(this.#flags['etcd'] ? [`etcd API: ${endpoints.map((url) => url.replace(/^ws/, 'http')).join(',')}`] : []),
        ...(security?.instructions(endpoints) ?? [
          '',
          'Try these in another terminal:',
          `  npx conclave put greeting hello${flag}`,
          `  npx conclave get greeting --json${flag}`,
          `  npx conclave watch --prefix g${flag}`,
          `  npx conclave lock deploy${flag} ${isWindows ? '--hold' : '-- sleep 5'}`,
          `  npx conclave status${flag}`,
        ]),
      ].join('\n'),
    );
  }

  #handleUnexpectedExit(plan: MemberPlan, cause: string): void {
    if (!this.#announced) return this.#fail(`member ${plan.id} exited before the cluster was ready: ${cause}`);
    const restart = ['npx', 'conclave', ...plan.arguments].map(quoteForShell).join(' ');
    console.error(`member ${plan.id} exited (${cause}). To restart it:\n  ${restart}`);
  }

  #stop(): void {
    if (this.#stopping) return;
    this.#stopping = true;
    for (const child of this.#children.values()) if (child.connected) child.disconnect();
    const timer = setTimeout(() => {
      for (const child of this.#children.values()) child.kill('SIGKILL');
    }, shutdownTimeoutMs);
    timer.unref();
  }
}
