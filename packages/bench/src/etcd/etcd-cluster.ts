import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '@conclave/harness/processes/child';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { writeCertificate } from '../harness/certificate.ts';
import { request } from '../harness/probe.ts';
import { killAll, runProgram, startProgram, stopGracefully } from '../harness/programs.ts';

const memberCount = 3;
const host = '127.0.0.1';
const readyTimeoutMs = 20_000;
/** Occasionally etcd's HTTP gateway fails to connect to its own member at startup and then hangs, so retry. */
const maxStarts = 3;
const pollMs = 50;

/** A long run exceeds etcd's default quota of 2 GiB. */
const quotaBytes = 8 * 2 ** 30;

/** Longer than any run. */
const tokenTtlSeconds = 86_400;

interface User {
  readonly name: string;
  readonly password: string;
}

const root: User = { name: 'root', password: randomUUID() };
/** The user of the load. It may read and write every key, but unlike `root` it goes through the permission check. */
export const etcdUser: User = { name: 'bench', password: randomUUID() };

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader?: string;
}

export interface EtcdOptions {
  /** Requires TLS and a token from every client. */
  readonly secure?: boolean;
}

interface Member {
  readonly url: string;
  readonly ca: string | undefined;
  readonly start: () => Child;
  running: Child;
}

/** Returns a line such as `etcd Version: 3.4.23`. */
export async function etcdVersion(command: string): Promise<string> {
  const [line = ''] = (await runProgram(['--version'], { program: command })).split('\n');
  return line;
}

/** Three members of etcd with its defaults, on free ports. The links between them use TLS, as Conclave's always do. */
export class EtcdCluster implements AsyncDisposable {
  readonly #members: readonly Member[];
  #token: string | undefined;

  /** `command` is the path of the etcd binary. */
  static async start(command: string, directory: string, options: EtcdOptions = {}): Promise<EtcdCluster> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await EtcdCluster.#startOnce(command, join(directory, `etcd-start-${attempt}`), options);
      } catch (error) {
        if (attempt === maxStarts) throw error;
      }
    }
  }

  static async #startOnce(command: string, directory: string, { secure = false }: EtcdOptions): Promise<EtcdCluster> {
    await mkdir(directory, { recursive: true });
    const certificate = secure ? await writeCertificate(directory) : null;
    const ports = await stablePorts(2 * memberCount);
    const clientUrl = (index: number): string => `${secure ? 'https' : 'http'}://${host}:${ports[index]}`;
    const peerUrl = (index: number): string => `https://${host}:${ports[memberCount + index]}`;
    const indexes = Array.from({ length: memberCount }, (_, i) => i);
    const initialCluster = indexes.map((index) => `m${index}=${peerUrl(index)}`).join(',');
    const members = indexes.map((index): Member => {
      const flags = {
        name: `m${index}`,
        'data-dir': join(directory, `etcd-${index}`),
        'listen-client-urls': clientUrl(index),
        'advertise-client-urls': clientUrl(index),
        'listen-peer-urls': peerUrl(index),
        'initial-advertise-peer-urls': peerUrl(index),
        'initial-cluster': initialCluster,
        'initial-cluster-state': 'new',
        'quota-backend-bytes': String(quotaBytes),
        logger: 'zap',
        'log-level': 'error',
        'peer-auto-tls': true,
        ...(certificate !== null && {
          'cert-file': certificate.certFile,
          'key-file': certificate.keyFile,
          'auth-token-ttl': tokenTtlSeconds,
          // The minimum keeps a login from adding to the time of a restart.
          'bcrypt-cost': 4,
        }),
      };
      const args = Object.entries(flags).map(([name, value]) => `--${name}=${value}`);
      const start = (): Child => startProgram(args, { program: command });
      return { url: clientUrl(index), ca: certificate?.ca, start, running: start() };
    });
    try {
      const leader = await waitForLeader(members);
      const cluster = new EtcdCluster([leader, ...members.filter((member) => member !== leader)]);
      if (secure) cluster.#token = await enableAuthentication(leader);
      return cluster;
    } catch (error) {
      await killAll(members.map(({ running }) => running));
      throw error;
    }
  }

  private constructor(members: readonly Member[]) {
    this.#members = members;
  }

  get ids(): readonly number[] {
    return [...this.#members.keys()];
  }

  /** `host:port` addresses, starting with the initial leader. */
  get endpoints(): readonly string[] {
    return this.#members.map(({ url }) => new URL(url).host);
  }

  /** In the same order as `endpoints`. */
  get pids(): readonly number[] {
    return this.#members.map(({ running }) => running.pid);
  }

  get ca(): string | undefined {
    return this.#members[0]!.ca;
  }

  /** The token of `etcdUser`, if the cluster is secure. */
  get token(): string | undefined {
    return this.#token;
  }

  async rootToken(): Promise<string> {
    return logIn(this.#members[0]!, root);
  }

  /**
   * Restores etcd's best read performance. etcd 3.4 copies its backend read buffer on every read, and the buffer stays
   * large after a write burst until a commit that touches no key. A lease grant is such a commit.
   */
  async settle(): Promise<void> {
    for (let grant = 0; grant < 3; grant++) {
      await sleep(400);
      await post(this.#members[0]!, 'lease/grant', { TTL: 5 }, this.#token);
    }
    await sleep(500);
  }

  /** Sends SIGTERM and waits for the member to exit. */
  async stop(id: number): Promise<void> {
    const member = this.#members[id];
    if (member !== undefined) await stopGracefully(member.running);
  }

  run(id: number): void {
    const member = this.#members[id];
    if (member !== undefined) member.running = member.start();
  }

  /** Returns whether the member serves a linearizable read. */
  async read(id: number, key: string): Promise<boolean> {
    try {
      const member = this.#members[id]!;
      // A member forgets its tokens when it restarts.
      await post(member, 'kv/range', { key: btoa(key) }, this.#token && (await logIn(member, etcdUser)));
      return true;
    } catch {
      // Not up yet.
      return false;
    }
  }

  /** Uses SIGKILL, because a simultaneous graceful shutdown takes seven seconds and the data is discarded anyway. */
  async [Symbol.asyncDispose](): Promise<void> {
    await killAll(this.#members.map(({ running }) => running));
  }
}

/** Waits until all members respond and agree on a leader. */
async function waitForLeader(members: readonly Member[]): Promise<Member> {
  const endMs = performance.now() + readyTimeoutMs;
  for (;;) {
    const exited = members.find(({ running }) => running.end !== undefined);
    if (exited !== undefined) throw new Error(`an etcd member exited:\n${exited.running.output()}`);
    try {
      const statuses = await Promise.all(
        members.map(async (member) => (await post(member, 'maintenance/status', {})) as Status),
      );
      const leaderIndex = statuses.findIndex(({ header, leader }) => leader === header.member_id);
      const leader = members[leaderIndex];
      if (leader !== undefined && statuses.every((status) => status.leader === statuses[leaderIndex]?.leader))
        return leader;
    } catch (error) {
      if (performance.now() > endMs) throw new Error('etcd was not ready in time', { cause: error });
    }
    if (performance.now() > endMs) throw new Error('etcd found no leader in time');
    await sleep(pollMs);
  }
}

/** Returns a token of `etcdUser`. */
async function enableAuthentication(leader: Member): Promise<string> {
  for (const user of [root, etcdUser]) {
    await post(leader, 'auth/user/add', user);
    await post(leader, 'auth/role/add', { name: user.name });
    await post(leader, 'auth/user/grant', { user: user.name, role: user.name });
  }
  const everyKey = { permType: 'READWRITE', key: btoa('\0'), range_end: btoa('\0') };
  await post(leader, 'auth/role/grant', { name: etcdUser.name, perm: everyKey });
  await post(leader, 'auth/enable', {});
  return logIn(leader, etcdUser);
}

async function logIn(member: Member, user: User): Promise<string> {
  return ((await post(member, 'auth/authenticate', user)) as { readonly token: string }).token;
}

async function post({ ca, url }: Member, method: string, json: object, token?: string): Promise<unknown> {
  return JSON.parse(await request(`${url}/v3/${method}`, { ca, json, authorization: token }));
}
